#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <tuple>
#include <vector>

#include "exporter/observe/healing/places.hpp"
#include "exporter/safety/impact.hpp"

namespace faultline::questions {

/// Decides whether a stop stays safe wherever CockroachDB moves replicas before it happens.
///
/// A node that is down, drained or being decommissioned keeps at most the voters that it has. Any
/// other node may get a voter of any range. A range is safe if it can spare all of those voters, or
/// if the nodes share a locality that the allocator cannot give more voters than it can spare.
///
/// The allocator never lowers the distances between a range's voters, but accepts ties. So three
/// voters in three localities stay apart, and five stay spread 2-2-1 over regions. If two of them
/// share a zone, that holds only where a third voter in the region would be closer still. This
/// needs equal tiers on all nodes, and that no store is full and no replica is replaced or added.
///
/// Nothing can protect a range with one voter, whose owner wants no spare. It prevents a stop only
/// where it is likely to move: to a node with few replicas, or while ranges get more replicas.
///
/// It remembers its passes over the ranges. One thread only.
class ReplicaMoves {
 public:
  /// `basis` must have range descriptors, and must outlive this object. The nodes of chaosd's
  /// questions, and of a partition, go at once and so get no more replicas.
  ReplicaMoves(const ImpactBasis& basis, const ImpactQuestion& question);

  /// Returns the risk of stopping `batch` if only `relied_on` can be relied on, or nothing. It is
  /// `is_lasting` if no move and no new replica can end it.
  [[nodiscard]] std::optional<Fact> risk_of(const std::vector<NodeId>& batch,
                                            const std::set<NodeId>& relied_on);
  /// Returns whether `risk_of` assumes that ranges with one voter stay where they are.
  [[nodiscard]] bool assumes_single_voters_stay();

 private:
  using Tiers = std::vector<std::string_view>;

  /// Returns the fewest voters that a range can spare, if it has only those in `others`. Ranges
  /// that cannot gather in `place` are left out; without a place, none is.
  [[nodiscard]] std::int64_t least_to_spare(const observe::Attendance& others, const Tiers& place,
                                            bool with_single_voters);
  /// Returns the fewest tiers that all pairs of so many voters share, if most are in `place`.
  [[nodiscard]] std::size_t closeness_if_gathered(const Tiers& place, std::size_t voters) const;
  [[nodiscard]] Fact why_localities_may_not_hold(const std::set<NodeId>& holders) const;

  const ImpactBasis& basis_;
  observe::Seating seating_;
  observe::NodeRoles roles_;
  bool stops_at_once_ = false;
  std::set<NodeId> with_voters_;
  std::set<NodeId> well_filled_;  ///< They have at least half of the average number of voters.
  std::set<NodeId> reserved_;
  std::set<NodeId> shedding_;           ///< They drain or are being decommissioned.
  std::map<NodeId, Tiers> localities_;  ///< By node, the widest tier first.
  std::map<std::tuple<observe::Attendance, Tiers, bool>, std::int64_t> counted_;
};

}  // namespace faultline::questions
