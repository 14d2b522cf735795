#include "cli/program/cluster_flags.hpp"

#include <algorithm>

#include "cli/launch/folders.hpp"
#include "common/base/url_secrets.hpp"
#include "exporter/sql/connection_url.hpp"

namespace faultline::cli {

namespace {

bool is_about_login(const exporter::ClusterFlag& flag) {
  return flag.name.starts_with("cockroach.") || flag.name == "url";
}

bool is_catch_up_limit(const std::string& flag) { return flag.starts_with("--catch-up."); }

}  // namespace

void ClusterFlags::add_flag_to(CLI::App& command, const std::string& heading,
                               const exporter::ClusterFlag& flag) {
  exporter::ClusterConfig cluster;
  config::Options options{"faultline", ""};
  exporter::add_cluster_flags(options, cluster);
  const std::string name = "--" + std::string{flag.name};
  command
      .add_option_function<std::vector<std::string>>(
          name,
          [this, name](const std::vector<std::string>& values) {
            for (const auto& value : values) given_.emplace_back(name).append("=").append(value);
          },
          options.help_of(flag.name))
      ->group(heading)
      ->type_name(flag.is_path ? "PATH" : "VALUE")
      ->allow_extra_args(false);
}

void ClusterFlags::add_cluster_to(CLI::App& command, const std::string& heading) {
  for (const auto& flag : exporter::cluster_flags()) {
    if (is_about_login(flag)) add_flag_to(command, heading, flag);
  }
}

void ClusterFlags::add_prometheus_to(CLI::App& command, const std::string& heading) {
  for (const auto& flag : exporter::cluster_flags()) {
    if (flag.name.starts_with("prometheus.")) add_flag_to(command, heading, flag);
  }
}

void ClusterFlags::add_target_to(CLI::App& command) {
  command
      .add_option("--target", target_, "Ask about this cluster of the exporter's --targets.file")
      ->type_name("NAME");
}

void ClusterFlags::add_sources_to(CLI::App& command) {
  const std::string heading = "To ask the cluster itself, without an exporter";
  add_cluster_to(command, heading);
  add_flag_to(command, heading, {"catch-up.limit"});
  add_flag_to(command, heading, {"catch-up.backlog"});
  const auto take_timeout = [this](const std::string& text) {
    const auto read = config::parse_duration(text);
    if (!read || read->count() == 0) {
      throw CLI::ValidationError{"--timeout is \"" + without_secrets(text) + "\"; " +
                                 (read ? "use more than 0s" : read.error().message)};
    }
    timeout_ = *read;
  };
  command
      .add_option_function<std::string>(
          "--timeout", take_timeout,
          "How long to wait for data from the cluster; without this flag, an answer waits longer "
          "for evidence that is on its way")
      ->group(heading)
      ->type_name("DURATION")
      ->default_str("10s");
  command
      .add_flag("--no-exporter", skips_exporter_,
                "Do not use any exporter, and so ignore others' reservations and earlier crashes")
      ->group(heading);
}

bool ClusterFlags::names_cluster() const { return !std::ranges::all_of(given_, is_catch_up_limit); }

bool ClusterFlags::has_catch_up_limit() const {
  return std::ranges::any_of(given_, is_catch_up_limit);
}

Result<SqlSettings> ClusterFlags::read(bool with_variables) const {
  SqlSettings found;
  auto& cluster = found.cluster;
  config::Options options{"faultline", ""};
  exporter::add_cluster_flags(options, cluster);
  const auto read = options.read(given_, [&](const std::string& name) {
    // The exporter's variables for chaosd and Prometheus are not about this connection.
    const bool counts = with_variables && !name.starts_with("FAULTLINE_CHAOSD_") &&
                        !name.starts_with("FAULTLINE_PROMETHEUS_");
    return counts ? launch::own_variable(name.c_str()) : std::nullopt;
  });
  if (read.exit_code) return Error{ErrorCode::invalid, read.error};
  found.is_given = std::ranges::any_of(exporter::cluster_flags(), [&](const auto& flag) {
    return is_about_login(flag) && options.given(flag.name);
  });
  const std::string flag = exporter::address_flag(options);
  if (options.given(flag)) {
    found.named_by =
        options.given_as_flag(flag) ? "--" + flag : config::Options::environment_name(flag);
  }
  for (const auto& text : flag == "url" ? std::vector{cluster.given.url} : cluster.sql) {
    const auto url = sql::parse_connection_url(text);
    if (url && !url->database.empty()) found.database = url->database;
  }
  if (auto complete = exporter::complete(cluster, options); !complete) return complete.error();
  return found;
}

}  // namespace faultline::cli
