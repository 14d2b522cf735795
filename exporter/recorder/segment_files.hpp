#pragma once

#include <algorithm>
#include <chrono>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/descriptor.hpp"
#include "common/base/log.hpp"
#include "common/base/result.hpp"
#include "common/metrics/registry.hpp"

namespace faultline::recorder {

/// Orders segments as they were recorded, also after the wall clock jumped back.
struct SegmentId {
  std::int64_t jumps = 0;  ///< How often the clock had jumped back when the segment began.
  WallTime first;

  auto operator<=>(const SegmentId&) const = default;
};

inline constexpr milliseconds kSegmentLength{60'000};  ///< At most.

/// Returns how much of the time between two frames or segments counts for the age of what came
/// before. A pause counts for little, because it may be a wrong clock.
[[nodiscard]] inline milliseconds recorded_time(WallTime from, WallTime to) {
  return std::clamp<milliseconds>(to - from, milliseconds{0}, 2 * kSegmentLength);
}
/// A segment ends where the next one begins, unless the clock jumped back between them.
[[nodiscard]] inline WallTime end_of(const SegmentId& segment, const SegmentId& next) {
  return next.jumps == segment.jumps ? next.first : segment.first + kSegmentLength;
}

/// Whether a segment's first frame has a version above ours. A frame without one has version 1.
[[nodiscard]] bool is_newer_segment(std::string_view compressed);

/// The recording on disk: a folder of files `FIRST_MS.ndjson.gz`, which `zcat` reads, or
/// `FIRST_MS.JUMPS.ndjson.gz`. The oldest are removed when they are too old or too many, except
/// those of a newer version. A disk that fails costs what it would have kept, nothing else: it is
/// tried again with the next file. Not for several threads.
class SegmentFiles {
 public:
  struct Limits {
    std::size_t bytes = 0;
    milliseconds age{0};
  };

  /// Makes the folder if there is none. Fails if it cannot be written, or if another
  /// exporter uses it: each would remove the other's files.
  [[nodiscard]] static Result<SegmentFiles> open(const std::string& folder, Limits limits,
                                                 Logger log);

  /// Ends the file before and begins one.
  void begin(const SegmentId& id);
  void append(std::string_view bytes);
  /// Removes the oldest files while there are too many, or they are too old. Their age is the time
  /// recorded since then, or the time until `confirmed`, which is known to be not in the future.
  void remove_old(WallTime now, WallTime confirmed = WallTime::min());

  /// In the order of recording.
  [[nodiscard]] std::vector<SegmentId> ids() const;
  [[nodiscard]] std::string path_of(const SegmentId& id) const;
  [[nodiscard]] std::size_t bytes() const { return bytes_; }
  /// These count failed writes, and files that were found damaged. Any thread.
  [[nodiscard]] prometheus::Counter& errors() const { return errors_; }
  [[nodiscard]] prometheus::Counter& damaged() const { return damaged_; }

 private:
  SegmentFiles(std::string folder, Descriptor lock, Limits limits, Logger log);
  void failed(const char* what);

  std::string folder_;
  Descriptor lock_;
  Limits limits_;
  Logger log_;
  std::map<SegmentId, std::size_t> sizes_;  ///< Of the files.
  std::size_t bytes_ = 0;
  prometheus::Counter& errors_ = metrics::counter("faultline_recorder_disk_errors_total");
  prometheus::Counter& damaged_ = metrics::counter("faultline_recorder_damaged_segments_total");
  SegmentId current_;     ///< Of the file that is written.
  Descriptor file_;       ///< None while the disk fails.
  bool failing_ = false;  ///< Logged once.
};

}  // namespace faultline::recorder
