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

/// As much as the exporter answers at once. docs/LIMITS.md names it.
inline constexpr std::size_t kLineBytesMax = 64U << 20U;

struct Ending {
  bool whole = true;  ///< False: it is cut off or damaged, and was read as far as possible.
};

/// The lines of a recording as somebody saved it: plain or with gzip, in UTF-8 or UTF-16, with any
/// line ends. It holds one line at a time. Errors are what follows "PATH: ". One thread.
class LineReader {
 public:
  /// What comes from a pipe is put into a temporary file, so that it can be read again.
  [[nodiscard]] static Result<LineReader> open(const std::string& path);
  /// `bytes` outlive the reader.
  [[nodiscard]] static LineReader of(std::string_view bytes);

  /// Gives each line that is not blank, from the first one at every call. Stops with `too_large` at
  /// a line above the limit, and for a recording of another version.
  [[nodiscard]] Result<Ending> each(const std::function<void(std::string_view)>& on_line) const;

  /// The text, if it can be one JSON document, such as a saved report. Of a recording it reads two
  /// lines.
  [[nodiscard]] std::optional<std::string> document() const;

 private:
  using OnPiece = std::function<bool(std::string_view)>;  ///< Says whether to go on.

  [[nodiscard]] Status each_piece(const OnPiece& on_piece) const;
  [[nodiscard]] Result<Ending> each_while(const OnPiece& on_line) const;

  std::shared_ptr<const Descriptor> file_;  ///< Null: it is `bytes_`.
  std::string_view bytes_;
};

}  // namespace faultline::recording
