#include "chaosd/docker/docker_engine.hpp"

#include <gmock/gmock.h>

#include "tests/unit/chaosd/docker/docker_fake_engine.hpp"

namespace faultline::chaos {
namespace {

struct EngineVersion : ::testing::Test {
  static FakeEngine::Answer respond(const std::string& request) {
    return {request == "POST /bad" ? 400 : 200, "{}"};
  }
  static int post(DockerEngine& to, const std::string& path) {
    const auto answer =
        to.call("POST", path, std::chrono::steady_clock::now() + std::chrono::minutes{1});
    return answer ? answer->status : 0;
  }

  net::AddressBook book;
  FakeEngine fake{respond};
  DockerEngine client{fake.host(), book};
};

TEST_F(EngineVersion, FollowsAnUpgradeOfTheEngine) {
  EXPECT_EQ(post(client, "/a"), 200);
  fake.upgrade_to("1.52");
  EXPECT_EQ(post(client, "/b"), 200);
  EXPECT_THAT(fake.requests_as_sent(),
              ::testing::ElementsAre("GET /_ping", "POST /v1.41/a", "POST /v1.41/b", "GET /_ping",
                                     "POST /v1.52/b"));
  EXPECT_EQ(client.request("GET", "/events").target, "/v1.52/events");
}

TEST_F(EngineVersion, ARequestThatIsRefusedForAnotherReasonIsNotRepeated) {
  EXPECT_EQ(post(client, "/bad"), 400);
  EXPECT_EQ(fake.posts().size(), 1U);
}

TEST_F(EngineVersion, WhatIsNoVersionStaysOutOfThePath) {
  fake.upgrade_to("1.41/..");
  EXPECT_EQ(post(client, "/a"), 200);
  EXPECT_EQ(fake.requests_as_sent().back(), "POST /a");
}

}  // namespace
}  // namespace faultline::chaos
