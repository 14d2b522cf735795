#pragma once

#include <map>
#include <string>
#include <string_view>

#include "common/base/text.hpp"

namespace faultline {

/// Returns a row of a table of words, with each {mark} replaced by `value_of(mark)`. A value is
/// never searched for marks, so a user's text stays text.
[[nodiscard]] std::string fill_marks(std::string_view words, const auto& value_of) {
  std::string text;
  for (auto open = words.find('{'); open != std::string_view::npos; open = words.find('{')) {
    const auto close = words.find('}');
    text += words.substr(0, open);
    text += value_of(words.substr(open + 1, close - open - 1));
    words.remove_prefix(close + 1);
  }
  return std::string{trimmed(text += words)};
}

/// Returns the singular or the plural of a mark such as "is|are".
[[nodiscard]] inline std::string one_or_many(std::string_view mark, bool is_one) {
  const auto bar = mark.find('|');
  return std::string{is_one ? mark.substr(0, bar) : mark.substr(bar + 1)};
}

using Marks = std::map<std::string_view, std::string>;

/// Returns the words with these values for their marks. Any other mark is one such as {is|are}.
[[nodiscard]] inline std::string worded(std::string_view words, bool is_one, const Marks& values) {
  return fill_marks(words, [&](std::string_view mark) {
    return values.contains(mark) ? values.at(mark) : one_or_many(mark, is_one);
  });
}

}  // namespace faultline
