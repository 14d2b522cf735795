#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "exporter/sources/placement.hpp"

namespace faultline::observe {

/// Which node a store is on; empty: it is lost, and its node runs without it.
using StoreOwners = std::map<StoreId, std::optional<NodeId>>;
/// Empty also if the store is unknown.
[[nodiscard]] std::optional<NodeId> node_of(StoreId store, const StoreOwners& stores);

/// Counts the replicas on each node that has any.
[[nodiscard]] std::map<NodeId, std::int64_t> replicas_by_node(const sources::VoterGroups& groups,
                                                              const StoreOwners& stores);

/// By slot, whether the store is on a node that is up.
using Attendance = std::vector<std::uint8_t>;

/// The nodes that the stores with replicas are on.
class Seating {
 public:
  Seating(const sources::VoterGroups& groups, const StoreOwners& stores);

  /// Empty, which counts as lost: the store is lost, or belongs to no known node.
  [[nodiscard]] const std::optional<NodeId>& node(sources::Slot slot) const { return nodes_[slot]; }
  [[nodiscard]] const std::vector<std::optional<NodeId>>& nodes() const { return nodes_; }
  /// Returns the nodes of these slots in their order, without those that count as lost.
  [[nodiscard]] std::vector<NodeId> nodes_at(std::span<const sources::Slot> slots) const;
  /// Whether the store of each voter belongs to a known node, in the group or in all.
  [[nodiscard]] bool is_known(const sources::VoterGroup& group) const;
  [[nodiscard]] bool is_known() const { return unknown_.empty(); }
  [[nodiscard]] bool has_node_with_two_stores() const { return has_node_with_two_stores_; }
  [[nodiscard]] Attendance attendance(const std::function<bool(NodeId)>& is_up) const;
  [[nodiscard]] Attendance attendance(const std::set<NodeId>& up) const;

 private:
  std::vector<std::optional<NodeId>> nodes_;
  std::set<sources::Slot> unknown_;
  bool has_node_with_two_stores_ = false;
};

[[nodiscard]] inline std::int64_t voters_up(const sources::VoterGroup& group,
                                            const Attendance& up) {
  std::int64_t count = 0;
  for (const auto slot : group.voters) count += up[slot];
  return count;
}

/// How many more of its voters the group can lose and keep a majority; negative: it has none.
[[nodiscard]] inline std::int64_t voters_to_spare(const sources::VoterGroup& group,
                                                  const Attendance& up) {
  return voters_up(group, up) - (std::ssize(group.voters) / 2 + 1);
}

[[nodiscard]] inline bool has_quorum(const sources::VoterGroup& group, const Attendance& up) {
  return voters_to_spare(group, up) >= 0;
}

/// Of a group's voters that are up, how many are in the same place as the one at `slot`. `places`
/// has the place of each slot, such as its node.
template <class Places>
[[nodiscard]] std::int64_t voters_beside(const sources::VoterGroup& group, const Attendance& up,
                                         const Places& places, sources::Slot slot) {
  std::int64_t count = 0;
  for (const auto other : group.voters) count += places[other] == places[slot] ? up[other] : 0;
  return count;
}

/// Returns the places without which the group would lose the quorum that it has.
template <class Place>
[[nodiscard]] std::vector<Place> places_needed(const sources::VoterGroup& group,
                                               const Attendance& up,
                                               const std::vector<Place>& places) {
  const auto spare = voters_to_spare(group, up);
  std::vector<Place> needed;
  for (const auto slot : group.voters) {
    if (spare >= 0 && voters_beside(group, up, places, slot) > spare &&
        !std::ranges::contains(needed, places[slot]))
      needed.push_back(places[slot]);
  }
  return needed;
}

/// How many more nodes can be lost, whichever they are, without the voters losing the quorum that
/// they have.
[[nodiscard]] std::int64_t losses_survived(const sources::VoterGroup& group, const Seating& seating,
                                           const Attendance& up);

/// What the range descriptors say, given which nodes are up.
struct Quorum {
  std::int64_t ranges = 0;
  std::int64_t without_quorum = 0;
  /// Of these, with so few voters that they may just have been created: one or two.
  std::int64_t lost_when_small = 0;
  std::int64_t underreplicated = 0;  ///< With a voter on a node that is not up, or on none.
  std::int64_t at_risk = 0;          ///< With quorum, and the next node lost may take it.
  std::int64_t can_lose_nodes = 0;   ///< More, whichever they are, and every range keeps quorum.
  bool stores_known = true;          ///< False: some voter's store belongs to no known node.
  bool only_own_tables = false;      ///< Those without quorum hold only Faultline's own tables.
};

/// Pure. Voters are stores; learners and non-voters do not count.
[[nodiscard]] Quorum count_quorum(const sources::PlacementPart& placement,
                                  const StoreOwners& stores, const std::set<NodeId>& nodes_up);

}  // namespace faultline::observe
