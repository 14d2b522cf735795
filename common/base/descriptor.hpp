#pragma once

#include <cstddef>
#include <string>
#include <utility>

#include "common/base/result.hpp"

#include <unistd.h>

namespace faultline {

/// A file descriptor that is closed with its owner.
class Descriptor {
 public:
  Descriptor() = default;
  explicit Descriptor(int file) : file_(file) {}
  ~Descriptor() { reset(); }
  Descriptor(Descriptor&& other) noexcept : file_(std::exchange(other.file_, -1)) {}
  Descriptor& operator=(Descriptor&& other) noexcept {
    if (this != &other) {
      reset();
      file_ = std::exchange(other.file_, -1);
    }
    return *this;
  }

  [[nodiscard]] int get() const { return file_; }
  explicit operator bool() const { return file_ >= 0; }
  /// Returns the descriptor, which the caller must then close.
  [[nodiscard]] int release() { return std::exchange(file_, -1); }
  void reset() {
    if (file_ >= 0) ::close(std::exchange(file_, -1));
  }

 private:
  int file_ = -1;
};

/// Takes the lock of a directory that one process at a time may write to; it ends with the
/// descriptor. `user` names who takes it: "another USER uses DIRECTORY" is the conflict.
[[nodiscard]] Result<Descriptor> lock_directory(const std::string& directory,
                                                const std::string& user);

/// Lets this process open as many files as the system allows, and returns how many that is. Clients
/// may only take a part of them: without a free one, nothing can be checked any more.
[[nodiscard]] std::size_t raise_open_files_max();

}  // namespace faultline
