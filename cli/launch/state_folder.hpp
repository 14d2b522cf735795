#pragma once

#include <memory>
#include <optional>
#include <string>

#include "cli/client/interrupt.hpp"
#include "cli/launch/child.hpp"
#include "cli/launch/run_record.hpp"
#include "common/base/descriptor.hpp"
#include "common/base/result.hpp"

namespace faultline::cli::launch {

/// Owns the state folder of one run, and makes sure that no process of the run outlives it.
///
/// The same clean-up runs in the destructor; in a janitor process as soon as this program is
/// killed; and, if the janitor was killed as well, when the folder is opened again.
class StateFolder {
 public:
  /// Creates and locks the folder. `run` must have its command, port and folder set. A temporary
  /// folder is removed at the end. Fails with `conflict` if another run uses the folder. It forks,
  /// so call it before starting any thread.
  [[nodiscard]] static Result<std::unique_ptr<StateFolder>> open(RunRecord run, bool is_temporary,
                                                                 const Interrupt& interrupt);
  ~StateFolder();
  StateFolder(const StateFolder&) = delete;
  StateFolder& operator=(const StateFolder&) = delete;

  [[nodiscard]] const RunRecord& run() const { return run_; }
  /// Returns the absolute path of a file in the folder.
  [[nodiscard]] std::string file(const std::string& name) const { return run_.folder + "/" + name; }

  /// Records the process in run.json, replacing an earlier process of the same name.
  [[nodiscard]] Status note(const Child& child, pid_t pid);
  /// Publishes a copy of the record, so that other commands find this run.
  [[nodiscard]] Status announce() const;

 private:
  StateFolder(RunRecord run, bool is_temporary, Descriptor lock);
  [[nodiscard]] Status start_janitor();
  void clean_up(bool is_patient) const;

  RunRecord run_;
  bool is_temporary_;
  Descriptor lock_;
  Descriptor lifeline_;  ///< The janitor cleans up when this pipe closes.
  ProcessId janitor_;
};

/// Returns the record of the run in `folder`, if there is one.
[[nodiscard]] std::optional<RunRecord> run_in(const std::string& folder);

}  // namespace faultline::cli::launch
