#include "cli/proxy/same_database.hpp"

#include <algorithm>

#include "cli/proxy/host_choice.hpp"
#include "cli/proxy/url_options.hpp"
#include "common/base/text.hpp"

namespace faultline::cli::proxy {

namespace {

/// Returns "host:port" for each host, with its hostaddr in place of its name if it has one.
std::vector<std::string> dialled_addresses(const sql::ConnectionUrl& url) {
  std::vector<std::string> all;
  for (const Host& host : hosts_of(url)) {
    const auto port = sql::host_and_port(host.address).second;
    all.push_back(host.number.empty() ? host.address : host.number + ":" + port);
  }
  return all;
}

bool wants_reader(const sql::ConnectionUrl& url) {
  const auto choice = host_choice_of(url);
  return choice && choice->wants_reader();
}

}  // namespace

SameDatabase::SameDatabase(sql::ConnectionUrl ours, bool has_equal_hosts)
    : ours_(std::move(ours)), addresses_(dialled_addresses(ours_)) {
  if (!has_equal_hosts) addresses_.resize(1);
}

bool SameDatabase::is_at(const std::string& address) {
  const auto [host, port] = sql::host_and_port(address);
  return std::ranges::any_of(addresses_, [&](const std::string& ours) {
    const auto [our_host, our_port] = sql::host_and_port(ours);
    if (port != our_port) return false;
    if (host == our_host) return true;
    const auto names = names_of(host);
    return std::ranges::find_first_of(names, names_of(our_host)) != names.end();
  });
}

bool SameDatabase::is_named_by(const sql::ConnectionUrl& other) {
  if (other.database != ours_.database) return false;
  const auto addresses = dialled_addresses(other);
  // Of the same hosts, one URL may choose the primary and the other a standby.
  if (addresses.size() > 1 && wants_reader(other) != wants_reader(ours_)) return false;
  return std::ranges::any_of(addresses, [this](const auto& address) { return is_at(address); });
}

std::vector<std::string> SameDatabase::names_of(const std::string& host) {
  constexpr std::chrono::seconds kLookUpLimit{2};
  // A Unix socket has its port in its name, and its server usually has that port on loopback too.
  if (host.starts_with('/') || lower(host) == "localhost") return {"127.0.0.1", "::1"};
  std::vector names{lower(host)};
  if (const auto found = book_.resolve(host, std::chrono::steady_clock::now() + kLookUpLimit))
    names.append_range(*found);
  return names;
}

}  // namespace faultline::cli::proxy
