#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/cluster/links.hpp"
#include "common/cluster/snapshot.hpp"
#include "exporter/observe/nodes/inventory.hpp"
#include "exporter/observe/nodes/link_counts.hpp"
#include "exporter/observe/nodes/liveness.hpp"
#include "exporter/observe/nodes/lost_peers.hpp"
#include "exporter/observe/nodes/node_signs.hpp"
#include "exporter/observe/nodes/node_state.hpp"
#include "exporter/observe/nodes/standing.hpp"

namespace faultline::observe {

/// What is kept of the nodes from one run to the next.
struct NodeMemory {
  std::map<NodeId, Contact> contacts;
  std::string chaosd;                        ///< Which run of chaosd reported the containers.
  std::optional<ObserverTime> witnessed_at;  ///< When gossip could last be trusted.
  ObserverTime confirmed_at;  ///< When some node was last live, or else when we began to watch.
  FewestLost fewest_lost;
  Links links;
  std::map<NodeId, NodeStarts> starts;
  std::map<NodeId, NodeProof> proofs;
};

/// How many nodes there are, and how many of them count as what.
struct NodeCounts {
  bool anything_read = false;     ///< Some source has been read.
  std::int64_t expected = 0;      ///< The members.
  std::int64_t dead = 0;          ///< Of these, that the cluster has declared dead.
  std::int64_t answering = 0;     ///< Of these, whose process answers.
  std::int64_t silent = 0;        ///< Of these, that accept connections and do not respond.
  bool processes_known = false;   ///< Every process was probed lately.
  bool confirmed = false;         ///< Some node that answers is live.
  bool denied = false;            ///< Nodes answer, and each reports itself not live.
  bool on_leader_leases = false;  ///< They serve all the same.
  bool logins_fail = false;       ///< They show it only by failing to look up our user.
  std::vector<std::string> silent_addresses = {};  ///< Of those given, while no node is known.
};

/// Stage 2: every node, from all that is known of it.
struct Nodes {
  std::vector<NodeView> views;  ///< By id.
  NodeCounts counts;
  Connectivity connectivity;
  std::vector<Fact> remarks;              ///< What is odd about our own view of them.
  std::set<NodeId> named_by_descriptors;  ///< The leaving nodes that have replicas by those.
  NodeMemory kept;

  [[nodiscard]] NodeState state_of(NodeId id) const { return kept.proofs.at(id).state; }
};

[[nodiscard]] Nodes observe_nodes(const Inventory& inventory, const Readings& readings,
                                  const Seeds& seeds, const NodeMemory& before,
                                  const ClusterSnapshot& previous, ObserverTime now);

}  // namespace faultline::observe
