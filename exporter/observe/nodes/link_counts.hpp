#pragma once

#include <map>
#include <optional>
#include <set>

#include "common/cluster/links.hpp"
#include "exporter/observe/facts/fact.hpp"

namespace faultline::observe {

struct Nodes;
struct Readings;
class PeerCounter;

/// Says what a node's own count of its connections shows. The count names no peers, so this asks
/// only whether the node has lost some. connectivity.hpp names the pairs where that is possible.
struct LinkCount {
  /// Empty if the node reaches every node that could be part of a quorum with it.
  std::optional<FactCode> found = FactCode::links_no_count;
  std::optional<ObserverTime> counted_at = {};
  ObserverTime since = {};  ///< When `found` first showed.
  /// One connection has failed. That is no lost peer, but it is how the loss of one begins.
  bool may_be_breaking = false;
};

/// Holds the evidence about the links of all nodes, and is kept for the next run.
struct Links {
  std::map<NodeId, LinkCount> of_node;
  /// These nodes are not proven up: those whose failures nothing explains, and as many ends of the
  /// links that are known to fail as it takes for all other nodes to reach each other.
  std::set<NodeId> doubted;
  std::set<NodeId> cut_by_faults;  ///< The same for the links that injected faults cut.
  std::set<NodeId> cut_off;        ///< Those of both that have lost half of the nodes or more.
  std::set<NodeId> ends;           ///< Those of both that are chosen as the end of a known link.
  std::optional<ObserverTime> status_hangs_since = {};  ///< Reads of the status tables time out.
  /// While they do: the number of the first such read, if a disturbance explains it, and else 0.
  std::optional<std::int64_t> explained_read = {};
};

/// Returns the links one run later. `nodes` has its connectivity, and the proofs of the last run.
[[nodiscard]] Links follow_links(Links links, const Nodes& nodes, const PeerCounter& counter,
                                 const Readings& readings, ObserverTime now);

}  // namespace faultline::observe
