#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/text.hpp"

namespace faultline::chaos {

/// The whole text as a number of 0 or more; empty if it is anything else.
inline std::optional<std::int64_t> whole_number(std::string_view text) {
  const auto value = parse_integer(text);
  return value && *value >= 0 ? value : std::nullopt;
}

/// Why a fault is not possible, with what makes it so.
inline std::string needs_containers(const std::string& why) {
  return why + "; use --runtime docker for chaosd, or `faultline up --containers`";
}

/// Numbers as one word: "0/9437184/-1".
template <std::size_t N>
std::string joined(const std::array<std::int64_t, N>& numbers) {
  std::string text;
  for (const auto number : numbers) text += (text.empty() ? "" : "/") + std::to_string(number);
  return text;
}

/// Back; empty if it is not N numbers of at least `least`.
template <std::size_t N>
std::optional<std::array<std::int64_t, N>> read_numbers(std::string_view text, char separator = '/',
                                                        std::int64_t least = 0) {
  const auto parts = split(text, separator);
  std::array<std::int64_t, N> numbers{};
  if (parts.size() != N) return std::nullopt;
  for (std::size_t i = 0; i < N; ++i) {
    const auto number = parse_integer(parts[i]);
    if (!number || *number < least) return std::nullopt;
    numbers[i] = *number;
  }
  return numbers;
}

}  // namespace faultline::chaos
