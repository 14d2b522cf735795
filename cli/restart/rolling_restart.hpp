#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/client/cluster_source.hpp"
#include "cli/restart/restart_process.hpp"
#include "cli/restart/restart_tracker.hpp"

namespace faultline::cli {

struct RestartOptions {
  std::size_t max_parallel = 1;
  milliseconds wait = std::chrono::minutes{10};  ///< For each yes, and for each batch to catch up.
  milliseconds command_timeout = std::chrono::minutes{10};
  std::string holder = {};
  bool resumes = false;  ///< Then what `holder` has reserved already is ours.
};

/// What a rolling restart needs of this machine.
class RestartHost {
 public:
  virtual ~RestartHost() = default;
  [[nodiscard]] virtual SteadyTime now() const = 0;
  virtual void pause(milliseconds duration) = 0;
  /// How often the user has pressed Ctrl-C.
  [[nodiscard]] virtual int interrupts() const = 0;
  virtual void say(const std::string& line) = 0;
  [[nodiscard]] virtual std::unique_ptr<RestartProcess> start(
      const std::vector<std::string>& command) = 0;
};

/// Plans, waits for a yes, runs the commands, and waits for their nodes; one batch after another.
class RollingRestart {
 public:
  /// `exporter` takes the reservations. It may be `cluster` itself, or null.
  RollingRestart(ClusterSource& cluster, ClusterSource* exporter, RestartHost& host,
                 RestartTracker tracker, RestartOptions options);

  [[nodiscard]] RestartSummary run();
  /// The batches as they would be now. Runs and reserves nothing.
  [[nodiscard]] RestartSummary dry_run();

 private:
  /// Why the run cannot go on yet, and what it ends with if that stays so.
  struct Obstacle {
    std::string reason;
    RestartResult result = RestartResult::cannot_tell;
    bool is_final = false;
  };
  using Step = std::optional<Obstacle>;

  /// Repeats `step` until it meets no obstacle, or for `wait`.
  Step await(Step (RollingRestart::*step)());
  Step look();
  Step choose_batch();
  Step plan_batch();
  Step get_yes();
  Step see_batch_back();
  [[nodiscard]] Obstacle all_done() const;
  void run_commands();
  void release();
  void report(const std::string& news);
  [[nodiscard]] RestartSummary summary(const Obstacle& end) const;

  ClusterSource& cluster_;
  ClusterSource* exporter_;
  RestartHost& host_;
  RestartTracker tracker_;
  RestartOptions options_;
  SteadyTime began_ = host_.now();
  std::string cluster_state_;
  CatchUp catch_up_;
  std::vector<NodeId> batch_;
  std::vector<std::vector<NodeId>> planned_;  ///< The batches that are left, the current one first.
  std::optional<SteadyTime> first_batch_at_;
  std::optional<SteadyTime> expected_end_;
  std::string reservation_;
  bool has_reserved_ = false;
  bool takes_over_ = false;         ///< The plan is only what an interrupted run has reserved.
  bool may_still_restart_ = false;  ///< A command was cut short, and may go on at the other end.
  std::string said_;
  SteadyTime said_at_;
};

}  // namespace faultline::cli
