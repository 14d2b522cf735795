#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "tests/oracle/stage.hpp"

namespace faultline::oracle {

/// Names what a number in a headline can stand for.
FAULTLINE_ENUM(Quantity, node_id, nodes, nodes_up, nodes_up_least, nodes_in_doubt, nodes_answering,
               nodes_silent, nodes_to_spare, zones, missing_store, without_quorum,
               without_quorum_least, underreplicated, at_risk, tables, tables_lost,
               tables_lost_least, tables_lost_unnamed, replicas_min, replicas_max, writes_lost,
               step, pairs_unnamed, gauge_unavailable, gauge_snapshots, gauge_stalled,
               gauge_entries, gauge_interval, delay, suspected, may_stall, lost_table_id,
               lost_copies, writes, no_writes_lost, gauge_leaders, ranges_counted, replicas_on_node,
               nodes_isolated, descriptors_age_max);

/// Computes the true values of each quantity. The exporter learns of each node at a different time,
/// so a node may count in any state that it had in the last seconds in which it could be seen. If
/// nothing has changed, only one value is true. Like truth.hpp, this uses no code of the exporter.
class TrueNumbers {
 public:
  /// Records the current state of the cluster. Call it after each step.
  void look(const Stage& stage);
  /// Returns the true values of `quantity`. A sum of gauges can have very many true values, so only
  /// `said` is returned for it, if `said` is one of them.
  [[nodiscard]] std::set<std::int64_t> values_of(Quantity quantity, std::int64_t said,
                                                 const Stage& stage);

 private:
  using Stores = std::set<model::StoreNumber>;

  void look_at_host(const Stage& stage, int number, const World::Host& host);
  /// Records that these stores of the node can vote now. A node that is still joining has no id.
  void note_state(model::NodeNumber node, const Stores& stores);
  /// Records that nodes without a host are down, and forgets the states that no longer count.
  void age_states(const World& world);
  void look_at_gauges(const World& world, int host, const model::Node& node);
  void note_gauge(Quantity quantity, int host, double value);
  void count_all();
  /// Counts the quantities for one possible state. `up` lists the stores of each node that is up.
  void count(const Voters& ranges, const std::vector<Stores>& up);
  void note(Quantity quantity, std::int64_t value) { seen_[quantity][value] = watched_; }

  bool lacks_names_ = false;  ///< The headline calls tables by their ids.
  milliseconds watched_{0};   ///< Stands still while the exporter is blind.
  /// When the exporter last had no descriptors. Only they show that a dead node holds nothing.
  milliseconds lacked_descriptors_at_{0};
  /// For each node, the sets of its stores that could vote, and when each set was last seen. A
  /// node's liveness record outlasts it, so for some seconds it counts beside its successor.
  std::map<model::NodeNumber, std::map<Stores, milliseconds>> states_;
  std::set<Voters> placements_;  ///< All so far; descriptors are read only once a minute.
  std::map<Quantity, std::map<std::int64_t, milliseconds>> seen_;
  std::map<Quantity, std::map<int, std::int64_t>> gauges_max_;  ///< By host.
  std::map<Quantity, std::set<std::int64_t>> counted_;          ///< Cleared when a state changes.
};

}  // namespace faultline::oracle
