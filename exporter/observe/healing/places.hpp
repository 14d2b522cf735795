#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/cluster/rebuild.hpp"
#include "exporter/observe/basis/impact_basis.hpp"
#include "exporter/observe/healing/allocation.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"

namespace faultline::observe {

/// By default, system ranges want this many voters once the cluster has as many members.
inline constexpr std::int64_t kVotersOfSystemRanges = 5;

/// Returns `room_on` for each node whose space is known. `basis` must have range descriptors.
[[nodiscard]] std::map<NodeId, double> room_by_node(const ImpactBasis& basis);

/// Holds what a question supposes, on top of what is so already.
struct Supposed {
  std::set<NodeId> down = {};
  std::set<NodeId> decommissioned = {};
  std::set<NodeId> busy = {};  ///< They keep their replicas, but take none and may stop soon.
  std::set<NodeId> recommissioned = {};
};

/// Sorts the nodes by the part that they play in the placement of replicas.
struct NodeRoles {
  std::set<NodeId> up;
  std::set<NodeId> steady;   ///< They are up, keep up with the others, and are not about to stop.
  std::set<NodeId> leaving;  ///< They are being decommissioned, whether they are up or not.
  std::set<NodeId> takers;   ///< They are up, and are not drained, leaving or full.
  std::set<NodeId> full;     ///< They would be takers if one of their stores had room.
  std::int64_t counted = 0;  ///< The nodes that are not leaving. The dead ones count too.

  /// Returns whether a node that counts takes no replicas, although it has room.
  [[nodiscard]] bool lacks_a_member() const {
    return std::ssize(takers) + std::ssize(full) < counted;
  }
  bool operator==(const NodeRoles&) const = default;
};

/// Returns the roles of the nodes. `basis` must have range descriptors. Pure.
[[nodiscard]] NodeRoles roles_of(const ImpactBasis& basis, const Supposed& supposed = {});

/// Says what becomes of one range's replicas on nodes that are down or leaving.
struct RangePlaces : Allocation {
  bool can_change = false;  ///< The range has quorum, and so have the meta and liveness ranges.
  /// The configuration that `Allocation` follows. It has no count of replicas if that is not seen.
  const sources::ZoneConfig* config = &kUnconstrained;
  bool in_doubt = false;          ///< Nodes are free, but some configuration would rule them out.
  bool shrinks_unsafely = false;  ///< It is to have fewer voters, and has no live one to spare.
};

/// Sums up `RangePlaces` over the ranges that have a replica on certain nodes.
struct NodePlaces {
  /// Counts the replicas on those nodes, whether they are replaced or dropped, but no progress.
  Replacement replicas;
  // These fields count ranges.
  std::int64_t without_quorum = 0;
  std::int64_t without_place = 0;
  std::int64_t in_doubt = 0;  ///< As in RangePlaces.
  std::int64_t stalled = 0;   ///< They have a free node, which the cluster does not use.
  std::int64_t shrink_unsafely = 0;

  std::vector<NodesNeeded> needed;        ///< With these nodes, no range lacks a place or shrinks.
  std::vector<NodesNeeded> to_end_doubt;  ///< Those that would do under any configuration.
  std::optional<ZonedRanges> doubted;     ///< Some of the ranges that are in doubt.
};

/// Says where replicas can go. No other code decides that.
///
/// A range whose zone configuration is known follows `Allocator`. One whose configuration is hidden
/// has a place only if it has one under any configuration that lets its replicas be where they are.
/// While a range shrinks, a live voter may be removed before a dead one (cockroach#155734).
class ReplicaPlaces {
 public:
  /// `basis` must have range descriptors, and must outlive this object.
  explicit ReplicaPlaces(const ImpactBasis& basis, const Supposed& supposed = {});
  ReplicaPlaces(const ReplicaPlaces&) = delete;
  ReplicaPlaces& operator=(const ReplicaPlaces&) = delete;

  /// Visits all ranges of the wanted groups.
  void visit(const std::function<bool(const sources::VoterGroup&)>& is_wanted,
             const std::function<void(const ZonedRanges&, const RangePlaces&)>& on_ranges) const;
  /// Sums up the ranges of nodes that are down or leaving, or are supposed to be.
  [[nodiscard]] NodePlaces of_nodes(const std::set<NodeId>& nodes) const;
  [[nodiscard]] NodePlaces of_leaving() const { return of_nodes(roles_.leaving); }
  [[nodiscard]] const NodeRoles& roles() const { return roles_; }
  [[nodiscard]] const Seating& seating() const { return seating_; }
  [[nodiscard]] const ZoneRules& rules() const { return rules_; }
  [[nodiscard]] const Allocator& allocator() const { return allocator_; }

 private:
  /// Returns a number for each slot. Those of stores that no rule can tell apart are equal.
  [[nodiscard]] std::u16string parts_of_stores() const;
  [[nodiscard]] RangePlaces of_range(const sources::VoterGroup& group,
                                     const RangeZones& zones) const;
  [[nodiscard]] RangePlaces under(const sources::VoterGroup& group,
                                  const sources::ZoneConfig& config) const;
  [[nodiscard]] RangePlaces under_any(const sources::VoterGroup& group,
                                      const sources::ZoneConfig& inherited) const;
  [[nodiscard]] RangePlaces under_one_of(const sources::VoterGroup& group,
                                         const RangeZones& zones) const;

  const ImpactBasis& basis_;
  NodeRoles roles_;
  Seating seating_;
  Attendance up_;
  Attendance steady_;
  Attendance stays_;           ///< The store is on a node that is up and not leaving.
  bool stands_still_ = false;  ///< The meta or the liveness range has no quorum.
  ZoneRules rules_;
  Allocator allocator_;
};

/// Returns how many of the range's replicas are on these stores.
[[nodiscard]] std::int64_t replicas_among(const sources::VoterGroup& group,
                                          const Attendance& stores);

/// Says what would become of the replicas on the `lost` nodes while those are down. `basis` must
/// have range descriptors. Pure.
[[nodiscard]] Replacement find_places(const ImpactBasis& basis, const std::set<NodeId>& lost);

}  // namespace faultline::observe
