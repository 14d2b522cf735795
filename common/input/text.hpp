#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"

namespace faultline::input {

/// The size limit of a YAML file, and of a file with secrets. docs/LIMITS.md names it.
inline constexpr std::size_t kFileBytesMax = 1U << 20U;

/// Converts text, given piece by piece, into UTF-8 with LF line ends. It reads UTF-16 and UTF-32
/// with or without a byte order mark, and CRLF and CR. It drops a byte order mark at the start of
/// any line, because concatenated files have several. Bytes of any other encoding pass unchanged.
/// Use it from one thread.
class Decoder {
 public:
  [[nodiscard]] std::string add(std::string_view bytes);
  /// Returns the remaining text. This must be the last call.
  [[nodiscard]] std::string finish();

 private:
  void choose_encoding();
  [[nodiscard]] std::string take_utf8(bool is_last);
  [[nodiscard]] std::string take_lines(bool is_last);

  std::size_t unit_bytes_ = 0;  ///< 1, 2 or 4; 0 until the first four bytes have arrived.
  bool is_big_endian_ = false;
  std::string bytes_;  ///< Input that is not decoded yet.
  std::string text_;   ///< Decoded text that may be the start of a line end or byte order mark.
  bool at_line_start_ = true;
};

/// Converts a whole text as Decoder does.
[[nodiscard]] std::string decoded(std::string_view bytes);

/// Passes the rest of an open file to `on_piece`, piece by piece, while that returns true. An error
/// message is meant to follow the file's name: "cannot be read: …".
[[nodiscard]] Status read_pieces(int file, const std::function<bool(std::string_view)>& on_piece);
/// Returns the "cannot be read: …" error for an `errno`.
[[nodiscard]] Error unreadable(int reason);

/// Reads and decodes a file or a pipe. Fails with `invalid`, or with `too_large` as soon as it has
/// read more than kFileBytesMax. An error message is meant to follow the file's name.
[[nodiscard]] Result<std::string> read_text_file(const std::string& path);

/// Returns whether `code` is a non-ASCII space, as found in text that was copied from a web page.
[[nodiscard]] bool is_typographic_space(char32_t code);
/// Returns `text` without trailing blanks: spaces of any kind and width, tabs and line ends.
[[nodiscard]] std::string_view without_blanks_after(std::string_view text);
[[nodiscard]] std::string_view without_blanks_around(std::string_view text);
/// Splits a line at spaces of any kind and at control characters.
[[nodiscard]] std::vector<std::string_view> words_in(std::string_view line);

/// Returns whether decoded text has invalid UTF-8. kOtherEncoding is the error message for that.
[[nodiscard]] bool has_other_encoding(std::string_view text);
inline constexpr std::string_view kOtherEncoding =
    "is not UTF-8, but in an encoding such as Windows-1252 (Latin-1); save the file as UTF-8";

/// Resolves a path that no shell has expanded: "~/" is $HOME; a relative path starts at `folder`.
[[nodiscard]] std::string path_from(const std::filesystem::path& folder,
                                    const std::string& written);

}  // namespace faultline::input
