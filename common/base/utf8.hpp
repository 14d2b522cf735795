#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace faultline {

/// Returns how many bytes at the start of `text` are valid UTF-8.
[[nodiscard]] std::size_t valid_utf8_bytes(std::string_view text);

/// The text with U+FFFD for each sequence of bytes that is no character of UTF-8: a database
/// may say anything, and who reads our pages takes nothing else. Pure.
[[nodiscard]] std::string valid_utf8(std::string_view text);

/// Removes and returns the first character of `text`, which must not be empty. An invalid byte is
/// removed alone, and returned as U+FFFD.
[[nodiscard]] char32_t take_code_point(std::string_view& text);

/// How many characters (code points) UTF-8 text has. Pure.
[[nodiscard]] std::size_t characters_in(std::string_view text);

}  // namespace faultline
