// Which nodes are called back after their liveness records had expired.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/unit/common/judged.hpp"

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

}  // namespace
}  // namespace faultline::judge
