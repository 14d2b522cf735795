#include "simulator/sql/settings.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "common/base/text.hpp"
#include "simulator/sql/failure.hpp"
#include "simulator/sql/real_server.hpp"

namespace faultline::sim::sql {
namespace {

// What clients read or set when they connect. Only database, statement_timeout,
// transaction_read_only, allow_unsafe_internals and multiple_active_portals_enabled change what the
// simulator does.
const std::map<std::string, std::string, std::less<>>& initial_values() {
  static const std::map<std::string, std::string, std::less<>> kValues{
      {"application_name", ""},
      {"client_encoding", "UTF8"},
      {"client_min_messages", "notice"},
      {"datestyle", "ISO, MDY"},
      {"default_transaction_isolation", "serializable"},
      {"default_transaction_read_only", "off"},
      {"extra_float_digits", "0"},
      {"integer_datetimes", "on"},
      {"intervalstyle", "postgres"},
      {"is_superuser", "off"},
      {"multiple_active_portals_enabled", "off"},
      {"search_path", "\"$user\", public"},
      {"server_encoding", "UTF8"},
      {"server_version", "13.0.0"},
      {"standard_conforming_strings", "on"},
      {"statement_timeout", "0"},
      {"timezone", "UTC"},
      {"transaction_isolation", "serializable"},
      {"transaction_read_only", "off"}};
  return kValues;
}

constexpr std::array<std::string_view, 7> kReadOnly{
    "crdb_version",   "integer_datetimes",     "is_superuser",        "server_encoding",
    "server_version", "session_authorization", "virtual_cluster_name"};

// "2s", "1500ms" and "1500" are kept in milliseconds, as SHOW prints them.
std::string milliseconds(const std::string& name, const std::string& value) {
  std::int64_t count = 0;
  const char* end = value.data() + value.size();
  const auto [unit, problem] = std::from_chars(value.data(), end, count);
  const std::string_view rest(unit, end);
  if (problem == std::errc{} && count >= 0) {
    if (rest.empty() || rest == "ms") return std::to_string(count);
    if (rest == "s" && count < 1'000'000'000) return std::to_string(count * 1000);
  }
  throw failure("22007",
                "invalid value for parameter \"" + name + "\": \"" + value +
                    "\": could not parse \"" + value +
                    "\" as type interval: interval: missing number at position "
                    "0: \"" +
                    value + "\"",
                "interval.go", 79, "consumeNum");
}

std::string normalized(const std::string& name, const std::string& value) {
  if (name == "statement_timeout") return milliseconds(name, value);
  // A server upgrades the weaker levels unless they are enabled.
  if (name.ends_with("transaction_isolation")) return "serializable";
  if (name == "allow_unsafe_internals" || name.ends_with("transaction_read_only") ||
      name == "multiple_active_portals_enabled") {
    const std::string word = lower(value);
    return word == "true" || word == "on" || word == "yes" || word == "1" ? "on" : "off";
  }
  return value;
}

}  // namespace

Settings::Settings(std::string user, std::string database, std::string version)
    : values_(initial_values()) {
  values_["session_authorization"] = std::move(user);
  values_["database"] = std::move(database);
  values_["crdb_version"] = std::move(version);
}

std::optional<std::string> Settings::get(std::string_view name) const {
  const auto found = values_.find(name);
  return found == values_.end() ? std::nullopt : std::optional(found->second);
}

void Settings::set(const std::string& name, const std::string& value) {
  if (!values_.contains(name)) {
    if (real_server_has(NameKind::variable, name)) throw unsupported("SET " + name);
    throw with_subset_hint(failure("42704", "unrecognized configuration parameter \"" + name + "\"",
                                   "vars.go", 2166, "getSessionVar"));
  }
  if (std::ranges::count(kReadOnly, name) > 0) {
    throw failure("55P02", "parameter \"" + name + "\" cannot be changed");
  }
  values_[name] = normalized(name, value);
}

void Settings::set_at_startup(const std::string& name, const std::string& value) {
  try {
    set(lower(name), value);
  } catch (const Failure&) {  // The login goes on.
  }
}

std::optional<std::chrono::milliseconds> Settings::statement_timeout() const {
  const std::string& text = values_.at("statement_timeout");
  std::int64_t count = 0;
  (void)std::from_chars(text.data(), text.data() + text.size(), count);
  if (count <= 0) return std::nullopt;
  return std::chrono::milliseconds(count);
}

}  // namespace faultline::sim::sql
