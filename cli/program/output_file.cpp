#include "cli/program/output_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>

#include "common/base/files.hpp"

namespace faultline::cli {

Status check_writable(const std::string& path) {
  const auto wrong = [&](const char* why) {
    return Error{ErrorCode::invalid, "cannot write " + path + ": " + why};
  };
  const std::filesystem::path file{path};
  std::error_code ignored;
  if (std::filesystem::is_directory(file, ignored)) return wrong("it is a folder");
  const std::filesystem::path folder = file.has_parent_path() ? file.parent_path() : ".";
  const auto& place = std::filesystem::exists(file, ignored) ? file : folder;
  if (access(place.c_str(), W_OK) != 0) return wrong(std::strerror(errno));
  return kDone;
}

OutputFile::~OutputFile() {
  if (!draft_.empty()) ::unlink(draft_.c_str());
}

Status OutputFile::open() {
  if (auto writable = check_writable(path_); !writable) return writable;
  struct stat old {};
  const bool exists = ::stat(path_.c_str(), &old) == 0;
  // A name such as /dev/stdout stands for a descriptor, which would not follow a new file.
  if (exists &&
      (!S_ISREG(old.st_mode) || path_.starts_with("/dev/std") || path_.starts_with("/dev/fd/"))) {
    file_ = Descriptor{::open(path_.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC)};
    return checked(static_cast<bool>(file_));
  }
  std::error_code ignored;
  target_ = exists ? std::filesystem::canonical(path_, ignored).string() : path_;
  draft_ = target_ + ".partial";
  ::unlink(draft_.c_str());
  const mode_t usual = exists ? old.st_mode & 0777U : 0666U;
  file_ = Descriptor{::open(draft_.c_str(), O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC,
                            readers_ == Readers::only_owner ? 0600U : usual)};
  return checked(static_cast<bool>(file_));
}

Status OutputFile::write(std::string_view bytes) { return checked(write_all(file_, bytes)); }

Status OutputFile::finish() {
  return checked(draft_.empty() ||
                 (::fsync(file_.get()) == 0 && std::rename(draft_.c_str(), target_.c_str()) == 0));
}

Status OutputFile::checked(bool is_done) const {
  if (is_done) return kDone;
  return Error{ErrorCode::invalid, "cannot write " + path_ + ": " + std::strerror(errno)};
}

Status write_file(const std::string& path, const std::string& text) {
  OutputFile file{path};
  auto status = file.open();
  if (status) status = file.write(text);
  return status ? file.finish() : status;
}

}  // namespace faultline::cli
