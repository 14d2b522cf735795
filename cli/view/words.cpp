#include "cli/view/words.hpp"

#include <algorithm>
#include <array>
#include <ctime>

namespace faultline::cli {

std::string clock_text(WallTime time) {
  const std::time_t seconds = to_ms(time) / 1000;
  std::tm local{};
  localtime_r(&seconds, &local);
  std::array<char, 16> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%H:%M:%S", &local)};
}

std::string target_name(std::optional<NodeId> id, const std::string& name) {
  return id ? node_name(*id) + " (" + name + ")" : name;
}

std::vector<std::string> split_commas(std::string_view text) {
  std::vector<std::string> parts;
  for (const auto part : split(text, ',')) {
    if (!part.empty()) parts.emplace_back(part);
  }
  return parts;
}

}  // namespace faultline::cli
