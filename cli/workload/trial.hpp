#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "cli/client/interrupt.hpp"
#include "cli/workload/check_attempts.hpp"
#include "cli/workload/command.hpp"
#include "cli/workload/history.hpp"
#include "common/net/http_call.hpp"
#include "common/poll/wakeup.hpp"

namespace faultline::cli::workload {

/// Runs the user's workload and checks during one run of a scenario. One thread calls `prepare`,
/// `watch`, `finish` and `results` in this order, and may skip to `results` at any point. The
/// workload and each running check have their own thread, so that Ctrl-C is noticed meanwhile.
class WorkloadRunner {
 public:
  /// A callback that receives lines of progress. It may be called from any thread.
  using Say = std::function<void(const std::string&)>;

  /// `definition`, `book` and `interrupt` outlive this.
  WorkloadRunner(const WorkloadAndChecks& definition, SqlAccess access, net::AddressBook& book,
                 const Interrupt& interrupt, Say say);
  ~WorkloadRunner() { cancel(); }
  WorkloadRunner(const WorkloadRunner&) = delete;
  WorkloadRunner& operator=(const WorkloadRunner&) = delete;

  /// Runs the `before` checks, starts the workload, and waits until the `during` checks pass. Fails
  /// with the reason why no fault should be injected.
  [[nodiscard]] Status prepare();
  /// Checks that the run may continue. Fails once the workload has ended, and after Ctrl-C.
  [[nodiscard]] Status may_go_on() const;
  /// Starts repeating the `during` checks.
  void watch();
  /// Stops the `during` checks and the workload, then runs the `after` checks, unless Ctrl-C comes.
  void finish(std::optional<WallTime> healed_at);
  /// Stops what still runs and returns the results. The workload gets its grace period, unless a
  /// second Ctrl-C comes.
  [[nodiscard]] std::vector<report::Check> results();
  /// Returns the same list before anything has run.
  [[nodiscard]] std::vector<report::Check> declared() const;
  /// Tells the checks and the workload to stop, without waiting for them.
  void interrupt();

 private:
  /// Holds one check, its history and the thread that runs it.
  struct Lane {
    const Check& check;
    History history;
    SqlCheck sql;
    std::atomic<bool> is_busy{false};  ///< While true, only `thread` may use the other fields.
    std::jthread thread = {};
  };

  [[nodiscard]] Attempt attempt(Lane& lane, When when);
  [[nodiscard]] Attempt attempt_command(const Check& check, When when, milliseconds timeout) const;
  /// Runs a check with the timeout for `when`, and retries until it passes or `until` is past.
  [[nodiscard]] Status make(Lane& lane, When when, Deadline until);
  void repeat(Lane& lane);
  void start_workload(const Workload& workload);
  [[nodiscard]] report::Check workload_result() const;
  /// Waits until `is_busy` is false. Ctrl-C cancels the checks; a second one kills the workload.
  void await(const std::atomic<bool>& is_busy);
  void cancel();
  [[nodiscard]] Command command_of(const std::vector<std::string>& argv, When when) const;
  [[nodiscard]] WallTime wall_time(SteadyTime time) const;
  [[nodiscard]] std::string shown(std::string sentence) const;

  const WorkloadAndChecks& definition_;
  const SqlAccess access_;
  std::vector<std::string> secrets_;
  const Interrupt& interrupt_;
  const Say say_;
  const WallTime wall_zero_ = SystemClock{}.wall();
  const SteadyTime steady_zero_ = std::chrono::steady_clock::now();
  // These wakeups are never reset, so each stays readable once it has been rung.
  poll::Wakeup cancel_;
  poll::Wakeup stop_watching_;
  poll::Wakeup stop_workload_;
  poll::Wakeup kill_workload_;
  net::HttpClient http_;
  StallDetector stalls_;
  std::vector<std::unique_ptr<Lane>> lanes_;
  bool is_whole_ = false;
  bool has_workload_lasted_ = false;  ///< The workload was stopped because the run was over.
  std::optional<WallTime> healed_at_;
  std::optional<SteadyTime> workload_since_;
  std::optional<Result<CommandEnd>> workload_end_;  ///< Owned by workload_thread_ while it runs.
  std::atomic<bool> is_workload_running_{false};
  std::jthread workload_thread_;
};

}  // namespace faultline::cli::workload
