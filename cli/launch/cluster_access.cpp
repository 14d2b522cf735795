#include "cli/launch/cluster_access.hpp"

#include <algorithm>
#include <cstdlib>
#include <format>

#include "cli/launch/folders.hpp"
#include "common/base/text.hpp"
#include "common/base/url_secrets.hpp"
#include "common/input/secret.hpp"
#include "exporter/config/cluster_config.hpp"
#include "exporter/sql/connection_url.hpp"

namespace faultline::cli::launch {

namespace {

/// Returns whether the argument says how to reach Prometheus. Only the exporter reads alerts.
bool is_for_both_daemons(std::string_view argument) {
  return argument.starts_with("--prometheus.") && !argument.starts_with("--prometheus.match=") &&
         !argument.starts_with("--prometheus.evaluation-delay=");
}

/// Reads the flags and variables as the exporter would.
Status read_as_exporter(config::Options& options, const std::vector<std::string>& arguments) {
  const auto read = options.read(arguments, [&](const std::string& name) {
    const bool is_ours = name.starts_with("FAULTLINE_CHAOSD_");
    return is_ours ? std::nullopt : own_variable(name.c_str());
  });
  return read.exit_code ? Error{ErrorCode::invalid, read.error} : Status{kDone};
}

}  // namespace

Status keep_secret_files(std::vector<std::string>& arguments) {
  exporter::ClusterConfig cluster;
  config::Options options{"faultline", ""};
  exporter::add_cluster_flags(options, cluster);
  if (auto read = read_as_exporter(options, arguments); !read) return read;
  for (const auto& flag : exporter::cluster_flags()) {
    const std::string_view plain{flag.name};
    const bool is_url = plain == "url" || plain == "cockroach.sql";
    if (!is_url && !config::is_secret_file(plain) && !plain.ends_with("key-file")) continue;
    const auto variable = config::Options::environment_name(flag.name);
    if (!is_url && !options.given(flag.name)) ::unsetenv(variable.c_str());
    const auto name = std::format("--{}=", plain);
    const auto keep = [&](const std::string& value) -> Result<std::string> {
      auto kept = is_url ? sql::with_pipes_kept(value) : input::keep_if_pipe(value);
      if (kept) return kept;
      return Error{ErrorCode::invalid,
                   std::format("--{}: {} {}", plain, value, kept.error().message)};
    };
    for (auto& one : arguments) {
      if (!one.starts_with(name)) continue;
      const auto kept = keep(one.substr(name.size()));
      if (!kept) return kept.error();
      one = name + *kept;
    }
    const auto value = own_variable(variable.c_str());
    if (!value || options.given_as_flag(flag.name)) continue;
    const auto kept = keep(*value);
    if (!kept) return kept.error();
    ::setenv(variable.c_str(), kept->c_str(), 1);
  }
  return kDone;
}

Result<exporter::ClusterConfig> check_cluster(const std::vector<std::string>& arguments) {
  exporter::ClusterConfig cluster;
  config::Options options{"faultline", ""};
  exporter::add_cluster_flags(options, cluster);
  if (auto read = read_as_exporter(options, arguments); !read) return read.error();
  if (!options.given("url") && !options.given("cockroach.sql")) {
    return Error{ErrorCode::invalid,
                 "name the cluster with --url postgresql://USER@HOST:26257, --containers or "
                 "--compose-project; without a cluster, try `faultline demo`"};
  }
  if (auto completed = exporter::complete(cluster, options); !completed) return completed.error();
  return cluster;
}

void give_prometheus(Child& daemon, const std::vector<std::string>& arguments) {
  constexpr std::string_view kAddress = "--prometheus.address=";
  for (const auto& argument : arguments) {
    if (argument.starts_with(kAddress)) {
      // The URL may have a password, which other users could read among the arguments.
      daemon.variables["FAULTLINE_PROMETHEUS_ADDRESS"] = argument.substr(kAddress.size());
    } else if (is_for_both_daemons(argument)) {
      daemon.argv.push_back(argument);
    }
  }
}

void give_cluster(Child& exporter, const std::vector<std::string>& arguments) {
  const auto is_address = [](const std::string& argument) {
    return argument.starts_with("--url=") || argument.starts_with("--cockroach.sql=");
  };
  const bool has_password = std::ranges::any_of(arguments, [&](const std::string& argument) {
    return is_address(argument) && without_secrets(argument) != argument;
  });
  give_prometheus(exporter, arguments);
  for (const auto& argument : arguments) {
    if (is_for_both_daemons(argument)) continue;
    if (!has_password || !is_address(argument)) {
      exporter.argv.push_back(argument);
      continue;
    }
    const auto equals = argument.find('=');
    auto& value =
        exporter.variables[config::Options::environment_name(argument.substr(2, equals - 2))];
    // Addresses in libpq's keyword=value form cannot be joined with commas, so they become URLs.
    const auto address = argument.substr(equals + 1);
    const auto url = sql::url_of_keywords(address);
    add_item(value, ",", (sql::has_keywords(address) && url ? *url : address));
  }
  // A flag would have overridden these variables, so the exporter must not inherit them.
  if (has_password) {
    exporter.not_inherited.insert(
        exporter.not_inherited.end(),
        {"COCKROACH_URL", "FAULTLINE_COCKROACH_SQL", "FAULTLINE_COCKROACH_USER",
         "FAULTLINE_COCKROACH_PASSWORD_FILE"});
  }
}

std::string first_sight(const ClusterSnapshot& state) {
  const auto gossip = std::ranges::find(state.sources, "gossip", &SourceHealth::name);
  if (gossip == state.sources.end()) return "";
  const auto nodes = std::ssize(state.nodes);
  if (gossip->ok && nodes > 0) {
    const auto alerts = std::ranges::find(state.sources, "alerts", &SourceHealth::name);
    const auto seen = "It sees " + counted(nodes, "node");
    if (alerts == state.sources.end() || !state.alerts) return seen + ".";
    if (!alerts->took_ms) return "";
    return seen + (alerts->ok ? " and " + counted(state.alerts->all.rules, "alerting rule") + "."
                              : ". It cannot read the alerts, and keeps trying: " + alerts->error);
  }
  const bool has_failed = gossip->took_ms && !gossip->error.empty();
  return has_failed ? "It cannot read the cluster, and keeps trying: " + gossip->error : "";
}

}  // namespace faultline::cli::launch
