#include "cli/maintenance/steady_yes.hpp"

#include <chrono>

#include <gtest/gtest.h>

namespace faultline::cli {
namespace {

using namespace std::chrono_literals;

ClusterSnapshot started_ago(int nodes, milliseconds age) {
  ClusterSnapshot state;
  state.at = from_ms(1'795'000'000'000);
  for (int id = 1; id <= nodes; ++id) {
    auto& node = state.nodes.emplace_back();
    node.id = NodeId{id};
    node.address = "db:2625" + std::to_string(id);
    node.up = true;
    node.started_at = as_cluster(state.at - age);
  }
  return state;
}

TEST(JoiningNodes, TheThirdNodeIsAwaitedForMinutes) {
  EXPECT_TRUE(may_still_join(started_ago(2, 2min), {"n3"}, {}, 15s));
  EXPECT_TRUE(may_still_join(started_ago(2, 2min), {}, {"zone=c"}, 15s));
  EXPECT_FALSE(may_still_join(started_ago(2, 1h), {"n3"}, {}, 15s));
}

TEST(JoiningNodes, WhereNoneSeemsMissingANameIsRefusedSoonAndWithinTheWait) {
  EXPECT_TRUE(may_still_join(started_ago(3, 5s), {"n4"}, {}, 10min));
  EXPECT_FALSE(may_still_join(started_ago(3, 5s), {"n4"}, {}, 6s));
  EXPECT_FALSE(may_still_join(started_ago(3, 30s), {"n4"}, {}, 10min));
  EXPECT_FALSE(may_still_join(started_ago(3, -1h), {"n4"}, {}, 10min));
}

TEST(JoiningNodes, ChaosdsTargetsShowWhetherAnyIsMissing) {
  auto state = started_ago(3, 1s);
  for (const auto& node : state.nodes) state.targets.emplace_back().node_id = node.id;
  EXPECT_FALSE(may_still_join(state, {"n4"}, {}, 10min));
  state.at += 1h;
  state.targets.emplace_back().state_since = state.at - 1min;
  EXPECT_TRUE(may_still_join(state, {"n4"}, {}, 10min));
}

TEST(JoiningNodes, OtherMistakesAreNotWaitedFor) {
  const auto state = started_ago(2, 1s);
  EXPECT_FALSE(may_still_join(state, {}, {}, 10min));
  EXPECT_FALSE(may_still_join(state, {"db"}, {}, 10min));
  EXPECT_FALSE(may_still_join(state, {"postgresql://db"}, {}, 10min));
}

}  // namespace
}  // namespace faultline::cli
