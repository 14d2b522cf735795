#include "exporter/recorder/recorder.hpp"

#include <utility>

#include "common/base/read_file.hpp"

namespace faultline::recorder {

namespace {

constexpr milliseconds kSegmentLength{60'000};
constexpr milliseconds kFlushEvery{1'000};  ///< What a killed exporter may lose.
// Of the memory that is allowed, so that little goes when the oldest segment goes.
constexpr std::size_t kSegmentShare = 8;

}  // namespace

Result<std::unique_ptr<Recorder>> Recorder::create(const RecorderOptions& options, Logger log) {
  std::optional<SegmentFiles> files;
  if (!options.dir.empty()) {
    auto opened = SegmentFiles::open(options.dir, options.disk, std::move(log));
    if (!opened) return opened.error();
    files.emplace(std::move(opened).value());
  }
  return std::unique_ptr<Recorder>{new Recorder{options, std::move(files)}};
}

Recorder::Recorder(const RecorderOptions& options, std::optional<SegmentFiles> files)
    : options_(options), summary_(options.memory_for), files_(std::move(files)) {}

bool Recorder::wants_snapshot(WallTime at) const {
  const std::lock_guard lock(mutex_);
  if (segments_.empty()) return true;
  const auto& last = segments_.back();
  return at - last.first >= kSegmentLength || at < last.last ||
         last.bytes.size() > options_.memory_max / kSegmentShare;
}

void Recorder::add(WallTime at, std::string_view frame, const std::vector<std::string_view>& more,
                   bool begins) {
  const std::lock_guard lock(mutex_);
  if (begins) begin_segment(at);
  std::string bytes = writer_->add(frame);
  bytes += writer_->add("\n");
  for (const auto each : more) {
    bytes += writer_->add(each);
    bytes += writer_->add("\n");
  }
  segments_.back().last = at;
  store(bytes);
  if (begins || at - flushed_at_ >= kFlushEvery) flush(at);
}

void Recorder::begin_segment(WallTime at) {
  if (writer_) store(writer_->finish());
  forget_old(at);
  writer_.emplace();
  segments_.push_back({at, at});
  if (files_) files_->begin(at);
}

void Recorder::store(const std::string& bytes) {
  segments_.back().bytes += bytes;
  bytes_ += bytes.size();
  if (files_) files_->append(bytes);
}

void Recorder::flush(WallTime at) {
  store(writer_->flush());
  flushed_at_ = at;
}

void Recorder::forget_old(WallTime now) {
  while (!segments_.empty() &&
         (bytes_ > options_.memory_max || now - segments_.front().last > options_.memory_for)) {
    bytes_ -= segments_.front().bytes.size();
    segments_.pop_front();
  }
}

std::vector<std::string> Recorder::segments_of(const recording::Window& window) {
  std::vector<std::string> found;
  std::vector<std::string> paths;
  {
    const std::lock_guard lock(mutex_);
    if (writer_) flush(segments_.back().last);
    const auto oldest = segments_.empty() ? window.to : segments_.front().first;
    if (files_ && window.from < oldest) {
      paths = files_->paths(window.from, oldest - milliseconds{1});
    }
    for (std::size_t i = 0; i < segments_.size() && segments_[i].first <= window.to; ++i) {
      // One segment ends where the next begins.
      const bool over = i + 1 < segments_.size() && segments_[i + 1].first <= window.from;
      if (!over) found.push_back(segments_[i].bytes);
    }
  }
  std::vector<std::string> older;
  for (const auto& path : paths) {
    // One that was removed meanwhile is too old.
    if (auto file = read_file(path)) older.push_back(std::move(file).value());
  }
  older.insert(older.end(), std::make_move_iterator(found.begin()),
               std::make_move_iterator(found.end()));
  return older;
}

Result<std::string> Recorder::read(const recording::Window& window) {
  recording::Cutter cutter{window};
  for (const auto& segment : segments_of(window)) {
    const auto text = recording::gunzip(segment, kAnswerMax).text;
    recording::each_line(text, [&](std::string_view line) { cutter.feed(line); });
    if (cutter.size() > kAnswerMax) {
      return Error{ErrorCode::too_large,
                   "the answer would have more than 64 MiB; use a larger step, or less time",
                   "step"};
    }
  }
  return cutter.finish();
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
    recording::each_line(recording::gunzip(segment, kAnswerMax).text, [&](std::string_view line) {
      if (!replay.feed(line) || replay.at() >= before) return;
      if (replay.has_new_snapshot()) older.add(replay.snapshot());
      if (!replay.event().is_null()) older.add_event(replay.event());
    });
  }
  summary_.prepend(std::move(older));
}

RecorderStats Recorder::stats() const {
  const std::lock_guard lock(mutex_);
  RecorderStats stats;
  stats.memory_bytes = bytes_ + summary_.bytes();
  if (files_) {
    stats.disk_bytes = files_->bytes();
    stats.disk_errors_total = files_->errors();
  }
  return stats;
}

}  // namespace faultline::recorder
