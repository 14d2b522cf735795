#pragma once

#include <atomic>

#include "chaosd/store/durable_file.hpp"
#include "common/base/io_queue.hpp"
#include "common/metrics/registry.hpp"

namespace faultline::chaos {

/// Writes a DurableFile on a thread of its own, so that a disk which hangs delays no revert. Its
/// owner holds one mutex during every call.
class QueuedFile {
 public:
  /// `patience` is how long `append` and `replace` wait for the disk. `lines` may be null.
  QueuedFile(DurableFile file, Logger log, milliseconds patience, prometheus::Counter& failures,
             prometheus::Counter* lines = nullptr)
      : log_(std::move(log)),
        patience_(patience),
        failures_(failures),
        lines_written_(lines),
        file_(std::move(file)) {}

  /// Records what has happened. If the disk is late, this succeeds and the lines follow. If the
  /// disk refuses, this fails, and the lines are written before the next ones.
  Status append(std::string lines);
  /// Records what must not begin unless it is on disk, and releases the owner's `lock` meanwhile.
  /// After a failure the lines are not in the file, or are removed when the disk responds.
  Status append_first(std::string lines, std::unique_lock<std::mutex>& lock);
  void replace(std::string lines);
  /// It is false while `append_first` waits, because the owner does not have those lines yet.
  [[nodiscard]] bool wants_compaction() const { return awaited_ == 0 && is_long_; }
  /// Returns why the last write has failed, or an empty string if it has not.
  [[nodiscard]] std::string problem() const { return *problem_.load(); }

 private:
  Status write(const std::string& lines);
  Status count_failure(const Error& error);

  const Logger log_;
  const milliseconds patience_;
  prometheus::Counter& failures_;
  prometheus::Counter* const lines_written_;
  int awaited_ = 0;
  std::atomic<bool> is_long_ = false;
  std::atomic<std::shared_ptr<const std::string>> problem_{std::make_shared<std::string>()};
  DurableFile file_;  // Only the queue's thread changes this and the next.
  std::string refused_lines_;
  IoQueue queue_;
};

}  // namespace faultline::chaos
