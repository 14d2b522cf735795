#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tests/oracle/world.hpp"

namespace faultline::oracle {

// These functions compute the truth from the simulator's processes, stores and network. They must
// not use the exporter's code or the judge's: the same mistake on both sides would not be found.

/// Returns the ranges in which no write can commit. A commit needs a majority of voters that run
/// with their store, need no snapshot, and can talk to each other.
[[nodiscard]] std::set<model::RangeNumber> truly_without_quorum(const World& world);

/// Returns whether stopping `nodes` would cost a range its quorum. Nodes that are draining or being
/// decommissioned count as gone. The voters that remain must reach a leader, unless their cut is
/// younger than `unseen`.
[[nodiscard]] bool stopping_loses_quorum(const World& world,
                                         const std::set<model::NodeNumber>& nodes,
                                         milliseconds unseen = {});

/// Returns the sorted names of the user tables that take writes now, but would not without `nodes`.
[[nodiscard]] std::vector<std::string> tables_needing(const World& world,
                                                      const std::set<model::NodeNumber>& nodes);

/// Returns whether a running, connected voter is too far behind to catch up from the Raft log.
[[nodiscard]] bool any_needs_snapshot(const World& world);

/// Returns whether every voter of every range can acknowledge a write.
[[nodiscard]] bool is_truly_whole(const World& world);

/// Returns whether a running node's liveness record has expired. An isolated node counts only if it
/// is on `gateway`, the host through which the exporter reads.
[[nodiscard]] bool has_liveness_lapsed(const World& world, int gateway);

/// Returns whether a node runs, and can vote, although it cannot renew its liveness record.
[[nodiscard]] bool some_node_runs_without_liveness(const World& world);

/// Returns whether a node drains or is being decommissioned.
[[nodiscard]] bool some_node_is_about_to_go(const World& world);

/// Returns whether some range has a voter on the node.
[[nodiscard]] bool has_voters(const World& world, model::NodeNumber node);

/// Returns whether the cluster is whole, no node is cut off, hangs or drains, and no
/// decommissioning is unfinished.
[[nodiscard]] bool needs_nobody(const World& world);

/// Returns whether some range has lost most of its voters with their disks or machines. Unless
/// `with_restarts`, a store is lost too while its node runs without it.
[[nodiscard]] bool is_beyond_repair(const World& world, bool with_restarts = true);

/// Returns whether decommissioning `nodes` makes a range want fewer voters while it needs all that
/// run. CockroachDB may then remove one of those (cockroach#155734), which the simulator never
/// does.
[[nodiscard]] bool shrinks_without_spare(const World& world,
                                         const std::set<model::NodeNumber>& nodes);

}  // namespace faultline::oracle
