#pragma once

#include <algorithm>
#include <cctype>
#include <string>
#include <string_view>

namespace faultline {

/// Returns `word` so that a shell takes it as one argument. It is quoted only if it must be.
inline std::string shell_word(std::string_view word) {
  const auto is_plain = [](unsigned char letter) {
    return std::isalnum(letter) != 0 ||
           std::string_view{"_-./=:@,+"}.contains(static_cast<char>(letter));
  };
  if (!word.empty() && std::ranges::all_of(word, is_plain)) return std::string{word};
  std::string quoted = "'";
  for (const char letter : word) quoted += letter == '\'' ? "'\\''" : std::string(1, letter);
  return quoted + "'";
}

}  // namespace faultline
