#include "exporter/observer.hpp"

#include <gtest/gtest.h>

#include "tests/unit/common/base/silent_logger.hpp"
#include "tests/unit/exporter/toy_cluster.hpp"

namespace faultline::observe {
namespace {

using std::chrono::seconds;

struct FakePace final : poll::Pace {
  void set_fast(bool value) override { fast = value; }
  void hurry() override { ++hurried; }
  bool fast = false;
  int hurried = 0;
};

struct ToyClock final : Clock {
  explicit ToyClock(const test::ToyCluster& from) : cluster(from), start(from.now) {}
  WallTime wall() const override { return cluster.now; }
  SteadyTime steady() const override { return SteadyTime{} + (cluster.now - start); }
  const test::ToyCluster& cluster;
  WallTime start;
};

struct ObserverTest : testing::Test {
  test::ToyCluster cluster{3, 65};
  ToyClock clock{cluster};
  const ObserverClock observer_clock{clock};
  sources::Roster roster{{"127.0.0.1:26257"}, {}};
  SnapshotBoard board;
  FakePace pace;
  FakePace descriptors;
  bool calm = false;
  poll::Wakeup news;
  Observer observer{"b-1",
                    cluster.seeds,
                    {[this] { return cluster.readings; },
                     {&pace},
                     {&pace},
                     {&descriptors},
                     [this](bool value) { calm = value; }},
                    news,
                    roster,
                    board,
                    observer_clock,
                    silent_logger()};

  void watch(milliseconds duration) {
    for (; duration > milliseconds{0}; duration -= milliseconds{200}) {
      cluster.advance(milliseconds{200});
      cluster.poll();
      observer.step();
    }
  }
};

TEST_F(ObserverTest, PublishesAtOnceThenOnChangeThenOnceASecond) {
  observer.step();
  ASSERT_NE(board.latest(), nullptr);
  EXPECT_EQ(board.latest()->boot, "b-1");
  EXPECT_EQ(board.latest()->seq, 1);
  cluster.poll();
  observer.step();
  EXPECT_EQ(board.latest()->seq, 2) << "changed";
  cluster.advance(milliseconds{400});
  cluster.poll();
  const auto due = observer.step();
  EXPECT_EQ(board.latest()->seq, 2) << "only ages";
  EXPECT_EQ(due - clock.steady(), milliseconds{600});
  cluster.advance(milliseconds{600});
  observer.step();
  EXPECT_EQ(board.latest()->seq, 3);
}

void let_a_node_die(test::ToyCluster& cluster) {
  cluster.set(2, test::ToyCluster::State::killed);
  cluster.advance(seconds{310});
}

/// Returns how often the descriptors are asked for in the 10 s after `change`.
int reads_while_copying(int ranges, bool is_watched,
                        const std::function<void(test::ToyCluster&)>& change = let_a_node_die) {
  test::ToyCluster cluster{5, ranges};
  const ToyClock clock{cluster};
  const ObserverClock observer_clock{clock};
  sources::Roster roster{{"127.0.0.1:26257"}, {}};
  SnapshotBoard board;
  FakePace descriptors;
  poll::Wakeup news;
  Observer::Wiring wiring{[&] { return cluster.readings; }, {}, {}, {&descriptors}};
  wiring.is_watched = [=] { return is_watched; };
  Observer observer{"b-1",  cluster.seeds, wiring,         news,
                    roster, board,         observer_clock, silent_logger()};
  cluster.poll();
  observer.step();
  change(cluster);
  SteadyTime read_at;
  for (int step = 0; step < 50; ++step) {
    cluster.advance(milliseconds{200});
    cluster.poll();
    if (auto& placement = cluster.readings.placement) placement->health.began = read_at;
    const int before = descriptors.hurried;
    observer.step();
    if (descriptors.hurried > before) read_at = clock.steady();
  }
  return descriptors.hurried;
}

TEST(ObserverOfCopies, ReadsTheDescriptorsEverySecondOnlyForAWatchedSmallCluster) {
  EXPECT_EQ(reads_while_copying(50, true), 10);
  EXPECT_EQ(reads_while_copying(50, false), 0);
  EXPECT_EQ(reads_while_copying(2'001, true), 0);
}

TEST(ObserverOfCopies, ReadsTheDescriptorsOnceWhenTheNodesCountOtherReplicas) {
  const auto adding = [](int more) {
    return [more](test::ToyCluster& cluster) {
      cluster.bend_gauges = [more](sources::NodeVars& vars) { vars.replicas = 100 + more; };
    };
  };
  EXPECT_EQ(reads_while_copying(100, true, adding(60)), 1);
  EXPECT_EQ(reads_while_copying(100, true, adding(1)), 1);
  EXPECT_EQ(reads_while_copying(100, false, adding(60)), 1);
}

TEST_F(ObserverTest, ADelayedPodIsPublishedAtOnceAndIsOneEvent) {
  const auto events = [&] {
    return observer.event_counts().at(static_cast<std::size_t>(EventKind::delayed_stop));
  };
  watch(seconds{2});
  DelayedStop stop{NodeId{2}, "cockroachdb-1", "Kubernetes", cluster.now, "", true};
  for (const auto* reason : {"n3 is down", "n3 is still catching up"}) {
    stop.reason = reason;
    observer.show_delayed_stops({stop});
    observer.step();
    EXPECT_EQ(board.latest()->delayed_stops, std::vector{stop});
    EXPECT_EQ(events(), 1);
  }
  observer.show_delayed_stops({});
  observer.step();
  EXPECT_FALSE(board.latest()->judgement.maintenance);
  stop.enforced = false;
  observer.show_delayed_stops({stop});
  watch(seconds{2});
  EXPECT_EQ(events(), 2);
}

TEST_F(ObserverTest, IsCalmUntilANodeReportsALostPeerAndThenReadsFast) {
  watch(seconds{35});
  EXPECT_TRUE(calm);
  cluster.cut(1, 2);
  watch(seconds{1});
  EXPECT_FALSE(calm);
  EXPECT_TRUE(pace.fast);
  watch(seconds{45});
  EXPECT_FALSE(calm) << "while it lasts, no node waits for its turn";
  EXPECT_FALSE(pace.fast);
}

TEST_F(ObserverTest, GivesTheSourcesWhatItLearntAndHurriesThem) {
  cluster.poll();
  observer.step();
  const auto members = roster.members();
  ASSERT_EQ(members.size(), 3U);
  EXPECT_EQ(members[2].sql, "127.0.0.1:26259");
  EXPECT_EQ(members[2].http, "127.0.0.1:8083");
  EXPECT_EQ(pace.hurried, 1);
  observer.step();
  EXPECT_EQ(pace.hurried, 1) << "nothing new";
  EXPECT_EQ(roster.members()[2].answering, sources::Answering::ready);
}

TEST_F(ObserverTest, HurriesTheDescriptorsWhenANodeHasLeft) {
  watch(seconds{1});
  EXPECT_EQ(descriptors.hurried, 0);
  cluster.decommission(3, sources::Membership::decommissioned);
  watch(seconds{20});
  EXPECT_EQ(descriptors.hurried, 1);
}

TEST_F(ObserverTest, IsFastWhileSomethingHappensAndRestsWhenItHasSettled) {
  watch(seconds{35});
  EXPECT_FALSE(pace.fast);
  cluster.set(3, test::ToyCluster::State::killed);
  watch(milliseconds{200});
  EXPECT_TRUE(pace.fast);
  EXPECT_EQ(roster.members()[2].answering, sources::Answering::silent);
  watch(seconds{60});
  EXPECT_FALSE(pace.fast) << "one dead node of three is a state, not an event";
}

TEST_F(ObserverTest, AtRestTheLookAtANewPageIsTheOnlyOne) {
  watch(seconds{35});
  const auto look_after = [&](milliseconds pause) {
    cluster.advance(pause);
    cluster.poll();
    return observer.step();
  };
  auto due = look_after(seconds{11});
  for (const int ms : {10'200, 9'800, 10'000}) {
    const auto seq = board.latest()->seq;
    EXPECT_GT(due, clock.steady() + milliseconds{ms}) << "the page comes first";
    due = look_after(milliseconds{ms});
    EXPECT_EQ(board.latest()->seq, seq + 1);
  }
  EXPECT_LT(due, clock.steady() + seconds{11}) << "without a page it publishes all the same";
}

TEST_F(ObserverTest, CountsEventsAndNumbersThem) {
  watch(seconds{2});
  const auto before = board.timeline(0, 2'000).events.size();
  cluster.set(3, test::ToyCluster::State::killed);
  watch(seconds{5});
  const auto events = board.timeline(0, 2'000).events;
  ASSERT_GT(events.size(), before);
  for (std::size_t i = 1; i < events.size(); ++i) EXPECT_EQ(events[i].id, events[i - 1].id + 1);
  EXPECT_EQ(observer.event_counts()[static_cast<std::size_t>(EventKind::process_state)], 1);
}

TEST_F(ObserverTest, ItsThreadStepsWhenRungAndEndsWhenStopped) {
  poll::Wakeup published;
  board.subscribe([&](const SnapshotPtr&, const std::vector<ClusterEvent>&) { published.ring(); });
  observer.start();
  const std::stop_source never;
  EXPECT_EQ(published.wait(never.get_token(), SteadyTime::max()), poll::Wakeup::By::ring);
  observer.stop();
}

}  // namespace
}  // namespace faultline::observe
