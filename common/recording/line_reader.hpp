#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/descriptor.hpp"
#include "common/base/result.hpp"

namespace faultline::recording {

/// The limit on a line, which is the size of the exporter's largest answer. See docs/LIMITS.md.
inline constexpr std::size_t kLineBytesMax = 64U << 20U;

/// Says whether a recording was read to its proper end.
struct Ending {
  bool whole = true;  ///< False if the recording is cut off or damaged, and was read in part.
};

/// Reads the lines of a recording: plain or gzipped, in UTF-8, with any line ends. It
/// holds one line at a time. Error messages are meant to follow "PATH: ". Use it from one thread.
class LineReader {
 public:
  /// Opens a file. A pipe is first copied to a temporary file, so that it can be read again.
  [[nodiscard]] static Result<LineReader> open(const std::string& path);
  /// Returns a reader of `bytes`, which must outlive the reader.
  [[nodiscard]] static LineReader of(std::string_view bytes);

  /// Calls `on_line` for each line that is not blank, always from the start of the recording. Fails
  /// with `too_large` at a line above the limit, with `malformed` if the first MiB has no frame,
  /// and with `invalid` at a frame of another version or a first line that is not UTF-8.
  [[nodiscard]] Result<Ending> each(const std::function<void(std::string_view)>& on_line) const;

  /// Returns false only if the text lacks `word`. It is much faster than reading the lines.
  [[nodiscard]] bool may_contain(std::string_view word) const;
  /// Returns the whole text if it may be one JSON document, such as a saved report. For a recording
  /// it returns nullopt after reading two lines.
  [[nodiscard]] std::optional<std::string> document() const;

 private:
  using OnPiece = std::function<bool(std::string_view)>;  ///< Returns whether to go on.

  [[nodiscard]] Status each_piece(const OnPiece& on_piece) const;
  [[nodiscard]] Result<Ending> each_while(const OnPiece& on_line) const;

  std::shared_ptr<const Descriptor> file_;  ///< Null if the reader reads `bytes_`.
  std::string_view bytes_;
};

}  // namespace faultline::recording
