#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/restart/placeholders.hpp"
#include "common/api/rolling_restart.hpp"
#include "common/cluster/snapshot.hpp"

namespace faultline::cli {

/// The second after the youngest node started. It comes from the cluster, so that the clock of
/// this machine does not matter.
[[nodiscard]] WallTime after_last_start(const ClusterSnapshot& snapshot);

/// Follows the nodes through a rolling restart, from one snapshot to the next. It has no clock.
class RestartTracker {
 public:
  /// `version` is the one that restarted nodes must run, or its beginning, as v25.4; empty: any.
  RestartTracker(const NodeCommands& commands, WallTime started_before, std::string version);

  void see(const ClusterSnapshot& snapshot, SteadyTime now);
  void begin_batch(const std::vector<NodeId>& nodes, SteadyTime now);
  /// The node must begin to restart within `patience`. `failure` is empty if the command succeeded.
  void end_command(NodeId id, const std::string& failure, std::string output, SteadyTime now,
                   milliseconds patience);

  /// Why no further node may be touched; empty: nothing has gone wrong.
  [[nodiscard]] const std::string& failure() const { return failure_; }
  [[nodiscard]] std::vector<NodeId> in_stage(RestartStage stage) const;
  /// Those that are not restarted, are serving, and whose restart could be checked.
  [[nodiscard]] std::vector<NodeId> candidates() const;
  [[nodiscard]] std::vector<NodeRestart> chosen() const;
  [[nodiscard]] std::int64_t batches() const { return batches_; }

 private:
  struct Node {
    NodeRestart shown;
    bool is_chosen = false;
    bool is_serving = false;
    bool must_stay_up = false;
    bool has_new_start = false;  ///< Since its command began.
    bool command_runs = false;
    bool has_settled = false;  ///< Its new process served some seconds after its command had ended.
    std::optional<SteadyTime> command_ended = {};
    std::optional<WallTime> started_at = {};
    SteadyTime stage_since = {};  ///< While it is restarting: when its old process last served.
    std::optional<SteadyTime> must_react_by = {};
  };

  void follow_restart(Node& node, const CatchUp& catch_up, SteadyTime now);
  void check_bystander(const Node& node, bool has_started);
  [[nodiscard]] bool has_version(const Node& node) const;
  void fail(std::string why);

  std::map<NodeId, Node> nodes_;
  WallTime started_before_;
  std::string version_;
  std::int64_t batches_ = 0;
  std::string failure_;
};

}  // namespace faultline::cli
