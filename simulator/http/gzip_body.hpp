#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace faultline::sim::http {

/// Holds the beginning of a page, which is the same in every answer and is compressed only once.
struct FixedText {
  std::string text;
  std::string deflated;  ///< The text as deflate blocks, which more blocks may follow.
  std::uint64_t checksum = 0;
};

[[nodiscard]] FixedText fixed_text(std::string text);
/// Returns one gzip member that holds `fixed` and then `rest`.
[[nodiscard]] std::string gzip_of(const FixedText& fixed, std::string_view rest);

}  // namespace faultline::sim::http
