#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/cluster/names.hpp"

namespace faultline {

// These types describe how CockroachDB replaces the replicas of nodes that stay down. The exporter
// counts a `Replacement`, and the judge says in a `Rebuild` what the counts mean.
// schema/stream.schema.json documents each field.

/// Says where the progress of a replacement is read. `gauges`: in the nodes' own counts, because
/// the cluster has too many ranges to read their descriptors often.
FAULTLINE_ENUM(ReplicaCounter, descriptors, gauges);

/// A node that is down and held replicas, or that has just returned.
struct LostNode {
  NodeId node_id;
  std::int64_t replicas = 0;             ///< The replicas that were replaced, plus `left`.
  std::int64_t left = 0;                 ///< The replicas that are still to be replaced.
  std::optional<WallTime> dead_at;       ///< When it is declared dead; empty if that is not known.
  WallTime down_since = {};              ///< When the exporter first saw it down.
  std::optional<WallTime> back_at = {};  ///< When it was seen up again; empty while it is down.
  FAULTLINE_FIELDS(node_id, replicas, left, dead_at, down_since, back_at);
};

/// Counts the new replicas that one node has taken.
struct GainedReplicas {
  NodeId node_id;
  std::int64_t replicas = 0;
  FAULTLINE_FIELDS(node_id, replicas);
};

/// Counts the replicas of the lost nodes: those that were replaced, and those that cannot be.
struct Replacement {
  ReplicaCounter counted_by = ReplicaCounter::gauges;
  std::vector<LostNode> lost;
  std::vector<GainedReplicas> gained;
  std::int64_t total = 0;
  std::int64_t rebuilt = 0;
  std::int64_t without_free_node = 0;  ///< Every node that could take them has a replica already.
  std::int64_t without_quorum = 0;     ///< A range without quorum cannot change its replicas.
  std::int64_t not_taken = 0;          ///< A node is free, but the cluster has stopped copying.
  std::int64_t nodes_needed = 0;       ///< So many more nodes would give every replica a place.
  std::string needed_in;               ///< Where those are needed, such as "region eu"; or empty.
  bool only_system_ranges = false;     ///< All replicas without a free node are of system ranges.
  bool confirmed = false;              ///< The range descriptors show all that `rebuilt` counts.
  std::optional<WallTime> done_at;     ///< The forecast; empty until a rate was measured.
  /// Of those to come: a zone configuration that is not seen may rule out the free nodes.
  std::optional<std::int64_t> in_doubt = {};

  /// Returns how many replicas are still expected to be replaced.
  [[nodiscard]] std::int64_t to_come() const {
    return total - rebuilt - without_free_node - without_quorum - not_taken;
  }
  FAULTLINE_FIELDS(counted_by, lost, gained, total, rebuilt, without_free_node, without_quorum,
                   not_taken, nodes_needed, needed_in, only_system_ranges, confirmed, done_at,
                   kOnlyIfSet, in_doubt);
};

/// Counts the nodes that must be added in one locality.
struct NodesNeeded {
  std::int64_t nodes = 0;
  /// Its tiers, such as "region=eu", or other constraints, such as "[+ssd]". Empty: anywhere.
  std::string locality;
  bool operator==(const NodesNeeded&) const = default;
};

/// Says how far the replicas of the lost nodes are rebuilt. docs/reference/status.md explains the
/// stages.
FAULTLINE_ENUM(RebuildStage, unknown, waiting, copying, rebuilt, partly, nowhere, no_quorum,
               returned);

/// States what a Replacement means. Only judge/ writes it.
struct Rebuild {
  RebuildStage stage = RebuildStage::unknown;
  std::vector<NodeId> nodes;
  bool stays_down = false;          ///< A node is dead, or is not expected back before that.
  std::optional<WallTime> dead_at;  ///< When the nodes are, or were, declared dead.
  std::string outlook;              ///< A few words on what follows: "done in 47 s".
  std::string advice;               ///< Which replicas have no place, and what would help.
  std::string evidence;             ///< "0 of 412 acknowledged writes were lost", once checked.
  FAULTLINE_FIELDS(stage, nodes, stays_down, dead_at, outlook, advice, evidence);
};

}  // namespace faultline
