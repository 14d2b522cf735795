#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/cluster/links.hpp"
#include "common/cluster/snapshot.hpp"
#include "exporter/observe/nodes/inventory.hpp"
#include "exporter/observe/nodes/liveness.hpp"
#include "exporter/observe/nodes/lost_peers.hpp"
#include "exporter/observe/nodes/standing.hpp"

namespace faultline::observe {

/// What is kept of the nodes from one run to the next.
struct NodeMemory {
  std::map<NodeId, Contact> contacts;
  std::string chaosd;                        ///< Which run of chaosd reported the containers.
  std::optional<ObserverTime> witnessed_at;  ///< When gossip could last be trusted.
  PeerCounter peers;
  LinkTracker links;
};

/// How many nodes there are, and how many of them count as what.
struct NodeCounts {
  bool anything_read = false;    ///< Some source has been read.
  std::int64_t expected = 0;     ///< The members.
  std::int64_t dead = 0;         ///< Of these, that the cluster has declared dead.
  std::int64_t answering = 0;    ///< Of these, whose process answers.
  std::int64_t silent = 0;       ///< Of these, that accept connections and do not respond.
  std::int64_t up = 0;           ///< Of these, that count as up.
  std::int64_t may_be_up = 0;    ///< The same with those in doubt.
  std::int64_t unseen = 0;       ///< Of those in doubt, that are called live and never answered us.
  bool processes_known = false;  ///< Every process was probed lately.
  bool cut_off = false;          ///< None answers, and none is proven to be down.
  bool confirmed = false;        ///< Some node that answers is live.
  bool denied = false;           ///< Nodes answer, and each reports itself not live.
  bool on_leader_leases = false;  ///< They serve all the same.
  bool logins_fail = false;       ///< They show it only by failing to look up our user.
  std::vector<std::string> silent_addresses = {};  ///< Of those given, while no node is known.
};

/// Stage 2: every node, from all that is known of it.
struct Nodes {
  std::vector<NodeView> views;  ///< By id.
  NodeCounts counts;
  Connectivity connectivity;
  std::string remarks;  ///< What is odd about our own view of them; empty: nothing.
  NodeMemory kept;
};

/// Returns the nodes whose process has no store, but may still be loading it. That can take a large
/// node minutes. An outage does not wait so long for the hint that a disk may be missing.
[[nodiscard]] std::set<NodeId> starting_nodes(const Nodes& nodes, bool is_outage, ObserverTime now);

/// `previous` may be null.
[[nodiscard]] Nodes observe_nodes(const Inventory& inventory, const Readings& readings,
                                  const Seeds& seeds, const NodeMemory& before,
                                  const ClusterSnapshot* previous, ObserverTime now);

}  // namespace faultline::observe
