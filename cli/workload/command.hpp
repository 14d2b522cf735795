#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"

namespace faultline::cli::workload {

/// Returns PATH with Faultline's programs last, so that `crdbsim sql` can stand in for psql.
[[nodiscard]] std::string search_path();

/// Returns the absolute path of a program. A name with a slash is relative to `folder`; any other
/// name is looked up in `search_path`. `folder` is empty for a command that no scenario names.
/// Fails with `invalid`.
[[nodiscard]] Result<std::string> find_program(const std::string& name, const std::string& folder);

/// A user's command, with the conditions under which it is stopped.
struct Command {
  std::vector<std::string> argv;
  std::string folder;
  std::map<std::string, std::string> variables = {};  ///< Added to our own environment.
  Deadline deadline = Deadline::max();
  int cancel = -1;  ///< When this descriptor is readable, the command is stopped at once.
  int finish = -1;  ///< When this descriptor is readable, the command gets `grace` to end.
  milliseconds grace{0};
  std::vector<std::string> not_inherited = {};  ///< Prefixes of our variables that it does not get.
  bool uses_terminal = false;  ///< It shares our input, output and Ctrl-C, and no output is kept.
};

/// Describes how and when a command ended.
struct CommandEnd {
  enum class By : std::uint8_t { itself, deadline, cancel, finish };
  By by = By::itself;
  int status = 0;      ///< The status from waitpid.
  std::string output;  ///< The end of stdout and stderr, as written.
  SteadyTime at;       ///< When the command ended by itself, or was asked to end.
};

/// Runs the command and waits until it and all that it has started have ended. Remaining processes
/// get SIGTERM and then SIGKILL, even if this program is killed. Fails if the command cannot be
/// started. Any thread may call it.
[[nodiscard]] Result<CommandEnd> run_command(const Command& command);

// These pure functions handle the output of a user's program or server: any bytes, of any length.

/// Appends `more` to `kept`, and drops all but the last 16 KiB.
void keep_end(std::string& kept, std::string_view more);

/// Returns the last 40 lines, at most 4,000 bytes, as printable text. Colours, passwords in URLs
/// and `secrets` are removed.
[[nodiscard]] std::string shown_output(std::string_view kept,
                                       const std::vector<std::string>& secrets);

}  // namespace faultline::cli::workload
