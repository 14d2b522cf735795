#include "common/net/source_refusal.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace faultline::net {
namespace {

TEST(SourceRefusal, AdvisesTheOneFlagThatLetsTheCallerIn) {
  using ::testing::EndsWith;
  EXPECT_THAT(origin_refusal("it", "http://[fd00::1]:80"),
              EndsWith(" --web.allow-origin=http://[fd00::1]:80"));
  EXPECT_THAT(host_refusal("it", "ops.example:8088", std::nullopt),
              EndsWith(" --web.allow-host=ops.example"));
  EXPECT_THAT(host_refusal("it", "OPS.example", "https://ops.example:8443"),
              EndsWith(" --web.allow-origin=https://ops.example:8443"));
  EXPECT_THAT(host_refusal("it", "page:8088", "https://ops.example"),
              EndsWith(" --web.allow-host=page"));
}

TEST(SourceRefusal, RepeatsOnlyWhatIsAnAddress) {
  for (const auto& origin : {std::string{"null"}, std::string{}, std::string{"http://a;b"},
                             std::string{"http://a\nb"}, "http://" + std::string(300, 'a')}) {
    EXPECT_EQ(origin_refusal("it", origin),
              "it does not allow this origin; see --web.allow-origin");
  }
}

TEST(SourceRefusal, IsLoggedOnceInAWhileAndCannotFloodTheLog) {
  LoggedRefusals refusals;
  const auto now = std::chrono::steady_clock::now();
  EXPECT_TRUE(refusals.is_due("first", now));
  EXPECT_FALSE(refusals.is_due("first", now + std::chrono::minutes{9}));
  int logged_count = 1;
  for (int one = 0; one < 1000; ++one) {
    if (refusals.is_due(std::to_string(one), now)) ++logged_count;
  }
  EXPECT_EQ(logged_count, 20);
  EXPECT_TRUE(refusals.is_due("first", now + std::chrono::minutes{10}));
}

}  // namespace
}  // namespace faultline::net
