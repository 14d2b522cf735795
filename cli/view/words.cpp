#include "cli/view/words.hpp"

#include <algorithm>
#include <array>
#include <ctime>

namespace faultline::cli {

std::string duration_text(milliseconds duration) {
  const auto seconds = std::max<std::int64_t>(0, (duration.count() + 500) / 1000);
  const auto with_rest = [](std::int64_t whole, const char* unit, std::int64_t rest,
                            const char* smaller) {
    return std::to_string(whole) + unit + (rest > 0 ? " " + std::to_string(rest) + smaller : "");
  };
  if (seconds < 60) return std::to_string(seconds) + " s";
  if (seconds < 3600) return with_rest(seconds / 60, " min", seconds % 60, " s");
  return with_rest(seconds / 3600, " h", seconds % 3600 / 60, " min");
}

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
