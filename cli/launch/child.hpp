#pragma once

#include <sys/types.h>

#include <map>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"

namespace faultline::cli::launch {

/// A program that the supervisor runs. Its output goes to NAME.log in the state folder.
struct Child {
  std::string name;
  std::vector<std::string> argv;  ///< Every user can read these: secrets belong in `variables`.
  std::map<std::string, std::string> variables = {};  ///< Added to our own environment.
  std::vector<std::string> not_inherited = {};        ///< Prefixes of the variables to leave out.
  bool is_restarted = true;
  /// How long the child may take to end after SIGTERM. With zero it gets SIGKILL.
  milliseconds grace{0};
};

/// Returns the child's environment as "NAME=value" entries, given our own environment. Pure.
[[nodiscard]] std::vector<std::string> environment_of(const Child& child,
                                                      const std::vector<std::string>& ours);

/// Starts the child in its own session, so that Ctrl-C reaches only this program. The kernel
/// signals the child when the calling thread ends. Returns once the program has been executed.
[[nodiscard]] Result<pid_t> spawn(const Child& child, const std::string& log_file);

/// Describes a status from waitpid: "ended with exit code 2", "was killed by signal 9". Pure.
[[nodiscard]] std::string end_in_words(int status);

}  // namespace faultline::cli::launch
