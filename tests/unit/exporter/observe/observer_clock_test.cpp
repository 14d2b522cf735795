// The three kinds of time, and what is published when the machine's clock is set.
#include <chrono>
#include <concepts>
#include <cstdint>
#include <optional>
#include <regex>
#include <set>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "common/wire/json_write.hpp"
#include "tests/unit/exporter/toy_cluster.hpp"

namespace faultline::observe {
namespace {

using std::chrono::seconds;

/// Says whether a time of one kind can be taken for the other, or compared with it in any way.
template <class A, class B>
constexpr bool kMix = std::constructible_from<A, B> || std::constructible_from<B, A> ||
                      requires(A a, B b) {
  a == b;
}
|| requires(A a, B b) { a < b; }
|| requires(A a, B b) { a - b; };

static_assert(kMix<ObserverTime, ObserverTime>);
static_assert(!kMix<ObserverTime, WallTime>);
static_assert(!kMix<ObserverTime, ClusterTime>);
static_assert(!kMix<WallTime, ClusterTime>);
static_assert(!kMix<std::optional<ObserverTime>, std::optional<WallTime>>);
static_assert(!kMix<std::optional<WallTime>, ClusterTime>);
static_assert(!std::derived_from<ObserverClock, Clock>);
static_assert(!IsPublishedTime<ObserverTime>);

/// Returns the fields of a snapshot with a cut, a lost node and traffic. The machine's clock was
/// set by `step` after all of that had begun, and `since` ago.
nlohmann::json published_after(milliseconds step, milliseconds since) {
  test::ToyCluster cluster{5, 65};
  cluster.bend_gauges = [](sources::NodeVars& vars) { vars.statements = 7; };
  cluster.set_container(1, ContainerState::running);
  cluster.watch(seconds{2});
  cluster.set(5, test::ToyCluster::State::killed);
  cluster.cut(1, 2);
  cluster.watch(seconds{40});
  cluster.readings.machine.ahead = step;
  return wire::to_json(since.count() == 0 ? cluster.assemble() : cluster.watch(since)).flatten();
}

TEST(ObserverClock, EachTimeOfTheSnapshotIsMovedOrBelongsToAnotherClock) {
  const std::set<std::string> of_other_clocks{"/healing/replacement/lost/*/dead_at_ms",
                                              "/nodes/*/container/since_ms",
                                              "/nodes/*/liveness/expires_at_ms",
                                              "/nodes/*/liveness/next_at_ms",
                                              "/nodes/*/started_at_ms",
                                              "/targets/*/state_since_ms"};
  const std::regex index{"/[0-9]+"};
  for (const milliseconds since : {seconds{0}, seconds{2}}) {
    const auto usual = published_after(seconds{0}, since);
    const auto set = published_after(seconds{1}, since);
    std::set<std::string> moved;
    for (const auto& field : usual.items()) {
      const auto& path = field.key();
      // This forecast follows from the cluster's time and from ours.
      if (path == "/healing/sentence" || path == "/healing/done_at_ms") continue;
      const auto kind = std::regex_replace(path, index, "/*");
      const bool is_time =
          path == "/timestamp" || path.ends_with("at_ms") || path.ends_with("since_ms");
      auto expected = field.value();
      if (is_time && !expected.is_null() && !of_other_clocks.contains(kind)) {
        expected = expected.get<std::int64_t>() + 1'000;
        moved.insert(kind);
      }
      EXPECT_EQ(set.at(path), expected) << path;
    }
    EXPECT_THAT(moved, testing::IsSupersetOf(
                           {"/connectivity/links/*/since_ms", "/nodes/*/liveness/since_ms",
                            "/healing/replacement/lost/*/down_since_ms", "/traffic/at_ms",
                            "/nodes/*/replication/read_at_ms", "/verdict/since_ms"}));
  }
}

}  // namespace
}  // namespace faultline::observe
