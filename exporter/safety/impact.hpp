#pragma once

#include <set>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/cluster/impact.hpp"
#include "exporter/observe/impact_basis.hpp"

namespace faultline::questions {

using observe::ImpactBasis;

struct ImpactQuestion {
  std::vector<NodeId> nodes;  ///< Sorted, each once, not empty.
  ImpactFault fault = ImpactFault::kill;
  std::vector<NodeId> from;     ///< The same; empty: from all others. For `partition` only.
  SteadyTime asked = {};        ///< What is older is no evidence. No step of a clock changes it.
  milliseconds waited = {};     ///< Since then.
  bool ignores_chaosd = false;  ///< Its faults and scenarios make no node count as gone.
  milliseconds renewed_within = {};  ///< As in api::ImpactRequest.
};

/// Fails with `unavailable` when no node is known, and with `invalid` for one that is not.
[[nodiscard]] Status check_nodes(const ImpactBasis& basis, const ImpactQuestion& question);

/// How many ranges an answer lists; the counts are of all.
inline constexpr std::size_t kImpactRangesMax = 200;

/// What would happen to the ranges if the fault hit the nodes now. Pure. Fails with `unavailable`
/// when nothing has been read, and with `invalid` and the field when the question makes no sense
/// for this cluster. Replicas on nodes that are not up count as lost already, and those on absent
/// nodes as lost by the fault.
///
/// Of two sides that are cut from each other, the one with the majority of the liveness range goes
/// on (if that is unknown, the one with more nodes): without it leases cannot be held, so ranges
/// with their majority on the other side do not answer (recorded, a 2|3 split). If other nodes see
/// both sides, a range goes on where some voter still sees a majority.
[[nodiscard]] Result<Impact> impact(const ImpactBasis& basis, const ImpactQuestion& question,
                                    WallTime now);

/// Adds whether it can be done. No: some range has no quorum even if all nodes in doubt are up.
/// Yes: every range has one on the nodes that have shown life since the question, and liveness
/// records and descriptors are newer than the question too. Otherwise the answer is `cannot_tell`,
/// with `pending` set if waiting could still turn it into a yes. Pure.
[[nodiscard]] Impact with_answer(Impact impact, const ImpactBasis& basis,
                                 const ImpactQuestion& question);
/// Whether only a renewed liveness record is a sign of life. Not for chaosd's plans beside its open
/// faults. Those may keep all nodes from the liveness range for some seconds, and the next fault of
/// a scenario cannot wait for that.
[[nodiscard]] bool needs_renewal(const ImpactBasis& basis, const ImpactQuestion& question);
/// Null: the node is not absent.
[[nodiscard]] const observe::Absence* absence_of(const ImpactBasis& basis,
                                                 const ImpactQuestion& question, NodeId id);
/// Ranges without quorum after the fault, if only these nodes are up before. Needs descriptors.
[[nodiscard]] std::int64_t ranges_lost(const ImpactBasis& basis, const ImpactQuestion& question,
                                       const std::set<NodeId>& up);

/// Empty if the node is one of the cluster, else what follows the parameter's name: which
/// nodes there are.
[[nodiscard]] std::string unknown_node(const ImpactBasis& basis, NodeId id);
/// The forecast in words, from all its other fields.
[[nodiscard]] std::string sentence_of(const Impact& impact);

}  // namespace faultline::questions
