#include "common/base/renewed.hpp"

#include <algorithm>
#include <cstdint>
#include <mutex>

#include <sys/stat.h>

#include "common/base/log.hpp"
#include "common/base/text.hpp"

namespace faultline {

namespace {

/// A load can also fail for a reason that no file shows, such as too many open files.
constexpr std::chrono::seconds kLoadAgainAfter{1};

/// Identifies one version of a file. The numbers are zero for anything but a regular file.
struct FileVersion {
  std::string path;
  std::uint64_t device = 0;
  std::uint64_t inode = 0;
  std::int64_t size = 0;
  std::chrono::nanoseconds written_at{0};
  std::chrono::nanoseconds changed_at{0};
  bool is_pipe = false;

  bool operator==(const FileVersion&) const = default;
};

FileVersion version_of_file(const std::string& path) {
  struct stat found {};
  if (::stat(path.c_str(), &found) != 0) return {path};
  if (!S_ISREG(found.st_mode)) return {.path = path, .is_pipe = !S_ISDIR(found.st_mode)};
  const auto since_epoch = [](const timespec& time) {
    return std::chrono::seconds{time.tv_sec} + std::chrono::nanoseconds{time.tv_nsec};
  };
  return {path,
          found.st_dev,
          found.st_ino,
          found.st_size,
          since_epoch(found.st_mtim),
          since_epoch(found.st_ctim)};
}

bool is_being_written(const FileVersion& file) {
  const auto age = std::chrono::system_clock::now().time_since_epoch() - file.written_at;
  return std::chrono::abs(age) < kFileSettles;
}

bool is_replaced(const FileVersion& file) { return version_of_file(file.path) != file; }

/// The last attempt to load, and the last value that was good.
struct LoadedFiles {
  RenewedFiles::Value value;
  std::vector<FileVersion> files = {};
  /// True if a file was just written. Timestamps are coarse, so it could change again unnoticed.
  bool is_provisional = false;
  std::string error = {};
  std::chrono::steady_clock::time_point tried_at = {};

  [[nodiscard]] bool is_due() const {
    bool is_stale = is_provisional || (!error.empty() && std::chrono::steady_clock::now() >=
                                                             tried_at + kLoadAgainAfter);
    for (const auto& file : files) {
      const auto found = version_of_file(file.path);
      if (file.is_pipe || found.is_pipe || is_being_written(found)) return false;
      is_stale = is_stale || found != file;
    }
    return is_stale;
  }
};

void log_renewal(const LoadedFiles& before, const LoadedFiles& after) {
  std::vector<std::string> changed;
  for (const auto& file : after.files) {
    if (std::ranges::find(before.files, file) == before.files.end()) changed.push_back(file.path);
  }
  if (after.error.empty() && !changed.empty()) {
    make_logger("files").info("files were read again", {{"paths", listed(changed)}});
  } else if (!after.error.empty() && after.error != before.error) {
    make_logger("files").warn("a changed file cannot be used; keeping the last good one",
                              {{"error", after.error}});
  }
}

}  // namespace

struct RenewedFiles::State {
  Load load;
  std::mutex loading;  // Held by the one thread that loads. Nobody waits for it.
  std::mutex mutex;    // Guards last.
  std::shared_ptr<const LoadedFiles> last;

  std::shared_ptr<const LoadedFiles> get() {
    const std::lock_guard lock(mutex);
    return last;
  }

  Result<Value> load_into(LoadedFiles& next) const {
    next.tried_at = std::chrono::steady_clock::now();
    auto value =
        load([&](const std::string& path) { next.files.push_back(version_of_file(path)); });
    next.is_provisional = std::ranges::any_of(next.files, is_being_written) ||
                          std::ranges::any_of(next.files, is_replaced);
    return value;
  }
};

RenewedFiles::RenewedFiles(Value fixed) : state_(std::make_shared<State>()) {
  state_->last = std::make_shared<const LoadedFiles>(LoadedFiles{std::move(fixed)});
}

Result<RenewedFiles> RenewedFiles::create(Load load) {
  RenewedFiles made{nullptr};
  made.state_->load = std::move(load);
  LoadedFiles first;
  auto value = made.state_->load_into(first);
  if (!value) return value.error();
  first.value = std::move(value).value();
  made.state_->last = std::make_shared<const LoadedFiles>(std::move(first));
  return made;
}

RenewedFiles::Value RenewedFiles::current() const {
  const auto last = state_->get();
  if (!last->is_due()) return last->value;
  const std::unique_lock loading(state_->loading, std::try_to_lock);
  if (const auto newest = state_->get(); !loading || newest != last) return newest->value;
  const auto next = std::make_shared<LoadedFiles>(LoadedFiles{last->value});
  auto value = state_->load_into(*next);
  if (next->is_provisional) return last->value;
  if (value) {
    next->value = std::move(value).value();
  } else {
    next->error = value.error().message;
  }
  log_renewal(*last, *next);
  const std::lock_guard lock(state_->mutex);
  state_->last = next;
  return next->value;
}

}  // namespace faultline
