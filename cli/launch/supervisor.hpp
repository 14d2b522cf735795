#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/client/interrupt.hpp"
#include "cli/launch/child.hpp"
#include "cli/launch/state_folder.hpp"

namespace faultline::cli::launch {

/// Runs the children of one `faultline demo` or `faultline up`, and ends them when it is destroyed.
/// A child that ends is an error in `await`; `supervise` starts it again. Main thread only.
class Supervisor {
 public:
  /// Opens the state folder with StateFolder::open, and returns a supervisor without children.
  [[nodiscard]] static Result<std::unique_ptr<Supervisor>> open(RunRecord run, bool is_temporary);

  [[nodiscard]] const StateFolder& folder() const { return *folder_; }
  /// Returns the object that notices Ctrl-C, SIGTERM and a closed terminal.
  [[nodiscard]] Interrupt& interrupt() { return interrupt_; }

  /// Starts a child. It replaces an earlier child of the same name, which must have ended.
  [[nodiscard]] Status start(Child child);
  /// Runs a command and waits for it to end. Fails unless the exit code is 0.
  [[nodiscard]] Status run(Child command);
  /// Waits until a child is ready. Fails when a child ends, after a minute, or with Ctrl-C.
  [[nodiscard]] Status await(const std::string& name, const std::function<bool()>& is_ready);
  /// Stops the named child, if there is one. The child gets its grace period unless Ctrl-C comes.
  void stop(const std::string& name);

  /// Lets other commands find this run. If that fails, it prints a warning.
  void announce();
  /// Restarts ended children until `is_done`, Ctrl-C or the deadline. Returns true if it is done.
  bool supervise(const std::function<bool()>& is_done, Deadline deadline = Deadline::max());

  /// Prints a line on stderr, prefixed with the name of the command.
  void tell(const std::string& sentence) const;

 private:
  struct Running {
    Child child;
    pid_t pid = 0;  ///< 0 once the child has ended.
    int status = 0;
    SteadyTime started_at = {};
    milliseconds pause{0};  ///< The wait before the last restart.
    std::optional<SteadyTime> restart_at = {};
  };

  Supervisor() = default;
  [[nodiscard]] Status launch(Running& one);
  void reap();
  void restart_ended();
  /// Returns ": " and the last line of the child's log, or "" if the log is empty.
  [[nodiscard]] std::string last_words(const std::string& name) const;
  [[nodiscard]] Error ended(const Running& one) const;
  [[nodiscard]] Running* find(const std::string& name);

  Interrupt interrupt_;
  std::unique_ptr<StateFolder> folder_;
  std::vector<Running> children_;
};

/// Returns how long to wait before restarting a child. That is one second, or, if the child ran for
/// less than ten seconds, twice the last pause, up to 30 seconds. Pure.
[[nodiscard]] milliseconds pause_before_restart(milliseconds last_pause, milliseconds ran_for);

}  // namespace faultline::cli::launch
