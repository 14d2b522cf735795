#include "exporter/safety/replica_moves.hpp"

#include <format>
#include <ranges>

#include <gmock/gmock.h>

#include "exporter/safety/restart_plan.hpp"
#include "tests/unit/exporter/safety/laid_out.hpp"

namespace faultline::test::replica_moves {
namespace {

using enum YesNo;
using testing::HasSubstr;

Impact stop(LaidOut& cluster, const std::vector<int>& nodes, bool of_chaosd = false) {
  questions::ImpactQuestion question{node_ids(nodes), ImpactFault::stop, {}};
  question.asked = SteadyTime{milliseconds{5}};
  question.ignores_chaosd = of_chaosd;
  return *impact(cluster.basis(), question, LaidOut::kNow);
}

/// n1 and n4 share no range, and nothing keeps it that way.
LaidOut apart_by_accident() {
  auto cluster = LaidOut::in_zones(5, 5);
  cluster.add("/Table/106", {1, 2, 3});
  cluster.add("/Table/107", {2, 3, 4});
  return cluster;
}

/// n1, n4 and n7 are in one zone.
LaidOut nine_in_three_zones() {
  auto cluster = LaidOut::in_zones(9, 3);
  cluster.add("/Min", {1, 4, 2, 5, 3});
  cluster.add("/Table/106", {7, 8, 9});
  return cluster;
}

TEST(ReplicaMoves, NodesThatOnlyHappenToShareNoRangeStopOneByOne) {
  auto cluster = apart_by_accident();
  const auto answer = stop(cluster, {1, 4});
  EXPECT_EQ(answer.answer, cannot_tell);
  EXPECT_FALSE(answer.pending);
  EXPECT_THAT(answer.answer_sentence, HasSubstr("may lose quorum without n1 and n4"));
  EXPECT_THAT(answer.wait_for, HasSubstr("one after another"));
  EXPECT_EQ(stop(cluster, {1}).answer, yes);
  EXPECT_EQ(questions::restart_plan(cluster.basis(), {}, 5, LaidOut::kNow).batches.size(), 5U);
}

TEST(ReplicaMoves, ANodeThatIsReservedDownOrInTroubleCountsWhateverItShares) {
  const auto advice_if = [](void (*change)(LaidOut&)) {
    auto cluster = apart_by_accident();
    change(cluster);
    const auto answer = stop(cluster, {1});
    EXPECT_EQ(answer.answer, cannot_tell);
    return answer.wait_for + " " + answer.answer_sentence;
  };
  EXPECT_THAT(advice_if([](LaidOut& c) {
                c.known.absences = {{NodeId{5}, ReasonCode::reserved}};
              }),
              HasSubstr("the reservation of n5 has ended"));
  EXPECT_THAT(advice_if([](LaidOut& c) { c.node(4).state = observe::NodeState::down; }),
              HasSubstr("n4 is up again"));
  EXPECT_THAT(advice_if([](LaidOut& c) { c.node(5).renewed_at = {}; }),
              HasSubstr("n5 is live and healthy, and replicas can move"));
}

TEST(ReplicaMoves, AnEmptyNodeThatCanGetNoReplicaDoesNotCount) {
  auto cluster = apart_by_accident();
  cluster.known.absences = {{NodeId{5}, ReasonCode::decommissioning}};
  EXPECT_EQ(stop(cluster, {1}).answer, yes);
  cluster.known.absences.clear();
  cluster.node(5).state = observe::NodeState::down;
  EXPECT_EQ(stop(cluster, {1}).answer, yes);
}

TEST(ReplicaMoves, FiveVotersSpareAnyTwoNodesUnlessTheyAreAboutToShrink) {
  auto cluster = LaidOut::in_zones(5, 1);
  cluster.add("/Table/106", {1, 2, 3, 4, 5});
  EXPECT_EQ(stop(cluster, {1, 4}).answer, yes);
  cluster.node(5).state = observe::NodeState::down;
  EXPECT_EQ(stop(cluster, {4}).answer, yes);
  cluster.known.absences = {{NodeId{5}, ReasonCode::decommissioning}};
  EXPECT_EQ(stop(cluster, {4}).answer, YesNo::no);
}

TEST(ReplicaMoves, TheOnlyVoterOfARangeCountsWhereItIsLikelyToMove) {
  auto cluster = LaidOut::in_zones(4, 4);
  cluster.add("/Table/106", {1});
  cluster.add("/Table/107", {1, 2, 3});
  EXPECT_EQ(stop(cluster, {2}).answer, yes);
  EXPECT_THAT(stop(cluster, {2}).note, HasSubstr("only one replica are assumed to stay"));
  const auto of_empty_node = stop(cluster, {4});
  EXPECT_EQ(of_empty_node.answer, cannot_tell);
  EXPECT_THAT(of_empty_node.wait_for, HasSubstr("num_replicas"));
  cluster.known.underreplicated = 1;
  EXPECT_EQ(stop(cluster, {2}).answer, cannot_tell);
}

TEST(ReplicaMoves, AZoneMayStopOnlyWhileTheAllocatorKeepsTheVotersSpread) {
  auto whole = nine_in_three_zones();
  EXPECT_EQ(stop(whole, {1, 4, 7}).answer, yes);
  whole.node(7).state = observe::NodeState::down;
  EXPECT_EQ(stop(whole, {1, 4}).answer, yes);
  const auto reason_if = [](void (*change)(LaidOut&)) {
    auto cluster = nine_in_three_zones();
    change(cluster);
    const auto answer = stop(cluster, {1, 4, 7});
    EXPECT_EQ(answer.answer, cannot_tell);
    return answer.answer_sentence;
  };
  EXPECT_THAT(reason_if([](LaidOut& c) {
                c.add("/Table/107", {2, 5, 3});
              }),
              HasSubstr("gathering in region=r,zone=z0"));
  EXPECT_THAT(reason_if([](LaidOut& c) { c.use(2, 96); }), HasSubstr("n2 is full"));
  EXPECT_THAT(reason_if([](LaidOut& c) { c.known.underreplicated = 1; }),
              HasSubstr("under-replicated"));
  EXPECT_THAT(reason_if([](LaidOut& c) { c.known.localities.emplace(); }), HasSubstr("tiers"));
  EXPECT_THAT(reason_if([](LaidOut& c) { c.node(7).liveness = Liveness::dead; }),
              HasSubstr("replaced"));
}

/// n1, n4 and n7 are in one region. Each digit is the zone of a node.
LaidOut nine_in_three_regions(std::string_view zones) {
  std::vector<std::string> localities;
  for (const auto [i, zone] : zones | std::views::enumerate)
    localities.push_back(std::format("region=r{},zone=z{}", i % 3, zone));
  return LaidOut{localities};
}

TEST(ReplicaMoves, ARegionMayStopUnlessAThirdOfFiveVotersIsNoCloserThere) {
  const auto answer_with = [](std::string_view zones, const std::vector<int>& voters) {
    auto cluster = nine_in_three_regions(zones);
    cluster.add("/Table/106", {7, 8, 9});
    cluster.add("/Min", voters);
    return stop(cluster, {1, 4, 7}).answer;
  };
  EXPECT_EQ(answer_with("000111222", {1, 4, 2, 5, 3}), yes);
  EXPECT_EQ(answer_with("000000000", {1, 4, 2, 5, 3}), yes) << "each region is one zone";
  EXPECT_EQ(answer_with("000000100", {1, 7, 2, 5, 3}), yes);
  EXPECT_EQ(answer_with("000000100", {1, 4, 2, 5, 3}), cannot_tell) << "n7 is as close as n5";
  EXPECT_EQ(answer_with("000100200", {1, 4, 2, 5, 3}), cannot_tell) << "so it is here";
}

/// Returns whether moves of one voter that bring the voters no closer can put three in region r0.
bool can_gather(std::string_view zones, const std::set<int>& voters) {
  const auto closeness = [&](const std::set<int>& on) {
    int sum = 0;
    for (const auto [a, b] : std::views::cartesian_product(on, on)) {
      const bool share_zone = zones[std::size_t(a - 1)] == zones[std::size_t(b - 1)];
      if (a < b && a % 3 == b % 3) sum += share_zone ? 2 : 1;
    }
    return sum;
  };
  std::set<std::set<int>> reached{voters};
  for (std::vector open{voters}; !open.empty();) {
    const auto now = open.back();
    open.pop_back();
    if (now.contains(1) && now.contains(4) && now.contains(7)) return true;
    for (const auto [from, to] : std::views::cartesian_product(now, std::views::iota(1, 10))) {
      auto next = now;
      next.erase(from);
      if (next.insert(to).second && closeness(next) <= closeness(now) &&
          reached.insert(next).second)
        open.push_back(next);
    }
  }
  return false;
}

TEST(ReplicaMoves, NoMovesGatherAMajorityInARegionThatMayStop) {
  std::map<bool, int> approved;
  for (std::uint32_t seed = 1; seed <= 200; ++seed) {
    std::mt19937 dice{seed};
    std::string zones(9, '0');
    for (auto& zone : zones) zone = "0012"[dice() % 4];
    std::vector<int> voters{1, 2, 3, 4, 5, 6, 7, 8, 9};
    std::ranges::shuffle(voters, dice);
    voters.resize(5);
    auto cluster = nine_in_three_regions(zones);
    cluster.add("/Min", voters);
    const bool is_approved = stop(cluster, {1, 4, 7}).answer == yes;
    ++approved[is_approved];
    EXPECT_FALSE(is_approved && can_gather(zones, {std::from_range, voters})) << seed;
  }
  EXPECT_GT(approved[true], 30);
  EXPECT_GT(approved[false], 30);
}

TEST(ReplicaMoves, AFaultBeginsAtOnceButAReservedNodeStopsLater) {
  auto cluster = apart_by_accident();
  EXPECT_EQ(stop(cluster, {1, 4}, true).answer, yes);
  cluster.known.absences = {{NodeId{4}, ReasonCode::reserved}};
  EXPECT_EQ(stop(cluster, {1}, true).answer, cannot_tell);
}

TEST(ReplicaMoves, OldDescriptorsServeOnlyOneNodeBesideHealthyOnes) {
  auto cluster = nine_in_three_zones();
  cluster.known.looks.ranges_if_needed = {};
  EXPECT_EQ(stop(cluster, {1}).answer, yes);
  const auto several = stop(cluster, {1, 4});
  EXPECT_EQ(several.answer, cannot_tell);
  EXPECT_TRUE(several.pending);
  EXPECT_EQ(several.conditions.back().name, kPlacementCurrent);
  cluster.node(7).state = observe::NodeState::down;
  EXPECT_EQ(stop(cluster, {1}).answer, cannot_tell);
  cluster.known.looks.ranges_fail = true;
  EXPECT_FALSE(stop(cluster, {1}).pending);
}

}  // namespace
}  // namespace faultline::test::replica_moves
