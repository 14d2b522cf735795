#pragma once

#include <set>
#include <string>
#include <vector>

#include "tests/oracle/world.hpp"

namespace faultline::oracle {

// What is true of the world at this instant, from its processes, stores and network. Nothing here
// may use the exporter's code or the judge's: the same mistake on both sides would not be found.

/// The ranges in which no write can commit. That takes a majority of voters that run with their
/// store, need no snapshot, and can talk to each other.
[[nodiscard]] std::set<model::RangeNumber> truly_without_quorum(const World& world);

/// Whether a range that has its quorum needs one of `nodes` to keep it, once the nodes that drain
/// or are being decommissioned have gone.
[[nodiscard]] bool stopping_loses_quorum(const World& world,
                                         const std::set<model::NodeNumber>& nodes);

/// The user's tables to which a write can commit now, and could not without `nodes`; sorted.
[[nodiscard]] std::vector<std::string> tables_needing(const World& world,
                                                      const std::set<model::NodeNumber>& nodes);

/// Whether a voter runs, can talk to the others, and lacks more of its range than the log has.
[[nodiscard]] bool any_needs_snapshot(const World& world);

/// Whether every voter of every range can acknowledge a write.
[[nodiscard]] bool is_truly_whole(const World& world);

/// Whether the liveness record of a node has expired, although it runs and is not isolated, or is
/// the host through which the exporter looks.
[[nodiscard]] bool has_liveness_lapsed(const World& world, int gateway);

}  // namespace faultline::oracle
