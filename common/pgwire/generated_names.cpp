#include "common/pgwire/generated_names.hpp"

#include <fnmatch.h>

#include "common/base/text.hpp"

namespace faultline::pg {

GeneratedNames::GeneratedNames(std::string_view list) {
  for (const auto one : split(list, ',')) {
    if (one.starts_with('!')) {
      exceptions_.insert(lower(one.substr(1)));
    } else if (!one.empty()) {
      patterns_.push_back(lower(one));
    }
  }
}

std::string_view GeneratedNames::pattern_of(const std::string& name) const {
  if (exceptions_.contains(name)) return {};
  for (const auto& pattern : patterns_) {
    if (::fnmatch(pattern.c_str(), name.c_str(), 0) == 0) return pattern;
  }
  return {};
}

std::string GeneratedNames::masked(std::string_view label) const {
  auto end = label.find(' ');
  std::string text{label.substr(0, end)};
  while (end < label.size()) {
    text += label[end];
    const auto begin = end + 1;
    end = label.find_first_of(" .", begin);
    const auto name = label.substr(begin, end - begin);
    const auto pattern = pattern_of(lower(name));
    text += pattern.empty() ? name : pattern;
  }
  return text;
}

}  // namespace faultline::pg
