#include "cli/proxy/name_patterns.hpp"

#include <gtest/gtest.h>

namespace faultline::cli::proxy {
namespace {

TEST(NamePatterns, CoverTheNamesThatChangeInEachRunAndNoOthers) {
  using pg::Names;
  EXPECT_EQ(learn_name_patterns({Names{"test_ab", "test_log"}, Names{"test_7_c", "test_log"},
                                 Names{"test_de", "test_log"}}),
            "test_*,!test_log");
  EXPECT_EQ(learn_name_patterns({Names{"migration"}, Names{"a"}, Names{"a"}}), "");
}

}  // namespace
}  // namespace faultline::cli::proxy
