#include "simulator/cluster/gauges.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <iterator>
#include <sstream>
#include <string_view>

namespace faultline::sim::cluster {
namespace {

struct Newer {
  MetricName metric;
  Release first;
};

// Metrics of the releases before 25.4 that matter for failures, with the first one that has them.
constexpr std::array kNewer = {
    Newer{{"range.snapshots.recv-in-progress", true, MetricKind::gauge}, Release::v23_1},
    Newer{{"range.snapshots.rcvd-bytes", true, MetricKind::counter}, Release::v23_1},
    Newer{{"range.snapshots.recovery.rcvd-bytes", true, MetricKind::counter}, Release::v23_1},
    Newer{{"range.snapshots.recv-queue", true, MetricKind::gauge}, Release::v23_1},
    Newer{{"admission.io.overload", true, MetricKind::gauge}, Release::v23_1},
    Newer{{"admission.raft.paused_replicas", true, MetricKind::gauge}, Release::v23_1},
    Newer{{"kvflowcontrol.send_queue.bytes", false, MetricKind::gauge}, Release::v24_3},
    Newer{{"raft.flows.state_probe", true, MetricKind::gauge}, Release::v25_2},
    Newer{{"raft.flows.state_snapshot", true, MetricKind::gauge}, Release::v25_2},
    Newer{{"leases.liveness", true, MetricKind::gauge}, Release::v23_1},
    Newer{{"leases.leader", true, MetricKind::gauge}, Release::v24_3},
    Newer{{"leases.preferences.less-preferred", true, MetricKind::gauge}, Release::v24_3},
    Newer{{"leases.preferences.violating", true, MetricKind::gauge}, Release::v24_3},
    Newer{{"ranges.decommissioning", true, MetricKind::gauge}, Release::v24_3},
    Newer{{"rpc.connection.avg_round_trip_latency", false, MetricKind::gauge}, Release::v24_3},
    Newer{{"rpc.connection.failures", false, MetricKind::counter}, Release::v24_3},
    Newer{{"rpc.connection.healthy", false, MetricKind::gauge}, Release::v24_3},
    Newer{{"rpc.connection.healthy_nanos", false, MetricKind::gauge}, Release::v24_3},
    Newer{{"rpc.connection.heartbeats", false, MetricKind::counter}, Release::v24_3},
    Newer{{"rpc.connection.inactive", false, MetricKind::gauge}, Release::v24_3},
    Newer{{"rpc.connection.unhealthy", false, MetricKind::gauge}, Release::v24_3},
    Newer{{"rpc.connection.unhealthy_nanos", false, MetricKind::gauge}, Release::v24_3},
    Newer{{"storeliveness.heartbeat.failures", true, MetricKind::counter}, Release::v24_3},
    Newer{{"storeliveness.heartbeat.successes", true, MetricKind::counter}, Release::v24_3},
    Newer{{"storeliveness.support.withdraw.successes", true, MetricKind::counter}, Release::v24_3},
    Newer{{"replicas.leaders_not_fortified", true, MetricKind::gauge}, Release::v25_2},
};

struct MetricGroup {
  MetricKind kind;
  bool per_store;
  const char* prefixes;
  const char* names;
};

/// The names point into `texts`.
std::vector<MetricName> names_of_25_4(std::deque<std::string>& texts) {
  using enum MetricKind;
  static const std::vector<MetricGroup> kGroups = {
#include "simulator/cluster/metric_names_25_4.inc"
  };
  std::vector<MetricName> names;
  for (const MetricGroup& group : kGroups) {
    std::istringstream prefixes{group.prefixes};
    std::string prefix;
    prefixes >> prefix;  // A group may have none.
    do {
      const std::string before = prefix.empty() ? "" : prefix + ".";
      std::istringstream ends{group.names};
      for (std::string end; ends >> end;) {
        names.push_back({texts.emplace_back(before + end).c_str(), group.per_store, group.kind});
      }
    } while (prefixes >> prefix);
  }
  return names;
}

std::vector<MetricName> names_of(const Profile& profile) {
  static std::deque<std::string> texts;
  static const std::vector<MetricName> kDocumented = names_of_25_4(texts);
  if (profile.since(Release::v25_4)) return kDocumented;
  static const std::vector<MetricName> kRecorded = {
#include "simulator/cluster/metric_names.inc"
  };
  std::vector<MetricName> names;
  for (const MetricName& each : kRecorded) {
    const std::string_view name{each.name};
    const bool of_failures =
        name == "rpc.heartbeats.initializing" || name == "rpc.heartbeats.failed";
    if (of_failures && !profile.rpc_failed_heartbeat_gauges()) continue;
    if (!name.starts_with("rpc.heartbeats.") || !profile.rpc_connection_gauges())
      names.push_back(each);
  }
  for (const Newer& each : kNewer) {
    if (profile.since(each.first)) names.push_back(each.metric);
  }
  std::ranges::sort(names, {}, [](const MetricName& each) { return std::string_view(each.name); });
  return names;
}

bool is_of_raft(const MetricName& metric) {
  static constexpr auto kNames = std::to_array<std::string_view>(
      {"raftlog.behind", "queue.raftsnapshot.pending", "raft.commandsapplied",
       "raft.flows.state_probe", "raft.flows.state_snapshot", "requests.slow.raft",
       "requests.slow.lease", "kv.replica_circuit_breaker.num_tripped_replicas",
       "kv.replica_circuit_breaker.num_tripped_events", "range.snapshots.recv-in-progress",
       "range.snapshots.recv-queue", "range.snapshots.rcvd-bytes",
       "range.snapshots.recovery.rcvd-bytes", "admission.io.overload",
       "admission.raft.paused_replicas", "kvflowcontrol.send_queue.bytes",
       "distsender.rpc.err.replicaunavailableerrtype"});
  return std::ranges::find(kNames, std::string_view{metric.name}) != kNames.end();
}

}  // namespace

double Gauges::value(const std::string& name, StoreNumber store) const {
  const auto all = values_.find(name);
  if (all == values_.end()) return 0;
  const auto it = all->second.find(store);
  return it == all->second.end() ? 0 : it->second;
}

double Gauges::sum(const std::string& name) const {
  const auto all = values_.find(name);
  double sum = 0;
  if (all == values_.end()) return sum;
  for (const auto& [store, value] : all->second) sum += value;
  return sum;
}

const std::vector<MetricName>& raft_gauges(const Profile& profile) {
  static const std::vector<std::vector<MetricName>> kAll = [] {
    std::vector<std::vector<MetricName>> all;
    for (const Profile& each : profiles())
      std::ranges::copy_if(metric_names(each), std::back_inserter(all.emplace_back()), is_of_raft);
    return all;
  }();
  return kAll[static_cast<std::size_t>(profile.release)];
}

std::vector<const char*> connection_gauges(const Profile& profile) {
  if (profile.rpc_connection_gauges())
    return {"rpc.connection.healthy", "rpc.connection.unhealthy", "rpc.connection.unhealthy_nanos"};
  if (!profile.rpc_failed_heartbeat_gauges()) return {"rpc.heartbeats.nominal"};
  return {"rpc.heartbeats.nominal", "rpc.heartbeats.initializing"};
}

const std::vector<MetricName>& metric_names(const Profile& profile) {
  static const std::vector<std::vector<MetricName>> kAll = [] {
    std::vector<std::vector<MetricName>> all;
    for (const Profile& each : profiles()) all.push_back(names_of(each));
    return all;
  }();
  return kAll[static_cast<std::size_t>(profile.release)];
}

}  // namespace faultline::sim::cluster
