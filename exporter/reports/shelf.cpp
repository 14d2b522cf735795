#include "exporter/reports/shelf.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <unistd.h>

#include "common/base/descriptor.hpp"
#include "common/base/files.hpp"
#include "common/base/gzip.hpp"

namespace faultline::reports {

namespace fs = std::filesystem;

namespace {

constexpr std::string_view kEnding = ".json.gz";
constexpr std::string_view kReplayEnding = ".ndjson.gz";
constexpr std::size_t kReportMax = 16U << 20U;
constexpr std::size_t kReplayMax = 128U << 20U;

std::string compressed(std::string_view text) {
  GzipWriter writer;
  std::string bytes = writer.add(text);
  return bytes + writer.finish();
}

std::optional<report::Report> read(const std::string& bytes) {
  auto report = report::read_report(gunzip(bytes, kReportMax).text);
  return report ? std::optional{std::move(report).value()} : std::nullopt;
}

/// Sorts by time: milliseconds have 13 digits until the year 2286.
std::string name_of(const report::Entry& entry) {
  std::string name = std::to_string(to_ms(entry.started_at)) + "-" + entry.id;
  std::replace(name.begin(), name.end(), '/', '_');
  return name;
}

/// A file that is not damaged and yet no report that this version can read.
bool is_of_newer_version(const std::string& path) {
  const auto bytes = read_file(path);
  return bytes && gunzip(*bytes, kReportMax).whole && !read(*bytes);
}

}  // namespace

Shelf::~Shelf() {
  if (!flush()) log_.error("exiting with reports that could not be stored", {{"dir", folder_}});
}

void Shelf::add(const report::Report& report, std::string_view replay) {
  Kept item = kept(report);
  item.bytes = compressed(to_json_text(report));
  if (!replay.empty()) item.replay = compressed(replay);
  item.replay_size = item.replay.size();
  item.waits = !folder_.empty();
  const std::lock_guard lock(mutex_);
  load();
  std::erase_if(kept_, [&](const Kept& other) {
    return other.entry.id == item.entry.id && other.entry.started_at == item.entry.started_at;
  });
  kept_.push_back(std::move(item));
  remove_old(is_unplanned(report));
  store_waiting();
}

bool Shelf::lacks(const report::Entry& entry) {
  const WallTime end = entry.ended_at.value_or(WallTime::max());
  const std::lock_guard lock(mutex_);
  load();
  return std::ranges::none_of(kept_, [&](const Kept& one) {
    if (std::ranges::contains(one.ids, entry.id))
      return !entry.unplanned || end <= one.entry.ended_at;
    return entry.unplanned && one.entry.started_at < entry.started_at &&
           entry.started_at < one.to && end <= one.to;
  });
}

bool Shelf::flush() {
  const std::lock_guard lock(mutex_);
  return store_waiting();
}

std::optional<report::Report> Shelf::find(std::string_view id) {
  const std::lock_guard lock(mutex_);
  load();
  for (auto item = kept_.rbegin(); item != kept_.rend(); ++item) {
    const auto& kept = *item;
    if (std::find(kept.ids.begin(), kept.ids.end(), id) == kept.ids.end()) continue;
    if (!kept.bytes.empty()) return read(kept.bytes);
    const auto file = read_file(path_of(kept.entry, kEnding));
    return file ? read(*file) : std::nullopt;
  }
  return std::nullopt;
}

std::vector<report::Entry> Shelf::entries() {
  const std::lock_guard lock(mutex_);
  load();
  std::vector<report::Entry> all;
  for (const auto& kept : kept_) all.push_back(kept.entry);
  return all;
}

std::vector<std::pair<recording::Window, std::string>> Shelf::replays_in(WallTime from,
                                                                         WallTime to) {
  const std::lock_guard lock(mutex_);
  load();
  std::vector<std::pair<recording::Window, std::string>> all;
  for (const auto& kept : kept_) {
    if (kept.replay_size > 0 && kept.window.from <= to && kept.window.to >= from)
      all.emplace_back(kept.window, kept.entry.id);
  }
  std::ranges::sort(all, {}, [](const auto& one) { return one.first.from; });
  return all;
}

std::string Shelf::replay(std::string_view id) {
  std::unique_lock lock(mutex_);
  load();
  const auto item = std::find_if(kept_.rbegin(), kept_.rend(),
                                 [&](const Kept& one) { return one.entry.id == id; });
  if (item == kept_.rend()) return "";
  const auto bytes = item->bytes.empty() ? read_file(path_of(item->entry, kReplayEnding))
                                         : Result<std::string>{item->replay};
  lock.unlock();
  auto lines = gunzip(bytes ? *bytes : "", kReplayMax);
  return lines.whole ? std::move(lines.text) : "";
}

Shelf::Kept Shelf::kept(const report::Report& report) {
  std::vector<std::string> ids{report.id};
  for (const auto& fault : report.faults) ids.push_back(fault.id);
  return {entry_of(report), std::move(ids), replay_window(report), report.to};
}

std::string Shelf::path_of(const report::Entry& entry, std::string_view ending) const {
  return folder_ + "/" + name_of(entry) + std::string{ending};
}

bool Shelf::store_waiting() {
  bool all_stored = true;
  for (auto& item : kept_) {
    if (!item.waits) continue;
    const auto stored = store(item);
    if (stored) continue;
    all_stored = false;
    if (std::exchange(failing_, true)) continue;
    log_.warn("cannot store a report, it waits in memory",
              {{"path", path_of(item.entry, kEnding)}, {"error", stored.error().message}});
  }
  if (all_stored && std::exchange(failing_, false)) {
    log_.info("all reports are stored again", {{"dir", folder_}});
  }
  return all_stored;
}

Status Shelf::store(Kept& item) {
  const auto path = path_of(item.entry, kEnding);
  if (is_of_newer_version(path)) {
    log_.warn("a newer version has stored this report, its file is left as it is",
              {{"path", path}});
  } else {
    const auto work = [this, path, bytes = item.bytes, replay = item.replay,
                       replay_path = path_of(item.entry, kReplayEnding)]() -> Status {
      std::error_code error;
      fs::create_directories(folder_, error);
      if (error) return Error{ErrorCode::unavailable, error.message()};
      // The replay comes first, so that no report is stored without it.
      if (!replay.empty()) {
        const auto first = replace_file(replay_path, replay, {.is_flushed = true});
        if (!first) return first.error();
      }
      const auto file = replace_file(path, bytes, {.is_flushed = true});
      return file ? Status{kDone} : file.error();
    };
    if (auto stored = disk_.run(work, kIoWaitOfAnswer); !stored) return stored;
    std::string{}.swap(item.bytes);
    std::string{}.swap(item.replay);
  }
  item.waits = false;
  return kDone;
}

void Shelf::load() {
  if (std::exchange(loaded_, true) || folder_.empty()) return;
  std::error_code error;
  for (const auto& file : fs::directory_iterator(folder_, error)) {
    const auto path = file.path().string();
    if (!path.ends_with(kEnding)) continue;
    const auto bytes = read_file(path);
    if (const auto report = bytes ? read(*bytes) : std::nullopt) {
      auto& item = kept_.emplace_back(kept(*report));
      std::error_code missing;
      const auto size = fs::file_size(path_of(item.entry, kReplayEnding), missing);
      item.replay_size = missing ? 0 : size;
    } else if (is_of_newer_version(path)) {
      log_.warn("a report is of a newer version, and is left as it is", {{"path", path}});
    } else {
      log_.warn("cannot read a report", {{"path", path}});
    }
  }
  std::ranges::sort(kept_, {}, [](const Kept& item) { return name_of(item.entry); });
  for (const bool unplanned : {false, true}) remove_old(unplanned);
}

void Shelf::remove_old(bool unplanned) {
  std::size_t files = 0;
  std::size_t bytes = 0;
  std::size_t replays = 0;
  // The newest of its kind always stays. Reports that are in their files take no memory.
  for (auto item = kept_.end(); item != kept_.begin();) {
    --item;
    if (item->entry.unplanned.has_value() != unplanned) continue;
    const bool is_in_memory = !item->bytes.empty();
    files += 1;
    bytes += item->bytes.size() + item->replay.size();
    replays += item->replay_size;
    const bool fits =
        files <= kFilesMax && replays <= kDiskMax && (!is_in_memory || bytes <= kMemoryMax);
    if (fits || files == 1) continue;
    if (item->waits) log_.warn("dropping a report that cannot be stored", {{"id", item->entry.id}});
    const auto remove = [path = path_of(item->entry, kEnding),
                         replay = path_of(item->entry, kReplayEnding)] {
      ::unlink(path.c_str());
      ::unlink(replay.c_str());
      return kDone;
    };
    if (!is_in_memory) (void)disk_.post(remove).await(kIoWaitOfAnswer);
    if (is_in_memory) {
      files -= 1;
      replays -= item->replay_size;
    }
    item = kept_.erase(item);
  }
}

}  // namespace faultline::reports
