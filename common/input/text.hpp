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

/// Returns `text` with LF in place of CRLF and CR, and without the byte order mark at the start of
/// any line, because concatenated files have several.
[[nodiscard]] std::string with_plain_lines(std::string_view text);

/// Passes the rest of an open file to `on_piece`, piece by piece, while that returns true. An error
/// message is meant to follow the file's name: "cannot be read: …".
[[nodiscard]] Status read_pieces(int file, const std::function<bool(std::string_view)>& on_piece);
/// Returns the "cannot be read: …" error for an `errno`.
[[nodiscard]] Error unreadable(int reason);

/// Returns the error for a line, counted from 1, that is not UTF-8. It follows the file's name.
[[nodiscard]] Error not_utf8(std::size_t line);

/// Reads UTF-8 from a file or a pipe, `with_plain_lines`. Fails with `invalid`, or with `too_large`
/// as soon as it has read more than kFileBytesMax. An error message follows the file's name.
[[nodiscard]] Result<std::string> read_text_file(const std::string& path);

/// Returns whether `code` is a non-ASCII space, as found in text that was copied from a web page.
[[nodiscard]] bool is_typographic_space(char32_t code);
/// Returns `text` without trailing blanks: spaces of any kind and width, tabs and line ends.
[[nodiscard]] std::string_view without_blanks_after(std::string_view text);
[[nodiscard]] std::string_view without_blanks_around(std::string_view text);
/// Splits a line at spaces of any kind and at control characters.
[[nodiscard]] std::vector<std::string_view> words_in(std::string_view line);

/// Resolves a path that no shell has expanded: "~/" is $HOME; a relative path starts at `folder`.
[[nodiscard]] std::string path_from(const std::filesystem::path& folder,
                                    const std::string& written);

}  // namespace faultline::input
