// Which nodes are called back after their liveness records had expired.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/unit/judge/judged.hpp"

namespace faultline::judge {
namespace {

/// The word for n1 after it was live, then not live with its process in that state, then live
/// again.
NodeCode word_after_expiry(const char* process, int started_at_ms = 1) {
  Script script;
  auto& node = script.nodes[0].more;
  node = {{"up", true}, {"started_at_ms", 1}, {"liveness", {{"state", "live"}}}};
  script.run(2);
  node["up"] = false;
  node["liveness"] = {{"state", "suspect"}, {"next_state", "dead"}};
  node["process"]["state"] = process;
  script.run(8);
  node["up"] = true;
  node["liveness"]["next_state"] = "live";
  node["process"]["state"] = "reachable";
  node["started_at_ms"] = started_at_ms;
  return judged(script.run(12).text).back().nodes.at(0).status.code;
}

TEST(UntouchedNode, IsLiveAlthoughItsLivenessRecordHadExpired) {
  EXPECT_EQ(word_after_expiry("reachable"), NodeCode::live);
}

TEST(UntouchedNode, IsNotOneThatWasSilentUnseenOrRestarted) {
  EXPECT_EQ(word_after_expiry("unresponsive"), NodeCode::back);
  EXPECT_EQ(word_after_expiry("unknown"), NodeCode::back);
  EXPECT_EQ(word_after_expiry("reachable", 2), NodeCode::back);
}

TEST(UntouchedNode, IsOnlySuspectInTheStoryUntilItIsBack) {
  Script script;
  script.skip(-2).run(0).nodes[0].more = {{"up", false}, {"liveness", {{"state", "suspect"}}}};
  script.run(5).nodes[0] = {};
  const auto incident = judged(script.run(10).text).back().judgement.incident.value();
  EXPECT_EQ(incident.story.at(0).sentence, "n1 is suspect");
  EXPECT_EQ(incident.story.at(1).sentence, "n1 is back");
}

TEST(RestartedNode, IsNotStartingOnceItHasRenewedItsLivenessRecord) {
  Script script;
  auto& node = script.nodes[0].more;
  node = {{"up", false},
          {"liveness", {{"state", "suspect"}, {"expires_at_ms", Script::at(5)}}},
          {"container", {{"state", "running"}, {"since_ms", Script::at(0)}}}};
  EXPECT_EQ(judged(script.skip(20).run(20).text).back().nodes[0].status.code, NodeCode::starting);
  EXPECT_TRUE(judged(script.text)
                  .back()
                  .judgement.headline.text.ends_with("n1 is starting, but not serving yet."));
  node["liveness"]["expires_at_ms"] = Script::at(18);
  EXPECT_EQ(judged(script.run(21).text).back().nodes[0].status.code, NodeCode::suspect);
}

}  // namespace
}  // namespace faultline::judge
