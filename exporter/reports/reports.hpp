#pragma once

#include <future>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/log.hpp"
#include "common/base/result.hpp"
#include "common/poll/wakeup.hpp"
#include "exporter/recorder/recorder.hpp"
#include "exporter/reports/shelf.hpp"
#include "judge/judge.hpp"

namespace faultline::reports {

/// The reports of all incidents: the judge has those that go on, the shelf the finished ones.
/// A thread of its own, which starts with the first finished report, stores them.
class Reports {
 public:
  /// `recorder` and `judge` outlive this. `dir` is that of the recording, or empty: then finished
  /// reports are in memory. The judge, which has seen nothing yet, is shown what an earlier
  /// exporter recorded until `now`, so that an incident goes on through a restart. A thread reads
  /// that meanwhile.
  Reports(recorder::Recorder& recorder, judge::Judge& judge, const std::string& dir, WallTime now,
          Logger log);

  /// Waits until the earlier recording has been read, and returns whether it has.
  [[nodiscard]] bool await_past(milliseconds longest) const;
  /// Takes what the judge has finished. Hands over and never waits; the publisher's thread.
  void collect();

  /// Newest first. Any thread, as all below; they may read files.
  [[nodiscard]] std::vector<report::Entry> entries();
  /// Fails with `not_found`.
  [[nodiscard]] Result<report::Report> find(std::string_view id);
  /// Adds the user's checks to the finished report of a run. A second call changes nothing.
  [[nodiscard]] Result<report::Entry> add_checks(std::string_view id,
                                                 std::vector<report::Check> checks);
  /// Returns all that the report replays, or else an empty string.
  [[nodiscard]] std::string recording_of(
      const report::Report& report,
      const recording::IsAbandoned& is_abandoned = recording::never_abandoned);
  /// Reads the recorder. The time that it has forgotten comes from the replays of the reports.
  [[nodiscard]] Result<std::string> read_recording(
      const recording::Window& window,
      const recording::IsAbandoned& is_abandoned = recording::never_abandoned);

  /// Stores the reports that are still open in `dir` as interrupted, and removes its recording. The
  /// next exporter then keeps the reports, and continues nothing of the earlier cluster.
  [[nodiscard]] static Status close_folder(
      const std::string& dir, WallTime now, const Logger& log,
      const recording::IsAbandoned& is_abandoned = recording::never_abandoned);

 private:
  Reports(recorder::Recorder& recorder, judge::Judge& judge, const std::string& dir, Logger log);

  /// Returns the current or last incident of the last snapshot that was recorded by `now`.
  [[nodiscard]] std::optional<IncidentView> incident_at(WallTime now);
  [[nodiscard]] bool is_shelved(const IncidentView& incident);
  [[nodiscard]] WallTime recall_from(WallTime now);
  void recall(judge::Judge& past, WallTime from, WallTime to,
              const recording::IsAbandoned& is_abandoned);
  /// Those that may not be on the shelf yet, oldest first.
  [[nodiscard]] std::vector<report::Entry> unshelved() const;
  [[nodiscard]] std::optional<report::Report> find_unshelved(std::string_view id) const;
  void shelve();
  /// Returns the window, with a larger step if it is too large to be read whole.
  [[nodiscard]] std::string read_thinned(
      recording::Window window,
      const recording::IsAbandoned& is_abandoned = recording::never_abandoned);

  recorder::Recorder& recorder_;
  judge::Judge& judge_;
  const Logger log_;
  Shelf shelf_;
  std::mutex shelving_;       // Held while a report is looked up on the shelf and then added.
  mutable std::mutex mutex_;  // Guards finished_; held for copies.
  std::vector<report::Report> finished_;
  poll::Wakeup wakeup_;
  std::shared_future<void> recalled_;
  std::jthread recalling_;
  std::jthread thread_;  // Last: the others outlive it.
};

}  // namespace faultline::reports
