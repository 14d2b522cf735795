#pragma once

#include <memory>
#include <string>
#include <vector>

#include "cli/restart/restart_process.hpp"
#include "common/base/clock.hpp"

namespace faultline::cli {

/// Gives a rolling restart what it needs from this machine: a clock, a terminal and processes.
class RestartHost {
 public:
  virtual ~RestartHost() = default;
  [[nodiscard]] virtual SteadyTime now() const = 0;
  virtual void pause(milliseconds duration) = 0;
  /// Returns how many times the user has pressed Ctrl-C.
  [[nodiscard]] virtual int interrupts() const = 0;
  virtual void say(const std::string& line) = 0;
  [[nodiscard]] virtual std::unique_ptr<RestartProcess> start(
      const std::vector<std::string>& command) = 0;
};

}  // namespace faultline::cli
