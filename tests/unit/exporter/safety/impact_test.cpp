#include "exporter/safety/impact.hpp"

#include <limits>

#include <gmock/gmock.h>

#include "tests/unit/exporter/safety/impact_oracle.hpp"
#include "tests/unit/exporter/safety/laid_out.hpp"
#include "tests/unit/exporter/sources/placed.hpp"
#include "tests/unit/exporter/toy_cluster.hpp"

namespace faultline::observe {
namespace {

using namespace questions;
using test::Oracle;
using test::ToyCluster;
using testing::ElementsAre;
using testing::HasSubstr;

/// A clear majority of ties is decided by who is named, which the oracle leaves open.
bool tied(const Oracle& oracle, const ImpactQuestion& asked) {
  if (asked.fault != ImpactFault::partition) return false;
  std::size_t here = 0;
  for (const auto id : asked.nodes) here += oracle.up.count(id.value);
  return here * 2 == oracle.up.size();
}

TEST(Impact, IsWhatGoingThroughEveryRangeAndEveryPairOfNodesGives) {
  int lost = 0;
  int partial = 0;
  for (std::uint32_t seed = 1; seed <= 4'000; ++seed) {
    Oracle oracle{seed};
    const auto asked = oracle.question();
    if (tied(oracle, asked)) continue;
    const auto answer = impact(oracle.basis(), asked, from_ms(2'000));
    ASSERT_TRUE(answer) << "seed " << seed << ": " << answer.error().message;
    const auto wanted = oracle.outcome(asked);
    SCOPED_TRACE("seed " + std::to_string(seed) + ": " + answer->sentence);
    ASSERT_EQ(answer->quorum_lost, wanted.lost);
    ASSERT_EQ(answer->quorum_lost_already, wanted.lost_already);
    ASSERT_EQ(answer->under_replicated, wanted.under);
    ASSERT_EQ(answer->lease_lost, wanted.leases);
    ASSERT_EQ(answer->can_lose_nodes_after, wanted.can_lose);
    ASSERT_EQ(answer->ranges.size(), wanted.hit.size());
    for (const auto& range : answer->ranges) {
      ASSERT_TRUE(wanted.hit.contains(range.range_id)) << range.range_id;
      const auto& [loses, left] = wanted.hit.at(range.range_id);
      EXPECT_EQ(range.loses, loses);
      EXPECT_EQ(range.left, left);
    }
    EXPECT_FALSE(answer->truncated);
    EXPECT_TRUE(answer->valid);
    lost += *answer->quorum_lost > 0 ? 1 : 0;
    partial += wanted.can_lose ? 0 : 1;
  }
  // The seeds reach what they are for.
  EXPECT_GT(lost, 300);
  EXPECT_GT(partial, 40);
}

ImpactQuestion kill(std::initializer_list<std::int64_t> nodes) {
  ImpactQuestion asked;
  for (const auto node : nodes) asked.nodes.push_back(NodeId{node});
  return asked;
}

TEST(Impact, AgreesWithTheHeadline) {
  ToyCluster cluster{5, 65};
  const auto& before = cluster.look();
  ASSERT_EQ(before.verdict.can_lose_nodes, 1);
  for (std::int64_t node = 1; node <= 5; ++node) {
    const auto answer = impact(cluster.basis, kill({node}), cluster.now);
    ASSERT_TRUE(answer);
    EXPECT_TRUE(answer->valid) << answer->reason;
    EXPECT_EQ(answer->quorum_lost, 0);
    EXPECT_EQ(answer->can_lose_nodes_after, 0);
    EXPECT_EQ(answer->lease_lost, before.nodes[static_cast<std::size_t>(node - 1)].leader_ranges);
  }
  const auto foretold = *impact(cluster.basis, kill({2, 3}), cluster.now);
  cluster.set(2, ToyCluster::State::killed);
  cluster.set(3, ToyCluster::State::killed);
  cluster.look();
  cluster.advance(milliseconds{20'000});
  const auto& after = cluster.look();
  EXPECT_EQ(after.ranges_unavailable, foretold.quorum_lost);
  EXPECT_GT(*foretold.quorum_lost, 0);
  const auto now_lost = *impact(cluster.basis, kill({2, 3}), cluster.now);
  EXPECT_EQ(now_lost.quorum_lost, 0) << "what is lost already is not lost again";
  EXPECT_EQ(now_lost.quorum_lost_already, foretold.quorum_lost);
  EXPECT_EQ(now_lost.can_lose_nodes_after, after.verdict.can_lose_nodes);
}

TEST(Impact, ANodeThatIsNotLiveIsLostAlready) {
  ToyCluster cluster{3, 65};
  cluster.look();
  cluster.set(3, ToyCluster::State::paused);
  cluster.advance(milliseconds{15'000});
  cluster.look();
  EXPECT_EQ(impact(cluster.basis, kill({3}), cluster.now)->quorum_lost, 0);
  EXPECT_EQ(impact(cluster.basis, kill({1}), cluster.now)->quorum_lost, 65);
}

/// Three nodes, each with the store of its number times ten.
ImpactBasis three(const std::vector<test::Placed>& groups) {
  ImpactBasis basis;
  basis.anything_read = basis.liveness_known = basis.placement_on = true;
  for (std::int64_t node = 1; node <= 3; ++node) {
    basis.stores[StoreId{node * 10}] = NodeId{node};
    basis.nodes.push_back({.id = NodeId{node}, .state = NodeState::up, .leases = 7});
  }
  const auto part = test::with_ranges({}, groups);
  basis.placement = std::make_shared<const sources::PlacementPart>(part);
  basis.placement_read_at = test::observed(from_ms(1'000'000));
  return basis;
}

TEST(Impact, NamesTheSystemsRangesThatAreLostAndListsThemFirst) {
  const auto basis = three({{{StoreId{10}}, 1, {{90, "/Table/106"}}},
                            {{StoreId{10}, StoreId{20}}, 1, {{92, "/System/NodeLiveness"}}},
                            {{StoreId{20}}, 1, {{1, "/Min"}}}});
  const auto answer = *impact(basis, kill({1}), from_ms(1'000'500));
  EXPECT_THAT(answer.system_ranges, ElementsAre("liveness"));
  ASSERT_EQ(answer.ranges.size(), 2U);
  EXPECT_EQ(answer.ranges[0].range_id, 92);
  EXPECT_EQ(answer.placement_age, milliseconds{500});
  EXPECT_EQ(answer.sentence,
            "Killing n1 would leave 2 ranges without quorum, including system ranges that every "
            "table needs; 7 leases would be lost");
}

TEST(Impact, ARunningNodeThatCountsAsUnavailableMakesALossPossibleAndTheAnswerNo) {
  for (const auto code : {ReasonCode::fault_open, ReasonCode::draining, ReasonCode::reserved}) {
    auto cluster = test::LaidOut::in_zones(4, 4);
    cluster.add("/Table/106", {1, 2, 3});
    cluster.add("/Table/107", {1, 3, 4});
    cluster.known.absences = {{NodeId{2}, code}};
    const auto answer = [&](std::initializer_list<std::int64_t> nodes) {
      return impact(cluster.basis(), kill(nodes), test::LaidOut::kNow).value();
    };
    EXPECT_EQ(answer({3}).answer, YesNo::no);
    EXPECT_THAT(answer({3}).answer_sentence,
                testing::StartsWith("up to 1 of 2 ranges may lose quorum without n3; n2 "));
    EXPECT_EQ(answer({3}).sentence,
              "After killing n3, up to 1 range may lose quorum; 1 range may lose a replica");
    EXPECT_THAT(answer({3, 4}).answer_sentence,
                HasSubstr("1 of 2 ranges would lose quorum without n3 and n4, and up to 2 may"));
    EXPECT_EQ(answer({2, 3}).quorum_lost_min, std::nullopt) << "n2 is asked about";
    cluster.node(2).state = observe::NodeState::down;
    EXPECT_THAT(answer({3}).answer_sentence, testing::StartsWith("1 of 2 ranges would lose"));
  }
}

TEST(Impact, DoesNotSpeakOfKillingANodeThatIsDown) {
  auto cluster = test::LaidOut::in_zones(4, 4);
  cluster.add("/Table/106", {2, 3, 4});
  cluster.node(1).state = observe::NodeState::down;
  EXPECT_THAT(impact(cluster.basis(), kill({1, 4}), test::LaidOut::kNow)->sentence,
              testing::StartsWith("Killing n4 would leave no range"));
}

TEST(Impact, NamesTheTablesOfUsers) {
  auto basis = three({{{StoreId{10}}, 2, {{90, "/Table/106/1/5"}, {91, "/Table/107"}}}});
  auto part = *basis.placement;
  test::name_tables(part, {{106, "bank.accounts"}});
  basis.placement = std::make_shared<const sources::PlacementPart>(part);
  const auto answer = *impact(basis, kill({1}), from_ms(1'000'500));
  ASSERT_EQ(answer.ranges.size(), 2U);
  EXPECT_EQ(answer.ranges[0].table, "bank.accounts");
  EXPECT_EQ(answer.ranges[1].table, "table 107") << "its name was not read";
}

TEST(Impact, TheListIsBoundedAndTheCountsAreNot) {
  test::Placed group{{StoreId{10}}, 5'000};
  for (std::int64_t id = 1; id <= 1'000; ++id) group.named.push_back({id, "/Table/106"});
  const auto answer = *impact(three({group}), kill({1}), from_ms(1'000'000));
  EXPECT_EQ(answer.quorum_lost, 5'000);
  EXPECT_EQ(answer.ranges.size(), kImpactRangesMax);
  EXPECT_TRUE(answer.truncated);
}

TEST(Impact, WhatIsNotKnownIsSaidSo) {
  auto basis = three({{{StoreId{10}, StoreId{99}}, 1, {}, {}}});
  EXPECT_THAT(impact(basis, kill({1}), from_ms(1'000'000))->reason, HasSubstr("stores"));
  basis = three({{{StoreId{10}}, 1, {}, {}}});
  const auto old = *impact(basis, kill({1}), from_ms(1'000'000 + 400'000));
  EXPECT_FALSE(old.valid);
  EXPECT_EQ(old.quorum_lost, 1) << "an old answer is still an answer";
  EXPECT_THAT(old.sentence, HasSubstr("Not certain"));
  basis.nodes[0].leases.reset();
  EXPECT_EQ(impact(basis, kill({1}), from_ms(1'000'000))->lease_lost, std::nullopt);
  basis.nodes[0].leases = basis.nodes[1].leases = std::numeric_limits<std::int64_t>::max();
  EXPECT_EQ(impact(basis, kill({1, 2}), from_ms(1'000'000))->lease_lost, std::nullopt);
  basis.placement.reset();
  const auto unread = *impact(basis, kill({1}), from_ms(1'000'000));
  EXPECT_FALSE(unread.valid);
  EXPECT_EQ(unread.quorum_lost, std::nullopt);
  EXPECT_EQ(unread.ranges_total, std::nullopt);
  EXPECT_EQ(unread.sentence,
            "It is not known what killing n1 would do: the range descriptors were never read");
  EXPECT_EQ(impact({}, kill({1}), from_ms(0)).error().code, ErrorCode::unavailable);
}

TEST(Impact, DescriptorsOfABigClusterMayBeAsOldAsItsSourceSays) {
  ToyCluster cluster{3, 3};
  cluster.look();
  const auto part = test::with_ranges(
      *cluster.readings.placement->part,
      {{{StoreId{11}, StoreId{12}, StoreId{13}}, sources::PlacementSource::kManyRanges}});
  cluster.readings.placement->part = std::make_shared<const sources::PlacementPart>(part);
  cluster.assemble();
  const auto at = [&](int seconds) {
    return *impact(cluster.basis, kill({1}), cluster.now + milliseconds{seconds * 1'000});
  };
  EXPECT_TRUE(at(1'200).valid) << at(1'200).reason;
  EXPECT_EQ(at(1'201).reason, "the range descriptors are older than 1200 s");
}

TEST(Impact, QuestionsWithoutSenseAreRefusedByName) {
  const auto basis = three({{{StoreId{10}}, 1, {}, {}}});
  const auto wrong = [&](std::vector<NodeId> nodes, ImpactFault fault, std::vector<NodeId> from) {
    return impact(basis, {std::move(nodes), fault, std::move(from)}, from_ms(0)).error();
  };
  EXPECT_EQ(wrong({NodeId{9}}, ImpactFault::kill, {}).message,
            "names n9, which the cluster does not have; it has n1, n2 and n3");
  EXPECT_EQ(wrong({NodeId{1}}, ImpactFault::partition, {NodeId{4}}).field, "from");
  EXPECT_EQ(wrong({NodeId{1}}, ImpactFault::partition, {NodeId{1}}).field, "from");
  EXPECT_THAT(wrong({NodeId{1}, NodeId{2}, NodeId{3}}, ImpactFault::partition, {}).message,
              HasSubstr("leave at least one out"));
}

TEST(SystemRange, IsTakenFromTheKey) {
  EXPECT_EQ(system_range("/Min"), "meta");
  EXPECT_EQ(system_range("/Meta2/Table/106"), "meta");
  EXPECT_EQ(system_range("/System/NodeLiveness"), "liveness");
  EXPECT_EQ(system_range("/System/NodeLivenessMax"), "system");
  EXPECT_EQ(system_range("/System/tsd"), "timeseries");
  EXPECT_EQ(system_range("/System/\"tse\""), "system");
  EXPECT_EQ(system_range("/Table/SystemConfigSpan/Start"), "system_tables");
  EXPECT_EQ(system_range("/NamespaceTable/30"), "system_tables");
  EXPECT_EQ(system_range("/Table/50"), "system_tables");
  EXPECT_EQ(system_range("/Table/106/1/100"), "");
  EXPECT_EQ(system_range("/Tenant/2"), "");
  EXPECT_EQ(system_range("/Table/\"x"), "");
  EXPECT_EQ(system_range(""), "");
}

}  // namespace
}  // namespace faultline::observe
