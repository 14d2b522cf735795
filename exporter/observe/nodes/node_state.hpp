#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "common/base/clock.hpp"
#include "common/cluster/states.hpp"
#include "common/cluster/timings.hpp"

namespace faultline::observe {

/// Says whether a node is proven up, proven down or unknown, and why. The order is part of the
/// meaning: see the three functions below.
enum class NodeState : std::uint8_t {
  up,  ///< It is live, nothing hinders it, and it has stayed so since its last disturbance.
  // Unknown, although the node is live.
  unstable,   ///< It has failed repeatedly, and has not stayed up for long enough since.
  returning,  ///< It has not renewed its liveness record since its last disturbance.
  hindered,   ///< An injected fault may keep it from its ranges.
  cut,        ///< Its links fail, or are no longer seen to work.
  // Unknown, and not known to be live.
  not_live,  ///< It responds, and nothing explains why it is not live. That often passes.
  unseen,    ///< It has never responded, and has not renewed its record since we began to watch.
  missing,   ///< It does not respond, or is not live while it is hindered or cut.
  leaving,   ///< It went down in a decommissioning, and the descriptors are from before that.
  // Proven down.
  lost,         ///< It may run, but a live node has long called it not live, or it is cut off too.
  unreachable,  ///< It refuses connections, or neither responds nor has a liveness record.
  down,         ///< The same, and its container or a live node confirms that.
};
[[nodiscard]] constexpr bool is_live(NodeState state) { return state <= NodeState::cut; }
[[nodiscard]] constexpr bool is_down(NodeState state) { return state >= NodeState::lost; }

/// Returns what Faultline is checking while a quorum depends on a node in this state.
[[nodiscard]] Checking checking_for(NodeState state);

/// Holds what the latest readings show of one node. node_signs.cpp finds them.
struct NodeSigns {
  /// The state by these readings alone. It is none of those that need a memory: `unstable`,
  /// `returning`, `leaving` and `lost`.
  NodeState shown = NodeState::up;
  std::optional<ClusterTime> record = {};  ///< When its liveness record expires.
  /// Set while a live node calls it not live: since when it has not been live.
  std::optional<ObserverTime> not_live_since = {};
  /// Evidence about this very node says that it misses writes. A doubt is no such evidence, and
  /// neither is the lapse of all records while the lease of the liveness range moves.
  bool is_disturbed = false;
  bool is_cut_off = false;                        ///< It has lost its links to half of the nodes.
  std::optional<ObserverTime> restarted_at = {};  ///< Set once for each start that is news.
  bool is_announced = false;    ///< It drains or is reserved, so its next stop is planned.
  bool is_explained = false;    ///< An injected fault, or our own blindness, explains an absence.
  bool is_new_version = false;  ///< It runs a version that is new in the cluster.
  /// Set if it is leaving the cluster, and the descriptors still name it: when their read began.
  std::optional<ObserverTime> named_at = {};
  bool has_left = false;  ///< The cluster calls it decommissioned.
};

/// Describes a period in which a node may have missed writes: it was stopped, paused, cut off or
/// hindered by a fault.
struct Disturbance {
  ObserverTime from;
  ObserverTime until;
  bool is_planned = false;
  bool is_on_new_version = false;
  bool was_down = false;      ///< It was proven down, or not live for a renewal while others were.
  bool has_start = false;     ///< A new process has started in it.
  bool has_responded = true;  ///< All along, the node responded, and was only not live.

  /// Returns whether it is too short to mean anything: a busy node may miss one of our probes.
  [[nodiscard]] bool is_blip() const { return !was_down && until - from < milliseconds{2'000}; }
  /// Returns whether it counts against the node. Every node is not live for some seconds when the
  /// lease of the liveness range moves, which does not.
  [[nodiscard]] bool is_failure() const;
  /// Returns whether nothing tells it from such a lapse.
  [[nodiscard]] bool is_lapse() const {
    return has_responded && !was_down && until - from <= timings::kLivenessLapseMax;
  }
};

/// Holds what is proven about one node. Only `next_proof` changes it, and these invariants hold:
///
/// - The state is `up` only if the node has renewed its liveness record after the end of its last
///   disturbance, and has then stayed live for `proof_takes()`.
/// - The state is one of the down states only on evidence, and never because we see nothing.
/// - `disturbances` is in order, and only its last one can be open.
struct NodeProof {
  NodeState state = NodeState::unseen;
  ObserverTime since = {};                     ///< When the node last became live, unknown or down.
  std::vector<Disturbance> disturbances = {};  ///< Those of the last 15 minutes.
  bool is_disturbed = false;                   ///< The last of them is still open.
  std::optional<ClusterTime> record = {};      ///< The liveness record at the end of that one.
  std::optional<ObserverTime> denied_since = {};  ///< Since when live nodes call it not live.
  bool is_announced = false;                      ///< As in the last signs while it was live.

  /// Returns for how long the node must stay live after its last disturbance. That is no time for
  /// two failures, and doubles from two minutes with each further one, up to ten minutes. A failure
  /// on a new version gets the ten minutes at once.
  [[nodiscard]] milliseconds proof_takes() const;
  /// Returns when its last disturbance began, or ended if it is over. The epoch stands for never.
  [[nodiscard]] ObserverTime changed_at() const;
  /// Returns when its last disturbance ended, or nothing if it has had none that was over a blip.
  [[nodiscard]] std::optional<ObserverTime> returned_at() const;
};

/// Returns the nodes that have been disturbed after that time.
[[nodiscard]] std::set<NodeId> disturbed_after(const std::map<NodeId, NodeProof>& proofs,
                                               ObserverTime time);

/// Returns the proof after these signs. It is the only function that sets a state. Pure.
[[nodiscard]] NodeProof next_proof(NodeProof proof, const NodeSigns& signs, ObserverTime now);

}  // namespace faultline::observe
