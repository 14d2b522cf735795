#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

#include "tests/unit/exporter/safety/asked_cluster.hpp"

namespace faultline::test {

using Vars = sources::NodeVars;

/// Simulates a cluster in virtual time whose Raft gauges a test can set.
struct LoadedCluster : AskedCluster {
  explicit LoadedCluster(int nodes = 3) : AskedCluster(nodes, nodes) {}

  /// Sets how many followers need a snapshot and how many entries they lack, as the leader n1
  /// reports it. An empty value means that n1 has no such gauge.
  void leader_shows(std::optional<std::int64_t> snapshots, std::optional<std::int64_t> entries) {
    toy.bend_gauges = [=](sources::NodeVars& vars) {
      if (vars.node_id != NodeId{1}) return;
      vars.followers_in_snapshot = snapshots;
      vars.entries_behind = entries;
    };
  }
  void n2_returns_from(ToyCluster::State state) {
    watch(1s);
    toy.set(2, state);
    watch(20s);
    toy.set(2, ToyCluster::State::up);
  }
  /// Lets `bend_node` alter the gauges of each node in every later read. It gets the node's id.
  void show(const std::function<void(std::int64_t, Vars&)>& bend_node) {
    toy.bend_gauges = [=](Vars& vars) { bend_node(vars.node_id.value_or(NodeId{}).value, vars); };
  }
  /// Makes all nodes run v26.2 and report every catch-up gauge, except that n1 lacks `left_out`.
  void run_current_release(std::string_view left_out) {
    bend_gossip([](sources::GossipView& view) {
      for (auto& row : view.rows) row.build_tag = "v26.2.1";
    });
    show([=](auto node, Vars& vars) {
      Vars shown{.node_id = vars.node_id, .live_nodes = vars.live_nodes, .stores = vars.stores};
      for (const auto& gauge : sources::kWantedGauges) {
        if (!gauge.needed_since) continue;
        if (node != 1 || gauge.name != left_out) add_gauge(shown, gauge.name, {}, "0");
      }
      shown.connections_good = vars.connections_good;
      shown.connections_bad = vars.connections_bad;
      vars = shown;
    });
  }
  /// Makes n3 report one tripped circuit breaker. `more` may change the gauges of any node.
  void trip_n3(const std::function<void(std::int64_t, Vars&)>& more = {}) {
    show([=](auto node, Vars& vars) {
      if (node == 3) vars.breakers_tripped = vars.breaker_trips = 1;
      if (more) more(node, vars);
    });
  }
  void restart_n2() { n2_returns_from(ToyCluster::State::killed); }
  /// Advances the time until no catch-up is awaited and no writes are stuck, or by `most`. Returns
  /// the time that passed.
  milliseconds wait(milliseconds most) {
    const auto is_awaited = [&] {
      return snapshot().healing.catch_up.is_awaited() ||
             std::ranges::any_of(toy.basis.nodes, [](const observe::NodeRecord& node) {
               return node.writes.has(observe::FactCode::writes_stuck) ||
                      node.caught_up.has(observe::FactCode::backlog_unnamed);
             });
    };
    auto waited = 0ms;
    for (; waited < most && (waited == 0ms || is_awaited()); waited += 2s) {
      pass(2s);
      read();
    }
    return waited;
  }
  [[nodiscard]] std::int64_t second() const { return steady.time_since_epoch() / 1s; }
  Impact stop(int node) { return ask({NodeId{node}}); }
  [[nodiscard]] const ClusterSnapshot& snapshot() const { return *toy.memory.previous; }
};

}  // namespace faultline::test
