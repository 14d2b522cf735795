#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/log.hpp"
#include "common/base/result.hpp"
#include "common/recording/gzip.hpp"
#include "common/recording/recording.hpp"
#include "common/recording/summary.hpp"
#include "exporter/recorder/segment_files.hpp"

namespace faultline::recorder {

struct RecorderOptions {
  std::chrono::minutes memory_for{15};
  std::size_t memory_max = 4U << 20U;  ///< Compressed; above it the oldest minutes go.
  std::string dir = {};                ///< Empty: in memory only.
  SegmentFiles::Limits disk{512U << 20U, std::chrono::hours{24 * 7}};
};

/// What the metrics say of it.
struct RecorderStats {
  std::size_t memory_bytes = 0;
  std::optional<std::size_t> disk_bytes;  ///< Empty without files.
  std::int64_t disk_errors_total = 0;
};

/// Keeps what the stream sends: the frames of faultline.v1 as lines, compressed, in segments of a
/// minute that each begin with a whole snapshot. The same bytes are in memory and, with `dir`, in
/// files, which can be read up to the last second even if this process is killed. Any thread.
class Recorder {
 public:
  /// Fails with `invalid` if `dir` cannot be written.
  [[nodiscard]] static Result<std::unique_ptr<Recorder>> create(const RecorderOptions& options,
                                                                Logger log);

  /// Whether a segment begins with the next frame, which then is a whole snapshot.
  [[nodiscard]] bool wants_snapshot(WallTime at) const;
  /// Adds the frame that leads to the snapshot of `at`, and the ranges and events that came with
  /// it. `begins` is what `wants_snapshot` said: to ask twice could give two answers, as `read`
  /// flushes.
  void add(WallTime at, std::string_view frame, const std::vector<std::string_view>& more,
           bool begins);

  /// A part of the recording as NDJSON; empty when there is none. `too_large` above `kAnswerMax`.
  [[nodiscard]] Result<std::string> read(const recording::Window& window);
  [[nodiscard]] RecorderStats stats() const;

  /// The stream adds to it.
  [[nodiscard]] recording::Summary& summary() { return summary_; }
  /// The first call also summarizes the files of the time before this process began.
  [[nodiscard]] std::string read_summary(WallTime from, WallTime to);

  static constexpr std::size_t kAnswerMax = 64U << 20U;

 private:
  /// One gzip stream, flushed and perhaps not ended.
  struct Segment {
    WallTime first;
    WallTime last;
    std::string bytes = {};
  };

  Recorder(const RecorderOptions& options, std::optional<SegmentFiles> files);
  void begin_segment(WallTime at);
  void store(const std::string& bytes);
  void flush(WallTime at);
  void forget_old(WallTime now);
  void summarize_files(WallTime before);
  /// The segments that hold something of the window, oldest first, each still compressed.
  [[nodiscard]] std::vector<std::string> segments_of(const recording::Window& window);

  const RecorderOptions options_;
  recording::Summary summary_;
  std::once_flag files_summarized_;
  mutable std::mutex mutex_;  // Guards all below; held for copies and for writing to a file.
  std::deque<Segment> segments_;
  std::size_t bytes_ = 0;
  std::optional<recording::GzipWriter> writer_;  ///< Of the last segment.
  WallTime flushed_at_;
  std::optional<SegmentFiles> files_;
};

}  // namespace faultline::recorder
