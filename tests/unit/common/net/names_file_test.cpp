#include "common/net/names_file.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace faultline::net {
namespace {

TEST(NamesFile, ANameHasAnAddressOrNone) {
  const NamedAddresses wanted{{"roach1", "172.18.0.2"}, {"roach2", ""}};
  EXPECT_EQ(parse_names("# nodes\n\nRoach1\t172.18.0.2\r\nroach2  # down\n").value(), wanted);
  EXPECT_EQ(parse_names("roach1\u00A0172.18.0.2\u200B\nroach2\nroach2").value(), wanted);
  for (const char* wrong :
       {"\n172.18.0.2 roach1", "\nroach1 roach2", "\nroach1 ::1 more", "roach1 ::1\nRoach1 ::2"}) {
    EXPECT_THAT(parse_names(wrong).error().message, testing::StartsWith("line 2 ")) << wrong;
  }
}

}  // namespace
}  // namespace faultline::net
