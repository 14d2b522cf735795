#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"

namespace faultline::input {

/// Of a YAML file, and of one with secrets. docs/LIMITS.md names it.
inline constexpr std::size_t kFileBytesMax = 1U << 20U;

/// Turns text as it was saved, given piece by piece, into UTF-8 with LF at the end of lines. It
/// reads UTF-16 and UTF-32 with or without a byte order mark, and CRLF and CR. Marks at the start
/// of a line are dropped: files that were joined have several. Bytes of any other encoding pass as
/// they are. One thread.
class Decoder {
 public:
  [[nodiscard]] std::string add(std::string_view bytes);
  /// What is left; no call follows.
  [[nodiscard]] std::string finish();

 private:
  void choose_encoding();
  [[nodiscard]] std::string take_utf8(bool is_last);
  [[nodiscard]] std::string take_lines(bool is_last);

  std::size_t unit_bytes_ = 0;  ///< 1, 2 or 4; 0 until the first four bytes are there.
  bool is_big_endian_ = false;
  std::string bytes_;  ///< Not decoded yet.
  std::string text_;   ///< Decoded, and may be the first part of a line end or of a mark.
  bool at_line_start_ = true;
};

/// The same for a whole text.
[[nodiscard]] std::string decoded(std::string_view bytes);

/// Gives what is left of an open file to `on_piece`, while that returns true. The error is the rest
/// of a sentence about the file: "cannot be read: …".
[[nodiscard]] Status read_pieces(int file, const std::function<bool(std::string_view)>& on_piece);
/// That error for an `errno`.
[[nodiscard]] Error unreadable(int reason);

/// A file or a pipe, decoded. Fails with `invalid`, or with `too_large` without reading on; the
/// error is the rest of a sentence about the file.
[[nodiscard]] Result<std::string> read_text_file(const std::string& path);

/// A space of any width, as text has that was copied from a page; not the space of ASCII.
[[nodiscard]] bool is_typographic_space(char32_t code);
/// Without spaces of any kind and width, tabs and line ends.
[[nodiscard]] std::string_view without_blanks_after(std::string_view text);
[[nodiscard]] std::string_view without_blanks_around(std::string_view text);
/// The parts of a line between spaces of any kind and control characters.
[[nodiscard]] std::vector<std::string_view> words_in(std::string_view line);

/// Whether decoded text has bytes that are no UTF-8, and the rest of a sentence that says so.
[[nodiscard]] bool has_other_encoding(std::string_view text);
inline constexpr std::string_view kOtherEncoding =
    "is not UTF-8, but in an encoding such as Windows-1252 (Latin-1); save the file as UTF-8";

/// A path that no shell has read: "~/" is the home folder, and a relative one starts at `folder`.
[[nodiscard]] std::string path_from(const std::filesystem::path& folder,
                                    const std::string& written);

}  // namespace faultline::input
