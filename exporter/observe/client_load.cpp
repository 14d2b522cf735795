#include "exporter/observe/client_load.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/base/maps.hpp"
#include "exporter/observe/facts/fact.hpp"
#include "exporter/observe/nodes/standing.hpp"

namespace faultline::observe {

namespace {

using sources::StatementCounts;

/// Two readings that are closer show more chance than load.
constexpr milliseconds kPeriodMin{900};

/// Until then, the figures of a node that is back still have the writes that failed before.
constexpr milliseconds kServingAfter{3'000};

using Samples = std::map<NodeId, LoadSample>;

Samples samples_of(const sources::ProbePart& part, MachineOffset machine) {
  Samples samples;
  for (const auto& [id, probe] : part.nodes) {
    // Without a table or a privilege the failures are the probe's own, not the clients'.
    if (!probe.of(ProbeOperation::write).ok || !probe.hindrance.empty()) continue;
    samples.emplace(id, LoadSample{part.writes.at(id), machine.to_observer(part.counted_at)});
  }
  return samples;
}

Samples samples_of(const sources::MetricsPart& part, MachineOffset /*machine*/) {
  Samples samples;
  for (const auto& page : part.pages) {
    if (!page.vars || !page.vars->node_id || !page.vars->statements) continue;
    const auto& vars = *page.vars;
    const StatementCounts counts{*vars.statements, vars.statements_failed.value_or(0),
                                 vars.latencies};
    samples.insert_or_assign(*vars.node_id, LoadSample{counts, page.read_at});
  }
  return samples;
}

ClientLoad unknown(FactCode why) { return {.reason = words_of({why})}; }

ClientLoad load_of(const StatementCounts& counts, milliseconds period) {
  const double seconds = static_cast<double>(period.count()) / 1000.0;
  return {true,
          "",
          {},
          period,
          static_cast<double>(counts.tried) / seconds,
          static_cast<double>(counts.failed) / seconds,
          counts.latencies.quantile(0.5),
          counts.latencies.quantile(0.99)};
}

/// Rates are added; quantiles are those of all statements together.
ClientLoad total_of(const std::map<NodeId, ClientLoad>& nodes,
                    const sources::Latencies& latencies) {
  ClientLoad all = unknown(FactCode::load_unmeasured);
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

LoadTrack compare(LoadTrack track, const LoadTrack& last) {
  sources::Latencies latencies;
  for (auto& [id, sample] : track.samples) {
    auto& load = track.nodes[id] = unknown(FactCode::load_read_once);
    const auto earlier = value_at(last.samples, id).value_or(sample);
    if (earlier.at == sample.at && last.nodes.contains(id)) {
      // Not read again: it was not its turn, or its page is still on its way.
      load = last.nodes.at(id);
      sample = earlier;
    } else if (earlier.at < sample.at) {
      const auto counts = sample.counts.since(earlier.counts);
      load = counts ? load_of(*counts, sample.at - earlier.at) : unknown(FactCode::load_reset);
      if (counts) sample.latencies = counts->latencies;
    }
    latencies += sample.latencies;
  }
  track.all = total_of(track.nodes, latencies);
  return track;
}

ObserverTime newest(const Samples& samples) {
  ObserverTime at{};
  for (const auto& [id, sample] : samples) at = std::max(at, sample.at);
  return at;
}

template <class Part>
LoadTrack follow(const std::optional<poll::Reading<Part>>& reading, LoadTrack track, FactCode off,
                 milliseconds age_max, MachineOffset machine, ObserverTime now) {
  if (!reading || !reading->part) return {.all = unknown(reading ? FactCode::never_read : off)};
  if (reading->part != track.part) {
    LoadTrack next{reading->part, samples_of(*reading->part, machine)};
    // It is negative if no node has figures.
    const auto period = newest(next.samples) - newest(track.samples);
    if (track.samples.empty() || period < milliseconds{0} || period >= kPeriodMin)
      track = compare(std::move(next), track);
  }
  // The figures are dated in each run, because the machine's clock may have been set.
  track.all.at.reset();
  for (auto& [id, load] : track.nodes) {
    if (load.valid) load.at = machine.time_at(track.samples.at(id).at);
    track.all.at = std::max(track.all.at, load.at);
  }
  if (!track.all.at || machine.time_at(now) - *track.all.at <= age_max) return track;
  return {track.part, track.samples, {}, unknown(FactCode::load_old)};
}

ClientLoad load_at(NodeId id, const LoadTrack& track) {
  if (track.nodes.contains(id)) return track.nodes.at(id);
  return track.all.valid ? unknown(FactCode::load_absent) : ClientLoad{.reason = track.all.reason};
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
  return {follow(readings.probe, before.clients, FactCode::probe_off, kProbeAgeMax,
                 readings.machine, now),
          follow(readings.metrics, before.traffic, FactCode::metrics_off, kMetricsAgeMax,
                 readings.machine, now)};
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
    snapshot.clients = unknown(FactCode::probe_shut_out);
    for (auto& node : snapshot.nodes) node.clients = snapshot.clients;
  }
  snapshot.clients_balanced = balanced(snapshot.clients, snapshot.nodes);
  return snapshot;
}

}  // namespace faultline::observe
