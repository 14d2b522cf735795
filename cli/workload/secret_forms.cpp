#include "cli/workload/secret_forms.hpp"

#include <algorithm>
#include <cctype>
#include <functional>
#include <set>
#include <string_view>

#include <spdlog/fmt/fmt.h>

#include "common/base/secret.hpp"
#include "common/base/text.hpp"

namespace faultline::cli::workload {

namespace {

bool is_of_word(char letter) {
  return std::isalnum(static_cast<unsigned char>(letter)) != 0 || letter == '_';
}

/// Returns whether the secret is so short and plain that other words and numbers contain it.
bool is_common(std::string_view secret) {
  constexpr std::size_t kCommonMax = 9;
  return secret.size() <= kCommonMax &&
         (secret.find_first_not_of("abcdefghijklmnopqrstuvwxyz") == secret.npos ||
          secret.find_first_not_of("0123456789") == secret.npos);
}

/// Returns whether a word can begin after `before`. It also can after %3A, \n and the flag -p.
bool ends_between_words(std::string_view before) {
  const auto back = [&](std::size_t count) {
    return count <= before.size() ? before[before.size() - count] : ' ';
  };
  return !is_of_word(back(1)) || back(2) == '\\' || back(3) == '%' ||
         (back(2) == '-' && !is_of_word(back(3)));
}

/// Returns the ways in which programs write one byte of a secret.
std::vector<std::string> spellings_of(char letter) {
  const std::string plain(1, letter);
  const auto code = static_cast<unsigned char>(letter);
  std::vector all{plain, fmt::format("%{:02x}", code), fmt::format("%{:02X}", code)};
  if (is_of_word(letter)) return all;
  all.insert(all.end(), {"\\" + plain, R"(\\\)" + plain, fmt::format("%25{:02X}", code),
                         fmt::format("\\x{:02x}", code), fmt::format("\\u{:04x}", code)});
  if (letter == ' ') all.emplace_back("+");
  if (letter == '\'') all.insert(all.end(), {"''", R"('\'')", R"('"'"')"});
  return all;
}

/// Returns the length of the longest spelling of a secret with which `text` begins, or 0.
std::size_t length_at(std::string_view text, const std::vector<std::vector<std::string>>& secret) {
  std::set<std::size_t> ends{0};
  for (const auto& spellings : secret) {
    for (const auto end : std::exchange(ends, {})) {
      for (const auto& one : spellings) {
        if (text.substr(end).starts_with(one)) ends.insert(end + one.size());
      }
    }
    if (ends.empty()) return 0;
  }
  return *ends.rbegin();
}

}  // namespace

std::string without_forms_of(std::vector<std::string> secrets, std::string text) {
  std::erase(secrets, "");
  // The longest comes first, because it may contain another.
  std::ranges::sort(secrets, std::greater{}, &std::string::size);
  for (const auto& secret : secrets) {
    std::vector<std::vector<std::string>> spelled;
    for (const char letter : secret) spelled.push_back(spellings_of(letter));
    for (std::size_t at = 0; at < text.size(); ++at) {
      const std::string_view all{text};
      if (all[at] != secret.front() && all[at] != '%' && all[at] != '\\' && all[at] != '+')
        continue;
      const auto size = length_at(all.substr(at), spelled);
      const bool is_word = ends_between_words(all.substr(0, at)) && !is_of_word(text[at + size]);
      const bool is_hidden = at > 0 && all.substr(at - 1).starts_with(Secret::kShown);
      if (size == 0 || (is_common(secret) && (!is_word || is_hidden))) continue;
      text.replace(at, size, Secret::kShown);
      at += Secret::kShown.size() - 1;
    }
  }
  return text;
}

}  // namespace faultline::cli::workload
