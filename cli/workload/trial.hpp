#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "cli/client/interrupt.hpp"
#include "cli/workload/command.hpp"
#include "cli/workload/history.hpp"
#include "cli/workload/pulse.hpp"
#include "cli/workload/sql_check.hpp"
#include "common/net/http_call.hpp"
#include "common/poll/wakeup.hpp"

namespace faultline::cli::workload {

/// The user's workload and checks in one run of a scenario. One thread calls it, in this order:
/// `prepare`, `watch`, `finish`, `results`; it may go to `results` from anywhere. The workload and
/// each running check have a thread of their own, so that Ctrl-C is noticed meanwhile.
class Trial {
 public:
  /// Gets lines of progress, from any thread.
  using Say = std::function<void(const std::string&)>;

  /// `definition`, `book` and `interrupt` outlive this.
  Trial(const WorkloadAndChecks& definition, SqlAccess access, net::AddressBook& book,
        const Interrupt& interrupt, Say say);
  ~Trial() { cancel(); }
  Trial(const Trial&) = delete;
  Trial& operator=(const Trial&) = delete;

  /// Makes the checks of `before`, starts the workload, and waits until those of `during` pass.
  /// Fails with the reason for breaking nothing.
  [[nodiscard]] Status prepare();
  /// Fails once the workload has ended, and after Ctrl-C.
  [[nodiscard]] Status may_go_on() const;
  /// Begins to repeat the checks of `during`.
  void watch();
  /// Ends that and the workload, and makes the checks of `after`. Ctrl-C cuts it short.
  void finish(std::optional<WallTime> healed_at);
  /// Ends whatever still runs. The workload has its grace, until a second Ctrl-C.
  [[nodiscard]] std::vector<report::Check> results();
  /// Tells all to end, without waiting.
  void interrupt();

 private:
  struct Lane {
    const Check& check;
    History history;
    SqlCheck sql;
    std::atomic<bool> is_busy{false};  ///< Meanwhile the others are its thread's.
    std::jthread thread = {};
  };

  [[nodiscard]] Attempt attempt(Lane& lane, When when);
  [[nodiscard]] Attempt attempt_command(const Check& check, When when, milliseconds timeout) const;
  /// With the timeout of `when`, and again until it passes or `until` is past.
  [[nodiscard]] Status make(Lane& lane, When when, Deadline until);
  void repeat(Lane& lane);
  void start_workload(const Workload& workload);
  [[nodiscard]] report::Check workload_result() const;
  /// After Ctrl-C it cancels, and waits for that.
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
  // Nobody takes a ring off these, so each stays readable.
  poll::Wakeup cancel_;
  poll::Wakeup stop_watching_;
  poll::Wakeup stop_workload_;
  poll::Wakeup kill_workload_;
  net::HttpClient http_;
  Pulse pulse_;
  std::vector<std::unique_ptr<Lane>> lanes_;
  bool is_whole_ = false;
  bool has_workload_lasted_ = false;  ///< It was stopped because the run was over.
  std::optional<WallTime> healed_at_;
  std::optional<SteadyTime> workload_since_;
  std::optional<Result<CommandEnd>> workload_end_;  ///< Its thread's, while it runs.
  std::atomic<bool> is_workload_running_{false};
  std::jthread workload_thread_;
};

}  // namespace faultline::cli::workload
