#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "common/base/descriptor.hpp"
#include "common/base/result.hpp"

namespace faultline::cli {

/// Returns whether the file can be written, without touching it. Fails with `invalid`.
[[nodiscard]] Status check_writable(const std::string& path);

/// Writes a file that the user has named. It gets its name only in `finish`, so that a failure
/// leaves the earlier file whole. A device or a pipe is written directly. Fails with `invalid`.
class OutputFile {
 public:
  enum class Readers : bool { as_before, only_owner };

  explicit OutputFile(std::string path, Readers readers = Readers::as_before)
      : path_(std::move(path)), readers_(readers) {}
  ~OutputFile();
  OutputFile(const OutputFile&) = delete;
  OutputFile& operator=(const OutputFile&) = delete;
  OutputFile(OutputFile&&) = delete;
  OutputFile& operator=(OutputFile&&) = delete;

  [[nodiscard]] Status open();
  [[nodiscard]] Status write(std::string_view bytes);
  [[nodiscard]] Status finish();

 private:
  [[nodiscard]] Status checked(bool is_done) const;

  const std::string path_;
  const Readers readers_;
  std::string target_;  ///< The file behind links.
  std::string draft_;   ///< Empty for a device or a pipe.
  Descriptor file_;
};

/// Replaces the file as OutputFile does.
[[nodiscard]] Status write_file(const std::string& path, const std::string& text);

}  // namespace faultline::cli
