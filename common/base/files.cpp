#include "common/base/files.hpp"

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <system_error>

#include <fcntl.h>
#include <sys/statvfs.h>
#include <unistd.h>

namespace faultline {

namespace {

Error cannot_read(int reason, const std::string& path) {
  // ESRCH, ENODEV: the process, or the cgroup, that this file is about has ended.
  const bool missing = reason == ENOENT || reason == ESRCH || reason == ENODEV;
  return {missing ? ErrorCode::not_found : ErrorCode::unavailable,
          "cannot read " + path + ": " + std::generic_category().message(reason)};
}

}  // namespace

Result<std::string> read_file(const std::string& path) {
  // Without O_NONBLOCK, a FIFO in place of the file would block this thread.
  const Descriptor file{::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK)};
  if (!file) return cannot_read(errno, path);
  std::string text;
  std::array<char, 4096> chunk{};
  for (;;) {
    const ssize_t got = ::read(file.get(), chunk.data(), chunk.size());
    if (got == 0) return text;
    if (got > 0) text.append(chunk.data(), static_cast<std::size_t>(got));
    if (got < 0 && errno != EINTR) return cannot_read(errno, path);
  }
}

Result<Descriptor> replace_file(const std::string& path, std::string_view bytes,
                                ReplaceOptions options) {
  std::string draft = path + ".new";
  if (options.has_other_writers) draft += std::to_string(::getpid());
  // A leftover draft may be a link, or readable by others.
  ::unlink(draft.c_str());
  Descriptor file{::open(draft.c_str(), O_CREAT | O_EXCL | O_WRONLY | O_APPEND | O_CLOEXEC,
                         options.is_private ? 0600 : 0666)};
  if (file && write_all(file, bytes) && (!options.is_flushed || ::fsync(file.get()) == 0) &&
      std::rename(draft.c_str(), path.c_str()) == 0) {
    return file;
  }
  const std::string reason = std::strerror(errno);
  if (!file) return Error{ErrorCode::unavailable, "cannot create " + draft + ": " + reason};
  ::unlink(draft.c_str());  // The draft may be what fills the disk.
  return Error{ErrorCode::unavailable, "cannot write " + path + ": " + reason};
}

Status check_room(const std::string& folder) {
  constexpr std::size_t kBytesNeeded = 64U << 10U;
  std::error_code ignored;
  struct statvfs disk {};
  for (auto there = std::filesystem::absolute(folder, ignored);
       ::statvfs(there.c_str(), &disk) != 0; there = there.parent_path()) {
    if (errno != ENOENT || there == there.parent_path()) return cannot_read(errno, folder);
  }
  const bool is_read_only = (disk.f_flag & ST_RDONLY) != 0;
  // Root may use the reserved blocks. Some file systems count no blocks or no inodes.
  const auto blocks = ::geteuid() == 0 ? disk.f_bfree : disk.f_bavail;
  const bool is_full = (disk.f_blocks > 0 && blocks * disk.f_frsize < kBytesNeeded) ||
                       (disk.f_files > 0 && disk.f_favail == 0);
  if (!is_read_only && !is_full) return kDone;
  return Error{ErrorCode::unavailable,
               "the disk of " + folder + (is_read_only ? " is read-only" : " is full")};
}

bool write_all(const Descriptor& file, std::string_view bytes) {
  while (!bytes.empty()) {
    const auto written = ::write(file.get(), bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(written));
  }
  return true;
}

}  // namespace faultline
