#include "exporter/reservations/reservation_files.hpp"

#include <cerrno>
#include <cstring>
#include <system_error>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/files.hpp"

namespace faultline::exporter {

using questions::ReservationRecord;

namespace {

ReservationRecord record_in(const std::string& id, const std::filesystem::path& path) {
  struct stat file = {};
  const auto written = ::stat(path.c_str(), &file) == 0
                           ? WallTime{std::chrono::seconds{file.st_mtime}}
                           : SystemClock{}.wall();
  const auto text = read_file(path);
  return questions::read_record(id, text ? *text : "", written);
}

}  // namespace

Result<questions::ReservationContents> ReservationFiles::load() {
  std::vector<ReservationRecord> records;
  std::error_code error;
  for (std::filesystem::directory_iterator entry{folder_, error}, end; !error && entry != end;
       entry.increment(error)) {
    if (const auto id = questions::id_in_record_name(entry->path().filename().string()))
      records.push_back(record_in(*id, entry->path()));
  }
  if (error && error != std::errc::no_such_file_or_directory &&
      error != std::errc::not_a_directory) {
    records.push_back(record_in("r-0", folder_));
  }
  return questions::ReservationContents{records};
}

Status ReservationFiles::save(const questions::ReservationChange& change) {
  // The observer removes the reservations that have ended, and it writes none.
  const auto patience = change.written.empty() ? kIoWaitOfRevert : kIoWaitOfAnswer;
  return disk_.post([this, change] { return apply(change); }).await(patience);
}

Status ReservationFiles::apply(const questions::ReservationChange& change) const {
  Status status = kDone;
  for (const auto& record : change.written) {
    if (auto written = write(record); !written) status = written;
  }
  for (const auto& id : change.removed) {
    if (auto removed = remove(id); !removed && status) status = removed;
  }
  return status;
}

Status ReservationFiles::write(const ReservationRecord& record) const {
  const auto cannot_write = [&](const std::string& why) {
    return Error{ErrorCode::unavailable, "cannot write to " + folder_.string() + ": " + why};
  };
  std::error_code error;
  std::filesystem::create_directories(folder_, error);
  if (error) return cannot_write(error.message());
  const auto file = replace_file(path_of(record.reservation.id), questions::record_text(record),
                                 {.is_flushed = true});
  if (!file) return file.error();
  const Descriptor folder{::open(folder_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
  if (!folder || ::fsync(folder.get()) != 0) return cannot_write(std::strerror(errno));
  return kDone;
}

Status ReservationFiles::remove(const std::string& id) const {
  std::error_code error;
  std::filesystem::remove(path_of(id), error);
  if (!error) return kDone;
  return Error{ErrorCode::unavailable,
               "cannot remove " + path_of(id).string() + ": " + error.message()};
}

}  // namespace faultline::exporter
