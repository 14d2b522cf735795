#include "exporter/observe/client_load.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "exporter/observe/nodes/standing.hpp"

namespace faultline::observe {

namespace {

using sources::StatementCounts;

/// Two readings that are closer show more chance than load.
constexpr milliseconds kPeriodMin{900};

/// Until then, the figures of a node that is back still have the writes that failed before.
constexpr milliseconds kServingAfter{3'000};

struct Sample {
  StatementCounts counts;
  WallTime at;
};
using Samples = std::map<NodeId, Sample>;

Samples samples_of(const sources::ProbePart& part, MachineOffset /*machine*/) {
  Samples samples;
  for (const auto& [id, probe] : part.nodes) {
    // Without a table or a privilege the failures are the probe's own, not the clients'.
    if (!probe.of(ProbeOperation::write).ok || !probe.hindrance.empty()) continue;
    samples.emplace(id, Sample{part.writes.at(id), part.counted_at});
  }
  return samples;
}

Samples samples_of(const sources::MetricsPart& part, MachineOffset machine) {
  Samples samples;
  for (const auto& page : part.pages) {
    if (!page.vars || !page.vars->node_id || !page.vars->statements) continue;
    const auto& vars = *page.vars;
    const StatementCounts counts{*vars.statements, vars.statements_failed.value_or(0),
                                 vars.latencies};
    samples.insert_or_assign(*vars.node_id, Sample{counts, machine.time_at(page.read_at)});
  }
  return samples;
}

ClientLoad unknown(std::string reason) { return {.reason = std::move(reason)}; }

ClientLoad load_of(const StatementCounts& counts, WallTime from, WallTime to) {
  const auto period = std::chrono::duration_cast<milliseconds>(to - from);
  const double seconds = static_cast<double>(period.count()) / 1000.0;
  return {true,
          "",
          to,
          period,
          static_cast<double>(counts.tried) / seconds,
          static_cast<double>(counts.failed) / seconds,
          counts.latencies.quantile(0.5),
          counts.latencies.quantile(0.99)};
}

/// Rates are added; quantiles are those of all statements together.
ClientLoad total_of(const std::map<NodeId, ClientLoad>& nodes,
                    const sources::Latencies& latencies) {
  ClientLoad all = unknown("no node has measurements yet");
  for (const auto& [id, load] : nodes) {
    if (!load.valid) continue;
    all.valid = true;
    all.reason.clear();
    all.at = std::max(all.at, load.at);
    all.period = std::max(all.period, load.period);
    all.rate = all.rate.value_or(0) + *load.rate;
    all.errors = all.errors.value_or(0) + *load.errors;
  }
  all.p50_ms = latencies.quantile(0.5);
  all.p99_ms = latencies.quantile(0.99);
  return all;
}

template <class Part>
LoadTrack<Part> compare(const std::shared_ptr<const Part>& part, const Samples& before,
                        const LoadTrack<Part>& last, MachineOffset machine) {
  LoadTrack<Part> track{part, {}, {}};
  for (const auto& [id, sample] : samples_of(*part, machine)) {
    const auto earlier = before.find(id);
    const bool is_known = earlier != before.end();
    if (is_known && earlier->second.at == sample.at && last.latencies.contains(id)) {
      // Not read again: it was not its turn, or its page is still on its way.
      track.nodes.emplace(id, last.nodes.at(id));
      track.latencies.emplace(id, last.latencies.at(id));
    } else if (!is_known || earlier->second.at >= sample.at) {
      track.nodes.emplace(id, unknown("read only once yet"));
    } else if (const auto counts = sample.counts.since(earlier->second.counts)) {
      track.nodes.emplace(id, load_of(*counts, earlier->second.at, sample.at));
      track.latencies.emplace(id, counts->latencies);
    } else {
      track.nodes.emplace(id, unknown("the node has restarted"));
    }
  }
  sources::Latencies all;
  for (const auto& [id, latencies] : track.latencies) all += latencies;
  track.all = total_of(track.nodes, all);
  return track;
}

WallTime newest(const Samples& samples) {
  WallTime at{};
  for (const auto& [id, sample] : samples) at = std::max(at, sample.at);
  return at;
}

template <class Part>
LoadTrack<Part> follow(const std::optional<poll::Reading<Part>>& reading,
                       const LoadTrack<Part>& before, const char* off, milliseconds age_max,
                       MachineOffset machine, ObserverTime now) {
  if (!reading) return {nullptr, {}, unknown(off)};
  if (!reading->part) return {nullptr, {}, unknown("never read")};
  if (reading->part == before.part) {
    if (!before.all.at || machine.time_at(now) - *before.all.at <= age_max) return before;
    return {reading->part, {}, unknown("the last measurements are too old")};
  }
  const auto old = before.part ? samples_of(*before.part, machine) : Samples{};
  const auto at = newest(samples_of(*reading->part, machine));
  const auto period =
      at - newest(old);  // Negative: the clock was set back, or no node has figures.
  if (!old.empty() && period >= milliseconds{0} && period < kPeriodMin) return before;
  return compare(reading->part, old, before, machine);
}

/// Dates the figures by their pages again, because the machine's clock may have been set since.
LoadTrack<sources::MetricsPart> dated(LoadTrack<sources::MetricsPart> track,
                                      MachineOffset machine) {
  if (!track.all.valid) return track;
  track.all.at.reset();
  for (const auto& [id, sample] : samples_of(*track.part, machine)) {
    auto& load = track.nodes.at(id);
    if (load.valid) load.at = sample.at;
    track.all.at = std::max(track.all.at, load.at);
  }
  return track;
}

template <class Part>
ClientLoad load_at(NodeId id, const LoadTrack<Part>& track) {
  const auto found = track.nodes.find(id);
  if (found != track.nodes.end()) return found->second;
  return unknown(track.all.valid ? "the last read had no measurements of this node"
                                 : track.all.reason);
}

/// As a load balancer decides: by /health?ready=1, or by a connection that fails.
std::optional<ObserverTime> ready_since(const NodeView& node, const NodeView* before,
                                        ObserverTime now) {
  if (is_silent(node.process) || node.process.ready == false) return std::nullopt;
  return before == nullptr ? ObserverTime{} : before->ready_since.value_or(now);
}

/// The probe writes through every node. Clients of one that is not serving would go elsewhere.
ClientLoad balanced(const ClientLoad& all, const std::vector<NodeView>& nodes) {
  std::map<NodeId, ClientLoad> serving;
  for (const auto& node : nodes) {
    if (node.serving) serving.emplace(node.id, node.clients);
  }
  auto load = total_of(serving, {});
  if (!load.valid) return all;
  load.p50_ms = all.p50_ms;
  load.p99_ms = all.p99_ms;
  return load;
}

}  // namespace

LoadMemory measure_load(const Readings& readings, const LoadMemory& before, ObserverTime now) {
  return {follow(readings.probe, before.clients, "the probe is off", kProbeAgeMax, readings.machine,
                 now),
          follow(readings.metrics, dated(before.traffic, readings.machine),
                 "the metrics collector is off", kMetricsAgeMax, readings.machine, now)};
}

ClusterSnapshot with_load(ClusterSnapshot snapshot, const LoadMemory& load,
                          const ClusterSnapshot* previous, ObserverTime now) {
  snapshot.clients = load.clients.all;
  snapshot.traffic = load.traffic.all;
  for (auto& node : snapshot.nodes) {
    node.clients = load_at(node.id, load.clients);
    node.traffic = load_at(node.id, load.traffic);
    const auto* before = previous == nullptr ? nullptr : find_node(previous->nodes, node.id);
    node.ready_since = ready_since(node, before, now);
    node.serving = node.ready_since && now - *node.ready_since >= kServingAfter;
  }
  // Behind one address the probe's failures are its own, not the clients'.
  if (snapshot.clients.valid && std::ranges::all_of(snapshot.nodes, is_out_of_reach)) {
    snapshot.clients = unknown("the probe cannot connect to any node from here");
    for (auto& node : snapshot.nodes) node.clients = snapshot.clients;
  }
  snapshot.clients_balanced = balanced(snapshot.clients, snapshot.nodes);
  return snapshot;
}

}  // namespace faultline::observe
