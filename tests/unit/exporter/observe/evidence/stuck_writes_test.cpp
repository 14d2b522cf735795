// Tripped circuit breakers: of a range that is stuck, or of a replica that is left over.
#include <cstdint>
#include <optional>

#include <gmock/gmock.h>

#include "exporter/safety/restart_plan.hpp"
#include "tests/unit/exporter/observe/loaded_cluster.hpp"

namespace faultline::observe {
namespace {

using namespace std::chrono_literals;
using questions::restart_plan;
using test::LoadedCluster;
using test::ToyCluster;
using test::Vars;
using ::testing::HasSubstr;

TEST(TrippedBreaker, ALevelCountGetsAYesThatNamesItAndDelaysOnlyTheRestartOfItsNode) {
  LoadedCluster cluster;
  cluster.trip_n3();
  cluster.wait(1min);
  EXPECT_THAT(cluster.stop(2).wait_for, HasSubstr("has not changed for 2 minutes"));
  EXPECT_LE(cluster.wait(5min), 62s);
  EXPECT_EQ(cluster.snapshot().verdict.state, VerdictState::available);
  EXPECT_THAT(cluster.stop(2).note, HasSubstr("1 tripped circuit breaker on n3 as stale"));
  EXPECT_THAT(restart_plan(cluster.toy.basis, {}, 1, cluster.toy.now).note, HasSubstr("as stale"));

  cluster.restart_n2();
  EXPECT_LE(cluster.wait(1min), 12s);
  cluster.pass(1min);
  EXPECT_EQ(cluster.wait(1min), 2s) << "the counters cover a gap between two looks";

  cluster.toy.set(3, ToyCluster::State::killed);
  cluster.watch(20s);
  cluster.toy.set(3, ToyCluster::State::up);
  const auto waited = cluster.wait(5min);
  EXPECT_GE(waited, 2min);
  EXPECT_LE(waited, 140s);
  EXPECT_EQ(cluster.stop(2).answer, YesNo::yes);
}

TEST(TrippedBreaker, EveryOtherSignOfStuckWritesPreventsAYesForAsLongAsItLasts) {
  struct Sign {
    std::int64_t node;
    std::optional<std::int64_t> Vars::*gauge;
    std::optional<std::int64_t> (*value)(std::int64_t second);
  };
  using Value = std::optional<std::int64_t>;
  const auto lasts = [](std::int64_t) { return Value{1}; };
  const auto grows = [](std::int64_t second) { return Value{second / 90}; };
  const auto flickers = [](std::int64_t second) { return Value{second % 90 < 10 ? 1 : 0}; };
  const auto is_absent = [](std::int64_t) { return Value{}; };
  int row = 0;
  for (const auto& sign :
       {Sign{3, &Vars::writes_stuck, flickers}, Sign{3, &Vars::leases_stuck, flickers},
        Sign{3, &Vars::breakers_tripped, grows}, Sign{3, &Vars::breaker_trips, grows},
        Sign{1, &Vars::requests_refused, grows}, Sign{1, &Vars::ranges_unavailable, lasts},
        Sign{1, &Vars::followers_probed, lasts}, Sign{3, &Vars::writes_stuck, is_absent},
        Sign{3, &Vars::breaker_trips, is_absent}}) {
    SCOPED_TRACE(++row);
    LoadedCluster cluster;
    cluster.trip_n3([&](auto node, Vars& vars) {
      if (node == sign.node) vars.*sign.gauge = sign.value(cluster.second());
    });
    const auto gets_yes_within = [&](std::int64_t seconds) {
      for (const auto end = cluster.second() + seconds; cluster.second() < end;) {
        cluster.pass(9s);
        cluster.read();
        if (cluster.stop(2).answer == YesNo::yes) return true;
      }
      return false;
    };
    EXPECT_FALSE(gets_yes_within(300));
    cluster.trip_n3();
    EXPECT_TRUE(gets_yes_within(150));
  }
}

TEST(TrippedBreaker, ANewTripBesideALeftoverIsStuckWritesAgain) {
  LoadedCluster cluster;
  cluster.trip_n3();
  cluster.wait(5min);
  cluster.trip_n3([](auto, Vars& vars) { vars.breaker_trips = 2; });
  EXPECT_GE(cluster.wait(5min), 2min);
}

TEST(TrippedBreaker, TheLossOfAnotherNodeDoesNotExcuseAFollowerThatTakesNoWrites) {
  LoadedCluster cluster{5};
  cluster.trip_n3([](auto node, Vars& vars) { vars.followers_probed = node == 1 ? 1 : 0; });
  cluster.wait(3min);
  cluster.toy.set(5, ToyCluster::State::killed);
  cluster.wait(3min);
  EXPECT_THAT(cluster.snapshot().verdict.stuck_nodes, ::testing::ElementsAre(NodeId{3}));
}

}  // namespace
}  // namespace faultline::observe
