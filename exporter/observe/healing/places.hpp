#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "common/cluster/rebuild.hpp"
#include "exporter/observe/basis/impact_basis.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"

namespace faultline::observe {

/// CockroachDB does not reduce a range to fewer voters by itself.
inline constexpr std::int64_t kVotersLeast = 3;
/// By default, system ranges want this many voters once the cluster has as many members.
inline constexpr std::int64_t kVotersOfSystemRanges = 5;

/// Returns how many of its voters a range keeps among so many nodes, as GetNeededVoters does.
[[nodiscard]] std::int64_t voters_wanted(std::int64_t voters, std::int64_t nodes);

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
  bool operator==(const NodeRoles&) const = default;
};

/// Returns the roles of the nodes. `basis` must have range descriptors. Pure.
[[nodiscard]] NodeRoles roles_of(const ImpactBasis& basis, const Supposed& supposed = {});

/// Says what becomes of one range's replicas on nodes that are down or leaving.
struct RangePlaces {
  bool can_change = false;   ///< The range has quorum, and so have the meta and liveness ranges.
  std::int64_t wanted = 0;   ///< The replicas that the range is to have, whether they vote or not.
  std::int64_t copies = 0;   ///< The new replicas that it needs for that.
  std::int64_t dropped = 0;  ///< The replicas that go without a replacement.
  std::int64_t free_for_voters = 0;  ///< The nodes that could take one more voter.
  std::int64_t without_place = 0;    ///< Those of `copies` that no node can take.
  std::int64_t voters_without_place = 0;
  bool is_certain = false;  ///< Some would have no place even if any locality could take them.
  bool needs_avoided_locality = false;  ///< A voter can only go where the range seems not allowed.
  bool shrinks_unsafely = false;  ///< It is to have fewer voters, and has no live one to spare.
  /// If it lacks a place or shrinks unsafely: the nodes to add so that it keeps all its replicas.
  std::vector<NodesNeeded> needed = {};
};

/// Sums up `RangePlaces` over the ranges that have a replica on certain nodes.
struct NodePlaces {
  // These fields count the replicas on those nodes, whether they are replaced or dropped.
  std::int64_t replicas = 0;
  std::int64_t replicas_without_quorum = 0;
  std::int64_t replicas_without_place = 0;
  // These fields count ranges.
  std::int64_t without_quorum = 0;
  std::int64_t without_place = 0;
  std::int64_t in_doubt = 0;  ///< They have a free node, which the cluster seems not to use.
  std::int64_t shrink_unsafely = 0;

  bool only_system_ranges = false;  ///< All of `without_place` are system ranges.
  std::set<NodeId> stranded;        ///< Those of the nodes that have a replica without a place.
  std::vector<NodesNeeded> needed;  ///< The nodes to add.

  /// Returns whether every replica can leave the nodes, and no quorum is at risk meanwhile.
  [[nodiscard]] bool can_all_leave() const {
    return without_quorum + without_place + in_doubt + shrink_unsafely == 0;
  }
};

/// Says where replicas can go. No other code decides that. It follows CockroachDB's allocator:
///
/// - A node holds at most one replica of a range, and takes none while it is full or leaving.
/// - A range wants the replicas that it has, but no more than there are nodes (GetNeededVoters).
/// - While a range shrinks, a live voter may be removed before a dead one (cockroach#155734).
///
/// Zone configurations are not read, so localities are inferred. CockroachDB spreads voters over
/// all localities unless a constraint forbids that. So voters that are all in one locality count as
/// confined to it, and a non-voter outside of it counts as confined to its own.
class ReplicaPlaces {
 public:
  /// `basis` must have range descriptors, and must outlive this object.
  explicit ReplicaPlaces(const ImpactBasis& basis, const Supposed& supposed = {});

  [[nodiscard]] RangePlaces of_range(const sources::VoterGroup& group) const;
  /// Sums up the ranges of nodes that are down or leaving, or are supposed to be.
  [[nodiscard]] NodePlaces of_nodes(const std::set<NodeId>& nodes) const;
  /// Returns the takers that could get a new replica which the range needs.
  [[nodiscard]] std::vector<NodeId> free_nodes(const sources::VoterGroup& group) const;
  /// Returns the locality that the voters seem confined to, such as "region=eu", or nothing.
  [[nodiscard]] const std::string& confinement(const sources::VoterGroup& group) const;
  [[nodiscard]] const NodeRoles& roles() const { return roles_; }
  [[nodiscard]] const Seating& seating() const { return seating_; }

 private:
  /// Describes the whole cluster, or the nodes whose localities begin with the same tiers.
  struct Locality {
    std::string tiers;      ///< Empty if it has all members.
    std::size_t depth = 0;  ///< Its index in the paths that lead through it.
    std::int64_t members = 0;
    std::vector<NodeId> takers = {};
  };
  /// Counts the replicas of one range that need a new node in one locality.
  struct Demand {
    std::size_t locality = 0;
    std::int64_t replicas = 0;
  };

  [[nodiscard]] std::size_t home_of(const sources::VoterGroup& group) const;
  [[nodiscard]] std::vector<Demand> demands_of(const sources::VoterGroup& group) const;
  [[nodiscard]] std::size_t locality_for(const sources::VoterGroup& group, std::size_t home,
                                         sources::Slot slot) const;
  std::int64_t add_stranded(std::set<NodeId>& nodes, const sources::VoterGroup& group,
                            const Attendance& is_asked) const;
  [[nodiscard]] bool is_in(sources::Slot slot, std::size_t locality) const;
  [[nodiscard]] std::int64_t takers_among(std::span<const sources::Slot> slots,
                                          std::size_t locality) const;
  [[nodiscard]] std::int64_t free_in(const sources::VoterGroup& group, std::size_t locality) const;
  [[nodiscard]] bool needs_avoided_locality(const sources::VoterGroup& group, std::size_t home,
                                            std::int64_t new_voters) const;

  const ImpactBasis& basis_;
  NodeRoles roles_;
  Seating seating_;
  Attendance up_;
  Attendance steady_;
  Attendance takes_;
  Attendance stays_;  ///< The store is on a node that is up and not leaving.
  bool stands_still_;
  std::vector<Locality> localities_;             ///< The first is the whole cluster.
  std::vector<std::vector<std::size_t>> paths_;  ///< By slot: its localities, the widest first.
};

/// Returns what would become of the replicas if `nodes` were decommissioned, together with the
/// nodes that are leaving already. `basis` must have range descriptors. Pure.
[[nodiscard]] NodePlaces if_decommissioned(const ImpactBasis& basis, const std::set<NodeId>& nodes);

/// Counts the replicas on the `lost` nodes as `total`, and those of them that could not be replaced
/// while these nodes are down. The other fields keep their defaults. `basis` must have range
/// descriptors. Pure.
[[nodiscard]] Replacement find_places(const ImpactBasis& basis, const std::set<NodeId>& lost);

}  // namespace faultline::observe
