#pragma once

#include <string>
#include <string_view>

namespace faultline::chaos {

/// SHA-256 in lower-case hex, 64 digits. Any thread.
[[nodiscard]] std::string sha256_hex(std::string_view text);

/// Its first half, which names a plan that a user accepts.
[[nodiscard]] inline std::string short_hash(std::string_view text) {
  return sha256_hex(text).substr(0, 32);
}

}  // namespace faultline::chaos
