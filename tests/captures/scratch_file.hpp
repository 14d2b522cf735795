#pragma once

#include <cstdlib>
#include <string>
#include <string_view>

#include <gtest/gtest.h>
#include <unistd.h>

#include "common/base/files.hpp"

namespace faultline::capture {

/// Creates a temporary file with the given bytes, and removes the file when it is destroyed.
class ScratchFile {
 public:
  explicit ScratchFile(std::string_view bytes) {
    EXPECT_TRUE(write_all(Descriptor{::mkstemp(path_.data())}, bytes)) << path_;
  }
  ~ScratchFile() { ::unlink(path_.c_str()); }
  ScratchFile(const ScratchFile&) = delete;
  ScratchFile& operator=(const ScratchFile&) = delete;

  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  std::string path_ = testing::TempDir() + "capture-XXXXXX";
};

}  // namespace faultline::capture
