#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

namespace faultline {

/// Returns untrusted text, such as a title, a locality or a table name, as one line that is safe
/// for a terminal. Control characters, line ends and text direction overrides are escaped as in
/// JSON (\n, \u001b); invalid UTF-8 becomes U+FFFD. A second pass changes nothing. Pure.
[[nodiscard]] std::string printable(std::string_view text);

/// Removes and returns the first character of UTF-8 `text`, which must not be empty. An invalid
/// byte is removed alone and returned as `kStrayByte` plus its value, which is no valid character.
[[nodiscard]] char32_t take_code_point(std::string_view& text);
inline constexpr char32_t kStrayByte = 0x110000;

inline void append_utf8(std::string& to, char32_t code) {
  constexpr std::array<char32_t, 4> kLead{0x00, 0xC0, 0xE0, 0xF0};
  std::size_t more = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  to += static_cast<char>(kLead[more] | (code >> (6 * more)));
  while (more-- > 0) to += static_cast<char>(0x80U | ((code >> (6 * more)) & 0x3FU));
}

/// Returns the character that a UTF-16 surrogate pair stands for, or 0 if this is no such pair.
constexpr char32_t joined_surrogates(char32_t high, char32_t low) {
  if (high < 0xD800 || high > 0xDBFF || low < 0xDC00 || low > 0xDFFF) return 0;
  return 0x10000 + ((high - 0xD800) << 10U) + (low - 0xDC00);
}

}  // namespace faultline
