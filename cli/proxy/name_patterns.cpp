#include "cli/proxy/name_patterns.hpp"

#include <algorithm>

#include "common/base/text.hpp"

namespace faultline::cli::proxy {

using pg::Names;

namespace {

/// Returns a name with a star in place of the parts between underscores that may vary.
std::string name_pattern(const std::string& name, const Names& steady_parts) {
  std::size_t begin = name.size();
  std::size_t end = 0;
  std::size_t at = 0;
  for (const auto part : split(name, '_')) {
    if (!steady_parts.contains(std::string{part})) {
      begin = std::min(begin, at);
      end = at + part.size();
    }
    at += part.size() + 1;
  }
  return end == 0 ? "*" : name.substr(0, begin) + "*" + name.substr(end);
}

/// Returns the parts of names that all runs have, and that consist of letters.
Names steady_parts_of(const std::array<Names, 3>& runs) {
  std::array<Names, 3> parts;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    for (const auto& name : runs.at(i)) {
      for (const auto part : split(name, '_')) parts.at(i).emplace(part);
    }
  }
  std::erase_if(parts[0], [&](const std::string& part) {
    return !parts[1].contains(part) || !parts[2].contains(part) ||
           std::ranges::any_of(part, [](char letter) { return letter < 'a' || letter > 'z'; });
  });
  return parts[0];
}

}  // namespace

std::string learn_name_patterns(const std::array<Names, 3>& runs) {
  const auto is_new = [&](const std::string& name) {
    return std::ranges::count_if(runs, [&](const Names& run) { return run.contains(name); }) == 1;
  };
  if (std::ranges::none_of(runs[1], is_new) || std::ranges::none_of(runs[2], is_new)) return {};
  const auto steady_parts = steady_parts_of(runs);
  Names later = runs[1];
  later.insert(runs[2].begin(), runs[2].end());
  Names patterns;
  for (const auto& name : later) {
    if (is_new(name)) patterns.insert(name_pattern(name, steady_parts));
  }
  std::string list;
  for (const auto& pattern : patterns) add_item(list, ",", pattern);
  const pg::GeneratedNames found{list};
  for (const auto& name : later) {
    if (!is_new(name) && !found.pattern_of(name).empty() && !name.contains(","))
      list += ",!" + name;
  }
  return list;
}

}  // namespace faultline::cli::proxy
