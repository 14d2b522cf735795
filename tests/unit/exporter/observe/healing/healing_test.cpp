#include "exporter/observe/healing/healing.hpp"

#include <gmock/gmock.h>

#include "tests/unit/exporter/sources/placed.hpp"
#include "tests/unit/exporter/toy_cluster.hpp"

namespace faultline::observe {
namespace {

using std::chrono::seconds;
using test::ToyCluster;
using testing::HasSubstr;
using testing::MatchesRegex;
using testing::StartsWith;
using State = ToyCluster::State;

/// A fault on node 2 that began now and ends after so long.
FaultView fault_on_second(const ToyCluster& cluster, std::chrono::seconds lasts) {
  FaultView fault;
  fault.id = FaultId{"f-1"};
  fault.kind = FaultKind::kill;
  fault.state = FaultState::active;
  fault.target = "crdb-2";
  fault.node_id = NodeId{2};
  fault.created_at = cluster.now;
  fault.expires_at = cluster.now + lasts;
  return fault;
}

/// The cluster's forecast while chaosd reports that fault.
Healing with_fault(ToyCluster& cluster, const FaultView& fault) {
  cluster.poll();
  ChaosView chaos{"c-1", 1, {}, {fault}};
  cluster.readings.containers =
      poll::Reading<ChaosView>{std::make_shared<const ChaosView>(chaos),
                               {true, "", {}, test::observed(cluster.now), 1.0},
                               1};
  return cluster.assemble().healing;
}

TEST(Healing, AWholeClusterHasNothingToSay) {
  ToyCluster cluster{5, 50};
  const auto& healing = cluster.watch(seconds{1}).healing;
  EXPECT_EQ(healing.state, HealingState::healed);
  EXPECT_EQ(healing.sentence, "");
  EXPECT_EQ(healing.ranges, 0);
  EXPECT_EQ(healing.done_at, std::nullopt);
}

TEST(Healing, IsNotCalledBlockedBeforeTheDescriptorsWereReadAgain) {
  ToyCluster cluster{5, 50};
  cluster.look();
  cluster.set(2, State::killed);
  cluster.advance(seconds{310});
  ASSERT_EQ(cluster.look().healing.state, HealingState::copying);
  const auto last_read = cluster.readings.placement;
  cluster.advance(seconds{200});
  cluster.poll();
  cluster.readings.placement = last_read;
  EXPECT_EQ(cluster.assemble().healing.state, HealingState::copying);
  EXPECT_EQ(cluster.look().healing.state, HealingState::blocked);
}

TEST(Healing, FullRangesTakeSixteenSecondsEach) {
  ToyCluster cluster{5, 50};
  cluster.look();
  cluster.set(2, State::killed);
  cluster.advance(seconds{310});
  cluster.poll();
  auto placement = *cluster.readings.placement->part;
  placement.space[StoreId{11}].used = 30 * (std::int64_t{512} << 20U);
  cluster.readings.placement->part = std::make_shared<const sources::PlacementPart>(placement);
  EXPECT_EQ(cluster.assemble().healing.done_at, cluster.now + seconds{30 * 16 / 4});
}

TEST(Healing, WaitsUntilTheNodeCountsAsDeadAndThenCopies) {
  ToyCluster cluster{5, 50};
  cluster.watch(seconds{1});
  cluster.set(2, State::killed);
  const auto& snapshot = cluster.watch(seconds{20});
  const auto& healing = snapshot.healing;
  EXPECT_EQ(healing.state, HealingState::waiting);
  EXPECT_EQ(healing.ranges, snapshot.ranges_underreplicated);
  EXPECT_THAT(healing.sentence,
              MatchesRegex("n2 is declared dead in 4:[0-9]+, then 30 ranges are re-replicated"));
  EXPECT_GT(healing.done_at, cluster.now + seconds{280});
  EXPECT_LT(healing.done_at, cluster.now + seconds{400});
}

TEST(Healing, AFaultThatEndsBeforeBringsTheNodeBack) {
  ToyCluster cluster{5, 50};
  cluster.watch(seconds{1});
  cluster.set(2, State::killed);
  cluster.watch(seconds{20});
  const auto soon = with_fault(cluster, fault_on_second(cluster, seconds{60}));
  EXPECT_EQ(soon.state, HealingState::waiting);
  EXPECT_EQ(soon.sentence, "n2 returns in 1:05, when its fault ends");
  EXPECT_GE(soon.done_at, cluster.now + seconds{60});
  EXPECT_LE(soon.done_at, cluster.now + seconds{70});
  auto ended = fault_on_second(cluster, seconds{60});
  ended.state = FaultState::reverted;
  ended.ended_at = cluster.now;
  EXPECT_EQ(with_fault(cluster, ended).sentence, "n2 is starting");
  const auto late = with_fault(cluster, fault_on_second(cluster, seconds{3600}));
  EXPECT_THAT(late.sentence, StartsWith("n2 is declared dead"));
  auto overdue = fault_on_second(cluster, seconds{60});
  overdue.state = FaultState::revert_failed;
  EXPECT_THAT(with_fault(cluster, overdue).sentence, StartsWith("n2 is declared dead"));
}

TEST(Healing, TheEndOfAFaultIsShownEvenIfChaosdsClockWasSetBack) {
  ToyCluster cluster{3, 30};
  cluster.watch(seconds{1});
  auto fault = fault_on_second(cluster, seconds{1'800});
  with_fault(cluster, fault);
  fault.state = FaultState::reverted;
  fault.ended_at = cluster.now - seconds{3'600};
  with_fault(cluster, fault);
  EXPECT_THAT(cluster.memory.previous->faults, testing::ElementsAre(fault));
  with_fault(cluster, fault);
  EXPECT_THAT(cluster.memory.previous->faults, testing::IsEmpty());
}

TEST(Healing, WithoutASpareNodeItIsBlockedUntilTheNodeReturns) {
  ToyCluster cluster{3, 30};
  cluster.watch(seconds{1});
  cluster.set(2, State::killed);
  const auto& healing = cluster.watch(seconds{20}).healing;
  EXPECT_EQ(healing.state, HealingState::blocked);
  EXPECT_EQ(healing.sentence, "30 ranges wait for n2: no other node can take the replicas");
  EXPECT_EQ(healing.done_at, std::nullopt);
  EXPECT_EQ(with_fault(cluster, fault_on_second(cluster, seconds{60})).state,
            HealingState::waiting);
}

TEST(Healing, ARangeWithoutQuorumWaitsForANode) {
  ToyCluster cluster{6, 60};
  cluster.watch(seconds{1});
  cluster.set(2, State::killed);
  cluster.set(3, State::killed);
  const auto& snapshot = cluster.watch(seconds{20});
  EXPECT_EQ(snapshot.healing.state, HealingState::blocked);
  EXPECT_THAT(snapshot.healing.sentence,
              HasSubstr(std::to_string(*snapshot.ranges_unavailable) +
                        " ranges have no quorum until one of n2 and n3 returns"));
}

/// A basis of five nodes with `ranges` ranges on the first three, of which the second is dead.
struct Copying : testing::Test {
  ImpactBasis basis(std::int64_t ranges, WallTime read_at) {
    const auto part = test::with_ranges(
        {}, {{{StoreId{1}, StoreId{2}, StoreId{3}}, ranges, {{26, "/Table/106"}}}});
    ImpactBasis made;
    made.placement = std::make_shared<const sources::PlacementPart>(part);
    made.placement_read_at = test::observed(read_at);
    for (std::int64_t id = 1; id <= 5; ++id) {
      made.nodes.push_back({NodeId{id}, id != 2 ? NodeState::up : NodeState::down});
      made.stores[StoreId{id}] = NodeId{id};
    }
    return made;
  }
  Healing look(std::int64_t ranges, WallTime at, WallTime read_at) {
    // The descriptors are the same object until they are read again.
    if (basis_.placement_read_at != test::observed(read_at)) basis_ = basis(ranges, read_at);
    snapshot.at = at;
    snapshot.ranges_underreplicated = ranges;
    auto plan = plan_healing(snapshot, basis_, seconds{300});
    pace = follow_pace(pace, plan, basis_, at);
    return forecast_healing(snapshot, std::move(plan), pace);
  }
  void SetUp() override {
    for (std::int64_t id = 1; id <= 5; ++id) {
      auto& node = snapshot.nodes.emplace_back();
      node.id = NodeId{id};
      node.liveness.state = id == 2 ? Liveness::dead : Liveness::live;
      node.liveness.expires_at = as_cluster(dead_at) - seconds{300};
    }
  }
  const WallTime dead_at = from_ms(1'000'000'000);
  ClusterSnapshot snapshot;
  ImpactBasis basis_;
  CopyPace pace;
};

TEST_F(Copying, IsForecastFromItsOwnSpeed) {
  const auto began = look(20, dead_at, dead_at - seconds{5});
  EXPECT_EQ(began.state, HealingState::copying);
  EXPECT_EQ(began.sentence, "20 ranges are being re-replicated, about 0:11 left")
      << "a pass of 20 s, from 9 s ago";
  const auto later = look(15, dead_at + seconds{30}, dead_at + seconds{30});
  EXPECT_EQ(later.done_at, dead_at + seconds{120}) << "five in 30 s";
  EXPECT_EQ(look(15, dead_at + seconds{35}, dead_at + seconds{30}).done_at, dead_at + seconds{120});
  snapshot.ranges_underreplicated = 0;
  EXPECT_EQ(look(0, dead_at + seconds{100}, dead_at + seconds{100}).state, HealingState::healed);
  EXPECT_EQ(pace.per_range, milliseconds{70'000 / 15}) << "kept for the next time";
}

TEST_F(Copying, ThatDoesNotGoOnIsBlockedByAZoneConfiguration) {
  look(3, dead_at, dead_at);
  EXPECT_EQ(look(1, dead_at + seconds{10}, dead_at + seconds{10}).state, HealingState::copying);
  const auto stalled = look(1, dead_at + seconds{101}, dead_at + seconds{100});
  EXPECT_EQ(stalled.state, HealingState::blocked);
  EXPECT_EQ(stalled.sentence, "1 range waits: the cluster does not use the free nodes");
}

TEST_F(Copying, TakesOnePassOfTheScannerAndIsNotBlockedBeforeTwo) {
  EXPECT_EQ(look(700, dead_at, dead_at).done_at, dead_at + seconds{600 - 9});
  const auto state_after = [&](seconds time) {
    return look(700, dead_at + time, dead_at + time).state;
  };
  EXPECT_EQ(state_after(seconds{1'190}), HealingState::copying);
  EXPECT_EQ(state_after(seconds{1'210}), HealingState::blocked);
}

TEST_F(Copying, IsUnknownWhileTheNumbersDoNotAgree) {
  look(3, dead_at, dead_at);
  snapshot.ranges_underreplicated.reset();
  snapshot.verdict.computed.reason = "the range descriptors were never read";
  const auto healing = forecast_healing(snapshot, {}, pace);
  EXPECT_EQ(healing.state, HealingState::unknown);
  EXPECT_EQ(
      healing.sentence,
      "It is not known which ranges are under-replicated: the range descriptors were never read");
}

}  // namespace
}  // namespace faultline::observe
