#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "common/base/printable.hpp"

namespace faultline::testing_files {

/// Converts UTF-8 to UTF-16 (`width` 2) or UTF-32 (4). It keeps a byte order mark, but adds none.
inline std::string saved_wide(std::string_view text, std::size_t width, bool is_big_endian) {
  std::string out;
  const auto put = [&](char32_t unit) {
    for (std::size_t i = 0; i < width; ++i) {
      out += static_cast<char>(unit >> (8 * (is_big_endian ? width - 1 - i : i)));
    }
  };
  while (!text.empty()) {
    const char32_t code = take_code_point(text);
    const bool has_halves = width == 2 && code > 0xFFFF;
    if (has_halves) put(0xD800 + ((code - 0x10000) >> 10U));
    put(has_halves ? 0xDC00 + (code & 0x3FFU) : code);
  }
  return out;
}

}  // namespace faultline::testing_files
