#include "exporter/reservations/reservation_files.hpp"

#include <cerrno>
#include <cstring>
#include <system_error>

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/files.hpp"
#include "common/base/lock_file.hpp"
#include "common/base/state_home.hpp"
#include "common/base/url.hpp"

namespace faultline::exporter {

namespace {

using questions::StoredEntries;

/// Reads the folder. A file that cannot be read has an empty text, and so counts as damaged.
Result<StoredEntries> files_in(const std::filesystem::path& folder) {
  StoredEntries entries;
  std::error_code error;
  for (std::filesystem::directory_iterator entry{folder, error}, end; !error && entry != end;
       entry.increment(error)) {
    const auto name = entry->path().filename().string();
    if (!questions::is_entry_name(name)) continue;
    const auto text = read_file(entry->path());
    if (text || text.error().code != ErrorCode::not_found) entries[name] = text ? *text : "";
  }
  if (!error || error == std::errc::no_such_file_or_directory ||
      error == std::errc::not_a_directory)
    return entries;
  return Error{ErrorCode::unavailable, "cannot read " + folder.string() + ": " + error.message()};
}

/// Changes the files from `before` to `after`. Fails with `conflict` if they are not as `before`.
Status replace_files(const std::filesystem::path& folder, const StoredEntries& before,
                     const StoredEntries& after) {
  const auto cannot_write = [&](const std::string& why) {
    return Error{ErrorCode::unavailable,
                 "cannot write to " + folder.string() + ": " + why +
                     "; fix that, or choose another XDG_STATE_HOME or --reservations.dir"};
  };
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error) return cannot_write(error.message());
  const Descriptor lock = open_lock_file(folder / "lock");
  if (!lock || ::flock(lock.get(), LOCK_EX) != 0) return cannot_write(std::strerror(errno));
  const auto found = files_in(folder);
  if (!found) return found.error();
  if (*found != before)
    return Error{ErrorCode::conflict, "another program keeps changing " + folder.string()};
  for (const auto& [name, text] : after) {
    if (before.contains(name) && before.at(name) == text) continue;
    const auto file = replace_file(folder / name, text, {.is_flushed = true});
    if (!file) return file.error();
  }
  for (const auto& [name, text] : before) {
    if (!after.contains(name)) std::filesystem::remove(folder / name, error);
    if (error) return cannot_write(error.message());
  }
  const Descriptor names{::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
  return names && ::fsync(names.get()) == 0 ? Status{kDone} : cannot_write(std::strerror(errno));
}

}  // namespace

bool ReservationFiles::select(const std::string& cluster_id) {
  if (layout_ == Layout::one_cluster) return true;
  folder_ = root_ / ("cluster-" + percent_encoded(cluster_id));
  return !cluster_id.empty();
}

Result<questions::ReservationContents> ReservationFiles::load() {
  auto entries = files_in(folder_);
  if (!entries) return entries.error();
  entries_ = std::move(entries).value();
  return questions::contents_of(entries_, [this](const std::string& name) {
    struct stat file = {};
    return ::stat((folder_ / name).c_str(), &file) == 0
               ? WallTime{std::chrono::seconds{file.st_mtime}}
               : SystemClock{}.wall();
  });
}

Status ReservationFiles::check_room() const { return faultline::check_room(folder_); }

Status ReservationFiles::save(const questions::ReservationChange& change) {
  const auto after = questions::with_change(entries_, change);
  const auto saved = disk_.run(
      [folder = folder_, before = entries_, after] { return replace_files(folder, before, after); },
      kIoWaitOfAnswer);
  if (saved) entries_ = after;
  return saved;
}

std::filesystem::path default_reservations_folder() {
  const auto folder = state_home() / "reservations";
  if (!folder.is_absolute()) return {};
  auto there = folder;
  while (::access(there.c_str(), F_OK) != 0) there = there.parent_path();
  return there == folder || ::access(there.c_str(), W_OK | X_OK) == 0 ? folder : "";
}

}  // namespace faultline::exporter
