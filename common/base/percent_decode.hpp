#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/number.hpp"

namespace faultline {

/// Decodes one part of a URL. Returns nullopt if a % is not followed by two hexadecimal digits.
inline std::optional<std::string> percent_decoded(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    if (text.front() != '%') {
      out += text.front();
      text.remove_prefix(1);
      continue;
    }
    const auto byte = parse_integer<unsigned char>(text.substr(1, 2), 16);
    if (text.size() < 3 || !byte) return std::nullopt;
    out += static_cast<char>(*byte);
    text.remove_prefix(3);
  }
  return out;
}

}  // namespace faultline
