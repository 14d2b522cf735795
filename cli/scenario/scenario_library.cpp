#include "cli/scenario/scenario_library.hpp"

#include <algorithm>
#include <filesystem>

#include "cli/view/words.hpp"

namespace faultline::cli {

Result<std::vector<ShippedScenario>> shipped_scenarios(const Installation& installation) {
  const auto folder = installation.shared("scenarios");
  if (!folder) return folder.error();
  std::vector<ShippedScenario> all;
  std::error_code problem;
  for (const auto& entry : std::filesystem::directory_iterator{*folder, problem}) {
    const auto& path = entry.path();
    if (path.extension() == ".yaml") all.push_back({path.stem().string(), path.string()});
  }
  if (problem) {
    return Error{ErrorCode::unavailable, "cannot read " + *folder + ": " + problem.message()};
  }
  std::ranges::sort(all, {}, &ShippedScenario::name);
  return all;
}

Result<std::string> scenario_path(const std::string& word, const Installation& installation) {
  std::error_code ignored;
  const bool exists = std::filesystem::exists(word, ignored);
  if (contains(word, "/") || (exists && !std::filesystem::is_directory(word, ignored))) return word;
  const auto shipped = shipped_scenarios(installation);
  std::vector<std::string> names;
  for (const auto& one : shipped ? *shipped : std::vector<ShippedScenario>{}) {
    if (word == one.name || word == one.name + ".yaml") return one.path;
    names.push_back(one.name);
  }
  if (exists || contains(word, ".")) return word;
  const std::string unknown = "there is no file and no shipped scenario named \"" + word + "\"";
  if (!shipped) return Error{ErrorCode::invalid, unknown + "; " + shipped.error().message};
  return Error{ErrorCode::invalid,
               unknown + suggestion(word, names) + "; `faultline scenarios` lists them"};
}

}  // namespace faultline::cli
