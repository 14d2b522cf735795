#include "simulator/tables/settings.hpp"

#include <array>
#include <cctype>
#include <cmath>
#include <cstdlib>

namespace faultline::sim::tables {

namespace {

using cluster::Release;

constexpr const char* kVersionHelp =
    "set the active cluster version in the format '<major>.<minor>'";

constexpr const char* kOnlyStored = "the simulator only stores it";

// From v23.2 on, these settings have a new name. The old one still works, and is their key.
constexpr std::pair<const char*, const char*> kRenamed[] = {
    {"server.shutdown.connection_wait", "server.shutdown.connections.timeout"},
    {"server.shutdown.drain_wait", "server.shutdown.initial_wait"},
    {"server.shutdown.jobs_wait", "server.shutdown.jobs.timeout"},
    {"server.shutdown.lease_transfer_wait", "server.shutdown.lease_transfer_iteration.timeout"},
    {"server.shutdown.query_wait", "server.shutdown.transactions.timeout"}};

std::string shown_name(const cluster::Profile& profile, const Setting& setting) {
  for (const auto& [key, name] : kRenamed) {
    if (profile.since(Release::v24_3) && std::string_view{key} == setting.name) return name;
  }
  return setting.name;
}

std::vector<Setting> with_versions(std::vector<Setting> others) {
  for (const cluster::Profile& each : cluster::profiles()) {
    others.push_back(
        {"version", each.server_version, 'm', true, kVersionHelp, each.release, each.release});
  }
  return others;
}

/// Adds the settings that only the simulator has, where their prefix belongs in the order.
std::vector<Setting> with_own_settings(std::vector<Setting> others) {
  if (cluster::poses_as_real()) return others;
  constexpr const char* kSharedHelp =
      "only in the simulator: a new table lies in the range of the table before it, as in "
      "CockroachDB from v23.2 on";
  const std::vector<Setting> own{
      {"crdbsim.hurry.until", "0", 'i', false,
       "only in the simulator, for the start of a demo: until this Unix time replicas and leases "
       "move much faster than in a real cluster"},
      {"crdbsim.snapshot.duration", "0s", 'd', false,
       "only in the simulator: users' ranges are busy, and a replica that has missed 16 s of their "
       "writes needs a snapshot that takes this long"},
      {"crdbsim.load.entries_per_second", "1000", 'i', false,
       "only in the simulator: the Raft log entries of each busy range"},
      {"crdbsim.load.follower_delay", "50ms", 'd', false,
       "only in the simulator: how far behind the gauges show a follower that keeps pace"},
      {"crdbsim.load.send_queue_bytes", "0", 'i', false,
       "only in the simulator: the bytes that a bulk job keeps in each node's send queues"},
      {"crdbsim.range_scan.delay", "0s", 'd', false,
       "only in the simulator: how much longer a read of crdb_internal.ranges_no_leases takes"},
      {"crdbsim.replica_scanner.enabled", "true", 'b', false,
       "only in the simulator: a dead replica is replaced only after the replica scanner has "
       "visited its range, as in CockroachDB"},
      {"crdbsim.shared_ranges.enabled", "false", 'b', false, kSharedHelp, Release::v22_1,
       Release::v23_1},
      {"crdbsim.shared_ranges.enabled", "true", 'b', false, kSharedHelp, Release::v24_3},
      {"crdbsim.unsafe_reads.enabled", "false", 'b', false,
       "only in the simulator, to test checks for stale reads: a replica answers reads of tables "
       "without the lease"},
  };
  const auto next = std::ranges::find_if(
      others, [](const Setting& each) { return std::string_view{each.name} > "crdbsim"; });
  others.insert(next, own.begin(), own.end());
  return others;
}

const std::vector<Setting>& all_settings() {
  static const std::vector<Setting> kSettings = with_versions(with_own_settings({
      {"admission.kv.enabled", "true", 'b', true,
       "when true, work performed by the KV layer is subject to admission control"},
      {"admission.kv_slot_adjuster.overload_threshold", "32", 'i', false,
       "when the number of runnable goroutines per CPU is greater than this threshold, the slot "
       "adjuster considers the cpu to be overloaded"},
      {"cluster.auto_upgrade.enabled", "true", 'b', true,
       "whether a major upgrade finalizes itself; the simulator only stores it", Release::v24_3},
      {"cluster.organization", "", 's', true, "organization name"},
      {"cluster.preserve_downgrade_option", "", 's', true,
       "the version from which no upgrade is finalized; the simulator only stores it"},
      {"diagnostics.reporting.enabled", "true", 'b', true, kOnlyStored},
      {"enterprise.license", "", 's', true, kOnlyStored},
      {"kv.allocator.load_based_lease_rebalancing.enabled", "true", 'b', true,
       "set to enable rebalancing of range leases based on load and latency"},
      {"kv.rangefeed.enabled", "false", 'b', true, kOnlyStored},
      {"kv.replica_circuit_breaker.slow_replication_threshold", "0s", 'd', true,
       "duration after which slow proposals trip the per-Replica circuit breaker (zero duration "
       "disables breakers)",
       Release::v22_1, Release::v22_1},
      {"kv.replica_circuit_breaker.slow_replication_threshold", "1m0s", 'd', true,
       "duration after which slow proposals trip the per-Replica circuit breaker (zero duration "
       "disables breakers)",
       Release::v22_2},
      {"kv.snapshot_rebalance.max_rate", "32 MiB", 'z', true,
       "the rate limit (bytes/sec) to use for rebalance and upreplication snapshots"},
      {"server.child_metrics.enabled", "false", 'b', true,
       "enables the exporting of child metrics, additional prometheus time series with extra "
       "labels"},
      {"server.controller.default_target_cluster", "system", 's', false,
       "the virtual cluster of SQL and HTTP clients that name none", Release::v24_3},
      {"server.shutdown.connection_wait", "0s", 'd', true, kOnlyStored},
      {"server.shutdown.drain_wait", "0s", 'd', true,
       "the amount of time a server waits in an unready state before proceeding with the rest of "
       "the shutdown process"},
      {"server.shutdown.jobs_wait", "10s", 'd', true, kOnlyStored, Release::v23_1},
      {"server.shutdown.lease_transfer_wait", "5s", 'd', true, kOnlyStored},
      {"server.shutdown.query_wait", "10s", 'd', true,
       "the server will wait for at least this amount of time for active queries to finish"},
      {"server.time_after_store_suspect", "30s", 'd', false,
       "how long a store that has been unavailable gets no leases and no replicas"},
      {"server.time_until_store_dead", "5m0s", 'd', true,
       "the time after which if there is no new gossiped information about a store, it is "
       "considered dead"},
      {"server.user_login.timeout", "10s", 'd', true,
       "timeout after which client authentication times out if some system range is unavailable"},
      {"sql.defaults.idle_in_session_timeout", "0s", 'd', true,
       "default value for the idle_in_session_timeout"},
      {"sql.show_ranges_deprecated_behavior.enabled", "true", 'b', true,
       "if set, SHOW RANGES and crdb_internal.ranges{_no_leases} behave with deprecated "
       "pre-v23.1 semantics",
       Release::v23_1, Release::v23_1},
      {"sql.stats.automatic_collection.enabled", "true", 'b', true,
       "automatic statistics collection mode"},
  }));
  return kSettings;
}

}  // namespace

const std::vector<const Setting*>& settings(const cluster::Profile& profile) {
  static const std::vector<std::vector<const Setting*>> kByRelease = [] {
    std::vector<std::vector<const Setting*>> made;
    for (const cluster::Profile& each : cluster::profiles()) {
      made.emplace_back();
      for (const Setting& setting : all_settings()) {
        const bool has = each.since(setting.first) && each.release <= setting.last;
        if (has) made.back().push_back(&setting);
      }
    }
    return made;
  }();
  return kByRelease[static_cast<std::size_t>(profile.release)];
}

const Setting* find_setting(const cluster::Profile& profile, const std::string& name) {
  for (const Setting* setting : settings(profile)) {
    if (name == setting->name || name == shown_name(profile, *setting)) return setting;
  }
  return nullptr;
}

sql::Row setting_row(const cluster::Profile& profile, const Setting& setting,
                     const std::string& value, bool overridden) {
  const bool wide = profile.since(Release::v25_2);
  sql::Row row = {shown_name(profile, setting), value, std::string(1, setting.type),
                  setting.is_public};
  if (wide) {
    row.emplace_back(false);  // sensitive
    row.emplace_back(true);   // reportable
  }
  row.emplace_back(std::string(setting.description));
  if (profile.since(Release::v24_3)) {
    row.emplace_back(std::string(setting.initial));
    row.emplace_back(std::string(overridden ? "override" : "default"));
  }
  if (wide) row.emplace_back(std::string(setting.name));  // key
  return row;
}

std::optional<double> duration_seconds(const std::string& text) {
  constexpr std::array<std::pair<const char*, double>, 6> kUnits = {
      {{"ms", 0.001}, {"us", 1e-6}, {"ns", 1e-9}, {"h", 3600}, {"m", 60}, {"s", 1}}};
  double total = 0;
  const char* at = text.c_str();
  if (*at == '\0') return std::nullopt;
  while (*at != '\0') {
    if (*at == ' ' || *at == ':') return std::nullopt;
    char* end = nullptr;
    const double value = std::strtod(at, &end);
    if (end == at || !std::isfinite(value) || value < 0) return std::nullopt;
    double unit = 0;
    for (const auto& [name, seconds] : kUnits) {
      const std::string_view rest(end);
      if (unit == 0 && rest.starts_with(name)) {
        unit = seconds;
        end += std::string_view(name).size();
      }
    }
    if (unit == 0 && *end != '\0') return std::nullopt;
    total += value * (unit == 0 ? 1 : unit);
    at = end;
  }
  return total;
}

std::string duration_text(double seconds) {
  const auto whole = static_cast<long>(std::floor(seconds));
  const double fraction = seconds - static_cast<double>(whole);
  std::string out;
  if (whole >= 3600) out += std::to_string(whole / 3600) + "h";
  if (whole >= 60) out += std::to_string(whole / 60 % 60) + "m";
  std::string tail = std::to_string(whole % 60);
  if (fraction > 0) {
    tail = std::to_string(static_cast<double>(whole % 60) + fraction);
    while (tail.ends_with('0')) tail.pop_back();
  }
  return out + tail + "s";
}

}  // namespace faultline::sim::tables
