#include "exporter/config/targets_file.hpp"

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <vector>

#include "common/base/text.hpp"
#include "common/input/text.hpp"
#include "common/input/yaml.hpp"

namespace faultline::exporter {

namespace {

constexpr std::size_t kNameMax = 64;

Error refuse(const input::Yaml& node, const std::string& what) {
  return {ErrorCode::invalid, "line " + std::to_string(node.line()) + ": " + what};
}

/// It stands in URLs, in log lines and as Prometheus' label.
bool is_name(const std::string& text) {
  return !text.empty() && text.size() <= kNameMax &&
         std::all_of(text.begin(), text.end(), [](char c) {
           return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                  std::string_view{"-_."}.find(c) != std::string_view::npos;
         });
}

std::string known_keys() {
  std::string text;
  for (const auto& flag : cluster_flags()) add_item(text, ", ", flag.name);
  return text;
}

/// Of any other flag only the last value would count.
bool takes_list(const std::string& key) {
  return key == "cockroach.sql" || key == "cockroach.http" || key == "cockroach.setting";
}

/// One target, as the flags that would say the same.
Result<std::vector<std::string>> to_flags(const input::Yaml& map,
                                          const std::filesystem::path& folder) {
  std::vector<std::string> flags;
  for (const auto& item : map.entries()) {
    const auto& key = item.first.text();
    const auto flag = std::ranges::find(cluster_flags(), key, &ClusterFlag::name);
    if (flag == cluster_flags().end())
      return refuse(item.first, input::shown_key(key) + " is unknown; use " + known_keys());
    const auto values = item.second.is_list() ? item.second.items() : std::vector{item.second};
    if (!std::ranges::all_of(values, &input::Yaml::is_text)) {
      return refuse(item.first, key + " must be a text or a list of texts");
    }
    if (values.size() > 1 && !takes_list(key)) {
      return refuse(item.first, key + " takes one value, not a list");
    }
    for (const auto& value : values) {
      const auto text = flag->is_path ? input::path_from(folder, value.text()) : value.text();
      flags.push_back("--" + key + "=" + text);
    }
  }
  if (!map["cockroach.sql"] && !map["url"]) {
    return refuse(map, "cockroach.sql is missing; use host:port, as n1:26257, or a url");
  }
  return flags;
}

Result<ClusterConfig> read_target(const input::Yaml& map, const std::filesystem::path& folder) {
  if (!map.is_map()) return refuse(map, "must be a map with at least cockroach.sql");
  const auto flags = to_flags(map, folder);
  if (!flags) return flags.error();
  ClusterConfig config;
  config.given.folder = folder.string();
  // The very checks of the flags; the environment is the main cluster's.
  config::Options options{"target", ""};
  add_cluster_flags(options, config);
  const auto outcome =
      options.read(*flags, [](const std::string&) { return std::optional<std::string>{}; });
  if (outcome.exit_code) return refuse(map, outcome.error);
  if (const auto status = complete(config, options); !status) {
    return refuse(map, status.error().message);
  }
  return config;
}

Result<TargetConfigs> read_targets(const input::Yaml& root, const std::filesystem::path& folder) {
  const auto invalid = [](const std::string& what) { return Error{ErrorCode::invalid, what}; };
  const std::string single = "must be a map with the single key targets";
  for (const auto& [key, value] : root.entries()) {
    if (key.text() == "targets") continue;
    return refuse(key, "the file " + single + "; indent or remove " + input::shown_key(key.text()));
  }
  if (!root["targets"]) return invalid(single);
  const auto map = root["targets"];
  if (!map.is_map() || map.entries().empty()) {
    return invalid(
        "targets must be a map of names to maps, such as staging: {cockroach.sql: n1:26257}");
  }
  if (map.entries().size() > kTargetsMax) {
    return invalid("there are " + std::to_string(map.entries().size()) + " targets; use " +
                   std::to_string(kTargetsMax) + " at most, and another exporter for the rest");
  }
  TargetConfigs configs;
  for (const auto& item : map.entries()) {
    const auto& name = item.first.text();
    if (!is_name(name)) {
      return refuse(item.first, "\"" + input::shown_key(name) +
                                    "\" cannot be a name; use up to 64 letters, digits, dots, "
                                    "dashes and underscores");
    }
    auto config = read_target(item.second, folder);
    if (!config) return invalid("target " + name + ", " + config.error().message);
    configs.emplace(name, std::move(config).value());
  }
  return configs;
}

}  // namespace

Result<TargetConfigs> read_targets_file(const std::string& path) {
  return input::read_yaml_file("--targets.file", path, read_targets);
}

}  // namespace faultline::exporter
