#include "common/cluster/links.hpp"

#include <chrono>
#include <optional>

#include <gtest/gtest.h>

#include "common/wire/json_write.hpp"
#include "judge/upgrade.hpp"
#include "tests/unit/judge/judged.hpp"

namespace faultline::judge::links_test {
namespace {

using namespace std::chrono_literals;

constexpr WallTime kMoment{1000h};

/// Returns the state of the link between n1 and n2, which has failed for so long.
LinkPhase phase_of(milliseconds fails_for, const RecentChanges& recent = {},
                   const std::vector<FaultView>& faults = {}) {
  std::vector<NodeView> nodes(2);
  nodes[0].id = NodeId{1};
  nodes[1].id = NodeId{2};
  return links_of({{NodeId{1}, NodeId{2}, kMoment - fails_for}}, nodes, faults, recent, kMoment)
      .front()
      .state;
}

FaultView isolation_of_n1(std::optional<WallTime> ended_at) {
  FaultView fault;
  fault.kind = FaultKind::net_isolate;
  fault.node_id = NodeId{1};
  fault.active_at = kMoment - 1min;
  fault.ended_at = ended_at;
  return fault;
}

TEST(LinksOf, AFailureIsSuspectedUntilItHasLasted) {
  EXPECT_EQ(phase_of(9s), LinkPhase::suspected);
  EXPECT_EQ(phase_of(10s), LinkPhase::cut);
}

TEST(LinksOf, AReturnExcusesOnlyANewFailure) {
  EXPECT_EQ(phase_of(0s, {.returned = {NodeId{2}}}), LinkPhase::reconnecting);
  EXPECT_EQ(phase_of(0s, {.changed = {NodeId{3}}}), LinkPhase::unknown);
  EXPECT_EQ(phase_of(1min, {.returned = {NodeId{2}}, .changed = {NodeId{3}}}), LinkPhase::cut);
}

TEST(LinksOf, TheEndOfAFaultExcusesNeitherTheNextFaultNorACutThatStays) {
  const auto healed = isolation_of_n1(kMoment - 19s);
  EXPECT_EQ(phase_of(1min, {}, {healed}), LinkPhase::reconnecting);
  EXPECT_EQ(phase_of(1min, {}, {healed, isolation_of_n1({})}), LinkPhase::cut);
  EXPECT_EQ(phase_of(1min, {}, {isolation_of_n1(kMoment - 20s)}), LinkPhase::cut);
}

TEST(LinksOfAnOldRecording, AHealedLinkIsNoRealCutAndHidesNone) {
  Script script;
  script.nodes.resize(5);
  script.nodes[1].more["container"] = {{"name", "crdb-2"}};
  script.skip(-4).run(0).fault("f-1", "net.partition", 1, 0, 15)["peers"] = {"crdb-2"};
  for (const int peer : {2, 3}) {
    script.more["connectivity"]["cuts"].push_back(
        {{"nodes", {1, peer}}, {"since_ms", Script::at(0)}});
  }
  script.run(15).end_fault(0, 15);
  auto snapshot = judged(script.run(17).text).back();
  upgrade(snapshot);
  ASSERT_EQ(real_cuts(snapshot).size(), 1U);
  EXPECT_EQ(real_cuts(snapshot).front().b, NodeId{3});

  const auto links = wire::read_snapshot(wire::to_json(snapshot)).connectivity.links.value();
  ASSERT_EQ(links.size(), 2U);
  EXPECT_EQ(links.front().b, NodeId{2});
  EXPECT_EQ(links.front().state, LinkPhase::reconnecting);
}

TEST(LinksOfAnOldRecording, TheEndOfAFaultAloneBringsNoNodeBack) {
  Script script;
  script.nodes.resize(5);
  script.skip(-4).run(0).fault("f-1", "net.partition", 1, 0, 15)["peers"] = {"c2", "c3", "c4"};
  for (const std::size_t peer : {2U, 3U, 4U}) {
    script.nodes[peer - 1].more["container"] = {{"name", "c" + std::to_string(peer)}};
    script.nodes[0].more["connectivity"]["peers"].push_back({{"node_id", peer}, {"state", "cut"}});
    script.more["connectivity"]["cuts"].push_back(
        {{"nodes", {1, peer}}, {"since_ms", Script::at(0)}});
  }
  script.run(15).end_fault(0, 15);
  EXPECT_EQ(judged(script.run(17).text).back().nodes[0].status.code, NodeCode::cut_off);
}

}  // namespace
}  // namespace faultline::judge::links_test
