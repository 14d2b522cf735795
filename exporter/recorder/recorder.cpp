#include "exporter/recorder/recorder.hpp"

#include <algorithm>
#include <utility>

#include "common/base/files.hpp"
#include "common/base/text.hpp"
#include "judge/recorded.hpp"

namespace faultline::recorder {

namespace {

constexpr milliseconds kFlushEvery{1'000};  ///< What a killed exporter may lose.
// Of the memory that is allowed, so that little goes when the oldest segment goes.
constexpr std::size_t kSegmentShare = 8;
// The empty block with which a flush ends, and so the file of an exporter that was killed.
constexpr std::string_view kFlushMark{"\x00\x00\xff\xff", 4};

/// Unpacks the file, or without a path the bytes. Returns whether it came to an undamaged end.
bool unpack(const std::string& path, const std::string& bytes, const GzipReader::OnText& on_text) {
  const auto packed = path.empty() ? Result<std::string>{bytes} : read_file(path);
  GzipReader reader;
  return packed && reader.add(*packed, on_text) &&
         (reader.is_whole() || (!reader.is_damaged() && packed->ends_with(kFlushMark)));
}

}  // namespace

Result<std::unique_ptr<Recorder>> Recorder::create(const RecorderOptions& options, Logger log) {
  std::optional<SegmentFiles> files;
  if (!options.dir.empty()) {
    auto opened = SegmentFiles::open(options.dir, options.disk, log);
    if (!opened) return opened.error();
    files.emplace(std::move(opened).value());
  }
  return std::unique_ptr<Recorder>{new Recorder{options, std::move(files), std::move(log)}};
}

Recorder::Recorder(const RecorderOptions& options, std::optional<SegmentFiles> files, Logger log)
    : options_(options),
      log_(std::move(log)),
      summary_(options.memory_for),
      files_(std::move(files)) {
  if (files_) stored_ = files_->ids();
  if (files_) disk_bytes_ = files_->bytes();
  newest_ = stored_.empty() ? SegmentId{0, WallTime::min()} : stored_.back();
}

bool Recorder::wants_snapshot(WallTime at) const {
  const std::lock_guard lock(mutex_);
  if (segments_.empty()) return true;
  const auto& last = segments_.back();
  return at - last.id.first >= kSegmentLength || at < last.last ||
         last.bytes.size() > options_.memory_max / kSegmentShare;
}

void Recorder::add(WallTime at, std::string_view frame, const std::vector<std::string_view>& more,
                   bool begins) {
  const std::lock_guard lock(mutex_);
  if (segments_.empty()) began_at_ = at;
  if (!segments_.empty()) elapsed_ += recorded_time(segments_.back().last, at);
  if (begins) begin_segment(at);
  std::string bytes = writer_->add(frame);
  bytes += writer_->add("\n");
  for (const auto each : more) {
    segments_.back().has_events |= recording::may_have_event(each);
    bytes += writer_->add(each);
    bytes += writer_->add("\n");
  }
  segments_.back().last = at;
  segments_.back().elapsed = elapsed_;
  store(bytes);
  if (begins || at - flushed_at_ >= kFlushEvery) flush(at);
}

void Recorder::begin_segment(WallTime at) {
  if (writer_) store(writer_->finish());
  if (files_ && writer_ && !segments_.back().has_events) quiet_.insert(newest_);
  quiet_.erase(quiet_.begin(), quiet_.lower_bound(stored_.empty() ? newest_ : stored_.front()));
  const bool jumped = at < (segments_.empty() ? newest_.first : segments_.back().last);
  // Files are named by the millisecond, and two segments must not share one.
  const bool same_name = at == newest_.first;
  newest_ = {newest_.jumps + (jumped || same_name ? 1 : 0), at};
  forget_old();
  has_expired_ = false;
  writer_.emplace();
  segments_.push_back({newest_, at});
  write_file("", newest_);
}

void Recorder::store(const std::string& bytes) {
  segments_.back().bytes += bytes;
  bytes_ += bytes.size();
  if (!bytes.empty() && !is_cut_) write_file(bytes);
}

void Recorder::write_file(std::string bytes, std::optional<SegmentId> begun) {
  if (!files_) return;
  is_cut_ = disk_.is_late(kIoWaitMax);
  if (is_cut_) {
    files_->errors().Increment();
    return log_.warn("the disk does not respond, recording in memory only",
                     {{"dir", options_.dir}});
  }
  disk_.post([this, &files = *files_, bytes = std::move(bytes), begun] {
    if (begun) files.begin(*begun);
    files.append(bytes);
    return copy_from(files, begun.has_value());
  });
}

void Recorder::expire_files(WallTime cluster_time) {
  const std::lock_guard lock(mutex_);
  if (!files_ || segments_.empty() || is_cut_ || std::exchange(has_expired_, true)) return;
  const WallTime now = segments_.back().last;
  const WallTime confirmed = std::min({now, cluster_time, began_at_ + elapsed_});
  disk_.post([this, &files = *files_, now, confirmed] {
    files.remove_old(now, confirmed);
    return copy_from(files, true);
  });
}

Status Recorder::copy_from(const SegmentFiles& files, bool with_ids) {
  const std::lock_guard lock(mutex_);
  if (with_ids) stored_ = files.ids();
  disk_bytes_ = files.bytes();
  return kDone;
}

void Recorder::flush(WallTime at) {
  store(writer_->flush());
  flushed_at_ = at;
}

void Recorder::forget_old() {
  while (!segments_.empty() && (bytes_ > options_.memory_max ||
                                elapsed_ - segments_.front().elapsed > options_.memory_for)) {
    const auto end = segments_.size() > 1 ? segments_[1].id.first : newest_.first;
    if (held_from_ && end > *held_from_ && bytes_ <= kHeldMax) return;
    bytes_ -= segments_.front().bytes.size();
    segments_.pop_front();
  }
}

std::vector<Recorder::Wanted> Recorder::segments_of(const recording::Window& window) {
  const std::lock_guard lock(mutex_);
  if (writer_) flush(segments_.back().last);
  auto ids = stored_;
  if (!segments_.empty()) {
    std::erase_if(ids, [&](const SegmentId& id) { return id >= segments_.front().id; });
  }
  const std::size_t on_disk = ids.size();
  for (const auto& segment : segments_) ids.push_back(segment.id);
  std::vector<Wanted> found;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    const bool over = i + 1 < ids.size() && end_of(ids[i], ids[i + 1]) <= window.from;
    if (over || ids[i].first > window.to) continue;
    if (i < on_disk && files_) {
      found.push_back({ids[i], files_->path_of(ids[i]), {}});
    } else {
      found.push_back({ids[i], {}, segments_[i - on_disk].bytes});
    }
  }
  return found;
}

const Recorder::Wanted* Recorder::last_begun(std::span<const Wanted> segments, WallTime until) {
  auto one = std::ranges::partition_point(
      segments, [&](const Wanted& segment) { return segment.id.first <= until; });
  while (one != segments.begin()) {
    --one;
    std::string line;
    unpack(one->path, one->bytes, [&](std::string_view text) {
      line += text.substr(0, text.find('\n'));
      return !text.contains("\n") && line.size() < kAnswerMax;
    });
    recording::Replay replay;
    if (replay.feed(line) && replay.has_new_snapshot() && replay.at() <= until) return &*one;
  }
  return nullptr;
}

bool Recorder::is_quiet(const Wanted& segment) {
  std::unique_lock lock(mutex_);
  if (quiet_.contains(segment.id)) return true;
  lock.unlock();
  segments_read_ += 1;
  constexpr std::size_t kOverlap = 8;  // The word may begin in the piece before.
  std::string piece;
  const bool has_none = unpack(segment.path, segment.bytes, [&](std::string_view text) {
    piece.erase(0, piece.size() - std::min(piece.size(), kOverlap)).append(text);
    return !recording::may_have_event(piece);
  });
  lock.lock();
  if (has_none && !segment.path.empty()) quiet_.insert(segment.id);
  return has_none;
}

std::string Recorder::text_of(const Wanted& segment) {
  segments_read_ += 1;
  if (segment.path.empty()) return gunzip(segment.bytes, kAnswerMax).text;
  const auto bytes = read_file(segment.path);
  if (!bytes) {
    // One that was removed meanwhile is too old.
    if (bytes.error().code != ErrorCode::not_found) note_damage(segment.path);
    return {};
  }
  if (is_newer_segment(*bytes)) {
    std::unique_lock lock(mutex_);
    const bool is_news = newer_.insert(segment.path).second;
    lock.unlock();
    if (is_news)
      log_.warn("a file of the recording is of a newer version", {{"path", segment.path}});
    return {};
  }
  auto read = gunzip(*bytes, kAnswerMax);
  const bool ends = read.whole || bytes->ends_with(kFlushMark) || read.text.size() >= kAnswerMax;
  if (read.damaged || !ends) note_damage(segment.path);
  return std::move(read.text);
}

void Recorder::note_damage(const std::string& path) {
  std::unique_lock lock(mutex_);
  if (!damaged_.insert(path).second) return;
  lock.unlock();
  files_->damaged().Increment();
  log_.warn("a file of the recording is damaged, and is read as far as it can be",
            {{"path", path}});
}

Error Recorder::too_large() {
  return {ErrorCode::too_large,
          "the response would be larger than 64 MiB; use a larger step, or less time", "step"};
}

Result<std::string> Recorder::read(const recording::Window& window,
                                   const recording::IsAbandoned& is_abandoned) {
  std::string lines;
  const auto segments = segments_of(window);
  for (auto first = segments.begin(), end = first; first != segments.end(); first = end) {
    while (end != segments.end() && end->id.jumps == first->id.jumps) ++end;
    recording::Cutter cutter{window};  // Its time only goes forward.
    const auto room = kAnswerMax - std::min(kAnswerMax, lines.size());
    if (const auto done = cut({first, end}, cutter, room, is_abandoned); !done) return done.error();
    lines = lines.empty() ? cutter.finish() : lines + cutter.finish();
  }
  return lines;
}

Status Recorder::cut(std::span<const Wanted> segments, recording::Cutter& cutter,
                     std::size_t bytes_max, const recording::IsAbandoned& is_abandoned) {
  std::optional<WallTime> idle_until;
  const Wanted* resumes = nullptr;  // Its first snapshot replaces all snapshots before it.
  for (std::size_t i = 0; i < segments.size(); ++i) {
    if (is_abandoned()) return Error{ErrorCode::unavailable, "the client has left"};
    const Wanted& segment = segments[i];
    const auto is_replaced = [&] {
      if (const auto until = cutter.idle_until(); until && until != idle_until) {
        idle_until = until;
        resumes = last_begun(segments.subspan(i + 1), *until);
      }
      return resumes != nullptr && resumes->id > segment.id;
    };
    if (is_replaced() && cutter.has_ranges() && is_quiet(segment)) continue;
    const auto unreadable = cutter.unreadable();
    recording::each_line(text_of(segment), [&](std::string_view line) {
      is_replaced() ? cutter.skim(line) : cutter.feed(line);
    });
    if (cutter.unreadable() > unreadable && !segment.path.empty()) note_damage(segment.path);
    if (cutter.size() > bytes_max) return too_large();
  }
  return kDone;
}

std::string Recorder::read_summary(WallTime from, WallTime to) {
  if (const auto first = summary_.first(); first && files_ && from < *first) {
    std::call_once(files_summarized_, [&] { summarize_files(*first); });
  }
  return summary_.read(from, to);
}

void Recorder::summarize_files(WallTime before) {
  recording::Summary older{options_.memory_for};
  recording::Replay replay;
  for (const auto& segment :
       segments_of({before - options_.memory_for, before - milliseconds{1}})) {
    recording::each_line(judge::with_judgement(text_of(segment)), [&](std::string_view line) {
      if (!replay.feed(line) || replay.at() >= before) return;
      if (replay.has_new_snapshot()) older.add(replay.snapshot());
      if (!replay.event().is_null()) older.add_event(replay.event());
    });
  }
  summary_.prepend(std::move(older));
}

void Recorder::hold(std::optional<WallTime> from) {
  const std::lock_guard lock(mutex_);
  held_from_ = from;
}

WallTime Recorder::newest() const {
  const std::lock_guard lock(mutex_);
  return segments_.empty() ? WallTime::max() : segments_.back().last;
}

RecorderStats Recorder::stats() const {
  const std::lock_guard lock(mutex_);
  RecorderStats stats;
  stats.segments_read_total = segments_read_;
  stats.memory_bytes = bytes_ + summary_.bytes();
  if (files_) stats.disk_bytes = disk_bytes_;
  return stats;
}

}  // namespace faultline::recorder
