#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "common/cluster/rebuild.hpp"
#include "exporter/observe/healing/zone_rules.hpp"

namespace faultline::observe {

/// Returns the replicas that need a place. The learner of a range that is moving is about to
/// replace a voter or to be dropped, so it needs none, and its node still counts as free.
inline std::span<const sources::Slot> placed_replicas(const sources::VoterGroup& group) {
  return group.moving ? group.voters : group.replicas();
}

/// Says what CockroachDB's allocator makes of one range under one zone configuration.
struct Allocation {
  std::int64_t voters = 0;         ///< The voters that the range is to have.
  std::int64_t wanted = 0;         ///< The same with the non-voters.
  std::int64_t copies = 0;         ///< The new replicas that it needs for that.
  std::int64_t without_place = 0;  ///< Those of `copies` that no node can take.
  std::int64_t voters_without_place = 0;
  std::vector<std::size_t> kinds = {};        ///< The kinds of store that may take a copy.
  std::vector<std::size_t> voter_kinds = {};  ///< Where the voters are then, with any surplus.
  std::vector<std::string> lacking = {};      ///< A locality for each node to add; "": anywhere.
};

/// Places the replicas of single ranges by the rules of CockroachDB's allocator:
///
/// - A node holds at most one replica of a range. A non-voter can be promoted.
/// - A range wants the replicas of its configuration, but no more than there are nodes.
/// - It gets the voters that it lacks before any is replaced. Surplus ones go without a successor.
/// - A new replica must match some constraint, unless the constraints leave some replicas free. It
///   must match each one for which the replica that it replaces is needed.
class Allocator {
 public:
  /// `stays` is the stores that keep their replicas, and `members` the count of the nodes that are
  /// not leaving. All arguments must outlive this object.
  Allocator(const ZoneRules& rules, const Seating& seating, const Attendance& stays,
            const std::set<NodeId>& takers, std::int64_t members);

  /// With `keeps_all`, the range does not shrink for a lack of members.
  [[nodiscard]] Allocation allocate(const sources::VoterGroup& group,
                                    const sources::ZoneConfig& config,
                                    bool keeps_all = false) const;

  /// Returns a locality for each replica that does not stay and for which no free node has a store
  /// of the same kind. Under any configuration, such a store can take over.
  [[nodiscard]] std::vector<std::string> without_like_store(const sources::VoterGroup& group) const;

  /// Returns whether a constraint could have kept a replica that does not stay out of a place with
  /// several others, had a node been free there. That replica has no successor even of its kind.
  [[nodiscard]] bool may_be_misplaced(const sources::VoterGroup& group) const;

  /// Returns the takers of these kinds that hold no replica of the range.
  [[nodiscard]] std::vector<NodeId> free_nodes(const sources::VoterGroup& group,
                                               const std::vector<std::size_t>& kinds) const;

  /// Returns how many nodes could take one more voter, up to three, and where all voters must be.
  [[nodiscard]] NodesNeeded room_for_voters(const sources::VoterGroup& group,
                                            const sources::ZoneConfig& config) const;

 private:
  class Range;

  [[nodiscard]] std::optional<NodeId> free_node(std::size_t kind,
                                                const std::vector<NodeId>& holders) const;

  const ZoneRules& rules_;
  const Seating& seating_;
  const Attendance& stays_;
  const std::set<NodeId>& takers_;
  std::int64_t members_;
  std::vector<std::vector<NodeId>> takers_by_kind_;
};

}  // namespace faultline::observe
