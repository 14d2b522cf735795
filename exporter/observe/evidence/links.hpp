#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "common/cluster/node_history.hpp"

namespace faultline::observe {

struct Nodes;
struct Readings;

/// Says what a node's own count of its connections shows. The count names no peers, so this asks
/// only whether the node has lost some. connectivity.hpp works out the pairs where that is
/// possible.
struct LinkEvidence {
  enum class State : std::uint8_t {
    unread,            ///< There is no recent count that can be interpreted.
    unanswered,        ///< The same, and reads of the status tables have long been timing out.
    broken,            ///< It has lost peers that the nodes which are down do not explain.
    whole,             ///< It reaches every node that could be part of a quorum with it.
    may_be_partial,    ///< It seems to be on the larger side, but the partition may be partial.
    explained,         ///< Its lost peers fit the nodes that are down, in number and in age.
    may_be_explained,  ///< The same by one reading of its counts, but they also fit more peers.
    not_counted,       ///< Its release has no such count.
    out_of_reach,      ///< Its metrics cannot be reached, and the status tables are not read.
  };
  State state = State::unread;
  std::optional<ObserverTime> counted_at = {};
  ObserverTime since = {};  ///< The time of the first count that showed this state.
  /// One connection has failed. That is no lost peer, but it is how the loss of one begins.
  bool may_be_breaking = false;
  std::optional<ObserverTime> unread_since = {};  ///< Set while the state is `unread`.
};

/// Holds the evidence about the links of all nodes that may be up, and is kept for the next run.
struct Links {
  std::map<NodeId, LinkEvidence> of_node;
  /// The nodes that have lost peers since `cut_since`, while no node came or went.
  std::set<NodeId> cut;
  ObserverTime cut_since;
  /// The nodes whose cuts have ended in this run. They may lack writes, like nodes that return.
  std::set<NodeId> mended;
  ObserverTime mended_by = {};  ///< When all ends of the last cut had healthy connections again.
  /// Since when reads of the status tables have timed out, while no node came or went.
  std::optional<ObserverTime> status_hangs_since = {};
  /// A node that is up has lost peers, or the cluster no longer gives its count. Voters that are up
  /// may then be unable to form a quorum.
  bool are_in_doubt = false;
};

/// Returns the links after one run of the observer. Pure.
[[nodiscard]] Links follow_links(const Links& before, const Nodes& nodes,
                                 const NodeHistories& histories, const Readings& readings,
                                 ObserverTime now);

}  // namespace faultline::observe
