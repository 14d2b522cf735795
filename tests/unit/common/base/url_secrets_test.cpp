#include "common/base/url_secrets.hpp"

#include <gmock/gmock.h>

namespace faultline {
namespace {

TEST(WithoutSecrets, HidesThePasswordAndKeepsTheRest) {
  EXPECT_EQ(without_secrets("\"postgresql://mon:hunter2@n1:26257/db?sslmode=require\"; use x"),
            "\"postgresql://mon:[secret]@n1:26257/db?sslmode=require\"; use x");
  EXPECT_EQ(without_secrets("http://a:hunter2@x and https://b:hunter2@y"),
            "http://a:[secret]@x and https://b:[secret]@y");
  EXPECT_EQ(without_secrets("postgres://n1/db?password=hunter2&sslmode=require"),
            "postgres://n1/db?password=[secret]&sslmode=require");
}

TEST(WithoutSecrets, HidesPasswordsThatAreNotEscapedOrNotInAWholeUrl) {
  for (const auto* text :
       {"postgresql://mon:hun/ter2@n1/db", "postgresql://mon:hun@ter2@n1", "x://m:hun ter2@n1",
        "postgresql://mon:12/hunter2@n1", "postgresql://mon:hun?ter2#@n1", "x://m:hun://ter2@n1",
        "postgresql://mon:hunter2", "mon:hunter2@n1:26257", "--ulr=postgres://:hunter2@n1",
        "postgresql:/mon:hunter2@n1", "host=n1 password='hun ter2' user=x",
        "http://x/?Token=hunter2", "postgres://n1?sslpassword=hunter2",
        "postgres://mon@corp:hunter2@n1", "postgres://mon:\"hunter2\"@n1"}) {
    const auto shown = without_secrets(text);
    EXPECT_THAT(shown, testing::Not(testing::ContainsRegex("hun|ter2"))) << text;
    EXPECT_EQ(without_secrets(shown), shown) << "a text may pass through it twice";
  }
}

TEST(WithoutSecrets, LeavesAddressesAlone) {
  for (const auto* text : {"", "n1:26257", "crdb-1@eu", "http://localhost:8088/ws", "://",
                           "no answer at http://localhost:8088: refused by crdb-1@eu.",
                           "postgresql://root@[::1]:26257/db", "postgresql://root@n1:26257",
                           "http://[::1]:8095", "unix:///run/docker.sock"}) {
    EXPECT_EQ(without_secrets(text), text);
  }
}

TEST(WithoutSecrets, HidesAllThatLibpqTakesForThePassword) {
  for (const std::string value : {"=a&b", " = ab", "='a\\' b'", "=a\\ b", "=a\"b", "=\t'a\nb'"}) {
    const auto shown = without_secrets("is \"host=n1 password" + value + " user=u\"; use");
    EXPECT_THAT(shown, testing::EndsWith("=[secret] user=u\"; use")) << value;
  }
  EXPECT_EQ(without_secrets("is \"password=a&b\"; use"), "is \"password=[secret]\"; use");
}

}  // namespace
}  // namespace faultline
