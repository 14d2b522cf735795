#include "exporter/safety/restart_plan.hpp"

#include <gmock/gmock.h>

#include "tests/unit/exporter/safety/laid_out.hpp"

namespace faultline::observe {
namespace {

using namespace questions;
using test::LaidOut;
using test::node_ids;
using ::testing::HasSubstr;

RestartPlan plan_for(LaidOut& cluster, std::size_t max_parallel = 1'000) {
  return restart_plan(cluster.basis(), {}, max_parallel, LaidOut::kNow);
}

/// Every choice of one node from each of the three sets has a range.
void lay_across(LaidOut& cluster, const std::vector<int>& order) {
  for (std::size_t i = 0; i < 27; ++i) {
    cluster.add("/Table/106", {order[i % 3], order[3 + (i / 3 % 3)], order[6 + (i / 9)]});
  }
}

TEST(RestartPlan, NineNodesInThreeZonesAreThreeBatches) {
  auto cluster = LaidOut::in_zones(9, 3);
  lay_across(cluster, {1, 4, 7, 2, 5, 8, 3, 6, 9});
  cluster.add("/Min", {1, 4, 2, 5, 3});
  const auto plan = plan_for(cluster);
  EXPECT_EQ(plan.answer, YesNo::yes);
  ASSERT_EQ(plan.batches.size(), 3U);
  EXPECT_EQ(plan.batches[0].nodes, node_ids({1, 4, 7}));
  EXPECT_EQ(plan.batches[0].zone, "region=r,zone=z0");
  EXPECT_EQ(plan.batches[0].hosts, (std::vector<std::string>{"db1", "db4", "db7"}));
  EXPECT_EQ(plan_for(cluster, 2).batches.size(), 6U);
  EXPECT_EQ(plan_for(cluster, 1).batches.size(), 9U);
}

TEST(RestartPlan, GoesOneByOneWhereTheReplicasIgnoreTheZones) {
  auto cluster = LaidOut::in_zones(9, 3);
  lay_across(cluster, {1, 2, 3, 4, 5, 7, 6, 8, 9});
  EXPECT_EQ(plan_for(cluster).batches.size(), 9U);
}

TEST(RestartPlan, NoBatchOfARandomClusterCostsAQuorumAndNoNodeIsForgotten) {
  std::map<YesNo, int> answers;
  for (std::uint32_t seed = 1; seed <= 150; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    std::mt19937 dice{seed};
    const int nodes = 3 + static_cast<int>(dice() % 10);
    auto cluster = LaidOut::in_zones(nodes, 1 + static_cast<int>(dice() % 4));
    for (auto ranges = 1 + (dice() % 12); ranges > 0; --ranges) cluster.add_random("", dice);
    cluster.node(2).state = dice() % 4 != 0 ? NodeState::up : NodeState::down;
    const std::size_t most = 1 + (dice() % 6);
    const auto plan = plan_for(cluster, most);
    ++answers[plan.answer];
    auto all = plan.left_out;
    for (const auto& batch : plan.batches) {
      EXPECT_EQ(cluster.lost_without(batch.nodes), 0);
      EXPECT_LE(batch.nodes.size(), most);
      all.insert(all.end(), batch.nodes.begin(), batch.nodes.end());
    }
    for (const auto node : plan.blocked) {
      EXPECT_GT(cluster.lost_without({node}), 0);
      all.push_back(node);
    }
    EXPECT_EQ(plan.answer, plan.blocked.empty() ? YesNo::yes : YesNo::no);
    if (!plan.blocked.empty()) {
      EXPECT_TRUE(plan.batches.empty() || plan.left_out.empty());
      continue;
    }
    EXPECT_EQ(std::ssize(all), nodes);
    EXPECT_EQ(std::ssize(std::set<NodeId>{all.begin(), all.end()}), nodes);
  }
  EXPECT_GT(answers[YesNo::yes], 30);
  EXPECT_GT(answers[YesNo::no], 10);
}

TEST(RestartPlan, TwoVotersOnOneNodeGoTogetherAndNonVotersDoNotCount) {
  auto cluster = LaidOut::in_zones(5, 1);
  cluster.add("/Table/106", {1, 2, 3}, {4, 5});
  EXPECT_EQ(plan_for(cluster).answer, YesNo::yes);
  cluster.known.stores[StoreId{2}] = NodeId{1};
  EXPECT_EQ(plan_for(cluster).blocked, node_ids({1}));
}

TEST(RestartPlan, ANodeThatDrainsCountsAsGone) {
  auto cluster = LaidOut::in_zones(4, 1);
  cluster.add("/Table/106", {1, 2, 3});
  cluster.known.absences = {{NodeId{2}, ReasonCode::draining}};
  const auto plan = plan_for(cluster);
  EXPECT_EQ(plan.answer, YesNo::no);
  EXPECT_EQ(plan.blocked, node_ids({1, 3}));
  EXPECT_EQ(plan.left_out, node_ids({2}));
  EXPECT_THAT(plan.note, HasSubstr("n2 is draining"));
}

TEST(RestartPlan, WaitsForANodeThatSeemsToHangAndHasAnsweredSince) {
  auto cluster = LaidOut::in_zones(3, 3);
  cluster.add("/Table/106", {1, 2, 3});
  cluster.node(2).state = NodeState::missing;
  cluster.node(2).process = ProcessState::unresponsive;
  cluster.known.looks.hangs = cluster.known.looks.processes = SteadyTime{milliseconds{5}};
  EXPECT_FALSE(plan_for(cluster).pending);
  cluster.node(2).alive_at = SteadyTime{milliseconds{6}};
  EXPECT_TRUE(plan_for(cluster).pending);
}

TEST(RestartPlan, WithoutEvidenceThereIsNone) {
  const auto reason_if = [](const auto& change) {
    auto cluster = LaidOut::in_zones(3, 3);
    cluster.add("/Table/106", {1, 2, 3});
    change(cluster);
    ImpactQuestion question;
    question.asked = SteadyTime{milliseconds{5}};
    const auto plan = restart_plan(cluster.basis(), question, 9, LaidOut::kNow);
    EXPECT_EQ(plan.answer, YesNo::cannot_tell);
    EXPECT_TRUE(plan.batches.empty());
    return plan.reason;
  };
  EXPECT_THAT(reason_if([](LaidOut& c) { c.node(2).renewed_at = {}; }),
              HasSubstr("n2 is live and healthy"));
  EXPECT_THAT(reason_if([](LaidOut& c) { c.node(3).state = NodeState::not_live; }),
              HasSubstr("n3 is live and healthy"));
  EXPECT_THAT(reason_if([](LaidOut& c) { c.known.looks.ranges = {}; }), HasSubstr("in time"));
  EXPECT_THAT(reason_if([](LaidOut& c) { c.add("", {9}); }), HasSubstr("unknown nodes"));
  EXPECT_THAT(reason_if([](LaidOut& c) { c.known.verdict.state = VerdictState::unavailable; }),
              HasSubstr("not certain"));
}

}  // namespace
}  // namespace faultline::observe
