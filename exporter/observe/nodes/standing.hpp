#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/cluster/membership.hpp"
#include "common/cluster/snapshot.hpp"
#include "exporter/observe/readings.hpp"

namespace faultline::observe {

// Which nodes count as up. Four sources may disagree: our own connections, the node's container,
// the cluster's liveness records, and the node itself. Three rules decide:
// - What we cannot connect to is not down: it is up once its liveness record is renewed twice
//   while we get no answer. For a node that never answered, one renewal that surely came after our
//   first look is enough. Until then it is in doubt, or down if it answered before and now
//   refuses connections.
// - A container that has ended counts at once. If the node still shows life 10 s later, chaosd has
//   matched the wrong container.
// - A node that the cluster calls not live is in doubt while it answers us, or while we could never
//   connect to it: that may pass. See kHold.

/// What is remembered of one node from one run to the next.
struct Contact {
  bool answered = false;                 ///< Its process has answered us.
  bool refused = false;                  ///< Its machine answers that nothing listens there.
  std::optional<WallTime> silent_since;  ///< Empty while it answers.
  std::optional<WallTime> expires_at;    ///< Of its liveness record when it fell silent.
  bool out_of_reach = false;             ///< It lives, and we cannot connect to it.
  /// No record that was written before our first look expires later. By the cluster's clock.
  std::optional<WallTime> horizon;
  std::string dial;  ///< The SQL address at which it is probed.
  ContainerState container = ContainerState::unknown;
  std::optional<WallTime> container_ended_at;  ///< When we saw it end; empty: we did not.
  SteadyTime alive_at = {};                    ///< It surely lived at this time, or later.
  SteadyTime renewed_at = {};                  ///< The same by its liveness record alone.
  std::optional<WallTime> record;              ///< The latest expiration of its liveness record.
  /// It is down by proof, or by the word of a live node, and not merely out of our sight.
  bool is_surely_down = false;
};

/// The latest that a liveness record can expire which was written when `view` was read. Pure.
[[nodiscard]] WallTime horizon_of(const sources::GossipView& view, const std::string& build_tag);

/// One run later. Needs liveness, process and container of `node`. Pure.
[[nodiscard]] Contact follow_contact(Contact contact, const NodeView& node, WallTime now);

/// With what shows that the node lived: it answered a request that we sent after that time, or it
/// renewed its liveness record after it. `answers`: the process probe, and no other node did. Pure.
[[nodiscard]] Contact follow_life(Contact contact, const NodeView& node, bool answers,
                                  const Readings& readings);

/// chaosd reports the container as ended, and the node shows life: they do not belong together.
[[nodiscard]] bool is_mismatched(const NodeView& node, const Contact& contact, WallTime now);

/// Its container has ended, or it is dead. Neither silence nor a refused connection proves that,
/// because our own network can cause both.
[[nodiscard]] bool is_proven_down(const NodeView& node, const Contact& contact, WallTime now);

/// Whether the node counts as up; empty while that is in doubt.
[[nodiscard]] std::optional<bool> judge_up(const NodeView& node, const Contact& contact,
                                           WallTime now);

/// The reasons to doubt what gateways that are not live themselves report of a node.
struct Doubts {
  /// It calls itself not live and has no current record, while another node calls itself live.
  bool is_left_out = false;
  /// Even a gateway that serves our statements is silent at its own address.
  bool is_gateway_silent = false;
};

/// Returns whether the node counts as up while no witness is valid, as when both gateways are cut
/// off. A node that is left out is in doubt. So is one that would newly count as down for a silence
/// that proves nothing: it has never answered, and a gateway is silent too. `before` may be null.
[[nodiscard]] std::optional<bool> judge_up_without_witness(const NodeView& node,
                                                           const NodeView* before,
                                                           const Contact& contact, Doubts doubts,
                                                           WallTime now);

/// Null: there is none with that id.
[[nodiscard]] const NodeView* find_node(const std::vector<NodeView>& nodes, NodeId id);

[[nodiscard]] inline bool is_up(const NodeView& node) { return node.up == true; }
/// Up, or in doubt.
[[nodiscard]] inline bool may_be_up(const NodeView& node) { return node.up != false; }

/// Its process is known not to answer.
[[nodiscard]] inline bool is_silent(const NodeProcess& process) {
  return process.state == ProcessState::unreachable || process.state == ProcessState::unresponsive;
}

/// Whether some node's process answers, or some seed while no node has been named yet.
[[nodiscard]] bool any_answers(const ClusterSnapshot& snapshot);

}  // namespace faultline::observe
