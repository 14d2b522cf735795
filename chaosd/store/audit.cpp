#include "chaosd/store/audit.hpp"

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <sstream>
#include <utility>

#include <fcntl.h>
#include <unistd.h>

#include "chaosd/store/durable_file.hpp"
#include "chaosd/store/saved_lines.hpp"
#include "common/base/files.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::chaos {

namespace {

std::optional<AuditEntry> from_line(const std::string& line) {
  const auto document = wire::parse_json(line);
  if (!document) return std::nullopt;
  wire::ObjectReader reader{*document, ""};
  AuditEntry entry{reader.time("at_ms"),   reader.text("role"),
                   reader.text("remote"),  reader.text("method"),
                   reader.text("path"),    static_cast<int>(reader.integer("status")),
                   reader.text("outcome"), reader.text_or("request_id", ""),
                   reader.integer("seq")};
  if (reader.error()) return std::nullopt;
  return entry;
}

/// Leaves only whole lines in the file, so that the next one can be read.
Status mend(const std::string& path, std::string_view saved, std::string_view written) {
  const auto whole = written.substr(0, written.rfind('\n') + 1);
  if (!saved.starts_with(whole)) return DurableFile{path}.replace(whole);
  // Unlike replacing, this works on a full disk.
  if (saved == whole || ::truncate(path.c_str(), static_cast<off_t>(whole.size())) == 0)
    return kDone;
  return file_error("cannot shorten", path);
}

}  // namespace

nlohmann::json to_json(const AuditEntry& entry) {
  return {{"seq", entry.seq},       {"at_ms", to_ms(entry.at)}, {"role", entry.role},
          {"remote", entry.remote}, {"method", entry.method},   {"path", entry.path},
          {"status", entry.status}, {"outcome", entry.outcome}, {"request_id", entry.request_id}};
}

Audit::Audit(const std::string& directory, Logger log, std::int64_t bytes_max,
             milliseconds disk_wait)
    : path_(directory + "/audit.jsonl"),
      log_(std::move(log)),
      bytes_max_(bytes_max),
      disk_wait_(disk_wait) {
  for (const int age : {1, 0}) {
    const auto text = read_file(path_of(age));
    if (!text) {
      if (text.error().code == ErrorCode::not_found) continue;
      log_->error("cannot read the audit log path={} error={}", path_of(age), text.error().message);
      continue;
    }
    const auto written = as_written(*text);
    std::istringstream lines{written};
    for (std::string line; std::getline(lines, line);) {
      if (auto entry = from_line(line)) remember(std::move(*entry));
    }
    if (age != 0) continue;
    if (const auto mended = mend(path_, *text, written); !mended) {
      log_->error("cannot repair the audit log error={}", mended.error().message);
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
  const std::string line = wire::dump(to_json(entry)) + "\n";
  remember(std::move(entry));
  const auto work = [this, line] {
    const bool failed = !write(line);
    if (failed && !std::exchange(failing_, true)) {
      log_->error("cannot write the audit log error={}", std::strerror(errno));
    }
    failing_ = failed;
    failures_ += failed ? 1 : 0;
    return kDone;
  };
  auto pending = disk_.post(work, line.size());
  lock.unlock();
  if (!pending.result.valid()) failures_ += 1;
  if (!pending.await(disk_wait_)) log_->warn("the disk is slow, the audit log is behind");
}

std::vector<AuditEntry> Audit::last(std::size_t limit, std::optional<std::int64_t> before) const {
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
