#include "chaosd/systemd/unit_address.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace faultline::chaos::systemd {
namespace {

TEST(UnitAddress, IsNamedAfterItsHostOrItsUnit) {
  for (const auto& [given, whole] : {
           std::pair{"ops@db1:cockroach", "db1=ops@db1:cockroach.service"},
           {"cockroach@2.service", "cockroach-2=cockroach@2.service"},
           {"ssh://ops@db1:2222:crdb", "db1=ssh://ops@db1:2222:crdb.service"},
           {"ops@fd00::1:crdb", "fd00--1=ops@fd00::1:crdb.service"},
           {"eu=db1:crdb", "eu=db1:crdb.service"},
       }) {
    const auto address = UnitAddress::read(given);
    ASSERT_TRUE(address) << given;
    EXPECT_EQ(address->text(), whole);
    EXPECT_EQ(*UnitAddress::read(whole), *address);
  }
}

TEST(UnitAddress, RefusesWhatAProgramCouldMisread) {
  for (const char* given : {"", "db1:", ":crdb", "-F:crdb", "db1:--all", "db1:crdb*", "db1:../crdb",
                            "db1 db2:crdb", "$(db1):crdb", "=db1:crdb", "a@b=db1:crdb"}) {
    EXPECT_FALSE(UnitAddress::read(given)) << given;
  }
}

TEST(UnitAddress, TwoTargetsDifferInNameAndUnit) {
  EXPECT_THAT(read_unit_addresses({"db1:a", "db1:b"}).error().message,
              testing::HasSubstr("put NAME= before each"));
  EXPECT_THAT(read_unit_addresses({"x=db1:a", "y=db1:a"}).error().message,
              testing::HasSubstr("is given twice"));
  EXPECT_TRUE(read_unit_addresses({"x=db1:a", "y=db1:b"}));
}

}  // namespace
}  // namespace faultline::chaos::systemd
