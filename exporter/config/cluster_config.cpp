#include "exporter/config/cluster_config.hpp"

#include <chrono>
#include <filesystem>
#include <tuple>

#include "common/base/text.hpp"
#include "exporter/config/cluster_url.hpp"
#include "exporter/sql/connection_url.hpp"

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
                         (sql::has_keywords(items.back()) || !contains(part, "://"));
    if (goes_on) items.back().append(",").append(part);
    if (!goes_on) items.emplace_back(part);
  }
  return items;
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

}  // namespace

bool ClusterConfig::operator==(const ClusterConfig& other) const {
  const auto parts = [](const ClusterConfig& one) {  // The token follows its file.
    return std::tie(one.sql, one.http, one.login, one.session_settings, one.chaosd_address,
                    one.collect_probe, one.catch_up_limit, one.given);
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
              "File with the SQL user's password", is_readable_file());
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
  options.add("chaosd.token-file", to.given.token_file, "File with the bearer token for chaosd",
              is_readable_file());
  options.add_switch("collector.probe", to.collect_probe,
                     "Write and read through every node, in a database of its own");
  options.add_duration(
      "catch-up.limit", to.catch_up_limit,
      "Rely on nodes after waiting this long, even if the Raft metrics do not show "
      "that they have caught up; 0s: never",
      milliseconds{0}, std::chrono::hours{24});
}

const std::vector<ClusterFlag>& cluster_flags() {
  static const std::vector<ClusterFlag> kFlags{
      {"cockroach.sql"},     {"cockroach.http"},
      {"cockroach.user"},    {"cockroach.password-file", true},
      {"cockroach.setting"}, {"cockroach.certs-dir", true},
      {"chaosd.address"},    {"chaosd.token-file", true},
      {"collector.probe"},   {"url"},
      {"catch-up.limit"},    {"cockroach.http-cert-name"}};
  return kFlags;
}

Status complete(ClusterConfig& config, const config::Options& options) {
  auto& given = config.given;
  auto& login = config.login;
  given.names_user = options.given("cockroach.user");
  auto status = apply_url(config, options);
  if (status) status = read_into(login.password, "cockroach.password-file", given.password_file);
  if (status) status = read_into(config.chaosd_token, "chaosd.token-file", given.token_file);
  if (!given.names_user && login.password.empty()) {
    login.user = sql::user_of_certificate(login.certs_dir).value_or(login.user);
  }
  return status ? check_together(config) : status;
}

}  // namespace faultline::exporter
