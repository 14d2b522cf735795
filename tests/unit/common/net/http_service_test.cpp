#include "common/net/http_service.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace faultline::net {
namespace {

Result<HttpService> service_at_url(const char* text) {
  return HttpService::from_url(text, "http://localhost:8088");
}

TEST(HttpService, HasAPortAndNoLastSlash) {
  const auto service = service_at_url("http://localhost:8088/lab/").value();
  EXPECT_EQ(service.request("/ws").endpoint, "localhost:8088");
  EXPECT_EQ(service.request("/ws").target, "/lab/ws");
  EXPECT_FALSE(service.is_https);
  EXPECT_EQ(service_at_url("https://faultline.example.org")->endpoint, "faultline.example.org:443");
  EXPECT_EQ(service_at_url("http://[::1]")->endpoint, "[::1]:80");
  EXPECT_EQ(service_at_url("http://10.0.0.1.nip.io")->endpoint, "10.0.0.1.nip.io:80");
}

TEST(HttpService, SendsTheLoginOfItsUrlAndDoesNotShowIt) {
  const auto service = service_at_url("http://Aladdin:open%20sesame@a:1/b").value();
  EXPECT_EQ(service.shown, "http://a:1/b");
  EXPECT_THAT(
      service.request("/").headers,  // The example of RFC 7617.
      testing::Contains(testing::Pair("Authorization", "Basic QWxhZGRpbjpvcGVuIHNlc2FtZQ==")));
  EXPECT_EQ(service_at_url("http://u:a@b:c+d@host")->password.current().reveal(), "a@b:c+d");
  EXPECT_FALSE(service_at_url("http://u@host")->has_login());
}

TEST(HttpService, OtherTextsAreInvalidAndNotRepeated) {
  for (const char* text :
       {"", "localhost:8088", "ftp://a", "http://", "http://a:x", "http://a:1?b", "http://a:1/a b",
        "http://unix:/x", "http://u:hunter2@", "http://u:hunter2%@a", "http://u:hunter2/x@a"}) {
    const auto service = service_at_url(text);
    ASSERT_FALSE(service) << text;
    EXPECT_THAT(service.error().message, testing::Not(testing::HasSubstr("hunter2")));
  }
}

}  // namespace
}  // namespace faultline::net
