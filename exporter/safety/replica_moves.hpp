#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "exporter/safety/impact.hpp"

namespace faultline::questions {

/// Says why a stop may cost a range its quorum once replicas have moved.
struct MoveRisk {
  std::vector<NodeId> nodes;  ///< The nodes that such a range may lack, sorted.
  std::string why_not_apart;  ///< Why localities do not rule it out. Empty for a single node.
  bool is_lasting = false;    ///< No move and no new replica can end it.
};

/// Decides whether a stop stays safe wherever CockroachDB moves replicas before it happens.
///
/// A node that is down, drained or being decommissioned keeps at most the voters that it has. Any
/// other node may get a voter of any range. A range is safe if it can spare all of those voters, or
/// if the nodes share a locality that the allocator cannot give more voters than it can spare.
///
/// The allocator never lowers the distances between a range's voters, but accepts ties. So three
/// voters in three localities stay apart. Five stay spread 2-2-1 over regions unless two share a
/// zone: one of those is as close in a third zone of another region. This needs equal tiers on all
/// nodes, and that no store is full and no replica is being replaced or added.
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

  /// Returns the risk of stopping `batch` if only `relied_on` can be relied on, or nothing.
  [[nodiscard]] std::optional<MoveRisk> risk_of(const std::vector<NodeId>& batch,
                                                const std::set<NodeId>& relied_on);
  /// Returns whether `risk_of` assumes that ranges with one voter stay where they are.
  [[nodiscard]] bool assumes_single_voters_stay();

 private:
  /// Returns, by slot, whether a voter there is neither on one of `holders` nor lost.
  [[nodiscard]] observe::Attendance stores_beside(const std::set<NodeId>& holders,
                                                  const std::set<NodeId>& takers) const;
  /// Returns the fewest voters that a range can spare, if it has only those in `others`. Ranges
  /// that stay spread over the localities of `tiers` tiers are left out; with 0, none is.
  [[nodiscard]] std::int64_t least_to_spare(const observe::Attendance& others, std::size_t tiers,
                                            bool with_single_voters);
  [[nodiscard]] std::string why_localities_may_not_hold(const std::set<NodeId>& holders) const;

  const ImpactBasis& basis_;
  observe::Seating seating_;
  std::int64_t nodes_staying_ = 0;
  bool stops_at_once_ = false;
  std::set<NodeId> with_voters_;
  std::set<NodeId> well_filled_;  ///< They have at least half of the average number of voters.
  std::set<NodeId> reserved_;
  std::set<NodeId> shedding_;  ///< They drain or are being decommissioned.
  std::map<NodeId, std::vector<std::string>> localities_;  ///< By node, the widest first.
  std::map<std::tuple<observe::Attendance, std::size_t, bool>, std::int64_t> counted_;
};

}  // namespace faultline::questions
