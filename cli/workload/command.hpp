#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"

namespace faultline::cli::workload {

/// PATH, and then our other programs, such as `crdbsim sql` for a machine without psql.
[[nodiscard]] std::string search_path();

/// The absolute path of a program: a name with a slash is in `folder`, any other in `search_path`.
/// Fails with `invalid`.
[[nodiscard]] Result<std::string> find_program(const std::string& name, const std::string& folder);

struct Command {
  std::vector<std::string> argv;
  std::string folder;
  std::map<std::string, std::string> variables = {};  ///< On top of our own.
  Deadline deadline = Deadline::max();
  int cancel = -1;  ///< When this descriptor is readable, it is ended at once.
  int finish = -1;  ///< When this one is, it gets `grace` to end.
  milliseconds grace{0};
};

struct CommandEnd {
  enum class By : std::uint8_t { itself, deadline, cancel, finish };
  By by = By::itself;
  int status = 0;      ///< Of waitpid.
  std::string output;  ///< The end of stdout and stderr, as written.
  SteadyTime at;       ///< When it ended by itself, or was asked to.
};

/// Returns when the command and all that it has started have ended: with SIGTERM, and then SIGKILL.
/// That also happens if this program is killed. Fails if it cannot be started. Any thread.
[[nodiscard]] Result<CommandEnd> run_command(const Command& command);

}  // namespace faultline::cli::workload
