#include "cli/program/settings.hpp"

#include <algorithm>
#include <filesystem>
#include <ranges>
#include <vector>

#include "cli/view/words.hpp"
#include "common/base/text.hpp"
#include "common/config/options.hpp"
#include "common/input/yaml.hpp"

namespace faultline::cli {

namespace {

const std::vector<std::string>& keys_of_file() {
  static const std::vector<std::string> kKeys{"exporter",      "chaosd",
                                              "exporter-user", "exporter-password-file",
                                              "chaosd-user",   "chaosd-password-file",
                                              "cert-file",     "key-file",
                                              "token-file",    "exporter-token-file",
                                              "ca-file",       "output"};
  return kKeys;
}

std::string wrong_in(const std::string& key, const input::Yaml& value) {
  if (std::ranges::contains(keys_of_file(), key))
    return value.is_text() ? "" : key + " must be one text";
  const auto close = suggestion(key, keys_of_file());
  return "unknown key " + input::shown_key(key) +
         (close.empty() ? "; the keys are " + listed(keys_of_file()) : close);
}

Status read_settings_file(const std::string& path, Settings& settings) {
  std::error_code ignored;
  if (path.empty() || !std::filesystem::exists(path, ignored)) return kDone;
  const auto wrong = [&](int line, const std::string& what) {
    return Error{ErrorCode::invalid, path + ":" + std::to_string(line) + ": " + what};
  };
  const auto root = input::read_yaml(path);
  if (!root) return Error{ErrorCode::invalid, path + ": " + root.error().message};
  if (root->is_null()) return kDone;
  if (!root->is_map()) return wrong(root->line(), "use lines such as exporter: URL");
  for (const auto& [key, value] : root->entries()) {
    if (const auto what = wrong_in(key.text(), value); !what.empty())
      return wrong(key.line(), what);
    // Without it, a command would go to whichever cluster is the default.
    if (value.text().empty() && (key.text() == "exporter" || key.text() == "chaosd"))
      return wrong(key.line(), key.text() + " is given but empty");
    settings.set(GivenBy::settings_file, key.text(), value.text());
  }
  return kDone;
}

}  // namespace

void Settings::set(GivenBy by, const std::string& key, const std::string& text) {
  if (!text.empty()) values_[key][by] = text;
}

std::optional<Settings::Value> Settings::find(const std::string& key, GivenBy strongest) const {
  if (!values_.contains(key)) return std::nullopt;
  for (const auto& [by, text] : values_.at(key) | std::views::reverse) {
    if (by <= strongest) return Value{text, by};
  }
  return std::nullopt;
}

std::string Settings::text(const std::string& key, const std::string& fallback) const {
  return find(key).value_or(Value{fallback}).text;
}

bool Settings::wants_json() const { return lower(text("output")) == "json"; }

std::string settings_path(const Environment& environment) {
  if (const auto folder = environment("XDG_CONFIG_HOME"); folder && !folder->empty()) {
    return *folder + "/faultline.yaml";
  }
  const auto home = environment("HOME");
  return home && !home->empty() ? *home + "/.config/faultline.yaml" : "";
}

Status read_settings(const Environment& environment, Settings& settings) {
  auto keys = keys_of_file();
  keys.insert(keys.end(), {"exporter-password", "chaosd-password"});  // Only variables have them.
  for (const auto& key : keys) {
    const auto variable = config::Options::environment_name(key);
    settings.set(GivenBy::variable, key, environment(variable.c_str()).value_or(""));
  }
  return read_settings_file(settings_path(environment), settings);
}

}  // namespace faultline::cli
