#include "exporter/config/cluster_url.hpp"

#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "common/net/address_book.hpp"
#include "common/net/http_service.hpp"
#include "exporter/sql/connection_url.hpp"

namespace faultline::exporter {

namespace {

/// Returns libpq's default CA file if it exists, or else the system's, as `cockroach` does.
std::string default_authority() {
  const char* const home = std::getenv("HOME");
  const auto own = std::string{home == nullptr ? "" : home} + "/.postgresql/root.crt";
  std::error_code ignored;
  return std::filesystem::exists(own, ignored) ? own : net::find_system_ca_file();
}

/// Merges the addresses and URLs of `texts` into one URL. Returns nothing if there is no URL.
Result<std::optional<sql::ConnectionUrl>> join_urls(const std::vector<std::string>& texts,
                                                    const std::filesystem::path& folder) {
  const auto login_of = [](const sql::ConnectionUrl& url) {
    return std::tie(url.user, url.password, url.tls, url.key_password, url.options);
  };
  std::optional<sql::ConnectionUrl> joined;
  std::vector<std::string> addresses;
  for (const auto& text : texts) {
    if (!sql::has_keywords(text) && net::parse_endpoint(text)) {
      addresses.push_back(text);
      continue;
    }
    auto url = sql::parse_connection_url(text, folder);
    if (!url) return url.error();
    if (joined && login_of(*joined) != login_of(*url)) {
      return Error{ErrorCode::invalid,
                   "its URLs log in in different ways; use one URL with several hosts, as "
                   "postgresql://user@n1:26257,n2:26257/"};
    }
    addresses.insert(addresses.end(), url->addresses.begin(), url->addresses.end());
    joined = std::move(url).value();
  }
  if (joined) joined->addresses = std::move(addresses);
  return joined;
}

/// Copies the URL's login to `config`. `wins(flag)` says whether a given flag overrides the URL.
template <class Wins>
void take_login(ClusterConfig& config, sql::ConnectionUrl url, const Wins& wins) {
  auto& login = config.login;
  const bool is_other_user = wins("cockroach.user") && !url.user.empty() && url.user != login.user;
  if (!url.user.empty() && !is_other_user) {
    login.user = url.user;
    config.given.names_user = true;
  }
  if (!url.password.empty() && !is_other_user && !wins("cockroach.password-file")) {
    login.password = url.password;
    config.given.password_file.clear();
  }
  login.options = std::move(url.options);
  login.key_password = std::move(url.key_password);
  login.tls = std::move(url.tls);
  if (wins("cockroach.certs-dir")) {
    for (const auto* file : {"sslrootcert", "sslcert", "sslkey"}) login.tls.erase(file);
    if (login.sslmode() == "disable") login.tls.erase("sslmode");
  }
  const bool has_ca = login.tls.contains("sslrootcert") || !login.certs_dir.empty();
  login.tls.try_emplace("sslmode", has_ca ? "verify-full" : "prefer");
  if (!has_ca && login.sslmode().starts_with("verify")) {
    login.tls["sslrootcert"] = default_authority();
  }
}

}  // namespace

Status apply_url(ClusterConfig& config, const config::Options& options) {
  const bool is_url_flag = options.given_as_flag("url");
  if (is_url_flag && options.given_as_flag("cockroach.sql")) {
    return Error{ErrorCode::invalid,
                 "--url and --cockroach.sql both name the cluster; use one of them", "--url"};
  }
  const bool by_url = is_url_flag || (options.given("url") && !options.given("cockroach.sql"));
  const std::string flag = by_url ? "url" : "cockroach.sql";
  const bool is_flag = options.given_as_flag(flag);
  const auto texts = by_url ? std::vector{config.given.url} : config.sql;
  auto url = join_urls(texts, config.given.folder);
  if (!url) {
    const auto given_by = is_flag ? "--" + flag : config::Options::environment_name(flag);
    return Error{ErrorCode::invalid, given_by + " cannot be used: " + url.error().message,
                 "--" + flag};
  }
  config.sql = *url ? (*url)->addresses : texts;
  if (!*url) return kDone;
  take_login(config, std::move(**url), [&](const char* other) {
    return is_flag ? options.given_as_flag(other) : options.given(other);
  });
  return kDone;
}

}  // namespace faultline::exporter
