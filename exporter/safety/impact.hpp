#pragma once

#include <functional>
#include <ranges>
#include <set>
#include <vector>

#include "common/base/result.hpp"
#include "common/cluster/impact.hpp"
#include "exporter/observe/basis/impact_basis.hpp"

namespace faultline::questions {

using observe::add_words;
using observe::Fact;
using observe::FactCode;
using observe::ImpactBasis;
using observe::words_of;

/// Asks what a fault on some nodes would do, and says how recent the evidence must be.
struct ImpactQuestion {
  std::vector<NodeId> nodes;  ///< Sorted, without duplicates, and not empty.
  ImpactFault fault = ImpactFault::kill;
  std::vector<NodeId> from;     ///< Sorted too. For `partition` only; empty: from all other nodes.
  SteadyTime asked = {};        ///< Older readings are no evidence. Clock steps do not affect it.
  milliseconds waited = {};     ///< The time since `asked`.
  bool ignores_chaosd = false;  ///< chaosd's faults and scenarios make no node count as gone.
  milliseconds renewed_within = {};  ///< A liveness renewal this long before `asked` counts too.
  bool sees_reservations = true;     ///< False for a command, which sees only those of its user.
  /// Nothing stops on this answer without another question, so it is not worth a scan.
  bool only_proposes = false;
  bool needs_zones = false;  ///< Its answer depends on the zone configurations.
  bool needs_scan = false;   ///< The last attempt to answer it lacked newer range descriptors.
  /// A `pending` answer will not be shown, so it needs nothing but its conditions.
  bool may_wait = false;
};

/// Checks the question's nodes. Fails with `invalid` for an unknown node, and with `unavailable` if
/// no node of the cluster is known yet.
[[nodiscard]] Status check_nodes(const ImpactBasis& basis, const ImpactQuestion& question);

/// The most ranges that an answer lists. Its counts still cover all ranges.
inline constexpr std::size_t kImpactRangesMax = 200;

/// Predicts what would happen to the ranges if the fault hit the nodes now. Pure. Fails with
/// `unavailable` when nothing has been read, and with `invalid` and the field when the question
/// makes no sense for this cluster. Replicas on nodes that are not up count as lost already, and
/// replicas on absent nodes count as lost by the fault.
///
/// In a complete partition, the side with the majority of the liveness range keeps serving (if that
/// is unknown, the side with more nodes). The other side cannot hold leases, so ranges with their
/// majority there do not answer (recorded in a 2|3 split). If other nodes see both sides, a range
/// keeps serving where some voter still sees a majority.
[[nodiscard]] Result<Impact> impact(const ImpactBasis& basis, const ImpactQuestion& question,
                                    WallTime now);

/// Returns a view of all groups.
[[nodiscard]] inline auto each_of(const sources::VoterGroups& groups) {
  return std::views::iota(0UZ, groups.size()) |
         std::views::transform([&groups](std::size_t i) { return groups[i]; });
}

/// Returns a test for ranges that have no quorum after the fault, if only `up` are up before it.
using GroupTest = std::function<bool(const sources::VoterGroup&)>;
[[nodiscard]] GroupTest loses_quorum(const ImpactBasis& basis, const ImpactQuestion& question,
                                     const std::set<NodeId>& up);

/// Returns whether only a renewed liveness record counts as a sign of life. The exception is a
/// question with `ignores_chaosd` while chaosd has open faults. These may keep all nodes from the
/// liveness range for some seconds, and the next fault of a scenario cannot wait for that.
[[nodiscard]] bool needs_renewal(const ImpactBasis& basis, const ImpactQuestion& question);
/// Returns what the question supposes, as the end of a sentence.
[[nodiscard]] inline Fact without_asked(const ImpactQuestion& asked) {
  const bool is_cut = asked.fault == ImpactFault::partition;
  return {is_cut ? FactCode::with_nodes_cut : FactCode::without_nodes, asked.nodes};
}
/// Returns why the node counts as gone for this question, or null if it has no such absence.
[[nodiscard]] const observe::Absence* absence_of(const ImpactBasis& basis,
                                                 const ImpactQuestion& question, NodeId id);

}  // namespace faultline::questions
