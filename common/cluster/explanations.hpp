#pragma once

#include <cstdint>
#include <optional>

#include "common/cluster/snapshot.hpp"

namespace faultline {

// This is the one table of what planned work explains: which symptoms each kind of fault, a drain
// and a reservation can cause, on which nodes, and until when. All functions are pure.

/// Names something that is seen to be wrong with a node. `paused` is what its runtime reports, and
/// `silent` a process that does not respond. `strained` stands for a slow disk or an overload.
FAULTLINE_ENUM(Symptom, drained, stopped, paused, silent, not_live, cut, stuck_writes, disk_full,
               strained);

/// Says how well a cause explains a symptom, from worst to best. `ended`: the fault caused it and
/// has just been reverted, so the symptom is about to go.
enum class Fit : std::uint8_t { no, maybe, ended, yes };

/// Says what a node has to do with a fault. A peer is at the far end of the links that it affects.
enum class FaultRole : std::uint8_t { target, peer, other };

[[nodiscard]] FaultRole role_in(const FaultView& fault, const NodeView& node);

/// Returns how well the fault explains a symptom that a node in this role has at the time `at`.
[[nodiscard]] Fit explains(const FaultView& fault, FaultRole role, Symptom symptom, WallTime at);

/// Returns how well any of the snapshot's faults explains that symptom of the node.
[[nodiscard]] Fit faults_explain(const ClusterSnapshot& snapshot, const NodeView& node,
                                 Symptom symptom);

/// Returns whether a drain or a reservation explains the symptom. Each speaks for its own node, and
/// only until that node starts again.
[[nodiscard]] bool maintenance_explains(Symptom symptom);

/// Returns why the node is out of service, or nothing if it is not. The node must have its status.
[[nodiscard]] std::optional<Symptom> symptom_of(const NodeView& node,
                                                const ClusterSnapshot& snapshot);

/// Returns whether the fault is open on the node, and explains whatever keeps it out of service.
[[nodiscard]] bool accounts_for(const FaultView& fault, const NodeView& node,
                                const ClusterSnapshot& snapshot);

}  // namespace faultline
