#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/config/options.hpp"
#include "common/config/service_flags.hpp"
#include "exporter/sources/label_matcher.hpp"
#include "exporter/sql/pqxx_session.hpp"

namespace faultline::exporter {

/// What the flags say and `complete` takes apart or reads.
struct GivenAccess {
  std::string url;  ///< It may hold a password.
  std::string password_file;
  std::string token_file;
  std::string folder;  ///< Of the relative paths in a URL.
  bool names_user = false;
  config::ServiceFlags prometheus{"prometheus", "http://127.0.0.1:9090"};
  std::string alert_match;
  bool operator==(const GivenAccess&) const = default;
};

/// How one cluster is watched: what the flags say for the main one and the targets file for
/// each of the others. Checked; const after parsing.
struct ClusterConfig {
  std::vector<std::string> sql{"127.0.0.1:26257"};
  std::vector<std::string> http;
  sql::Login login;
  std::vector<std::string> session_settings;  ///< "name=value", for the startup options.
  std::string chaosd_address;                 ///< Empty: monitor only.
  RenewedSecret chaosd_token;
  bool collect_probe = false;      ///< It writes.
  milliseconds catch_up_limit{0};  ///< 0: nodes that are behind are waited for without end.
  std::int64_t catch_up_backlog = 1'000;
  std::optional<net::HttpService> prometheus;  ///< Empty: no alerts are read.
  bool is_prometheus_optional = false;
  std::vector<sources::LabelMatcher> alert_matchers;
  milliseconds evaluation_delay{0};
  bool collect_tables = false;
  std::vector<std::string> included_tables;
  GivenAccess given;
  [[nodiscard]] bool operator==(const ClusterConfig& other) const;
};

/// The flags that speak of one cluster. `to` outlives `options`.
void add_cluster_flags(config::Options& options, ClusterConfig& to);

/// Those flags, as a targets file may name them.
struct ClusterFlag {
  std::string_view name;
  bool is_path = false;
};
[[nodiscard]] const std::vector<ClusterFlag>& cluster_flags();

/// Returns the flag whose addresses count, after `options` were read: "url" or "cockroach.sql".
[[nodiscard]] const char* address_flag(const config::Options& options);

/// After `options` were read: applies the URL, reads the secrets, and checks what one flag alone
/// cannot tell. Fails with `invalid`.
[[nodiscard]] Status complete(ClusterConfig& config, const config::Options& options);

}  // namespace faultline::exporter
