#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/cluster/advice.hpp"
#include "exporter/safety/impact.hpp"

namespace faultline::questions {

// What an answer may rely on. Pure.

/// The nodes that do not count as gone, by how much is known of them. Each set is part of the next.
struct NodesByEvidence {
  std::set<NodeId> proven;    ///< Up, and alive since the question.
  std::set<NodeId> awaited;   ///< Or they may still turn out to be.
  std::set<NodeId> possible;  ///< Or they hang, and the cluster has not noticed yet.
  std::map<ReasonCode, std::vector<NodeId>> gone;  ///< The others, without those asked about.
  std::vector<NodeId> unheard;                     ///< Possible and not proven; the same.
  std::vector<NodeId> hanging;                     ///< Gone or not.
};
[[nodiscard]] NodesByEvidence witness_nodes(const ImpactBasis& basis,
                                            const ImpactQuestion& question);

/// "n2 is draining and counts as gone".
[[nodiscard]] std::string gone_sentence(ReasonCode code, const std::vector<NodeId>& nodes,
                                        const ImpactBasis& basis);
/// "it is not certain that n2 is alive and well".
[[nodiscard]] std::string unheard_sentence(const std::vector<NodeId>& nodes);

/// Needs `chaosd_error`.
[[nodiscard]] std::string chaosd_unknown(const observe::Looks& looks);

inline constexpr auto kAskAgainSoon =
    "Ask again in some seconds; if that does not help, run `faultline doctor`";
inline constexpr auto kWaitingDoesNotHelp =
    "This does not change by waiting: these ranges need more replicas on other nodes";
inline constexpr auto kAskWhenMoved = "Ask again when the decommissioning has ended";

/// `doubt` of all descriptors.
[[nodiscard]] std::string doubt_of_all(const ImpactBasis& basis, WallTime now);
/// Whether descriptors that cannot be trusted now may soon be.
[[nodiscard]] bool awaits_descriptors(const ImpactBasis& basis);
/// What is missing for a yes, beside signs of life; empty: nothing.
[[nodiscard]] std::optional<ImpactReason> unsettled_or_old(const ImpactBasis& basis,
                                                           const ImpactQuestion& question);
/// Whether the next readings may show that the nodes have caught up.
[[nodiscard]] bool awaits_catch_up(const ImpactBasis& basis, const ImpactQuestion& question);
/// Appends to the note of a yes what it rests on, if that is less than usual.
void note_evidence(std::string& note, const ImpactBasis& basis);
/// Whether a newer reading of the Raft gauges is on its way, and worth waiting for.
[[nodiscard]] bool awaits_gauges(const ImpactBasis& basis, const ImpactQuestion& question);
/// A yes waits a moment for the nodes' pages, which alone show a missing store, a cut, or the first
/// phase of a drain.
[[nodiscard]] bool awaits_pages(const ImpactBasis& basis, const ImpactQuestion& question);

/// Ranges get a new voter in place of one on a node that is being decommissioned and may be down,
/// at any moment. For a while they have both, and need the new one. Empty unless that may be on one
/// of `stopped`, and cost a quorum that they would otherwise keep on the rest of `up`. Needs
/// descriptors.
[[nodiscard]] std::optional<ImpactReason> may_get_voters(const ImpactBasis& basis,
                                                         const std::set<NodeId>& up,
                                                         const std::vector<NodeId>& stopped);

/// For advice that relies on all nodes. Sets what is known of the descriptors, and a note on the
/// nodes that count as gone. Empty: nothing can be told, and `advice` says why. Otherwise each node
/// is proven, gone or asked about.
[[nodiscard]] std::optional<NodesByEvidence> begin_advice(Advice& advice, const ImpactBasis& basis,
                                                          const ImpactQuestion& question,
                                                          WallTime now);
/// During an outage, what `begin_advice` asks for is enough for a no, not for a yes.
void doubt_yes_in_outage(Advice& advice, const ImpactBasis& basis, const ImpactQuestion& question);

}  // namespace faultline::questions
