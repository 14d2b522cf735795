#include "exporter/observe/nodes/liveness.hpp"

#include <gmock/gmock.h>

#include "tests/unit/exporter/toy_cluster.hpp"

namespace faultline::observe {
namespace {

using sources::Membership;
using std::chrono::seconds;

const WallTime kNow = from_ms(1'795'423'340'000);
constexpr seconds kDeadAfter{300};

struct RecordCase {
  const char* name;
  int expires_in_s;
  std::int64_t epoch;
  Membership membership;
  bool draining;
  Liveness state;
  std::optional<Liveness> next;
  std::optional<int> next_in_s;
};

class Record : public testing::TestWithParam<RecordCase> {};

TEST_P(Record, IsReadAsDbConsoleReadsIt) {
  const auto& given = GetParam();
  sources::GossipView view;
  view.witness = NodeId{1};
  view.database_now = as_cluster(kNow);
  sources::GossipRow row;
  row.id = NodeId{2};
  row.epoch = given.epoch;
  row.expires_at = as_cluster(kNow) + seconds{given.expires_in_s};
  row.membership = given.membership;
  row.draining = given.draining;
  row.is_live = given.expires_in_s > 0;
  const auto liveness = liveness_of(row, {&view, kNow, true, {}}, kDeadAfter);
  EXPECT_EQ(liveness.state, given.state) << given.name;
  EXPECT_EQ(liveness.next_state, given.next) << given.name;
  const auto next_at =
      given.next_in_s ? std::optional{kNow + seconds{*given.next_in_s}} : std::nullopt;
  EXPECT_EQ(liveness.next_at, next_at) << given.name;
}

constexpr auto kActive = Membership::active;
constexpr auto kLeaving = Membership::decommissioning;
constexpr auto kLeft = Membership::decommissioned;

INSTANTIATE_TEST_SUITE_P(
    LivenessStatus, Record,
    testing::Values(
        RecordCase{"live", 5, 1, kActive, false, Liveness::live, {}, {}},
        RecordCase{"draining", 5, 1, kActive, true, Liveness::draining, {}, {}},
        RecordCase{"just expired", 0, 1, kActive, false, Liveness::suspect, Liveness::dead, 300},
        RecordCase{"expired and draining", -10, 1, kActive, true, Liveness::suspect, Liveness::dead,
                   290},
        RecordCase{"at the limit", -300, 1, kActive, false, Liveness::suspect, Liveness::dead, 0},
        RecordCase{"past it", -301, 1, kActive, false, Liveness::dead, {}, {}},
        RecordCase{"never up, so not dead", -9999, 0, kActive, false, Liveness::suspect,
                   Liveness::dead, -9699},
        RecordCase{"leaving",
                   5,
                   1,
                   kLeaving,
                   false,
                   Liveness::decommissioning,
                   Liveness::decommissioned,
                   {}},
        RecordCase{"leaving and draining",
                   5,
                   1,
                   kLeaving,
                   true,
                   Liveness::decommissioning,
                   Liveness::decommissioned,
                   {}},
        RecordCase{"leaving and away", -10, 1, kLeaving, false, Liveness::suspect, Liveness::dead,
                   290},
        RecordCase{"leaving and dead", -301, 1, kLeaving, false, Liveness::dead, {}, {}},
        RecordCase{"left, still up", 5, 1, kLeft, false, Liveness::decommissioning, {}, {}},
        RecordCase{"left", -10, 1, kLeft, false, Liveness::decommissioned, {}, {}}));

NodeLiveness live_now() {
  NodeLiveness liveness;
  liveness.state = Liveness::live;
  liveness.witness = NodeId{1};
  return liveness;
}

NodeLiveness returned(const NodeLiveness* before, const char* version, seconds suspect_for,
                      WallTime now) {
  return with_return(live_now(), before == nullptr ? NodeLiveness{} : *before, version, suspect_for,
                     now);
}

TEST(Return, OnNewVersionsANodeIsSuspectForHalfAMinuteAfterItIsBack) {
  NodeLiveness away;
  away.state = Liveness::suspect;
  away.next_state = Liveness::dead;
  away.witness = NodeId{1};
  const auto back = returned(&away, "v23.1.14", seconds{30}, kNow);
  EXPECT_EQ(back.state, Liveness::suspect);
  EXPECT_TRUE(is_back(back));
  EXPECT_FALSE(is_back(away));
  EXPECT_EQ(back.next_at, kNow + seconds{30});
  const auto later = returned(&back, "v23.1.14", seconds{30}, kNow + seconds{29});
  EXPECT_TRUE(is_back(later));
  EXPECT_EQ(later.next_at, kNow + seconds{30}) << "the end does not move";
  const auto settled = returned(&later, "v23.1.14", seconds{30}, kNow + seconds{30});
  EXPECT_EQ(settled.state, Liveness::live);
  const auto longer = returned(&away, "v23.1.14", seconds{45}, kNow);
  EXPECT_EQ(longer.next_at, kNow + seconds{45}) << "where the cluster is set so";
}

TEST(Return, IsNoStateOfOldVersionsNorOfANodeThatWasNeverAway) {
  NodeLiveness away;
  away.state = Liveness::dead;
  away.witness = NodeId{1};
  for (const char* version : {"v22.2.9", "v22.1.0-alpha.20220214", ""}) {
    EXPECT_EQ(returned(&away, version, seconds{30}, kNow).state, Liveness::live) << version;
  }
  away.witness.reset();
  EXPECT_EQ(returned(&away, "v25.2.0", seconds{30}, kNow).state, Liveness::live)
      << "the cluster did not miss it";
  EXPECT_EQ(returned(nullptr, "v25.2.0", seconds{30}, kNow).state, Liveness::live);
  const auto before = live_now();
  EXPECT_EQ(returned(&before, "v25.2.0", seconds{30}, kNow).state, Liveness::live);
}

TEST(Return, IsOneEventWhenItBeginsAndOneWhenItIsOver) {
  test::ToyCluster cluster{3, 65};
  auto away = cluster.look();
  away.nodes[2].liveness.state = Liveness::suspect;
  away.nodes[2].liveness.next_state = Liveness::dead;
  auto back = away;
  back.nodes[2].liveness.next_state = Liveness::live;
  back.nodes[2].liveness.reason = "it is back";
  const auto begins = test::events_between(&away, back);
  ASSERT_EQ(begins.size(), 1U);
  EXPECT_EQ(begins[0].sentence, "n3 is suspect: it is back");
  EXPECT_EQ(begins[0].severity, Severity::info);
  EXPECT_TRUE(test::events_between(&back, back).empty());
  auto live = back;
  live.nodes[2].liveness = live_now();
  ASSERT_EQ(test::events_between(&back, live).size(), 1U);
  EXPECT_EQ(test::events_between(&back, live)[0].sentence, "n3 is live");
}

/// n3 has failed, and only n2 was read after that. Then n2 is no longer ready, as happens while the
/// liveness range moves, and the old reading of n1 is the only one that can be trusted.
class OldReading : public testing::TestWithParam<test::ToyCluster::State> {
 protected:
  void SetUp() override {
    cluster.watch(seconds{2});
    const auto old = cluster.readings.gossip;
    cluster.set(3, GetParam());
    cluster.watch(seconds{8});
    ASSERT_TRUE(is_lost(n3().liveness));
    auto process = *cluster.readings.process->part;
    process.probes[1].ready = false;
    cluster.readings.process->part = std::make_shared<const sources::ProcessPart>(process);
    cluster.readings.gossip = old;
    cluster.assemble();
  }
  [[nodiscard]] const NodeView& n3() const { return cluster.memory.previous->nodes[2]; }

  test::ToyCluster cluster{3, 65};
};

TEST_P(OldReading, DoesNotBringALostNodeBack) {
  EXPECT_TRUE(is_lost(n3().liveness));
  EXPECT_EQ(n3().is_live, false);
  for (const auto& event : cluster.last_events())
    EXPECT_NE(event.node_id, NodeId{3}) << event.sentence;
}

TEST_P(OldReading, DoesNotHideTheRenewalOfANodeThatIsOutOfReach) {
  cluster.reachable = {NodeId{1}, NodeId{2}};
  cluster.set(3, test::ToyCluster::State::up);
  cluster.watch(milliseconds{200});
  EXPECT_EQ(n3().liveness.state, Liveness::live);
}

INSTANTIATE_TEST_SUITE_P(AfterEachFailure, OldReading,
                         testing::Values(test::ToyCluster::State::killed,
                                         test::ToyCluster::State::paused,
                                         test::ToyCluster::State::isolated));

TEST(LivenessReason, OfARecordThatHasJustExpiredOrIsAboutToSaysSo) {
  sources::GossipView view;
  view.witness = NodeId{1};
  view.database_now = as_cluster(kNow);
  const auto reason = [&](milliseconds expires_in, bool is_live) {
    sources::GossipRow row;
    row.epoch = 3;
    row.expires_at = as_cluster(kNow) + expires_in;
    row.is_live = is_live;
    return liveness_of(row, {&view, kNow, true, {}}, kDeadAfter).reason;
  };
  EXPECT_EQ(reason(milliseconds{-999}, true), "its liveness record has just expired");
  EXPECT_EQ(reason(seconds{-3}, true), "its liveness record expired 3 s ago");
  EXPECT_EQ(reason(seconds{6}, false),
            "n1 reports it not live; its liveness record expires in 6 s");
}

TEST(Disagreement, OfTwoGatewaysIsShownAtOnceAndAnEventWhenItLasts) {
  test::ToyCluster cluster{3, 65};
  cluster.look();
  std::size_t events = 0;
  const auto look = [&](bool disagree) {
    cluster.advance(milliseconds{500});
    cluster.poll();
    if (disagree) {
      auto view = *cluster.readings.second_gossip->part;
      view.rows[2].is_live = false;
      cluster.readings.second_gossip->part = std::make_shared<const sources::GossipView>(view);
    }
    cluster.assemble();
    for (const auto& event : cluster.last_events()) {
      if (event.kind == EventKind::disagreement) ++events;
    }
  };
  look(true);
  const auto& liveness = cluster.memory.previous->nodes[2].liveness;
  EXPECT_EQ(liveness.disagreement, "n1 reports live, n2 reports suspect");
  EXPECT_EQ(liveness.state, Liveness::suspect) << "the worse one";
  for (int i = 0; i < 5; ++i) look(true);
  EXPECT_EQ(events, 0U) << "two reads are never of one instant";
  for (int i = 0; i < 5; ++i) look(true);
  EXPECT_EQ(events, 1U);
  look(false);
  EXPECT_EQ(events, 2U);
  EXPECT_EQ(cluster.memory.previous->nodes[2].liveness.disagreement, "");
}

}  // namespace
}  // namespace faultline::observe
