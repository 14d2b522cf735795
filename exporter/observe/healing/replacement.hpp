#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/basis/impact_basis.hpp"
#include "exporter/observe/healing/places.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

/// After a node has returned without its replicas, the descriptors are read often for this long.
inline constexpr milliseconds kRefillFollowedFor{100'000};

/// Holds what is counted of one lost node. The members mean the same as in LostNode.
struct NodeLoss {
  std::int64_t replicas = 0;
  std::int64_t left = 0;  ///< By the range descriptors alone.
  ObserverTime down_since;
  std::optional<ClusterTime> dead_at = {};
  std::optional<ObserverTime> back_at = {};
};

/// Holds what has been counted since nodes that held replicas went down. It is empty otherwise.
struct ReplacementMemory {
  std::map<NodeId, NodeLoss> lost;
  std::map<NodeId, std::int64_t> gained;
  std::shared_ptr<const sources::PlacementPart> counted;  ///< The descriptors that were counted.
  /// The replicas that were added to a range whose lost replica has not been removed yet.
  NodesByRange arriving;
  std::shared_ptr<const NodesByRange> rebuilt_on;  ///< As in ImpactBasis.

  /// In a large cluster: each node's count of replicas before the copying began.
  std::map<NodeId, std::int64_t> replicas_before;
  /// In a large cluster: how many more replicas are rebuilt by the gauges than by `counted`.
  std::int64_t ahead = 0;

  Replacement places;  ///< The result of `find_places`, which visits every range.
  std::weak_ptr<const sources::ZonesPart> zones;  ///< As they were when `places` was computed.
  NodeRoles roles;                                ///< Likewise.
};

/// Returns `memory` one run of the observer later. `snapshot` has its nodes and ranges.
///
/// Up to `kRangesListed` ranges, a replica counts as rebuilt when newer descriptors show a new
/// replica of its range in its place. In a larger cluster the nodes' gauges count the progress
/// between two reads of the descriptors. A node that goes down when nothing is left to copy begins
/// a new count. Pure.
[[nodiscard]] ReplacementMemory follow_replacement(ReplacementMemory memory,
                                                   const ClusterSnapshot& snapshot,
                                                   const ImpactBasis& basis,
                                                   const Readings& readings);

/// Returns whether a node is so close to being declared dead that the copying may begin. Pure.
[[nodiscard]] bool may_begin_to_copy(const ReplacementMemory& memory, ClusterTime now);

/// Returns the counts for the snapshot, without what follows from the pace of the copying. Returns
/// nothing if no node is lost, or if the descriptors are of no use now. Pure.
[[nodiscard]] std::optional<Replacement> replacement_of(const ReplacementMemory& memory,
                                                        const ClusterSnapshot& snapshot,
                                                        MachineOffset machine);

/// Gives the nodes the counts of replicas on which the snapshot's replacement rests. Their own
/// gauges are up to 10 s older, so they would contradict its progress.
void show_counted_replicas(ClusterSnapshot& snapshot, const ImpactBasis& basis);

/// Returns whether a node has just returned after some of its replicas were replaced. Pure.
[[nodiscard]] bool awaits_refill(const ReplacementMemory& memory);

}  // namespace faultline::observe
