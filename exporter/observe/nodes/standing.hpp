#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/cluster/membership.hpp"
#include "common/cluster/snapshot.hpp"
#include "exporter/observe/nodes/liveness.hpp"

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
  bool answered = false;         ///< Its process has answered us.
  bool refused = false;          ///< Its machine answers that nothing listens there.
  bool has_joined_here = false;  ///< It joined the cluster at its present address.
  /// Since then, the process at its address says that it has no store.
  std::optional<ObserverTime> without_store_since;
  std::optional<ObserverTime> silent_since;  ///< Empty while it answers.
  std::optional<ClusterTime> expires_at;     ///< Of its liveness record when it fell silent.
  bool out_of_reach = false;                 ///< It lives, and we cannot connect to it.
  /// No record that was written before our first look expires later.
  std::optional<ClusterTime> horizon;
  std::string dial;  ///< The SQL address at which it is probed.
  ContainerState container = ContainerState::unknown;
  std::optional<ObserverTime> container_ended_at;  ///< When we saw it end; empty: we did not.
  bool is_mismatched = false;  ///< It shows life, although chaosd reports its container as ended.
  SteadyTime alive_at = {};    ///< It surely lived at this time, or later.
  SteadyTime renewed_at = {};  ///< The same by its liveness record alone.
  std::optional<ClusterTime> record;  ///< The latest expiration of its liveness record.
  /// It is down by proof, or by the word of a live node, and not merely out of our sight.
  bool is_surely_down = false;
  /// Its container has ended, its process has no store, or it is dead. Neither silence nor a
  /// refused connection proves that, because our own network can cause both.
  bool is_proven_down = false;
  ObserverTime woke_at = {};  ///< When it last started, or was last seen down or hanging.
};

/// Holds what one run of the observer knows beside the node itself.
struct Sight {
  const std::vector<Witness>& witnesses;
  const Directory& directory;
  const Readings& readings;
  std::set<NodeId> heard;      ///< The result of `heard_all_the_same`.
  bool any_live = false;       ///< Some node reports itself live.
  bool has_one_seed = false;   ///< We were given one address, which may be a load balancer's.
  bool is_new_chaosd = false;  ///< Another run of chaosd may match other containers.
};

/// Nodes that do not answer the process probe, and have answered a statement since: they are behind
/// a load balancer, or so far away that the probe gives up. One that refuses connections where it
/// still serves our session is neither: it is shutting down.
[[nodiscard]] std::set<NodeId> heard_all_the_same(const std::vector<NodeView>& nodes,
                                                  const Readings& readings,
                                                  const Directory& directory, ObserverTime now);

/// Returns what is remembered of the node, as far as it still holds.
[[nodiscard]] Contact last_contact(const NodeView& node, Contact contact, const Sight& sight);

/// Returns whether the node is up, or nothing while that is in doubt, and updates `contact`. All
/// other code reads the result from `NodeView::up`. `node` has its process, liveness, membership
/// and container.
[[nodiscard]] std::optional<bool> decide_standing(const NodeView& node, const NodeView& before,
                                                  const SelfReport& report, Contact& contact,
                                                  const Sight& sight, ObserverTime now);

/// One run later. Needs liveness, process and container of `node`. Pure.
[[nodiscard]] Contact follow_contact(Contact contact, const NodeView& node, MachineOffset machine,
                                     ObserverTime now);

/// Whether the node counts as up while a witness is valid; empty while that is in doubt.
[[nodiscard]] std::optional<bool> judge_up(const NodeView& node, const Contact& contact,
                                           ObserverTime now);

[[nodiscard]] inline bool is_up(const NodeView& node) { return node.up == true; }
/// Up, or in doubt.
[[nodiscard]] inline bool may_be_up(const NodeView& node) { return node.up != false; }

/// Whether some node's process answers, or some seed while no node has been named yet.
[[nodiscard]] bool any_answers(const ClusterSnapshot& snapshot);

}  // namespace faultline::observe
