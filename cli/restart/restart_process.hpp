#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/restart/node_state.hpp"
#include "common/base/clock.hpp"

namespace faultline::cli {

/// The process that runs the user's restart command for one node.
class RestartProcess {
 public:
  virtual ~RestartProcess() = default;
  /// Returns how the command ended, or nothing while it runs.
  [[nodiscard]] virtual std::optional<CommandEnded> ended() = 0;
  /// Ends the command's process group with SIGTERM, and a second later with SIGKILL.
  virtual void terminate() = 0;
  /// Returns the end of the command's output, in a form that is safe to show.
  [[nodiscard]] virtual std::string output() const = 0;
};

/// Starts the command, with no terminal and no input. Unlike a scenario's workload, the command
/// outlives this program, and its children outlive the command: a child may be the node, and half a
/// restart is worse than a whole one.
[[nodiscard]] std::unique_ptr<RestartProcess> start_restart_process(std::vector<std::string> argv,
                                                                    const std::string& holder);

/// Gives a rolling restart what it needs from this machine: a clock, a terminal and processes.
class RestartHost {
 public:
  virtual ~RestartHost() = default;
  [[nodiscard]] virtual SteadyTime now() const = 0;
  virtual void pause(milliseconds duration) = 0;
  /// Returns how many times the user has pressed Ctrl-C.
  [[nodiscard]] virtual int interrupts() const = 0;
  virtual void say(const std::string& line) = 0;
  /// Tells later commands who has reserved their nodes, so that chaosd lets them restart those.
  virtual void name_holder(const std::string& /*holder*/) {}
  [[nodiscard]] virtual std::unique_ptr<RestartProcess> start(
      const std::vector<std::string>& command) = 0;
};

}  // namespace faultline::cli
