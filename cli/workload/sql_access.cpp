#include "cli/workload/sql_access.hpp"

#include <algorithm>
#include <filesystem>

#include "common/base/text.hpp"
#include "common/base/url.hpp"
#include "common/cluster/membership.hpp"
#include "common/net/address_book.hpp"
#include "common/net/names_file.hpp"

namespace faultline::cli::workload {

namespace {

/// Replaces a container's name by its IP address, because other programs cannot resolve the name.
std::string address_for_commands(const std::string& address) {
  const auto to = net::parse_endpoint(address);
  const auto numeric = to ? net::address_in_names_file(to->host).value_or("") : "";
  if (numeric.empty()) return address;
  return (numeric.contains(":") ? "[" + numeric + "]" : numeric) + ":" + to->port;
}

/// Returns the query part of the SQL URL. Paths are absolute, as commands run in another folder.
std::string query_for_commands(const sql::Login& login) {
  sql::Parameters all = login.tls;
  all["sslmode"] = login.sslmode();
  if (login.sslmode() != "disable") {
    if (!login.certs_dir.empty()) all.try_emplace("sslrootcert", login.certs_dir + "/ca.crt");
    if (const auto client = sql::client_certificate(login)) {
      all["sslcert"] = client->certificate;
      all["sslkey"] = client->key;
    }
  }
  if (!login.key_password.empty()) all["sslpassword"] = login.key_password.reveal();
  if (!login.options.empty()) all["options"] = login.options;
  std::string query;
  for (auto& [name, value] : all) {
    std::error_code ignored;
    const bool is_file = name == "sslrootcert" || name == "sslcert" || name == "sslkey";
    if (is_file && value != "system") value = std::filesystem::absolute(value, ignored);
    query += (query.empty() ? "?" : "&") + name + "=" + percent_encoded(value);
  }
  return query;
}

}  // namespace

void SqlAccess::find_nodes(const ClusterSnapshot& state) {
  found.clear();
  for (const bool up : {true, false}) {
    for (const auto& node : state.nodes) {
      if (node.up.value_or(false) != up) continue;
      if (!is_member(node)) continue;
      const auto address = node.sql_dial_address.value_or(node.sql_address);
      if (net::parse_endpoint(address)) found.push_back(address);
    }
  }
}

std::vector<std::string> SqlAccess::addresses() const {
  auto all = given;
  for (const auto& address : found) {
    if (std::ranges::count(all, address) == 0) all.push_back(address);
  }
  return all;
}

std::map<std::string, std::string> SqlAccess::variables() const {
  const auto password = login.password.current().reveal();
  const std::string front = "postgresql://" + percent_encoded(login.user) +
                            (password.empty() ? "" : ":" + percent_encoded(password)) + "@";
  const std::string back = "/" + percent_encoded(database) + query_for_commands(login);
  std::string hosts;
  std::string urls;
  for (const auto& one : given.empty() ? found : given) {
    const auto address = address_for_commands(one);
    add_item(hosts, ",", address);
    urls.append(urls.empty() ? "" : " ").append(front).append(address).append(back);
  }
  const auto first = urls.substr(0, urls.find(' '));
  std::map<std::string, std::string> all{{"FAULTLINE_SQL_ADDRESSES", hosts},
                                         {"FAULTLINE_DATABASE_URL", first},
                                         {"FAULTLINE_SQL_URL", front + hosts + back},
                                         {"FAULTLINE_SQL_URLS", urls}};
  if (overrules_url) all["COCKROACH_URL"] = first;
  return all;
}

std::vector<std::string> SqlAccess::secrets() const {
  return {login.password.current().reveal(), login.key_password.reveal()};
}

}  // namespace faultline::cli::workload
