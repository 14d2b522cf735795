#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "common/base/clock.hpp"

namespace faultline {

/// Returns the environment of this process as "NAME=value" entries.
[[nodiscard]] std::vector<std::string> own_environment();

/// Returns `inherited` with `variables` on top, and without the names that begin with a prefix of
/// `left_out`. Pure.
[[nodiscard]] std::vector<std::string> environment_with(
    const std::map<std::string, std::string>& variables, const std::vector<std::string>& left_out,
    const std::vector<std::string>& inherited);

/// Returns the numbers of all signals.
[[nodiscard]] std::vector<int> all_signals();

/// A list of texts in the form that execve takes.
class ExecList {
 public:
  explicit ExecList(std::vector<std::string> texts);
  ExecList(const ExecList&) = delete;
  ExecList& operator=(const ExecList&) = delete;

  [[nodiscard]] char* const* pointers() const { return pointers_.data(); }

 private:
  std::vector<std::string> texts_;
  std::vector<char*> pointers_;
};

/// A program to start. By default it inherits everything from this process.
struct SpawnRequest {
  enum class Group : std::uint8_t {
    inherited,
    own_group,
    own_session,
    detached,  ///< It is in a new session that it does not lead, and it is not our child.
  };

  ExecList argv;
  ExecList environment = ExecList{own_environment()};
  /// The file to execute. If this is empty, the first argument is run as a shell would run it: it
  /// is looked up in our PATH, and a script needs no #! line.
  std::string file = {};
  std::string folder = {};  ///< The working folder, unless this is empty.
  Group group = Group::inherited;
  int signal_when_orphaned = 0;           ///< The kernel sends it when the calling thread ends.
  std::vector<int> default_signals = {};  ///< These are no longer ignored.
  bool unblocks_signals = false;
  bool has_input = true;  ///< Otherwise stdin is /dev/null.
  int input = -1;         ///< The descriptor that becomes stdin, if any.
  int output = -1;        ///< The descriptor that becomes stdout, if any.
  int errors = -1;        ///< The descriptor that becomes stderr, if any.
  bool closes_other_files = false;
  /// Runs last in the new process, and must not allocate. It returns null, or sets errno and
  /// returns a string literal that says what has failed.
  std::function<const char*()> before_exec = {};
  Deadline deadline = Deadline::max();  ///< When to stop waiting for the program to be executed.
  int cancel = -1;                      ///< The wait also ends when this descriptor is readable.
};

/// What became of a SpawnRequest.
struct Spawned {
  pid_t pid = 0;  ///< The child, which the caller must reap; 0 if it failed or is detached.
  int error = 0;  ///< The errno of a failure, or 0.
  /// What failed in the new process, such as "cannot enter its working folder". It is null if there
  /// was no failure, or no new process.
  const char* failed_step = nullptr;
  bool is_pending = false;  ///< The wait ended early. The program may still be executed.
};

/// Starts a program, and returns once it has been executed. Every program is started here. This
/// function allocates nothing, so the child of a fork may call it, as may any thread.
[[nodiscard]] Spawned spawn_program(const SpawnRequest& request);

}  // namespace faultline
