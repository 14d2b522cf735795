#include "chaosd/store/audit.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <utility>

#include <fcntl.h>
#include <unistd.h>

#include "chaosd/store/durable_file.hpp"
#include "chaosd/store/saved_lines.hpp"
#include "common/base/files.hpp"
#include "common/base/text.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::chaos {

namespace {

Result<AuditEntry> from_line(std::string_view line) {
  auto document = wire::parse_json(line);
  if (!document) return document.error();
  // Earlier releases wrote none.
  if (document->is_object()) document->emplace(wire::key_of<&AuditEntry::request_id>(), "");
  return wire::read<AuditEntry>(*document);
}

/// Holds the last lines of a file, as they were saved.
struct Tail {
  std::string text;
  off_t offset = 0;  ///< Where they begin.
};

constexpr off_t kTailBytes = 16 << 10;

/// Returns the lines that begin in the last `bytes` of a file. A missing file has none.
Result<Tail> tail_of(const std::string& path, off_t bytes) {
  // Without O_NONBLOCK, a FIFO in place of the file would block this thread.
  const Descriptor file{::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK)};
  if (!file && errno == ENOENT) return Tail{};
  const off_t size = file ? ::lseek(file.get(), 0, SEEK_END) : -1;
  if (size < 0) return file_error("cannot read", path);
  const off_t offset = std::max<off_t>(size - bytes, 0);
  std::string text(static_cast<std::size_t>(size - offset), '\0');
  if (::pread(file.get(), text.data(), text.size(), offset) != size - offset)
    return file_error("cannot read", path);
  if (offset == 0) return Tail{std::move(text)};
  const auto cut = text.find('\n');
  if (cut == std::string::npos) return tail_of(path, 4 * bytes);
  return Tail{text.substr(cut + 1), offset + static_cast<off_t>(cut) + 1};
}

/// Returns up to `count` entries below the number `before`, newest first. It reads from the end.
Result<std::vector<AuditEntry>> newest_in(const std::string& path, std::size_t count,
                                          std::int64_t before) {
  for (off_t bytes = kTailBytes;; bytes *= 4) {
    const auto tail = tail_of(path, bytes);
    if (!tail) return tail.error();
    const auto written = as_written(tail->text);
    const auto lines = split(written, '\n');
    std::vector<AuditEntry> found;
    for (auto line = lines.rbegin(); line != lines.rend() && found.size() < count; ++line) {
      auto entry = from_line(*line);
      if (entry && entry->seq < before) found.push_back(std::move(*entry));
    }
    if (found.size() == count || tail->offset == 0) return found;
  }
}

/// Leaves only whole lines at the end of the file, so that the next one can be read.
Status mend(const std::string& path, off_t bytes = kTailBytes) {
  const auto tail = tail_of(path, bytes);
  if (!tail) return tail.error();
  const auto written = as_written(tail->text);
  const auto whole = written.substr(0, written.rfind('\n') + 1);
  if (!tail->text.starts_with(whole))  // An editor has changed it.
    return tail->offset == 0 ? DurableFile{path}.replace(whole) : mend(path, bytes + tail->offset);
  // Unlike replacing, this works on a full disk.
  if (tail->text == whole || ::truncate(path.c_str(), tail->offset + std::ssize(whole)) == 0)
    return kDone;
  return file_error("cannot shorten", path);
}

}  // namespace

Audit::Audit(const std::string& directory, Logger log, std::int64_t bytes_max,
             milliseconds disk_wait)
    : path_(directory + "/audit.jsonl"),
      log_(std::move(log)),
      bytes_max_(bytes_max),
      disk_wait_(disk_wait) {
  read_older(1);
  if (!entries_.empty()) newest_seq_ = entries_.back().seq;
  if (const auto mended = mend(path_); !mended) {
    log_.error("cannot repair the audit log", {{"error", mended.error().message}});
  }
}

void Audit::read_older(std::size_t count) const {
  for (const int age : {0, 1}) {
    std::unique_lock lock(mutex_);
    if (entries_.size() >= count) return;
    const auto before = entries_.empty() ? INT64_MAX : entries_.front().seq;
    const auto missing = count - entries_.size();
    lock.unlock();
    const auto older = newest_in(path_of(age), missing, before);
    if (!older) {
      log_.error("cannot read the audit log", {{"error", older.error().message}});
      continue;
    }
    lock.lock();
    for (const auto& entry : *older) {
      if (entries_.size() < count) entries_.push_front(entry);
    }
  }
}

std::string Audit::path_of(int age) const {
  return age == 0 ? path_ : path_ + "." + std::to_string(age);
}

void Audit::remember(AuditEntry entry) {
  newest_seq_ = entry.seq;
  entries_.push_back(std::move(entry));
  if (entries_.size() > kEntriesKept) entries_.pop_front();
}

bool Audit::open_file() {
  file_ = Descriptor{::open(path_.c_str(), O_CREAT | O_WRONLY | O_APPEND | O_CLOEXEC, 0600)};
  if (!file_) return false;
  size_ = ::lseek(file_.get(), 0, SEEK_END);
  return true;
}

bool Audit::rotate() {
  for (int age = kFilesKept - 1; age >= 0; --age) {
    (void)std::rename(path_of(age).c_str(), path_of(age + 1).c_str());
  }
  file_.reset();  // First, as there may be no other descriptor.
  return open_file();
}

bool Audit::write(const std::string& line) {
  const auto length = static_cast<std::int64_t>(line.size());
  if (!file_ && !open_file()) return false;
  if (size_ + length > bytes_max_ && !rotate()) return false;
  const auto written = ::write(file_.get(), line.data(), line.size());
  if (written == length) {
    size_ += length;
    return true;
  }
  const int error = errno;
  if (written > 0 && ::ftruncate(file_.get(), size_) != 0) size_ += written;
  errno = error;
  return false;
}

void Audit::append(AuditEntry entry) {
  std::unique_lock lock(mutex_);
  entry.seq = newest_seq_ + 1;
  const std::string line = wire::dump(wire::to_json(entry)) + "\n";
  remember(std::move(entry));
  const auto work = [this, line] {
    const bool failed = !write(line);
    if (failed && !std::exchange(failing_, true)) {
      log_.error("cannot write the audit log", {{"error", std::strerror(errno)}});
    }
    failing_ = failed;
    if (failed) failures_.Increment();
    return kDone;
  };
  auto pending = disk_.post(work, line.size());
  lock.unlock();
  if (!pending.result.valid()) failures_.Increment();
  if (!pending.await(disk_wait_)) log_.warn("the disk is slow, the audit log is behind");
}

std::vector<AuditEntry> Audit::last(std::size_t limit, std::optional<std::int64_t> before) const {
  std::call_once(older_read_, [this] { read_older(kEntriesKept); });
  const std::lock_guard lock(mutex_);
  std::vector<AuditEntry> newest;
  for (auto entry = entries_.rbegin(); entry != entries_.rend() && newest.size() < limit; ++entry) {
    if (!before || entry->seq < *before) newest.push_back(*entry);
  }
  return newest;
}

std::int64_t Audit::newest_seq() const {
  const std::lock_guard lock(mutex_);
  return newest_seq_;
}

}  // namespace faultline::chaos
