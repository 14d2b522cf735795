#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/client/cluster_source.hpp"
#include "cli/maintenance/steady_yes.hpp"
#include "cli/restart/batch_choice.hpp"
#include "cli/restart/obstacles.hpp"
#include "cli/restart/restart_progress.hpp"
#include "cli/restart/run_reservations.hpp"

namespace faultline::cli {

struct RestartOptions {
  std::vector<NodeId> chosen = {};
  std::vector<std::string> command = {};  ///< The user's command, with its placeholders.
  std::string user = {};                  ///< Who runs the restart, as user@host.
  RestartRules rules = {};
  std::size_t max_parallel = 1;
  milliseconds command_timeout = std::chrono::minutes{10};
  milliseconds pause{0};
  milliseconds canary = std::chrono::minutes{2};
  milliseconds stable{0};
  std::string health_check = {};  ///< A shell command; empty if there is none.
  std::string version = {};
  std::optional<WallTime> started_before = {};  ///< Set when this run resumes an earlier run.
  std::vector<NodeId> named = {};  ///< The chosen nodes that the user has named one by one.
};

/// Restarts the chosen nodes batch by batch. For each batch, it takes these steps:
///  1. Ask about the batches that `BatchChoice` proposes until one gets a yes, which reserves its
///     nodes exclusively.
///  2. Run the commands. From here on, the reservation is renewed whatever else happens.
///  3. Wait until the nodes have restarted and caught up, as `node_state` decides.
///  4. Watch a canary, release the reservation, pause, and run the user's health check.
/// A run that ends during step 2 or 3 leaves its reservation in place.
class RollingRestart {
 public:
  /// `exporter` answers the questions and keeps the reservations; if it is null, `cluster` does.
  /// Both, and `host`, must outlive this object. The nodes were chosen from the snapshot `first`.
  RollingRestart(ClusterSource& cluster, ClusterSource* exporter, RestartHost& host,
                 RestartOptions options, ClusterSnapshot first);

  /// Builds the commands for the nodes as they were last seen, and prints the warnings that the
  /// user should read before they run. Fails with `invalid`.
  [[nodiscard]] Status prepare();
  [[nodiscard]] RestartSummary run();
  /// Returns the batches as they would be planned now. It runs and reserves nothing.
  [[nodiscard]] RestartSummary dry_run();

  [[nodiscard]] std::vector<NodeRestart> nodes() const { return tracker_.chosen(); }
  [[nodiscard]] WallTime started_before() const { return started_before_; }

 private:
  using Step = std::optional<Obstacle>;

  /// Repeats `step` until it meets no obstacle or a permanent one, or until --wait has passed.
  Step await(Step (RollingRestart::*step)());
  Step look();
  Step choose_batch();
  [[nodiscard]] Step wait_for_turn() const;
  Step watch_canaries();
  Step check_health();
  std::optional<CommandEnded> end_of(RestartProcess& process, SteadyTime began);
  Step check_preconditions();
  [[nodiscard]] std::vector<NodeId> candidates() const;
  [[nodiscard]] Obstacle obstacle_to_candidates() const;
  Step plan_batch();
  [[nodiscard]] Obstacle preview_batches();
  Step get_yes();
  Result<Impact> ask_about_batch(bool reserves);
  void run_commands();
  Step see_batch_back();
  void keep_reservation();
  [[nodiscard]] std::vector<NodeId> inherited() const;
  [[nodiscard]] std::vector<NodeId> may_still_stop() const;
  [[nodiscard]] RestartSummary finish(Obstacle end);
  [[nodiscard]] RestartSummary summary(const Obstacle& end) const;

  ClusterSource& cluster_;
  ClusterSource& asked_;
  RestartHost& host_;
  const RestartOptions options_;
  ClusterSnapshot seen_;  ///< Empty while the cluster cannot be read.
  const WallTime started_before_;
  RestartTracker tracker_;
  RunReservations reservations_;
  RestartProgress progress_{host_, tracker_};
  const bool has_exporter_;  ///< Without one, a run on another machine leaves no trace.
  bool has_reserved_ = false;
  BatchChoice choice_{options_.max_parallel};
  RestartPlan plan_;            ///< The plan that `planned_` was made from.
  std::vector<Batch> planned_;  ///< The batches that are left, the current one first.
  std::optional<StableYesWait> steady_;
  SteadyTime idle_since_;  ///< The start of the run, or the end of its last batch.
  SteadyTime renewed_at_;
  std::optional<SteadyTime> canaries_since_;
  std::unique_ptr<RestartProcess> health_check_;  ///< Null unless it is running.
  SteadyTime health_check_began_;
  std::size_t done_at_health_check_ = 0;  ///< How many nodes were done when it last began.
};

}  // namespace faultline::cli
