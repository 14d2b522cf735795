#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "common/cluster/links.hpp"
#include "common/cluster/snapshot.hpp"
#include "exporter/observe/facts/fact.hpp"
#include "exporter/observe/nodes/lost_peers.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

struct Nodes;

/// Says which nodes can connect to each other, and fills the row of each node. `nodes` has its
/// views, contacts and `links.changed_at`. `before` has the links of the last snapshot.
[[nodiscard]] Connectivity fill_connectivity(Nodes& nodes, const PeerCounter& counter,
                                             const std::vector<LinkRecord>& before,
                                             const Readings& readings, ObserverTime now);

// The arithmetic behind it. All pure.

/// The pairs that explain how many peers each node has lost, if only one set of pairs does (as for
/// one pair, or for one node that lost all): the gauges count peers and do not name them.
[[nodiscard]] std::optional<std::vector<LinkPair>> only_explanation(
    std::map<NodeId, std::int64_t> lost);

/// Each of `left` with each of `right`, if that is what they have lost.
[[nodiscard]] std::optional<std::vector<LinkPair>> between(
    const std::set<NodeId>& left, const std::set<NodeId>& right,
    const std::map<NodeId, std::int64_t>& lost);

/// Says who cannot reach whom, or that all can if there are no `pairs`.
[[nodiscard]] Fact fact_of_cuts(const std::vector<LinkPair>& pairs);

}  // namespace faultline::observe
