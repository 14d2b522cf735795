#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "common/base/result.hpp"

namespace faultline::cli {

/// Who gave a setting. A later one wins over an earlier one.
enum class GivenBy : std::uint8_t { settings_file, variable, flag };

/// Holds what the settings file, the variables and the flags of `faultline` itself say. An
/// overruled value is kept, because a secret belongs to the address that it was given with. A key
/// is the name of a flag without its dashes, such as "exporter".
class Settings {
 public:
  struct Value {
    std::string text;
    GivenBy by = GivenBy::settings_file;
  };

  /// An empty text says nothing.
  void set(GivenBy by, const std::string& key, const std::string& text);
  /// Returns the value that wins among the sources up to `strongest`.
  [[nodiscard]] std::optional<Value> find(const std::string& key,
                                          GivenBy strongest = GivenBy::flag) const;
  /// Returns the text that wins, or else `fallback`.
  [[nodiscard]] std::string text(const std::string& key, const std::string& fallback = {}) const;

  [[nodiscard]] bool names_daemon() const { return find("exporter") || find("chaosd"); }
  [[nodiscard]] bool wants_json() const;

 private:
  std::map<std::string, std::map<GivenBy, std::string>> values_;
};

using Environment = std::function<std::optional<std::string>(const char*)>;

/// $XDG_CONFIG_HOME/faultline.yaml, else ~/.config/faultline.yaml; empty without a home.
[[nodiscard]] std::string settings_path(const Environment& environment);

/// Adds the variables and the settings file to `settings`; a file that does not exist says nothing.
/// Fails with `invalid`, the file and the line.
[[nodiscard]] Status read_settings(const Environment& environment, Settings& settings);

}  // namespace faultline::cli
