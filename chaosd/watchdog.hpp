#pragma once

// The watchdog is a second process of this program. It reads the journal, and reverts the faults
// that chaosd does not revert because it has ended or is frozen (decision 45).

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "chaosd/runtimes.hpp"
#include "common/base/descriptor.hpp"

namespace faultline::chaos {

/// Says who acts on the faults of a state folder. Each role is a lock that ends with its process,
/// and that other containers see as well. Unlike the journal's lock, it can be read without taking
/// it.
class FolderRoles {
 public:
  /// chaosd takes and leaves `pulse` in turn, which shows without a disk that it is not frozen.
  enum class Role : std::uint8_t { chaosd, reverting_watchdog, pulse };

  /// If the folder cannot be written, no role can be taken.
  explicit FolderRoles(const std::string& state_dir);

  [[nodiscard]] bool take(Role role) const;
  void leave(Role role) const;
  [[nodiscard]] bool is_taken_by_other(Role role) const;
  /// If the file was deleted, turns to that of a newer chaosd, once none has the old one.
  void follow();

 private:
  std::string path_;
  Descriptor file_;
};

/// chaosd's side of the watchdog. It is created before the journal is opened. Main thread only.
class WatchdogLink {
 public:
  /// Starts the watchdog with chaosd's own `arguments`, and waits until an earlier one has made
  /// way.
  WatchdogLink(const std::string& state_dir, std::vector<std::string> arguments, Logger log);

  /// Starts the watchdog again if it has ended, and shows life.
  void keep_running();
  /// Tells the watchdog that chaosd is not frozen. It must be called once a second or more often.
  void show_life() const;

 private:
  const FolderRoles roles_;
  const bool has_folder_;  ///< Otherwise the journal refuses this chaosd, or records no fault.
  std::vector<std::string> arguments_;
  const Logger log_;
  Descriptor lifeline_;  ///< The reading end of the watchdog's stdout. Each sees the other's end.
};

/// What the watchdog sees of chaosd.
enum class ChaosdIs : std::uint8_t { gone, frozen, alive };

/// Decides which faults the watchdog reverts. One thread.
class WatchdogRule {
 public:
  /// chaosd may be restarted, or be late, for this long. A revert then has 10 of its 15 seconds.
  static constexpr milliseconds kPatience{5000};

  /// Returns which of the journal's open faults are due. Without a chaosd nobody could end a fault
  /// early, so all are due after `kPatience`, at the first deadline, or if `is_told_to_stop`.
  /// Beside a chaosd, a fault is due once that chaosd has ignored its deadline for `kPatience`. A
  /// revert may take long, so one that has begun is due only if chaosd is frozen for that time.
  [[nodiscard]] std::vector<FaultRecord> due(std::vector<FaultRecord> open, ChaosdIs chaosd,
                                             bool is_told_to_stop, const Now& now);

 private:
  std::optional<SteadyTime> alone_since_;
  std::map<std::string, SteadyTime> late_since_;  ///< By the id of the fault.
};

/// Runs the watchdog. It ends when its stdout is closed or a signal has come, but only after the
/// faults have ended or another chaosd has taken them over. Further signals change nothing,
/// because systemd sends one just when chaosd has left its faults to the watchdog.
/// `take_signal` returns whether a signal has come since its last call.
void run_watchdog(const ChaosdConfig& config, Runtimes& runtimes,
                  const std::function<bool()>& take_signal);

}  // namespace faultline::chaos
