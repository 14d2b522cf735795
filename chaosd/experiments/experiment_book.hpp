#pragma once

#include <condition_variable>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "chaosd/experiments/experiment_lines.hpp"
#include "chaosd/runtime/chaos_clock.hpp"
#include "chaosd/store/event_feed.hpp"
#include "chaosd/store/queued_file.hpp"
#include "common/base/log.hpp"

namespace faultline::chaos {

/// For the metrics.
struct ExperimentStats {
  std::map<ExperimentState, std::int64_t> by_state;
  std::optional<WallTime> next_run_at;
};

/// All experiments and their states, in memory and on disk: the only writer of experiments.jsonl.
/// Nothing begins that is not on disk, but everything ends without the disk. Any thread.
class ExperimentBook {
 public:
  struct Opened;
  /// Reads the experiments of an earlier run and decides how they continue (recover()).
  /// `directory` exists and is locked by the journal.
  [[nodiscard]] static Result<Opened> open(const std::string& directory, const ReadExperiment& read,
                                           WallTime now);

  /// `clock`, `feed` outlive this. `disk_wait` is as in QueuedFile.
  ExperimentBook(Opened opened, const ChaosClock& clock, EventFeed& feed, Logger log,
                 milliseconds disk_wait = kIoWaitOfRevert);

  /// Records a new one. `conflict` if too many are open.
  Status add(const Experiment& experiment);
  /// Records a change by the runner; what API calls write stays as it is here. If a new run
  /// cannot be written, nothing changes; all else is kept in memory. `conflict`: it has ended.
  Status put(const Experiment& experiment);
  /// Sets `wanted` to false; an experiment that has ended stays as it is. `unavailable`: this could
  /// not be written, and holds until chaosd ends.
  Result<Experiment> want_off(const std::string& id, const std::string& reason);

  /// Notes that the client of the experiment is there, and the results that it reports.
  Result<Experiment> hear(const std::string& id, const api::Heartbeat& heartbeat);
  [[nodiscard]] std::optional<Experiment> find(const std::string& id) const;
  /// In order of creation.
  [[nodiscard]] std::vector<Experiment> all() const;
  /// Those that may still inject or have to undo something.
  [[nodiscard]] std::vector<Experiment> open_ones() const;
  [[nodiscard]] ExperimentStats stats() const;
  /// Returns after an API call has changed something, at the latest after `patience`.
  void wait(const std::stop_token& stop, milliseconds patience);

  static constexpr std::size_t kOpenMax = 32;
  static constexpr std::size_t kEndedKept = 50;

 private:
  [[nodiscard]] Experiment* entry_of(const std::string& id);
  /// With `released`, the lines begin something, as in QueuedFile::append_first.
  Status append(const std::string& lines, const std::string& point,
                std::unique_lock<std::mutex>* released = nullptr);
  void publish(const Experiment& experiment);
  void clean_up();

  const ChaosClock& clock_;
  EventFeed& feed_;
  const Logger log_;
  mutable std::mutex mutex_;  // Guards what follows.
  std::condition_variable_any changed_;
  QueuedFile file_;
  std::vector<Experiment> entries_;  ///< In order of creation.
  std::uint64_t version_ = 0;        ///< Grows with each change by an API call.
  std::uint64_t seen_version_ = 0;   ///< When wait() returned last.
};

struct ExperimentBook::Opened {
  DurableFile file;
  ExperimentFile contents = {};
};

}  // namespace faultline::chaos
