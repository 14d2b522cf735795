// A node that is live again, and lacks the writes that it missed.
#include <algorithm>
#include <set>
#include <string>

#include <gmock/gmock.h>

#include "exporter/safety/restart_plan.hpp"
#include "tests/unit/exporter/observe/loaded_cluster.hpp"
#include "tests/unit/exporter/sources/parse_vars.hpp"

namespace faultline::observe {
namespace {

using namespace questions;
using namespace std::chrono_literals;
using test::LoadedCluster;
using test::ToyCluster;
using test::Vars;
using ::testing::HasSubstr;

class CatchUpAfter : public ::testing::TestWithParam<ToyCluster::State> {};
INSTANTIATE_TEST_SUITE_P(Each, CatchUpAfter,
                         ::testing::Values(ToyCluster::State::killed, ToyCluster::State::paused,
                                           ToyCluster::State::isolated));

TEST_P(CatchUpAfter, NoYesNoPlanAndNotHealedUntilTheLastSnapshotHasArrived) {
  LoadedCluster cluster;
  cluster.n2_returns_from(GetParam());
  cluster.leader_shows(9, 740'000);
  cluster.watch(90s);
  const auto answer = cluster.stop(3);
  EXPECT_EQ(answer.answer, YesNo::cannot_tell);
  EXPECT_EQ(answer.reasons.front().code, ReasonCode::catching_up);
  EXPECT_THAT(
      answer.answer_sentence,
      HasSubstr("n2 is still catching up: 9 replicas are waiting for a snapshot and 740,000"));
  EXPECT_EQ(cluster.snapshot().healing.state, HealingState::waiting);
  EXPECT_EQ(cluster.snapshot().verdict.can_lose_nodes, 0);
  EXPECT_EQ(cluster.stop(2).answer, YesNo::yes) << "no range relies on it";
  const auto plan = restart_plan(cluster.toy.basis, {}, 1, cluster.toy.now);
  EXPECT_TRUE(plan.batches.empty());
  EXPECT_EQ(plan.wait_for,
            "Ask again when n2 has caught up. If that never happens, see --catch-up.limit");

  cluster.leader_shows(1, 0);  // A new leader does not know how far behind a follower is.
  cluster.watch(15s);
  EXPECT_THAT(cluster.stop(3).answer_sentence, HasSubstr("1 replica is waiting for a snapshot"));
  cluster.leader_shows(0, 90);
  cluster.watch(1s);
  EXPECT_EQ(cluster.stop(3).answer, YesNo::yes);
  EXPECT_EQ(cluster.snapshot().healing.state, HealingState::healed);
}

TEST(CatchUpAtAFirstLook, CleanMetricsOfEveryNodeGiveAYesAtOnce) {
  LoadedCluster cluster;
  cluster.read();
  EXPECT_EQ(cluster.stop(3).answer, YesNo::yes);
}

TEST(CatchUpAtAFirstLook, AnySignOfAnAbsenceWaitsForGaugesThatWereCountedSince) {
  for (const auto sign : {&Vars::ranges_underreplicated, &Vars::followers_in_snapshot}) {
    LoadedCluster cluster;
    cluster.show([=](auto node, Vars& vars) {
      if (node == 1) vars.*sign = 1;
    });
    cluster.read();
    const auto early = cluster.stop(3);
    EXPECT_EQ(early.answer, YesNo::cannot_tell);
    EXPECT_THAT(early.answer_sentence, HasSubstr("has just started"));
    cluster.watch(3s);
    EXPECT_EQ(cluster.stop(3).answer, YesNo::yes);
  }
}

TEST_P(CatchUpAfter, ABacklogCountsAlsoForWhoDidNotSeeTheReturn) {
  LoadedCluster cluster;
  cluster.n2_returns_from(GetParam());
  cluster.leader_shows(std::nullopt, 740'000);
  cluster.pass(20s);
  cluster.toy.memory = {};
  cluster.read();
  EXPECT_EQ(cluster.stop(3).reasons.front().code, ReasonCode::catching_up);
}

TEST_P(CatchUpAfter, GaugesThatMayBeOlderThanTheReturnProveNothing) {
  LoadedCluster cluster;
  cluster.n2_returns_from(GetParam());
  cluster.watch(9s);
  EXPECT_EQ(cluster.snapshot().healing.catch_up.state, CatchUpState::checking);
  cluster.watch(2s);
  EXPECT_EQ(cluster.snapshot().healing.catch_up.state, CatchUpState::caught_up);
}

TEST(CatchingUp, ALapseOfLivenessIsCheckedAndNamesNoNode) {
  LoadedCluster cluster;
  cluster.show([](auto /*node*/, Vars& vars) { vars.connections_bad = 0; });
  cluster.watch(11s);
  cluster.toy.set(2, ToyCluster::State::isolated);
  for (int i = 0; i < 20 && cluster.snapshot().nodes[1].liveness.state == Liveness::live; ++i)
    cluster.watch(1s);
  cluster.watch(3s);
  cluster.toy.set(2, ToyCluster::State::up);
  cluster.watch(5s);
  const auto catch_up = cluster.snapshot().healing.catch_up;
  EXPECT_EQ(catch_up.state, CatchUpState::checking);
  EXPECT_EQ(catch_up.nodes, std::vector<NodeId>{});
  EXPECT_THAT(catch_up.sentence, HasSubstr("some nodes were briefly not live"));
  EXPECT_FALSE(cluster.toy.basis.nodes[1].caught_up.allows_yes());
}

TEST(CatchingUp, LoadAndRebalancingGetAYes) {
  LoadedCluster cluster;
  cluster.leader_shows(2, 8'000);
  cluster.watch(11s);
  EXPECT_EQ(cluster.stop(3).answer, YesNo::yes);
  EXPECT_EQ(cluster.snapshot().verdict.state, VerdictState::available);
  EXPECT_THAT(cluster.stop(3).note, HasSubstr("2 pending snapshots as rebalancing"));
}

TEST(CatchingUp, WithoutGaugesOnlyTheOperatorsLimitGetsAYes) {
  for (const auto limit : {0min, 2min}) {
    LoadedCluster cluster;
    cluster.toy.catch_up.wait = limit;
    cluster.leader_shows(std::nullopt, std::nullopt);
    cluster.n2_returns_from(ToyCluster::State::killed);
    cluster.watch(70s);
    const auto refusal = cluster.stop(3);
    EXPECT_EQ(refusal.answer, YesNo::cannot_tell);
    EXPECT_THAT(refusal.answer_sentence, HasSubstr("the Raft metrics of n1 could not be read"));
    EXPECT_EQ(refusal.wait_for.contains("--catch-up.limit"), limit == 0min);
    cluster.watch(60s);
    const auto answer = cluster.stop(3);
    EXPECT_EQ(answer.answer == YesNo::yes, limit > 0min);
    EXPECT_EQ(answer.note.find("--catch-up.limit") != std::string::npos, limit > 0min);
  }
}

TEST(CatchingUp, WhatADeadNodeMissesIsNotHeldAgainstTheOthers) {
  LoadedCluster cluster{5};
  cluster.read();
  cluster.toy.set(5, ToyCluster::State::killed);
  cluster.watch(15s);
  cluster.leader_shows(0, 740'000);
  const auto answer = cluster.stop(3);
  EXPECT_EQ(answer.answer, YesNo::yes) << answer.answer_sentence;
  EXPECT_THAT(answer.note, HasSubstr("also count replicas that are down"));
}

TEST(CatchingUp, FiveVotersCanSpareOneBesideTheNodeThatIsBehind) {
  LoadedCluster cluster{5};
  cluster.n2_returns_from(ToyCluster::State::killed);
  cluster.leader_shows(9, 740'000);
  cluster.watch(15s);
  EXPECT_EQ(cluster.stop(3).answer, YesNo::yes);
  EXPECT_EQ(cluster.ask({NodeId{3}, NodeId{4}}).answer, YesNo::cannot_tell);
}

TEST(CatchingUp, TimeExcusesNoBacklogButTheOperatorCanAllowIt) {
  for (const bool has_restarted : {true, false}) {
    LoadedCluster cluster;
    if (has_restarted) cluster.restart_n2();
    cluster.show([](auto node, Vars& vars) { vars.entries_behind = node == 2 ? 0 : 9'900; });
    EXPECT_EQ(cluster.wait(16min), 16min);
    EXPECT_THAT(cluster.stop(3).answer_sentence, HasSubstr("19,800 Raft log entries"));
    cluster.toy.catch_up.backlog = 20'000;
    EXPECT_EQ(cluster.wait(1min), 2s);
    EXPECT_EQ(cluster.stop(3).answer, YesNo::yes);
  }
}

TEST(CatchingUp, ABacklogThatGrowsOrShrinksSlowlyGetsNoYes) {
  for (const std::int64_t per_second : {10, -10}) {
    LoadedCluster cluster;
    cluster.show(
        [&](auto, Vars& vars) { vars.entries_behind = 500'000 + (per_second * cluster.second()); });
    EXPECT_EQ(cluster.wait(4min), 4min);
  }
}

TEST(CatchingUp, EntriesInFlightGrowWithTheLoad) {
  LoadedCluster cluster;
  cluster.restart_n2();
  cluster.show([&](auto, Vars& vars) {
    vars.entries_behind = 20'000;
    vars.commands_applied = 100'000 * cluster.second();
  });
  EXPECT_LE(cluster.wait(1min), 12s);
}

TEST(CatchingUp, TimeExcusesNoFollowerThatDoesNotReplicate) {
  struct Sign {
    std::int64_t node;
    const char* gauge;
    const char* value;
    const char* words;
  };
  for (const auto& sign :
       {Sign{1, "raft.flows.state_snapshot", "1", "1 replica is waiting for a snapshot"},
        Sign{2, "range.snapshots.recv-in-progress", "1", "1 replica is waiting for a snapshot"},
        Sign{2, "range.snapshots.recv-queue", "1", "1 replica is waiting for a snapshot"},
        Sign{1, "raft.flows.state_probe", "5", "5 replicas are not accepting writes"},
        Sign{1, "admission.raft.paused_replicas", "1", "1 replica is not accepting writes"},
        Sign{1, "kvflowcontrol.send_queue.bytes", "2e+07", "flow control is delaying writes"},
        Sign{2, "admission.io.overload", "1.2", "the storage of n2 is overloaded"}}) {
    LoadedCluster cluster;
    cluster.restart_n2();
    cluster.show([&](auto node, Vars& vars) {
      if (node == sign.node) add_gauge(vars, sign.gauge, {}, sign.value);
    });
    EXPECT_EQ(cluster.wait(17min), 17min) << sign.gauge;
    EXPECT_THAT(cluster.stop(3).answer_sentence, HasSubstr(sign.words));
  }
}

TEST(CatchingUp, ThePageHasTheSameGaugesAsSqlAndScoresDoNotAddUp) {
  const auto vars =
      sources::parse_vars(
          "node_id 1\nrange_snapshots_recv_queue 1\nrange_snapshots_rcvd_bytes 1\n"
          "range_snapshots_recovery_rcvd_bytes 1\nraft_commandsapplied 1\nrequests_slow_raft 1\n"
          "kvflowcontrol_send_queue_bytes 1\nkv_replica_circuit_breaker_num_tripped_replicas 1\n"
          "admission_io_overload{store=\"1\"} 0.9\nadmission_io_overload{store=\"2\"} 2.5\n")
          .value();
  for (const auto& value :
       {vars.snapshots_waiting, vars.snapshot_bytes, vars.recovery_bytes, vars.commands_applied,
        vars.writes_stuck, vars.bytes_held_back, vars.breakers_tripped, vars.stores_overloaded}) {
    EXPECT_EQ(value, 1);
  }
}

TEST(CatchingUp, OnlyItsBytesShowThatASnapshotMovesAReplica) {
  for (const bool is_move : {true, false}) {
    LoadedCluster cluster;
    cluster.restart_n2();
    cluster.show([&](auto node, Vars& vars) {
      if (node == 1) vars.followers_in_snapshot = 1;
      if (node != 2) return;
      vars.snapshots_arriving = 1;
      vars.snapshot_bytes = cluster.second();
      vars.recovery_bytes = is_move ? 7 : cluster.second();
    });
    cluster.wait(2min);
    EXPECT_EQ(cluster.stop(3).answer, is_move ? YesNo::yes : YesNo::cannot_tell);
  }
}

TEST(CatchingUp, TheOperatorsLimitEndsEachWaitAndTheYesNamesIt) {
  LoadedCluster cluster;
  cluster.toy.catch_up.wait = 2min;
  cluster.leader_shows(1, 0);
  for (int restarts = 0; restarts < 2; ++restarts) {
    cluster.restart_n2();
    EXPECT_EQ(cluster.wait(3min), 122s);
    const auto answer = cluster.stop(3);
    EXPECT_EQ(answer.answer, YesNo::yes);
    EXPECT_THAT(answer.note, HasSubstr("relies on --catch-up.limit"));
    EXPECT_THAT(answer.note, HasSubstr("1 replica is waiting for a snapshot"));
    EXPECT_EQ(cluster.snapshot().verdict.state, VerdictState::degraded);
  }
}

TEST(CatchingUp, WritesThatGetStuckAfterTheOperatorsLimitAreWaitedForAnew) {
  LoadedCluster cluster;
  cluster.toy.catch_up.wait = 2min;
  cluster.leader_shows(1, 0);
  cluster.restart_n2();
  cluster.wait(3min);
  cluster.show([](auto node, Vars& vars) {
    if (node == 1) vars.followers_in_snapshot = vars.writes_stuck = 1;
  });
  cluster.wait(1min);
  EXPECT_NE(cluster.stop(3).answer, YesNo::yes);
  cluster.wait(2min);
  EXPECT_THAT(cluster.stop(3).note, HasSubstr("relies on --catch-up.limit"));
}

TEST(CatchingUp, WritesMayStallWhenANodeIsLostWhileAnotherIsBehind) {
  for (const std::int64_t snapshots : {0, 7}) {
    LoadedCluster cluster;
    cluster.restart_n2();
    cluster.leader_shows(snapshots, 9'900);
    cluster.wait(30s);
    EXPECT_EQ(cluster.snapshot().verdict.ranges_may_stall, 0);
    cluster.toy.set(3, ToyCluster::State::killed);
    cluster.wait(2min);
    EXPECT_EQ(cluster.snapshot().verdict.ranges_may_stall, 30);
    cluster.leader_shows(0, 0);
    cluster.wait(2s);
    EXPECT_EQ(cluster.snapshot().verdict.ranges_may_stall, 0);
  }
}

TEST(CatchingUp, GaugesThatGoMissingDoNotEndADoubt) {
  LoadedCluster cluster;
  cluster.restart_n2();
  cluster.leader_shows(9, 0);
  cluster.wait(2min);
  cluster.leader_shows(std::nullopt, std::nullopt);
  EXPECT_EQ(cluster.wait(2min), 1min);
}

TEST(CatchingUp, AHealthyReturnHasOneSentenceAlthoughItsFirstPageIsLate) {
  LoadedCluster cluster;
  cluster.restart_n2();
  const auto back = cluster.second();
  cluster.show([&](auto node, Vars& vars) {
    if (node == 2 && cluster.second() < back + 4)
      vars.entries_behind = vars.followers_in_snapshot = std::nullopt;
    if (node == 1 && cluster.second() < back + 8) vars.entries_behind = 740'000;
  });
  std::set<std::string> said;
  while (cluster.second() < back + 12) {
    cluster.watch(200ms);
    said.insert(cluster.snapshot().healing.catch_up.sentence);
  }
  EXPECT_THAT(said, ::testing::ElementsAre("", HasSubstr("take 10 s")));
}

TEST(CatchingUp, AnyGaugeThatTheReleaseHasAndANodeLacksPreventsAYesAndIsNamed) {
  for (const auto& gauge : sources::kWantedGauges) {
    if (!gauge.needed_since) continue;
    LoadedCluster cluster;
    cluster.run_current_release(gauge.name);
    cluster.restart_n2();
    EXPECT_GE(cluster.wait(2min), 1min) << gauge.name;
    const auto answer = cluster.stop(3);
    EXPECT_EQ(answer.answer, YesNo::cannot_tell) << gauge.name;
    EXPECT_THAT(answer.answer_sentence,
                HasSubstr("of n1 could not be read (" + std::string{gauge.name}));
  }
}

TEST(CatchingUp, AReleaseIsNotAskedForGaugesThatCameLater) {
  for (const bool is_current : {false, true}) {
    LoadedCluster cluster;
    if (is_current) cluster.run_current_release("");
    cluster.restart_n2();
    EXPECT_LE(cluster.wait(1min), 12s);
    EXPECT_EQ(cluster.stop(3).note, "Do not stop another node until n3 is back");
  }
}

TEST(CatchingUp, TheGaugesThatANodeShowsCountAlthoughItLacksOthers) {
  LoadedCluster cluster;
  cluster.show([](auto node, Vars& vars) {
    vars.entries_behind = vars.followers_in_snapshot = std::nullopt;
    if (node == 3) vars.writes_stuck = 1;
  });
  EXPECT_EQ(cluster.wait(5min), 5min);
  cluster.show([](auto, Vars& vars) { vars.writes_stuck.reset(); });
  EXPECT_EQ(cluster.wait(5min), 5min) << "a gauge that goes missing is no good news";
  EXPECT_NE(cluster.stop(2).answer, YesNo::yes);
}

TEST(KeyCoverage, AListOfRangesMustReachFromMinToMax) {
  const auto range = [](const char* from, const char* to) {
    return sql::Row{"1", "1,2,3", from, "", "", to};
  };
  const auto first = range("/Min", "/Table/9");
  const auto middle = range("/Table/9", "/Table/10");
  const auto last = range("/Table/10", "/Max");
  EXPECT_TRUE(sources::parse_placement({first, middle, last}));
  EXPECT_TRUE(sources::parse_placement({middle, first, last}));
  EXPECT_TRUE(sources::parse_placement({first, middle, range("/Table/9", "/Max")})) << "a merge";
  EXPECT_FALSE(sources::parse_placement({first, middle}));
  EXPECT_FALSE(sources::parse_placement({first, last}));
  EXPECT_FALSE(sources::parse_placement({middle, last}));
}

}  // namespace
}  // namespace faultline::observe
