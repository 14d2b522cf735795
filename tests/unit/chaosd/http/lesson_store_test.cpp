#include "chaosd/http/lesson_store.hpp"

#include <gtest/gtest.h>

#include "tests/unit/chaosd/http/api_under_test.hpp"

namespace faultline::chaos {
namespace {

using nlohmann::json;

constexpr const char* kLesson = "/api/chaos/v1/lesson";

class LessonApi : public ApiTest {
 protected:
  static std::string order(const json& revision, int step) {
    return json{{"revision", revision},
                {"step", step},
                {"table", "bank.accounts"},
                {"nodes", {2}},
                {"duration_s", 600}}
        .dump();
  }
  json lesson() { return json_of(call("GET", kLesson)); }
};

TEST_F(LessonApi, EveryCallerReadsTheStepThatOneHasSet) {
  EXPECT_EQ(lesson(), json::parse(R"({"revision": 0, "step": 1, "table": "", "nodes": [],
                                      "changed_at_ms": null})"));
  const auto changed = json_of(call("PUT", kLesson, order(0, 2)));
  EXPECT_EQ(changed["step"], 2);
  EXPECT_EQ(changed["table"], "bank.accounts");
  EXPECT_EQ(changed["nodes"], json::array({2}));
  EXPECT_EQ(lesson(), changed);
}

TEST_F(LessonApi, OfTwoChangesToOneRevisionOnlyTheFirstIsMade) {
  EXPECT_EQ(call("PUT", kLesson, order(0, 2)).status, 200);
  EXPECT_EQ(call("PUT", kLesson, order(0, 4)).status, 409);
  EXPECT_EQ(lesson()["step"], 2);
  EXPECT_EQ(call("PUT", kLesson, order(lesson()["revision"], 3)).status, 200);
}

TEST_F(LessonApi, AViewerReadsItButCannotChangeIt) {
  for (const auto& [method, status] : {std::pair{"PUT", 403}, {"GET", 200}}) {
    auto in = request(method, kLesson, order(0, 2));
    in.authorization = std::string{"Bearer "} + kViewer;
    EXPECT_EQ(reply_to(in).status, status);
  }
  EXPECT_EQ(lesson()["step"], 1);
}

TEST_F(LessonApi, AWrongOrderIsRefusedWithItsField) {
  const auto reply = call("PUT", kLesson, order(0, 0));
  EXPECT_EQ(reply.status, 422);
  EXPECT_EQ(json_of(reply)["errors"][0]["pointer"], "/step");
}

TEST_F(LessonApi, AfterARestartItBeginsAgainAndRefusesOldRevisions) {
  const auto before = json_of(call("PUT", kLesson, order(0, 2)));
  renew_api();
  EXPECT_EQ(lesson()["step"], 1);
  EXPECT_EQ(call("PUT", kLesson, order(before["revision"], 3)).status, 409);
}

TEST(LessonStore, ALessonThatWasLeftBeginsAgainAfterItsDuration) {
  LessonStore store;
  Now now{};
  ASSERT_TRUE(store.change({.step = 3, .duration = std::chrono::seconds{600}}, now));
  now.steady += std::chrono::seconds{599};
  EXPECT_EQ(store.get(now).step, 3);
  now.steady += std::chrono::seconds{1};
  EXPECT_EQ(store.get(now).step, 1);
  EXPECT_TRUE(store.change({.revision = store.get(now).revision, .step = 2}, now));
}

}  // namespace
}  // namespace faultline::chaos
