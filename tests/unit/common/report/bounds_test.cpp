#include "common/report/bounds.hpp"

#include <gtest/gtest.h>

namespace faultline::report {
namespace {

TEST(Bounds, OnlyWhatIsCertainWouldHappen) {
  EXPECT_EQ(ranges_would({0, 0}, "hang"), "no range would hang");
  EXPECT_EQ(ranges_would({1, 1}, "hang"), "1 range would hang");
  EXPECT_EQ(ranges_would({0, 8}, "hang"), "up to 8 ranges may hang");
  EXPECT_EQ(ranges_would({3, 8}, "hang", 78), "3 of 78 ranges would hang, and up to 8 may");
}

}  // namespace
}  // namespace faultline::report
