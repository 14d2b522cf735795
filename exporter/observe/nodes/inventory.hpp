#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "common/cluster/timings.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

/// Addresses given by the user.
struct Seeds {
  std::vector<std::string> sql;
  std::vector<std::string> http;
};

/// Which node was found at an address, and when.
struct Owner {
  NodeId id;
  ObserverTime at;
};

/// Which address belongs to which node, and where each node is dialled. An address that answered
/// us is preferred to the one that the node advertises, which may only work inside its own network.
/// One address belongs to one node: a host that lost its store joins again under a new id, at the
/// same address. But one that has answered as two nodes that advertise different addresses is
/// shared, as a load balancer is: it is a way into the cluster, and shows nothing of any one node.
/// So is one that several running nodes advertise for SQL.
struct Directory {
  std::map<std::string, Owner> sql_owner;
  std::map<std::string, Owner> http_owner;
  std::map<NodeId, std::string> sql_dial;
  std::map<NodeId, std::string> http_dial;
  /// Nodes that are not dialled any more, and the node that now uses their address.
  std::map<NodeId, NodeId> replaced_by;
  std::map<StoreId, NodeId> stores;
  std::map<NodeId, std::string> advertised;  ///< For SQL, as last seen.
  std::set<std::string> balancers;           ///< Those of `shared` that nodes advertise.
  std::set<std::string> shared;              ///< SQL and HTTP addresses.
  /// When a node was found to advertise another address. Where it answered before counts no more.
  std::map<NodeId, ObserverTime> moved_at;
};

/// Adds what the readings say.
[[nodiscard]] Directory learn(Directory known, const Readings& readings);

/// Stage 1: which nodes there are, and what is known of the cluster as a whole. The last inventory
/// is the memory of the next.
struct Inventory {
  std::set<NodeId> nodes;
  bool named = false;  ///< Gossip has listed the nodes; until then the seeds stand for them.
  Directory directory;
  ClusterInfo cluster;  ///< Without the counts of nodes.
  milliseconds time_after_store_suspect = timings::kStoreSuspectFor;  ///< Until it is read.

  /// Returns the cluster's setting, or CockroachDB's default until that is read.
  [[nodiscard]] milliseconds time_until_store_dead() const {
    return cluster.time_until_store_dead.value_or(timings::kStoreDeadAfter);
  }
};
[[nodiscard]] Inventory take_inventory(Inventory known, const Readings& readings);

/// The nodes that the sources may ask, without those that have left the cluster and do not answer;
/// then the seeds that are not yet known to be one of them, and the disputed addresses.
[[nodiscard]] std::vector<sources::Member> members_of(const Directory& directory,
                                                      const Seeds& seeds,
                                                      const std::vector<NodeView>& nodes);

}  // namespace faultline::observe
