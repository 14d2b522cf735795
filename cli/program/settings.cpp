#include "cli/program/settings.hpp"

#include <filesystem>
#include <utility>
#include <vector>

#include "cli/view/words.hpp"
#include "common/input/yaml.hpp"

namespace faultline::cli {

namespace {

using Keys = std::vector<std::pair<std::string, std::string*>>;

std::string wrong_in(const input::Yaml& key, const input::Yaml& value, const Keys& keys) {
  std::vector<std::string> names;
  for (const auto& [name, place] : keys) {
    names.push_back(name);
    if (name != key.text()) continue;
    if (!value.is_text()) return name + " must be one text";
    *place = value.text();
    return "";
  }
  const auto close = suggestion(key.text(), names);
  return "unknown key " + input::shown_key(key.text()) +
         (close.empty() ? "; the keys are " + listed(names) : close);
}

}  // namespace

std::string settings_path(
    const std::function<std::optional<std::string>(const char*)>& environment) {
  if (const auto folder = environment("XDG_CONFIG_HOME"); folder && !folder->empty()) {
    return *folder + "/faultline.yaml";
  }
  const auto home = environment("HOME");
  return home && !home->empty() ? *home + "/.config/faultline.yaml" : "";
}

Status read_settings(const std::string& path, Settings& settings) {
  std::error_code ignored;
  if (path.empty() || !std::filesystem::exists(path, ignored)) return kDone;
  const auto wrong = [&](int line, const std::string& what) {
    return Error{ErrorCode::invalid, path + ":" + std::to_string(line) + ": " + what};
  };
  const Keys keys{{"exporter", &settings.exporter},
                  {"chaosd", &settings.chaosd},
                  {"exporter-user", &settings.exporter_login.user},
                  {"exporter-password-file", &settings.exporter_login.password_file},
                  {"chaosd-user", &settings.chaosd_login.user},
                  {"chaosd-password-file", &settings.chaosd_login.password_file},
                  {"cert-file", &settings.cert_file},
                  {"key-file", &settings.key_file},
                  {"token-file", &settings.token_file},
                  {"exporter-token-file", &settings.exporter_token_file},
                  {"ca-file", &settings.ca_file},
                  {"output", &settings.output}};
  const auto root = input::read_yaml(path);
  if (!root) return Error{ErrorCode::invalid, path + ": " + root.error().message};
  if (root->is_null()) return kDone;
  if (!root->is_map()) return wrong(root->line(), "use lines such as exporter: URL");
  for (const auto& [key, value] : root->entries()) {
    const auto what = wrong_in(key, value, keys);
    if (!what.empty()) return wrong(key.line(), what);
    if (key.text() == "exporter" || key.text() == "chaosd") settings.file_names_daemon = true;
    if (key.text() == "exporter") settings.file_names_exporter = true;
  }
  return kDone;
}

}  // namespace faultline::cli
