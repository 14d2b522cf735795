#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/cluster/advice.hpp"
#include "exporter/safety/impact.hpp"

namespace faultline::questions {

// Decides which evidence a safety answer may rely on. All functions are pure.

/// Groups the nodes by how sure it is that they are alive. `proven` is a subset of `awaited`, which
/// is a subset of `possible`. None of the three has a node that counts as gone.
struct NodesByEvidence {
  std::set<NodeId> proven;    ///< Nodes that are up, and have shown life since the question.
  std::set<NodeId> awaited;   ///< Also the nodes that may still show life.
  std::set<NodeId> possible;  ///< Also the nodes that hang, unnoticed by the cluster so far.
  std::map<ReasonCode, std::vector<NodeId>> gone;  ///< All other nodes, except those asked about.
  std::vector<NodeId> unheard;  ///< Possible but not proven, except those to stop.
  std::vector<NodeId> hanging;  ///< All nodes that hang, whether gone or not.
};
/// Sorts the nodes by the evidence that they are alive.
[[nodiscard]] NodesByEvidence witness_nodes(const ImpactBasis& basis,
                                            const ImpactQuestion& question);

/// Returns a sentence such as "n2 is draining and counts as gone".
[[nodiscard]] std::string gone_sentence(ReasonCode code, const std::vector<NodeId>& nodes,
                                        const ImpactBasis& basis);
/// Returns a sentence such as "it is not certain that n2 is alive and well".
[[nodiscard]] std::string unheard_sentence(const std::vector<NodeId>& nodes);

/// Returns a sentence that says why chaosd's faults are unknown. Needs `looks.chaosd_error`.
[[nodiscard]] std::string chaosd_unknown(const observe::ReadingTimes& looks);

inline constexpr auto kAskAgainSoon =
    "Ask again in some seconds; if that does not help, run `faultline doctor`";
inline constexpr auto kWaitingDoesNotHelp =
    "This does not change by waiting: these ranges need more replicas on other nodes";
inline constexpr auto kAskWhenMoved = "Ask again when the decommissioning has ended";

/// Returns why the range descriptors cannot be trusted, or an empty string if they can.
[[nodiscard]] std::string doubt_of_all(const ImpactBasis& basis, WallTime now);
/// Returns whether descriptors that cannot be trusted now may soon be, so that waiting helps.
[[nodiscard]] bool awaits_descriptors(const ImpactBasis& basis);
/// Returns what prevents a yes, other than missing signs of life: an unsettled cluster, unknown
/// reservations or faults, or readings that are older than the question. Empty if nothing does.
[[nodiscard]] std::optional<ImpactReason> unsettled_or_old(const ImpactBasis& basis,
                                                           const ImpactQuestion& question);
/// Returns whether the next readings may show that the nodes have caught up.
[[nodiscard]] bool awaits_catch_up(const ImpactBasis& basis, const ImpactQuestion& question);
/// Appends to the note of a yes what it rests on, if the evidence is weaker than usual.
void note_evidence(std::string& note, const ImpactBasis& basis);
/// Returns whether a newer reading of the Raft gauges is on its way, and worth waiting for.
[[nodiscard]] bool awaits_gauges(const ImpactBasis& basis, const ImpactQuestion& question);
/// Returns whether a yes should wait a moment for the nodes' metrics and readiness pages. Only
/// these pages show a missing store, a partition, or the first phase of a drain.
[[nodiscard]] bool awaits_pages(const ImpactBasis& basis, const ImpactQuestion& question);

/// Returns a reason to withhold a yes while a node that may be down is being decommissioned. Its
/// ranges may get a replacement voter at any moment; for a while they have both voters, and need
/// the new one. Returns nothing unless the new voter may be on one of `stopped`, and that would
/// cost a quorum that the rest of `up` would otherwise keep. Needs descriptors.
[[nodiscard]] std::optional<ImpactReason> may_get_voters(const ImpactBasis& basis,
                                                         const std::set<NodeId>& up,
                                                         const std::vector<NodeId>& stopped);

/// Starts an answer that relies on all nodes: sets what is known of the descriptors, and a note on
/// the nodes that count as gone. Returns nothing if no answer is possible, and `advice` says why.
/// Otherwise each node is proven, gone or asked about.
[[nodiscard]] std::optional<NodesByEvidence> begin_advice(Advice& advice, const ImpactBasis& basis,
                                                          const ImpactQuestion& question,
                                                          WallTime now);
/// Turns a yes into unknown during an outage, when `begin_advice` checks only enough for a no.
void doubt_yes_in_outage(Advice& advice, const ImpactBasis& basis, const ImpactQuestion& question);

}  // namespace faultline::questions
