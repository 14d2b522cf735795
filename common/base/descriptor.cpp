#include "common/base/descriptor.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>

#include <fcntl.h>
#include <sys/file.h>
#include <sys/resource.h>

#include "common/base/lock_file.hpp"

namespace faultline {

Result<Descriptor> lock_directory(const std::string& directory, const std::string& user) {
  const std::string path = directory + "/lock";
  Descriptor lock = open_lock_file(path);
  if (!lock && errno == EROFS) lock = Descriptor{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
  if (!lock) {
    return Error{ErrorCode::unavailable, "cannot open " + path + ": " + std::strerror(errno)};
  }
  if (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0) {
    return Error{ErrorCode::conflict, "another " + user + " uses " + directory};
  }
  return lock;
}

std::size_t raise_open_files_max() {
  constexpr rlim_t kEnough = 65'536;
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  const rlimit raised{std::max(files.rlim_cur, std::min(files.rlim_max, kEnough)), files.rlim_max};
  if (::setrlimit(RLIMIT_NOFILE, &raised) == 0) files = raised;
  return files.rlim_cur;
}

}  // namespace faultline
