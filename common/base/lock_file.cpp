#include "common/base/lock_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>

namespace faultline {

Descriptor open_lock_file(const std::string& path) {
  if (!Descriptor{::open(path.c_str(), O_CREAT | O_RDWR | O_CLOEXEC, 0600)}) return {};
  return Descriptor{::open(path.c_str(), O_RDWR | O_CLOEXEC)};
}

bool is_same_file(const Descriptor& one, const Descriptor& other) {
  struct stat first {};
  struct stat second {};
  return ::fstat(one.get(), &first) == 0 && ::fstat(other.get(), &second) == 0 &&
         first.st_dev == second.st_dev && first.st_ino == second.st_ino;
}

}  // namespace faultline
