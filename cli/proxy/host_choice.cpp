#include "cli/proxy/host_choice.hpp"

#include <algorithm>
#include <array>
#include <format>
#include <set>

#include "cli/proxy/url_options.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/base/url.hpp"

namespace faultline::cli::proxy {

namespace {

using enum HostChoice::Server;

/// One value of a parameter that chooses a kind of server.
struct ServerSpelling {
  std::string_view parameter;
  std::string_view value;
  HostChoice::Server server = any;
  bool takes_any_at_last = false;
};

constexpr std::string_view kLibpqServer = "target_session_attrs";
constexpr std::string_view kJdbcServer = "targetServerType";
constexpr std::string_view kLibpqOrder = "load_balance_hosts";

/// To JDBC, a primary is a server that allows writes.
constexpr std::array<ServerSpelling, 14> kServerSpellings{{
    {kLibpqServer, "any"},
    {kLibpqServer, "read-write", read_write},
    {kLibpqServer, "read-only", read_only},
    {kLibpqServer, "primary", primary},
    {kLibpqServer, "standby", standby},
    {kLibpqServer, "prefer-standby", standby, true},
    {kJdbcServer, "any"},
    {kJdbcServer, "primary", read_write},
    {kJdbcServer, "master", read_write},
    {kJdbcServer, "secondary", read_only},
    {kJdbcServer, "slave", read_only},
    {kJdbcServer, "preferPrimary", read_write, true},
    {kJdbcServer, "preferSecondary", read_only, true},
    {kJdbcServer, "preferSlave", read_only, true},
}};

/// Returns a word without the case and the separators in which drivers differ.
std::string letters_of(std::string_view word) {
  auto letters = lower(word);
  std::erase_if(letters, [](char letter) { return letter < 'a' || letter > 'z'; });
  return letters;
}

Error cannot_honour(std::string_view parameter, std::string_view advice) {
  return {ErrorCode::invalid,
          std::format("the proxy cannot honour this {}; {}", printable(parameter), advice)};
}

Status read_server(std::string_view parameter, const std::string& value, HostChoice& choice) {
  std::vector<std::string> known;
  for (const ServerSpelling& one : kServerSpellings) {
    if (one.parameter != parameter) continue;
    known.emplace_back(one.value);
    if (letters_of(one.value) != letters_of(value)) continue;
    const bool differs =
        one.server != choice.server || one.takes_any_at_last != choice.takes_any_at_last;
    if (differs && !choice.written.empty())
      return cannot_honour(parameter, "it contradicts " + choice.written + ", so remove one");
    choice.server = one.server;
    choice.takes_any_at_last = one.takes_any_at_last;
    choice.written = std::format("{}={}", parameter, one.value);
    return kDone;
  }
  return cannot_honour(parameter, "use " + listed(known, " or "));
}

Status read_order(std::string_view parameter, const std::string& value, HostChoice& choice) {
  const auto word = lower(value);
  choice.is_random = word == "random" || word == "true";
  if (choice.is_random || word == "disable" || word == "false") return kDone;
  return cannot_honour(parameter, "use load_balance_hosts=disable or random");
}

/// Returns whether the name of a parameter that we do not know looks like a choice among hosts.
bool may_choose_hosts(std::string_view letters) {
  constexpr std::array kParts{"targetserver", "targetsession", "loadbalanc", "topology"};
  return std::ranges::any_of(kParts, [&](const char* part) { return letters.contains(part); });
}

Status read_parameter(const std::string& name, const std::string& value, HostChoice& choice) {
  if (value.empty()) return kDone;
  const auto letters = letters_of(name);
  if (letters == letters_of(kLibpqServer)) return read_server(kLibpqServer, value, choice);
  if (letters == letters_of(kJdbcServer)) return read_server(kJdbcServer, value, choice);
  if (letters == letters_of(kLibpqOrder)) return read_order(name, value, choice);
  if (!may_choose_hosts(letters) || lower(value) == "false") return kDone;
  return cannot_honour(name, "choose among hosts with target_session_attrs and load_balance_hosts");
}

}  // namespace

Result<HostChoice> host_choice_of(const sql::ConnectionUrl& url) {
  auto parameters = url.written;
  const auto has = [&](std::string_view name) {
    return std::ranges::any_of(
        url.written, [&](const auto& one) { return letters_of(one.first) == letters_of(name); });
  };
  const auto take_from_variable = [&](std::string_view name) {
    parameters[std::string{name}] = option_of(url, std::string{name});
  };
  if (!has(kLibpqServer) && !has(kJdbcServer)) take_from_variable(kLibpqServer);
  if (!has(kLibpqOrder)) take_from_variable(kLibpqOrder);
  HostChoice choice;
  for (const auto& [name, value] : parameters) {
    if (const auto read = read_parameter(name, value, choice); !read) return read.error();
  }
  return choice;
}

Status check_repeated_hosts(std::string_view text) {
  if (sql::has_keywords(text) || !text.contains('?')) return kDone;
  const auto items = parse_query(text.substr(text.find('?') + 1), Plus::plus);
  if (!items) return kDone;
  std::set<std::string> hosts;
  for (const auto& item : *items) {
    if (item.name == "host") hosts.insert(item.value);
  }
  if (hosts.size() <= 1) return kDone;
  return cannot_honour("host", "write it once, as in host=a,b&port=5432,5433");
}

}  // namespace faultline::cli::proxy
