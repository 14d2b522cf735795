#pragma once

#include <map>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

/// Names the worst thing that is true of a snapshot. The order is that of the rules, and
/// headline_words.cpp has one row for each. `Headlines` puts the last two over another headline.
FAULTLINE_ENUM(SituationCode, unreachable, quorum_lost, tables_silent, not_serving, cannot_serve,
               quorum_suspected, stale_reads, own_tables_lost, one_side_writes, leases_move,
               writes_stall, clients_fail, checking, awaits_death, awaits_return, re_replicating,
               partly_rebuilt, needs_node, rebuilt_without, node_down, catching_up, fault_open,
               degraded, scenario_runs, node_leaving, margin_unknown, all_well, reserved_unsafe,
               writes_lost);

/// Holds a situation, and the nodes that it is about.
struct Situation {
  SituationCode code = SituationCode::checking;
  std::map<NodeId, NodeCode> missing = {};  ///< The members that are gone or do not respond.
  bool clients_fail = false;
  const Problem* problem = nullptr;   ///< Of `not_serving`; it points into the snapshot.
  std::vector<NodeId> unsafe = {};    ///< Of `reserved_unsafe`.
  const Headline* covered = nullptr;  ///< The headline that one of the last two replaces.
};

/// Returns the situation of a snapshot. It reads availability from the verdict, and decides none.
/// Needs node statuses and the judgement of clients and tables. Pure.
[[nodiscard]] Situation situation_of(const ClusterSnapshot& snapshot, const Sample& sample);

/// Returns the faults that have been open for at least `least`.
[[nodiscard]] std::vector<const FaultView*> open_faults(const ClusterSnapshot& snapshot,
                                                        milliseconds least);

/// Returns the members that drain or are being decommissioned. They still vote.
[[nodiscard]] std::map<NodeId, NodeCode> leaving_nodes(const ClusterSnapshot& snapshot);

/// Returns the run of a scenario that is under way, or null.
[[nodiscard]] const ExperimentView* running_scenario(const ClusterSnapshot& snapshot);

}  // namespace faultline::judge
