#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/gzip.hpp"
#include "common/base/io_queue.hpp"
#include "common/base/log.hpp"
#include "common/base/result.hpp"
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
  std::int64_t segments_read_total = 0;   ///< How often one was unpacked to be read.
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

  /// Removes the files that are too old by the machine's clock, by `cluster_time`, and also if the
  /// clock's jumps since the first frame are left out. It looks once in each segment.
  void expire_files(WallTime cluster_time);

  /// A part of the recording as NDJSON; empty when there is none. `too_large` above `kAnswerMax`.
  /// Times that came twice, because the clock jumped back, are there twice, as they were recorded.
  /// Fails with `unavailable` as soon as it `is_abandoned`.
  [[nodiscard]] Result<std::string> read(
      const recording::Window& window,
      const recording::IsAbandoned& is_abandoned = recording::never_abandoned);
  [[nodiscard]] static Error too_large();
  /// Keeps the frames from `from` on in memory beyond its limits, up to `kHeldMax`. An open report
  /// needs them for its replay, and the disk may lose them.
  void hold(std::optional<WallTime> from);
  /// Returns the time of the last frame, or the latest possible time if none was added yet.
  [[nodiscard]] WallTime newest() const;
  [[nodiscard]] RecorderStats stats() const;
  /// Waits until the files have all that was added. Returns false if the disk hangs.
  bool await_files() { return disk_.drain(kIoWaitMax); }

  /// The stream adds to it.
  [[nodiscard]] recording::Summary& summary() { return summary_; }
  /// The first call also summarizes the files of the time before this process began.
  [[nodiscard]] std::string read_summary(WallTime from, WallTime to);

  static constexpr std::size_t kAnswerMax = 64U << 20U;
  static constexpr std::size_t kHeldMax = 16U << 20U;

 private:
  /// One gzip stream, flushed and perhaps not ended.
  struct Segment {
    SegmentId id;
    WallTime last;
    milliseconds elapsed{0};  ///< `elapsed_` at `last`.
    std::string bytes = {};
    bool has_events = false;
  };
  /// A segment to be read.
  struct Wanted {
    SegmentId id;
    std::string path;   ///< Empty: it is in memory.
    std::string bytes;  ///< Of one in memory.
  };

  Recorder(const RecorderOptions& options, std::optional<SegmentFiles> files, Logger log);
  void begin_segment(WallTime at);
  void store(const std::string& bytes);
  /// Appends to the current file, or begins the file of the segment `begun`.
  void write_file(std::string bytes, std::optional<SegmentId> begun = {});
  /// Only for the queue's thread. It always succeeds.
  Status copy_from(const SegmentFiles& files, bool with_ids);
  void flush(WallTime at);
  void forget_old();
  void summarize_files(WallTime before);
  /// The segments that hold something of the window, in the order of recording.
  [[nodiscard]] std::vector<Wanted> segments_of(const recording::Window& window);
  /// Gives `cutter` what can matter of segments between which the clock has not jumped back.
  [[nodiscard]] Status cut(std::span<const Wanted> segments, recording::Cutter& cutter,
                           std::size_t bytes_max, const recording::IsAbandoned& is_abandoned);
  /// Returns the last of the segments that begins with a whole snapshot by `until`, or null.
  [[nodiscard]] static const Wanted* last_begun(std::span<const Wanted> segments, WallTime until);
  /// Returns whether it has no events. A file of an earlier start is searched once.
  [[nodiscard]] bool is_quiet(const Wanted& segment);
  /// As much as can be read of it.
  [[nodiscard]] std::string text_of(const Wanted& segment);
  void note_damage(const std::string& path);

  const RecorderOptions options_;
  const Logger log_;
  recording::Summary summary_;
  std::once_flag files_summarized_;
  std::atomic<std::int64_t> segments_read_ = 0;
  mutable std::mutex mutex_;  // Guards all below, except files_.
  std::deque<Segment> segments_;
  std::size_t bytes_ = 0;
  std::optional<GzipWriter> writer_;  ///< Of the last segment.
  WallTime flushed_at_;
  std::optional<WallTime> held_from_;
  WallTime began_at_;              ///< The time of the first frame.
  bool has_expired_ = false;       ///< `expire_files` has looked in this segment.
  milliseconds elapsed_{0};        ///< Since the first frame; a jump back takes nothing away.
  SegmentId newest_;               ///< Also of an earlier start.
  std::set<std::string> damaged_;  ///< Paths.
  std::set<std::string> newer_;    ///< Paths.
  std::set<SegmentId> quiet_;      ///< Ended segments that are known to have no events.
  std::vector<SegmentId> stored_;  ///< This and the next are copies from files_.
  std::size_t disk_bytes_ = 0;
  bool is_cut_ = false;                ///< The disk hung, so the current file gets no more bytes.
  std::optional<SegmentFiles> files_;  ///< Only the queue's thread changes it.
  IoQueue disk_;
};

}  // namespace faultline::recorder
