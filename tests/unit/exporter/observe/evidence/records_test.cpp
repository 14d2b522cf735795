// Trouble that the nodes report although all are live, and nobody has just returned.
#include "exporter/observe/evidence/records.hpp"

#include <string>

#include <gmock/gmock.h>

#include "judge/judge.hpp"
#include "tests/unit/exporter/good_reading.hpp"
#include "tests/unit/exporter/observe/loaded_cluster.hpp"

namespace faultline::test::records {
namespace {

using testing::HasSubstr;

class Trouble : public testing::Test {
 protected:
  Trouble() { watch(4s); }

  void watch(milliseconds time) {
    for (; time > 0ms; time -= 2s) {
      cluster.pass(2s);
      cluster.read();
    }
  }
  [[nodiscard]] Headline headline() const {
    auto judged = cluster.snapshot();
    judge::Judge{}.see(judged);
    return judged.judgement.headline;
  }
  /// Makes all nodes run a release with leader leases. Each counts 10 ranges and `leaders` leaders.
  void lead(std::int64_t leaders, std::int64_t epoch_leases = 0) {
    cluster.run_current_release("");
    cluster.toy.bend_gauges = [=, release = cluster.toy.bend_gauges](Vars& vars) {
      release(vars);
      vars.ranges = 10;
      vars.leaders = leaders;
      vars.epoch_leases = epoch_leases;
    };
  }
  void crash_n2() {
    cluster.toy.set(2, ToyCluster::State::killed);
    watch(6s);
    cluster.toy.set(2, ToyCluster::State::up);
    watch(30s);
  }

  LoadedCluster cluster;
};

TEST_F(Trouble, EachGaugeOfANodePreventsAYesAtOnceAndReachesTheHeadlineLater) {
  struct Sign {
    const char* gauge;
    const char* value;
    const char* words;
  };
  for (const auto& sign :
       {Sign{"admission.io.overload", "1.2", "the storage of n2 is overloaded"},
        Sign{"clock-offset.meannanos", "-3e+08", "the clock of n2 is far off"},
        Sign{"sys.fd.open", "990", "n2 is close to the open file limit"},
        Sign{"requests.slow.lease", "4", "requests on n2 are waiting for a lease"}}) {
    cluster.show([&](auto node, Vars& vars) {
      vars.files_max = 1000;
      if (node == 2) add_gauge(vars, sign.gauge, {}, sign.value);
    });
    watch(2s);
    EXPECT_NE(cluster.at_once({NodeId{3}}).answer, YesNo::yes) << sign.gauge;
    EXPECT_EQ(headline().code, HeadlineCode::all_well) << sign.gauge;
    EXPECT_THAT(cluster.stop(3).answer_sentence, HasSubstr(sign.words));
    watch(20s);
    EXPECT_EQ(cluster.snapshot().verdict.state, VerdictState::degraded) << sign.gauge;
    EXPECT_THAT(headline().text, HasSubstr(std::string{sign.words}.substr(1)));
    EXPECT_EQ(cluster.stop(2).answer, YesNo::yes) << "no range relies on it";
    cluster.toy.bend_gauges = {};
    watch(2s);
    EXPECT_EQ(cluster.stop(3).answer, YesNo::yes) << sign.gauge;
  }
}

TEST_F(Trouble, ADiskThatHasStalledCountsForAMinute) {
  for (const std::int64_t stalls : {7, 8}) {
    cluster.show(
        [=](auto node, Vars& vars) { vars.slow_disk_operations = node == 2 ? stalls : 0; });
    watch(2s);
    EXPECT_EQ(cluster.stop(3).answer == YesNo::yes, stalls == 7);
  }
  watch(1min);
  EXPECT_EQ(cluster.stop(3).answer, YesNo::yes);
}

TEST_F(Trouble, ADiskThatOthersFillCountsOnlyInItsLastGibibyte) {
  constexpr std::int64_t kMiB = std::int64_t{1} << 20U;
  for (const std::int64_t free_mib : {65'000, 900}) {
    cluster.bend = [=](observe::Readings& all) {
      auto part = *all.placement->part;
      part.stores[StoreId{12}] = NodeId{2};
      part.space[StoreId{12}] = {1'800'000 * kMiB, free_mib * kMiB, 50 * kMiB};
      all.placement->part = std::make_shared<const sources::PlacementPart>(std::move(part));
    };
    EXPECT_EQ(cluster.stop(3).answer == YesNo::yes, free_mib > 900);
  }
}

TEST_F(Trouble, AnInjectedDelayExplainsAClockOffsetOfHalfItsSize) {
  FaultView fault;
  fault.kind = FaultKind::net_latency;
  fault.state = FaultState::active;
  fault.node_id = NodeId{2};
  fault.expires_at = cluster.toy.now + 1h;
  fault.delay = 600ms;
  cluster.bend = [&](observe::Readings& all) {
    all.containers = poll::Reading<ChaosView>{
        std::make_shared<const ChaosView>(ChaosView{"c-1", 1, {}, {fault}}),
        {true, "", {}, test::observed(cluster.toy.now), 1.0},
        1};
  };
  for (const std::chrono::nanoseconds offset : {300ms, 550ms}) {
    cluster.show([=](auto, Vars& vars) { vars.clock_offset_nanos = offset.count(); });
    watch(2s);
    EXPECT_EQ(cluster.toy.basis.nodes.at(1).health.allows_yes(), offset == 300ms);
  }
}

TEST_F(Trouble, ADiskThatIsAlmostFullPreventsAYesUntilTheOperatorsLimit) {
  cluster.toy.catch_up.wait = 2min;
  cluster.bend = [](observe::Readings& all) {
    auto part = *all.placement->part;
    part.stores[StoreId{12}] = NodeId{2};
    part.space[StoreId{12}] = {1000, 20, 980};
    all.placement->part = std::make_shared<const sources::PlacementPart>(std::move(part));
  };
  EXPECT_THAT(cluster.stop(3).answer_sentence, HasSubstr("a disk of n2 is almost full"));
  watch(2min);
  EXPECT_THAT(cluster.stop(3).note, HasSubstr("relies on --catch-up.limit"));
}

TEST_F(Trouble, WritesThatAreHeldBackFromAFollowerPreventAYes) {
  cluster.show([](auto node, Vars& vars) {
    if (node == 1) vars.bytes_held_back = std::int64_t{3} << 30U;
  });
  watch(30s);
  EXPECT_THAT(cluster.stop(3).answer_sentence, HasSubstr("flow control is delaying writes"));
  EXPECT_NE(headline().code, HeadlineCode::all_well);
}

TEST_F(Trouble, TheShortQueuesOfABulkJobAreHealthy) {
  cluster.show([&](auto node, Vars& vars) {
    const bool has_burst = node == 1 && cluster.second() % 30 < 10;
    vars.bytes_held_back = std::int64_t{has_burst ? 24 : 6} << 20U;
  });
  for (int reading = 0; reading < 50; ++reading) {
    watch(2s);
    ASSERT_EQ(headline().code, HeadlineCode::all_well) << reading;
  }
  EXPECT_EQ(cluster.stop(3).answer, YesNo::yes);
}

TEST_F(Trouble, AQueueThatStaysLongGetsNoYesFromANewExporterEither) {
  cluster.show([](auto node, Vars& vars) { vars.bytes_held_back = node == 1 ? 20'000'000 : 0; });
  cluster.toy.memory = {};
  for (int reading = 0; reading < 12; ++reading) {
    watch(2s);
    ASSERT_NE(cluster.stop(3).answer, YesNo::yes) << reading;
  }
  EXPECT_THAT(cluster.stop(3).answer_sentence, HasSubstr("send_queue.bytes on n1)"));
}

TEST_F(Trouble, ShortQueuesThatKeepGrowingPreventAYes) {
  cluster.show([&, from = cluster.second()](auto, Vars& vars) {
    vars.bytes_held_back = (cluster.second() - from) * 250'000;
  });
  watch(90s);
  EXPECT_THAT(cluster.stop(3).answer_sentence, HasSubstr("flow control is delaying writes"));
}

TEST_F(Trouble, RangesThatANodeCountsTwiceWhileItCatchesUpLackNoLeader) {
  lead(15);
  cluster.toy.bend_gauges = [release = cluster.toy.bend_gauges](Vars& vars) {
    release(vars);
    const bool is_behind = vars.node_id == NodeId{2};
    vars.ranges = is_behind ? 10 : 15;
    vars.leaders = is_behind ? 0 : 15;
    vars.followers_in_snapshot = is_behind ? 0 : 5;
  };
  crash_n2();
  watch(30s);
  EXPECT_EQ(cluster.snapshot().verdict.state, VerdictState::degraded);
  EXPECT_THAT(cluster.stop(3).answer_sentence, HasSubstr("still catching up"));
  cluster.bend = [release = cluster.bend](observe::Readings& all) {
    release(all);
    all.placement.reset();
  };
  watch(30s);
  EXPECT_FALSE(cluster.snapshot().verdict.cannot_serve) << "without descriptors";
}

TEST_F(Trouble, RangesWithoutALeaderAreAnOutage) {
  lead(10);
  watch(20s);
  EXPECT_EQ(cluster.stop(3).answer, YesNo::yes);
  lead(5);
  watch(2s);
  EXPECT_NE(cluster.snapshot().verdict.state, VerdictState::unavailable) << "elections take time";
  EXPECT_THAT(cluster.stop(3).answer_sentence,
              HasSubstr("only 15 of 30 ranges have a Raft leader"));
  watch(16s);
  EXPECT_EQ(cluster.snapshot().verdict.state, VerdictState::unavailable);
  EXPECT_EQ(headline().title, "Some ranges cannot serve requests");
  EXPECT_EQ(cluster.snapshot().verdict.sentence,
            "Unavailable: only 15 of 30 ranges have a Raft leader (replicas.leaders)");
  lead(10);
  watch(30s);
  EXPECT_EQ(cluster.stop(3).answer, YesNo::yes);
}

TEST_F(Trouble, WithoutDescriptorsTheSumOfTheNodesCountsIsNotCalledTheNumberOfRanges) {
  lead(5);
  cluster.bend = [release = cluster.bend](observe::Readings& all) {
    release(all);
    all.placement.reset();
  };
  watch(40s);
  EXPECT_THAT(headline().text, HasSubstr("some ranges have no Raft leader"));
}

TEST_F(Trouble, IdleRangesWithEpochLeasesNeedNoLeader) {
  lead(5, 3);
  watch(30s);
  EXPECT_EQ(cluster.stop(3).answer, YesNo::yes);
}

TEST_F(Trouble, RequestsThatWaitForLeasesOnSeveralNodesAreAnOutage) {
  cluster.show([](auto, Vars& vars) { vars.leases_stuck = 40; });
  watch(20s);
  EXPECT_TRUE(cluster.snapshot().verdict.cannot_serve);
  EXPECT_NE(cluster.stop(3).answer, YesNo::yes);
}

TEST_F(Trouble, OnlyRefusalsThatGoOnPreventAYes) {
  for (const bool go_on : {false, true}) {
    cluster.show([&](auto, Vars& vars) { vars.requests_refused = go_on ? cluster.second() : 9; });
    watch(4s);
    EXPECT_EQ(cluster.stop(3).answer == YesNo::yes, !go_on);
  }
}

TEST_F(Trouble, ANodeInACrashLoopIsNotReliedOnUntilItHasStayedUp) {
  crash_n2();
  crash_n2();
  EXPECT_EQ(cluster.stop(3).answer, YesNo::yes);
  crash_n2();
  EXPECT_THAT(cluster.stop(3).answer_sentence, HasSubstr("n2 went down repeatedly"));
  EXPECT_NE(headline().code, HeadlineCode::all_well);
  EXPECT_EQ(cluster.stop(2).answer, YesNo::yes);
  watch(2min);
  EXPECT_THAT(cluster.stop(3).note, HasSubstr("assumes that n2 will stay up"));
}

struct SettableClock final : Clock {
  [[nodiscard]] WallTime wall() const override { return from_ms(1'000'000'000) + elapsed + set_by; }
  [[nodiscard]] SteadyTime steady() const override { return SteadyTime{} + elapsed; }

  milliseconds elapsed{0};
  milliseconds set_by{0};
};

TEST(ObserversClock, GoesOnEvenlyWhenTheMachinesClockIsSet) {
  SettableClock machine;
  const ObserverClock clock{machine};
  const auto began = clock.now();
  for (const milliseconds set_by : {0h, 1h, -2h}) {
    machine.elapsed += 1s;
    machine.set_by = set_by;
    EXPECT_EQ(clock.now(), began + machine.elapsed);
    EXPECT_EQ(clock.offset().ahead, set_by);
  }
}

}  // namespace
}  // namespace faultline::test::records
