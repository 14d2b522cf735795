#include "common/base/write_file.hpp"

#include <cerrno>
#include <cstdio>
#include <cstring>

#include <fcntl.h>
#include <unistd.h>

namespace faultline {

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
