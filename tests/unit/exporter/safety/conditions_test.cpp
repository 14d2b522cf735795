#include "exporter/safety/conditions.hpp"

#include <tuple>

#include <gmock/gmock.h>

#include "common/base/text.hpp"
#include "exporter/safety/decommission.hpp"
#include "exporter/safety/restart_plan.hpp"
#include "exporter/safety/survival.hpp"
#include "tests/unit/exporter/observe/loaded_cluster.hpp"
#include "tests/unit/exporter/safety/laid_out.hpp"

namespace faultline::test::conditions {
namespace {

using enum YesNo;
using testing::HasSubstr;

SafetyCondition named(const auto& answer, const std::string& name) {
  const auto found = std::ranges::find(answer.conditions, name, &SafetyCondition::name);
  EXPECT_NE(found, answer.conditions.end()) << name;
  return found == answer.conditions.end() ? SafetyCondition{} : *found;
}

TEST(Conditions, AllHoldInACalmCluster) {
  LoadedCluster cluster;
  cluster.watch(2s);
  const auto answer = cluster.stop(3);
  EXPECT_EQ(answer.answer, YesNo::yes);
  for (const auto& one : answer.conditions) EXPECT_EQ(one.state, yes) << one.evidence;
  EXPECT_THAT(named(answer, "voters_connected").evidence, HasSubstr("n1 and n2"));
  EXPECT_THAT(named(answer, "voters_live").age, testing::Optional(testing::Lt(6s)));
}

TEST(Conditions, WhatWasNeverReadPreventsEveryKindOfYes) {
  const auto expect_no_yes = [](const char* name, void (*forget)(LaidOut&)) {
    auto cluster = LaidOut::in_zones(4, 4);
    cluster.add("/Table/106", {1, 2, 3});
    const questions::ImpactQuestion stop{{NodeId{1}}, ImpactFault::stop, {}};
    const auto now = LaidOut::kNow;
    ASSERT_EQ(impact(cluster.basis(), stop, now)->answer, YesNo::yes);
    forget(cluster);
    const auto& basis = cluster.basis();
    EXPECT_EQ(impact(basis, stop, now)->answer, YesNo::cannot_tell) << name;
    for (const auto& advice : std::vector<Advice>{
             questions::restart_plan(basis, {}, 1, now), *decommission(basis, stop, now),
             *questions::survival(basis, {}, {SurvivalLevel::node, {}}, now)}) {
      EXPECT_EQ(advice.answer, YesNo::cannot_tell) << name;
      EXPECT_EQ(named(advice, name).state, cannot_tell) << name;
    }
  };
  expect_no_yes("voters_connected", [](LaidOut& one) { one.node(2).links = {}; });
  expect_no_yes("voters_caught_up", [](LaidOut& one) { one.node(2).caught_up = {}; });
  expect_no_yes("no_stuck_writes", [](LaidOut& one) { one.node(2).writes = {}; });
  expect_no_yes("voters_healthy", [](LaidOut& one) { one.node(2).health = {}; });
  expect_no_yes("faults_known", [](LaidOut& one) { one.known.looks.chaosd = poll::ReadHealth{}; });
}

TEST(Conditions, CutsWhosePairsAreUnclearPreventAYes) {
  AskedCluster cluster{5};
  cluster.toy.cut(1, 2);
  cluster.toy.cut(4, 5);
  cluster.watch(2s);
  ASSERT_TRUE(cluster.toy.memory.previous->connectivity.cuts.empty());
  const auto answer = cluster.ask({NodeId{3}});
  EXPECT_EQ(answer.answer, YesNo::cannot_tell);
  EXPECT_EQ(named(answer, "voters_connected").state, no);
  EXPECT_THAT(answer.answer_sentence, HasSubstr("n1, n2, n4 and n5 cannot connect"));
}

TEST(Conditions, LinksThatAreNotCountedGetAYesOnlyWithTheOperatorsLimit) {
  for (const auto& [tag, limit, state] : {std::tuple{"v23.1.14", 0s, cannot_tell},
                                          {"v23.1.14", 600s, assumed},
                                          {"v25.4.1", 600s, cannot_tell},
                                          {"v25.4.1", 10s, assumed}}) {
    LoadedCluster cluster;
    cluster.toy.catch_up.wait = limit;
    cluster.run_current_release("");
    cluster.toy.bend_gauges = [all = cluster.toy.bend_gauges](sources::NodeVars& vars) {
      all(vars);
      vars.connections_bad.reset();
    };
    cluster.bend_gossip([tag = tag](sources::GossipView& view) {
      for (auto& row : view.rows) row.build_tag = tag;
    });
    cluster.watch(25s);
    const auto answer = cluster.ask({NodeId{3}});
    EXPECT_EQ(named(answer, "voters_connected").state, state) << tag;
    EXPECT_EQ(answer.answer == YesNo::yes, state == assumed) << tag;
    if (state == assumed || limit == 0s) {
      EXPECT_THAT(state == assumed ? answer.note : answer.wait_for, HasSubstr("--catch-up.limit"));
    }
  }
}

}  // namespace
}  // namespace faultline::test::conditions
