#include "exporter/config/cluster_config.hpp"

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <tuple>

#include "common/base/text.hpp"
#include "common/net/http_service.hpp"
#include "exporter/sources/leaseholders.hpp"
#include "exporter/sql/connection_url.hpp"
#include "exporter/tables/table_keys.hpp"

namespace faultline::exporter {

namespace {

/// libpq would report the missing file at each connection only.
std::string certs_complaint(const std::string& text) {
  if (auto wrong = config::is_directory()(text); !wrong.empty()) return wrong;
  std::error_code ignored;
  return std::filesystem::exists(text + "/ca.crt", ignored)
             ? ""
             : "use a directory that contains ca.crt";
}

std::string user_complaint(const std::string& text) {
  return text.empty() ? "use the name of an SQL user, such as root" : "";
}

/// What is wrong with a URL is said later, without repeating it.
std::string sql_complaint(const std::string& text) {
  if (sql::is_url(text) || net::parse_endpoint(text)) return "";
  return "use host:port, such as 127.0.0.1:26257, or a postgresql:// URL";
}

/// The commas within a URL are its own: it may have several hosts, or one in its password.
std::vector<std::string> split_addresses(const std::string& text) {
  std::vector<std::string> items;
  for (const auto part : split(text, ',')) {
    const bool goes_on = !items.empty() && sql::is_url(items.back()) &&
                         (sql::has_keywords(items.back()) || !part.contains("://"));
    if (goes_on) items.back().append(",").append(part);
    if (!goes_on) items.emplace_back(part);
  }
  return items;
}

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
  // A password goes only to a verified server, unless the user's own sslmode says otherwise.
  const bool has_password = !login.password.empty() || !config.given.password_file.empty() ||
                            login.tls.contains("passfile");
  login.has_own_sslmode = login.tls.contains("sslmode");
  login.tls.try_emplace("sslmode", has_ca || has_password ? "verify-full" : "prefer");
  if (!has_ca && login.sslmode().starts_with("verify")) {
    login.tls["sslrootcert"] = default_authority();
  }
}

/// Applies the connection URL of --url, COCKROACH_URL or --cockroach.sql to `config`, whose `sql`
/// then holds only addresses. Does nothing without a URL. Fails with `invalid`.
///
/// Where two settings conflict, a flag wins over an environment variable; otherwise the more
/// specific setting, such as --cockroach.user, wins over the URL. A URL that loses to another
/// address is ignored as a whole, so that its password goes to no other host.
Status apply_url(ClusterConfig& config, const config::Options& options) {
  if (options.given_as_flag("url") && options.given_as_flag("cockroach.sql")) {
    return Error{ErrorCode::invalid,
                 "--url and --cockroach.sql both name the cluster; use one of them", "--url"};
  }
  const std::string flag = address_flag(options);
  const bool is_flag = options.given_as_flag(flag);
  const auto texts = flag == "url" ? std::vector{config.given.url} : config.sql;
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

Status check_together(const ClusterConfig& parsed) {
  if (parsed.sql.empty()) {
    return Error{ErrorCode::invalid,
                 "--cockroach.sql is empty; use host:port, such as 127.0.0.1:26257",
                 "--cockroach.sql"};
  }
  // A URL says for itself whether it wants TLS.
  if (!parsed.login.password.empty() && parsed.login.certs_dir.empty() &&
      parsed.login.tls.empty()) {
    return Error{ErrorCode::invalid,
                 "--cockroach.password-file needs --cockroach.certs-dir: a password is not sent "
                 "over a connection without TLS",
                 "--cockroach.password-file"};
  }
  return kDone;
}

Status read_into(RenewedSecret& to, const std::string& flag, const std::string& path) {
  if (path.empty()) return kDone;
  auto secret = RenewedSecret::from_file(flag, path);
  if (!secret) return secret.error();
  to = std::move(secret).value();
  return kDone;
}

Status read_prometheus(ClusterConfig& config) {
  if (auto wrong = config.given.prometheus.read_into(config.prometheus); !wrong.empty())
    return Error{ErrorCode::invalid, wrong};
  auto matchers = sources::parse_label_matchers(config.given.alert_match);
  if (!matchers) return matchers.error();
  config.alert_matchers = std::move(matchers).value();
  if (config.prometheus || config.alert_matchers.empty()) return kDone;
  return Error{ErrorCode::invalid, "--prometheus.match needs --prometheus.address"};
}

Status check_included_tables(const ClusterConfig& config) {
  const auto count = config.included_tables.size();
  if (count <= sources::kTableKeysMax) return kDone;
  return Error{ErrorCode::invalid, "--tables.include names " + std::to_string(count) +
                                       " tables; name at most " +
                                       std::to_string(sources::kTableKeysMax)};
}

}  // namespace

bool ClusterConfig::operator==(const ClusterConfig& other) const {
  const auto parts = [](const ClusterConfig& one) {  // The token follows its file.
    return std::tie(one.sql, one.http, one.login, one.session_settings, one.chaosd_address,
                    one.collect_probe, one.collect_tables, one.included_tables, one.catch_up_limit,
                    one.catch_up_backlog, one.evaluation_delay, one.given);
  };
  return parts(*this) == parts(other);
}

void add_cluster_flags(config::Options& options, ClusterConfig& to) {
  using namespace config;
  options.add("url", to.given.url,
              "Connection URL, as postgresql://user@host:26257/defaultdb?sslmode=verify-full, "
              "or libpq's keywords, as 'host=n1 user=root'");
  options.add_list("cockroach.sql", to.sql,
                   "SQL addresses of nodes, or a connection URL; others are discovered",
                   sql_complaint, split_addresses);
  options.add_list("cockroach.http", to.http, "HTTP addresses of nodes; others are discovered",
                   is_endpoint("127.0.0.1:8080"));
  options.add("cockroach.user", to.login.user, "SQL user", user_complaint);
  options.add("cockroach.password-file", to.given.password_file,
              "File with the SQL user's password");
  options.add("cockroach.certs-dir", to.login.certs_dir,
              "Directory with ca.crt and the client's certificate (client.USER.crt or tls.crt); "
              "turns TLS on",
              certs_complaint);
  options.add("cockroach.http-cert-name", to.login.http_cert_name,
              "Name in the certificate of the nodes' HTTP ports, if that is not their host: root "
              "with the CockroachDB operator. The CA must still have signed it");
  options.add_list("cockroach.setting", to.session_settings,
                   "Session setting for every connection, as name=value",
                   sql::check_session_setting);
  options.add_address("chaosd.address", to.chaosd_address,
                      "Where chaosd listens; empty: monitor only", "127.0.0.1:8096");
  options.add("chaosd.token-file", to.given.token_file, "File with the bearer token for chaosd");
  to.given.prometheus.add_to(options,
                             "URL of the Prometheus whose alerts are compared with outages");
  to.given.prometheus.add_header_flags_to(options);
  options.add_duration("prometheus.evaluation-delay", to.evaluation_delay,
                       "How far the server's rules look into the past, such as 1m for Mimir",
                       milliseconds{0}, std::chrono::minutes{5});
  options.add("prometheus.match", to.given.alert_match,
              "Labels of this cluster's alerts in a shared Prometheus, such as cluster=\"prod\"",
              [](const std::string& text) {
                const auto matchers = sources::parse_label_matchers(text);
                return matchers ? "" : matchers.error().message;
              });
  options.add_switch("prometheus.optional", to.is_prometheus_optional,
                     "Act as if there were no --prometheus.address until it has responded once");
  options.add_switch("collector.probe", to.collect_probe,
                     "Send test writes and reads through every node, in a separate database");
  options.add_switch("collector.tables", to.collect_tables,
                     "Check whether up to 32 ranges of your tables respond; reads no rows");
  options.add_list("tables.include", to.included_tables,
                   "Table that is always checked, as database.table; turns --collector.tables on",
                   [](const std::string& text) {
                     const auto name = sources::parse_table_name(text);
                     return name ? "" : name.error().message;
                   });
  options.add_duration(
      "catch-up.limit", to.catch_up_limit,
      "Rely on nodes after waiting this long, even if their metrics cannot be read or do not show "
      "that they have caught up; 0s: never",
      milliseconds{0}, std::chrono::hours{24});
  options.add_number("catch-up.backlog", to.catch_up_backlog,
                     "Raft log entries that caught-up followers may lack in all, beyond two "
                     "seconds of writes",
                     0, 1'000'000'000);
}

const std::vector<ClusterFlag>& cluster_flags() {
  static const std::vector<ClusterFlag> kFlags{{"cockroach.sql"},
                                               {"cockroach.http"},
                                               {"cockroach.user"},
                                               {"cockroach.password-file", true},
                                               {"cockroach.setting"},
                                               {"cockroach.certs-dir", true},
                                               {"chaosd.address"},
                                               {"chaosd.token-file", true},
                                               {"collector.probe"},
                                               {"collector.tables"},
                                               {"tables.include"},
                                               {"url"},
                                               {"catch-up.limit"},
                                               {"catch-up.backlog"},
                                               {"cockroach.http-cert-name"},
                                               {"prometheus.address"},
                                               {"prometheus.match"},
                                               {"prometheus.user"},
                                               {"prometheus.password-file", true},
                                               {"prometheus.ca-file", true},
                                               {"prometheus.cert-file", true},
                                               {"prometheus.key-file", true},
                                               {"prometheus.token-file", true},
                                               {"prometheus.headers-file", true},
                                               {"prometheus.evaluation-delay"}};
  return kFlags;
}

const char* address_flag(const config::Options& options) {
  const bool by_url =
      options.given_as_flag("url") || (options.given("url") && !options.given("cockroach.sql"));
  return by_url ? "url" : "cockroach.sql";
}

Status complete(ClusterConfig& config, const config::Options& options) {
  auto& given = config.given;
  auto& login = config.login;
  given.names_user = options.given("cockroach.user");
  auto status = apply_url(config, options);
  if (status) status = read_into(login.password, "cockroach.password-file", given.password_file);
  if (status) status = read_into(config.chaosd_token, "chaosd.token-file", given.token_file);
  if (status) status = read_prometheus(config);
  if (status) status = check_included_tables(config);
  if (!options.given("collector.tables")) config.collect_tables = !config.included_tables.empty();
  if (!given.names_user && login.password.empty()) {
    login.user = sql::user_of_certificate(login.certs_dir).value_or(login.user);
  }
  return status ? check_together(config) : status;
}

}  // namespace faultline::exporter
