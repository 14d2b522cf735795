#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/restart/node_state.hpp"
#include "cli/restart/placeholders.hpp"
#include "common/cluster/node_history.hpp"

namespace faultline::cli {

/// Returns the first whole second after the latest start of a node. The time comes from the
/// cluster, so the clock of this machine does not matter.
[[nodiscard]] WallTime after_last_start(const ClusterSnapshot& snapshot);

/// Returns the nodes of the cluster, except those that have been decommissioned or replaced.
[[nodiscard]] std::vector<NodeView> members_of(const ClusterSnapshot& snapshot);

/// Returns the nodes that run, and that the snapshot shows in trouble.
[[nodiscard]] std::vector<NodeId> nodes_in_doubt(const ClusterSnapshot& snapshot);

/// Tracks every node during a rolling restart. It turns snapshots into events, and fails the run if
/// another node stops or a node's identity changes. It has no clock of its own.
class RestartTracker {
 public:
  struct Goal {
    std::vector<NodeId> chosen;
    RestartRules rules;
    std::optional<WallTime> done_since;  ///< In a resumed run, a later start counts as a restart.
    std::string version;  ///< The version or prefix that restarted nodes must run; empty: any.
    std::vector<NodeId> named = {};  ///< The chosen nodes that the user has named one by one.
    bool has_canaries = true;
  };

  RestartTracker(Goal goal, const ClusterSnapshot& first, SteadyTime now);

  /// Updates the nodes from a snapshot, which is empty if the cluster could not be read. `excused`
  /// lists the nodes that others have reserved.
  void see(const ClusterSnapshot& snapshot, const std::vector<NodeId>& excused, SteadyTime now);
  /// Sets the command of each node whose batch has not begun.
  void use_commands(const NodeCommands& commands);
  void begin_batch(const std::vector<NodeId>& nodes, SteadyTime now);
  void end_command(NodeId id, const CommandEnded& ended, std::string output, SteadyTime now);
  /// Returns the nodes that are back and must be watched, because their version or a setting may be
  /// wrong. While other nodes wait, those are the first batch and the nodes of a resumed run. So is
  /// any node with a version that is new to it or to a waiting node, until that version has passed.
  [[nodiscard]] std::vector<NodeId> canaries() const;
  /// Records that the canaries and their versions have been watched for long enough.
  void pass_canaries();
  /// Records that the run has failed. Only the first reason is kept.
  void fail(std::string why);

  /// Returns why no further node may be touched, or an empty string if nothing has gone wrong.
  [[nodiscard]] const std::string& failure() const { return failure_; }
  /// Returns the messages for the user that have come up since the last call.
  [[nodiscard]] std::vector<std::string> take_news();

  /// Holds what is known of one node. `course` is its state, and `shown` is what the user sees.
  struct Node {
    NodeState course;
    NodeRestart shown;
    NodeHistory history = {};
    NodeObservation seen = {};
    bool is_chosen = false;
    bool is_named = false;
    bool runs = false;         ///< Its process is there, though it may hang or not be ready.
    bool has_joined = false;   ///< The node joined the cluster during the run.
    bool has_served = false;   ///< It served when a batch began, so no earlier run drained it.
    bool is_replaced = false;  ///< Another node answers at its address.
    bool was_leaving = false;  ///< It was being decommissioned before its turn came.
    bool must_stay_up = false;
    bool has_passed = false;       ///< It was watched as a canary.
    std::string old_version = {};  ///< What the node ran when its command started.
    /// Until this time, somebody else may be at work on the node if it does not serve: it has
    /// stopped serving during this run, or may have got its command from the resumed run.
    SteadyTime left_alone_until = SteadyTime::min();
    SteadyTime served_at = {};  ///< When the old process last served, then the new one first.
    std::optional<SteadyTime> caught_up_at = {};

    [[nodiscard]] bool has_stopped() const { return seen.is_down || is_replaced; }
    /// Returns whether the node runs but accepts no clients.
    [[nodiscard]] bool is_drained() const {
      return history.liveness == Liveness::draining && (seen.is_reachable || shown.up == true);
    }
    /// Returns whether the node needs its command, and its restart could be verified. A node that
    /// does not run may have been stopped on purpose, so it gets its command only if it is named.
    [[nodiscard]] bool can_restart() const;
  };
  [[nodiscard]] const Node& node(NodeId id) const { return nodes_.at(id); }
  /// Returns the nodes for which `holds` is true, whether or not they are chosen for a restart.
  template <class Condition>
  [[nodiscard]] std::vector<NodeId> all_that(const Condition& holds) const {
    std::vector<NodeId> found;
    for (const auto& [id, each] : nodes_) {
      if (holds(each)) found.push_back(id);
    }
    return found;
  }
  /// Returns the nodes that are chosen for a restart and are in `state`.
  [[nodiscard]] std::vector<NodeId> in_state(RestartState state) const;
  [[nodiscard]] std::vector<NodeRestart> chosen() const;
  /// Returns the nodes that serve, each with the start time of its process.
  [[nodiscard]] std::map<NodeId, std::optional<ClusterTime>> running() const;
  [[nodiscard]] std::int64_t batches() const { return batches_; }

 private:
  Node& add(NodeId id);
  void check_need(Node& node, const NodeView& view);
  void check_identity(Node& node, const NodeView& view, const ClusterSnapshot& snapshot);
  void check_bystander(const Node& node);
  void apply(Node& node, const RestartEvent& event, SteadyTime now);
  void finish(Node& node);
  [[nodiscard]] bool is_canary(const Node& node) const;
  [[nodiscard]] bool has_version(const Node& node) const;

  Goal goal_;
  std::optional<std::string> cluster_id_;
  std::map<NodeId, Node> nodes_;
  CatchUpState catch_up_ = CatchUpState::unknown;
  std::int64_t batches_ = 0;
  std::set<std::string> passed_versions_;
  std::string failure_;
  std::vector<std::string> news_;
};

}  // namespace faultline::cli
