#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace faultline::sim::sql {

/// The variables of one session. Not thread-safe: a session is one thread.
class Settings {
 public:
  /// `version` is the value of crdb_version.
  Settings(std::string user, std::string database, std::string version);
  /// Adds a variable that only some releases have.
  void add(const std::string& name, std::string value) { values_[name] = std::move(value); }

  /// Nothing: there is no such variable.
  [[nodiscard]] std::optional<std::string> get(std::string_view name) const;
  /// Throws Failure: 42704 unknown, 55P02 read-only, 22007 invalid duration.
  void set(const std::string& name, const std::string& value);
  /// From the startup message. Unknown names and invalid values are ignored, as by the server.
  void set_at_startup(const std::string& name, const std::string& value);

  [[nodiscard]] std::string database() const { return values_.at("database"); }
  [[nodiscard]] std::string user() const { return values_.at("session_authorization"); }
  [[nodiscard]] std::optional<std::chrono::milliseconds> statement_timeout() const;

 private:
  std::map<std::string, std::string, std::less<>> values_;
};

}  // namespace faultline::sim::sql
