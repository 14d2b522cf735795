#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"
#include "common/wire/frame_json.hpp"

namespace faultline::recording {

// A recording is NDJSON: the `snapshot`, `delta`, `ranges` and `event` frames of faultline.v1
// (schema/stream.schema.json), one a line, in the order in which they were sent. It begins with a
// snapshot; others may follow anywhere, and each may begin another boot of the exporter.
// The events of a snapshot come after it and have its seq. So do its ranges, if they have changed.

/// Returns whether nobody waits for a result any more, so that long work can stop.
using IsAbandoned = std::function<bool()>;
inline bool never_abandoned() { return false; }

/// Returns where `word` is in `text`, or npos. For a word in quotes it is several times as fast as
/// `find`, and a hundred times as fast as parsing.
[[nodiscard]] std::size_t find_word(std::string_view text, std::string_view word);
/// These return false only if `text` has no such frame. They do not parse it.
[[nodiscard]] bool may_have_event(std::string_view text);
[[nodiscard]] bool may_have_ranges(std::string_view text);
[[nodiscard]] bool may_have_snapshot(std::string_view text);

/// Reads a recording line by line and holds the snapshot as of the last one. One thread.
class Replay {
 public:
  /// Fails with `malformed` for a line that is no such frame, or a delta that does not continue
  /// the snapshot. After a damaged delta there is no snapshot until the next whole one.
  [[nodiscard]] Status feed(std::string_view line);
  /// The same for a frame that has been parsed.
  [[nodiscard]] Status apply(wire::ParsedFrame frame);
  /// A line was lost. It may have changed the ranges, which are unknown until they come whole.
  void miss() { ranges_ = nullptr; }

  /// Null before the first snapshot.
  [[nodiscard]] const nlohmann::json& snapshot() const { return snapshot_; }
  /// The last line led to this snapshot.
  [[nodiscard]] bool has_new_snapshot() const {
    return applied_ == wire::FrameType::snapshot || was_delta();
  }
  [[nodiscard]] bool was_delta() const { return applied_ == wire::FrameType::delta; }
  /// `Ranges` as of the last line; null when they are not known.
  [[nodiscard]] const nlohmann::json& ranges() const { return ranges_; }
  /// The event of the last line; null when that was none.
  [[nodiscard]] const nlohmann::json& event() const { return event_; }
  /// When the snapshot was taken.
  [[nodiscard]] WallTime at() const { return stamp_.at; }
  [[nodiscard]] const wire::FrameHead& head() const { return stamp_.head; }

 private:
  /// False if it is damaged.
  [[nodiscard]] bool hold(nlohmann::json snapshot);

  nlohmann::json snapshot_;
  wire::SnapshotStamp stamp_;
  std::optional<wire::FrameType> applied_;  ///< Of the last line, if it could be read.
  nlohmann::json ranges_;
  nlohmann::json event_;
};

/// Which part of a recording is wanted.
struct Window {
  WallTime from;
  WallTime to;
  milliseconds step{0};  ///< At least so long from one snapshot to the next; 0: all of them.
};

/// Cuts a window out of a recording that is given line by line: the snapshot and the ranges as of
/// `from`, then what has changed and events until `to`. Lines that cannot be read are left out. One
/// thread.
class Cutter {
 public:
  explicit Cutter(Window window) : window_(window) {}

  void feed(std::string_view line);
  /// Returns the time until which no snapshot will be written, if there is one. The lines before a
  /// whole snapshot of up to that time can be given to `skim`, with the same result.
  [[nodiscard]] std::optional<WallTime> idle_until() const;
  /// Takes only what a later snapshot does not replace: events, and the first ranges.
  void skim(std::string_view line);
  [[nodiscard]] bool has_ranges() const { return !written_ranges_.is_null(); }
  /// The window as a recording; empty when nothing was recorded in it. No call follows.
  [[nodiscard]] std::string finish();

  [[nodiscard]] std::size_t size() const { return out_.size(); }
  [[nodiscard]] std::int64_t unreadable() const { return unreadable_; }

 private:
  /// Whether no line is missing before this one.
  [[nodiscard]] bool follows(const wire::ParsedFrame& frame);
  void write_line(std::string_view line);
  void begin();
  void thin(wire::ParsedFrame frame);
  void add_change(wire::ParsedFrame frame);
  void write_change();
  void write_ranges();

  Window window_;
  Replay replay_;  ///< Until `begin`; then only the ranges, because whole snapshots take longer.
  std::string out_;
  WallTime at_;
  /// A frame with all that has changed since the last that was written. Empty: nothing.
  std::optional<wire::ParsedFrame> change_;
  std::optional<wire::FrameHead> last_;     ///< Of the snapshot that was read. None after damage.
  std::optional<wire::FrameHead> written_;  ///< Of the last one written. None before `begin`.
  WallTime written_at_;
  nlohmann::json written_ranges_;
  bool past_end_ = false;
  std::int64_t unreadable_ = 0;
};

/// Calls `on_line` for each line of `text`; a last one without its end counts.
template <class OnLine>
void each_line(std::string_view text, OnLine on_line) {
  while (!text.empty()) {
    const auto end = text.find('\n');
    if (end != 0) on_line(text.substr(0, end));
    if (end == std::string_view::npos) return;
    text.remove_prefix(end + 1);
  }
}

}  // namespace faultline::recording
