#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "common/base/result.hpp"
#include "common/net/http_service.hpp"

namespace faultline::cli {

/// Who gave a setting. A later one wins over an earlier one.
enum class GivenBy : std::uint8_t { settings_file, variable, flag };

/// For basic authentication, at a daemon or at the proxy before it.
struct LoginSettings {
  std::string user;
  std::string password_file;
  std::string password;  ///< From a variable.
};

/// What every command needs to know. Flags win over the environment, both over the settings file.
struct Settings {
  std::string exporter = "http://localhost:8088";
  std::string chaosd = "http://localhost:8088";
  LoginSettings exporter_login;
  LoginSettings chaosd_login;
  std::string token_file;  ///< chaosd's.
  std::string exporter_token_file;
  std::string ca_file = net::kSystemCaFile;
  std::string cert_file;
  std::string key_file;
  std::string output = "text";
  bool file_names_daemon = false;  ///< The settings file has `exporter` or `chaosd`.
  bool file_names_exporter = false;
  std::map<std::string, GivenBy>
      given;  ///< By flag, as "--exporter"; those that are not the file's.

  [[nodiscard]] GivenBy given_by(const std::string& flag) const {
    const auto found = given.find(flag);
    return found == given.end() ? GivenBy::settings_file : found->second;
  }
};

/// $XDG_CONFIG_HOME/faultline.yaml, else ~/.config/faultline.yaml; empty without a home.
[[nodiscard]] std::string settings_path(
    const std::function<std::optional<std::string>(const char*)>& environment);

/// Puts what the file says over `settings`; a file that does not exist says nothing. Fails with
/// `invalid`, the file and the line.
[[nodiscard]] Status read_settings(const std::string& path, Settings& settings);

}  // namespace faultline::cli
