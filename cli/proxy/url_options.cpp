#include "cli/proxy/url_options.hpp"

#include <format>

#include <unistd.h>

#include "cli/launch/folders.hpp"
#include "cli/proxy/host_choice.hpp"
#include "common/base/text.hpp"

namespace faultline::cli::proxy {

std::vector<Host> hosts_of(const sql::ConnectionUrl& url) {
  const auto list = option_of(url, "hostaddr");
  auto numbers = split(list, ',');
  numbers.resize(url.addresses.size());
  std::vector<Host> all;
  all.reserve(url.addresses.size());
  for (const auto& address : url.addresses)
    all.emplace_back(address, std::string{numbers[all.size()]});
  return all;
}

std::string option_of(const sql::ConnectionUrl& url, const std::string& name) {
  if (url.written.contains(name)) return url.written.at(name);
  auto variable = "pg" + name;
  std::erase(variable, '_');
  std::ranges::transform(variable, variable.begin(), ::toupper);
  return launch::own_variable(variable.c_str()).value_or("");
}

Status check_options(const sql::ConnectionUrl& url) {
  const std::map<std::string, std::vector<std::string>> honoured{
      {"require_auth", {"password", "md5", "scram-sha-256", "none", "gss", "sspi", "oauth"}},
      {"sslnegotiation", {"postgres", "direct"}},
      {"sslcertmode", {"disable", "allow", "require"}},
      {"gssencmode", {"disable", "prefer"}},
      {"min_protocol_version", {"3.0"}},
      {"requirepeer", {}},
      {"oauth_issuer", {}},
      {"scram_client_key", {}}};
  for (const auto& [name, values] : honoured) {
    const auto given = option_of(url, name);
    const auto items =
        name == "require_auth" ? split(given, ',') : std::vector{std::string_view{given}};
    const std::string sign = name == "require_auth" && given.starts_with('!') ? "!" : "";
    if (given.empty() || std::ranges::all_of(items, [&](std::string_view item) {
          return item.starts_with(sign) && std::ranges::contains(values, item.substr(sign.size()));
        }))
      continue;
    return Error{ErrorCode::invalid,
                 std::format("the proxy cannot honour this {}; {}", name,
                             values.empty() ? "remove it" : "use " + listed(values, " or "))};
  }
  const auto choice = host_choice_of(url);
  return choice ? Status{kDone} : choice.error();
}

std::string libpq_roots() {
  const auto usual = launch::own_variable("HOME").value_or("") + "/.postgresql/root.crt";
  return launch::own_variable("PGSSLROOTCERT")
      .value_or(::access(usual.c_str(), F_OK) == 0 ? usual : "");
}

bool allows(std::string_view require_auth, const std::string& method) {
  const auto listed = split(require_auth, ',');
  return require_auth.starts_with('!')
             ? !std::ranges::contains(listed, '!' + method)
             : require_auth.empty() || std::ranges::contains(listed, method);
}

}  // namespace faultline::cli::proxy
