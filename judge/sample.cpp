#include "judge/sample.hpp"

#include <algorithm>

#include "common/cluster/fields.hpp"
#include "common/cluster/links.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/node_history.hpp"
#include "common/cluster/node_status.hpp"
#include "common/cluster/timings.hpp"

namespace faultline::judge {

namespace {

std::optional<Load> load_of(const ClientLoad& load) {
  if (!load.valid || !load.rate) return std::nullopt;
  return Load{*load.rate, load.errors.value_or(0), load.p99_ms};
}

std::optional<LoadRow> row_of(const ClusterSnapshot& snapshot, milliseconds shift) {
  const bool probe = snapshot.ledger || snapshot.clients.valid;
  const auto& all = probe ? snapshot.clients : snapshot.traffic;
  const auto total = load_of(all);
  const auto period = all.period.value_or(std::chrono::seconds{1});
  if (!total || !all.at || (probe && period >= kStoodStill)) return std::nullopt;
  const WallTime at = *all.at + shift;
  LoadRow row{probe ? ClientSource::probe : ClientSource::cluster, at - period, at, *total, {}};
  // While the lease of the liveness range moves, no node is ready. Clients then stay with the nodes
  // that run.
  const bool any_ready = std::ranges::any_of(snapshot.nodes, &NodeView::serving);
  for (const auto& node : snapshot.nodes) {
    if (const auto load = load_of(probe ? node.clients : node.traffic)) {
      row.nodes.push_back({node.id, any_ready ? node.serving : may_be_running(node), *load});
    }
  }
  return row;
}

Quorum quorum_of(const ClusterSnapshot& snapshot) {
  const auto& verdict = snapshot.verdict;
  if (verdict.state == VerdictState::settling)
    return verdict.checking <= Checking::liveness ? Quorum::settling : Quorum::unseen;
  if (verdict.state <= VerdictState::degraded)
    return snapshot.ranges_unavailable ? Quorum::counted : Quorum::unseen;
  // The probe's count stands for any number of ranges.
  const bool only_probe = verdict.probe.ranges_unavailable > 0 &&
                          verdict.computed.ranges_unavailable <= 0 &&
                          verdict.native.ranges_unavailable <= 0;
  if (snapshot.ranges_unavailable > 0 && !only_probe && !verdict.cannot_serve)
    return Quorum::counted;
  return verdict.state == VerdictState::unavailable ? Quorum::suspected : Quorum::unseen;
}

bool is_stray(const NodeView& node, const ClusterSnapshot& snapshot) {
  // A node may take a while to become live again, after the symptom itself has gone.
  const auto is_its_cause = [&](const FaultView& fault) {
    const auto at = snapshot.at - timings::kReturnTakesMax + timings::kRecordExpiredAfter;
    return explains(fault, role_in(fault, node), Symptom::not_live, at) != Fit::no;
  };
  const auto code = node.status.code;
  const bool is_doubted = !node.up && (code == NodeCode::suspect || code == NodeCode::starting ||
                                       code == NodeCode::cut_off);
  // Its last word that it is ready keeps a node up for some seconds after its record expires.
  const auto is_a_record_ahead = [&](const NodeView& other) {
    return node.up == true && node.liveness.expires_at &&
           other.liveness.expires_at >= *node.liveness.expires_at + timings::kRecordHolds;
  };
  return (is_doubted || std::ranges::any_of(snapshot.nodes, is_a_record_ahead)) &&
         std::ranges::none_of(snapshot.faults, is_its_cause);
}

bool is_not_live(const NodeView& node) {
  const auto state = node.liveness.state;
  return state == Liveness::suspect || state == Liveness::draining || state == Liveness::dead;
}

/// Returns whether the node does not answer, is not live, has lost connections or fails writes.
bool is_troubled(const NodeView& node, const ClusterSnapshot& snapshot) {
  const auto& writes = node.clients;
  const auto is_cut = [&](const Cut& cut) { return cut.a == node.id || cut.b == node.id; };
  return is_silent(node.process) || (is_not_live(node) && !is_live(node)) ||
         node.connectivity.peers_lost > 0 ||
         std::ranges::any_of(failing_links(snapshot.connectivity), is_cut) ||
         (writes.valid && (writes.errors > 0 || writes.rate <= 0));
}

}  // namespace

bool shows_effect(const Sample& sample, const FaultView& fault,
                  const std::vector<NodeView>& nodes) {
  const bool stops = row_of(fault.kind).effect == NodeEffect::stops;
  const bool is_known =
      std::ranges::any_of(nodes, [&](const auto& node) { return is_on(fault, node); });
  return std::ranges::any_of(nodes, [&](const NodeView& node) {
    const bool shows =
        sample.troubled.contains(node.id) || (stops && sample.stopped.contains(node.id));
    const bool is_cut_off = cuts_connections(fault) && names_as_peer(fault, node);
    return shows && (!is_known || is_on(fault, node) || is_cut_off);
  });
}

Sample sample_of(const ClusterSnapshot& snapshot, milliseconds shift) {
  Sample sample;
  sample.at = snapshot.at + shift;
  sample.boot = snapshot.boot;
  const auto& computed = snapshot.verdict.computed;
  sample.own_tables_lost = snapshot.verdict.only_own_tables;
  sample.quorum_computed =
      computed.valid && (computed.ranges_unavailable == 0 || sample.own_tables_lost);
  sample.awaits_liveness =
      snapshot.verdict.checking == Checking::liveness && !snapshot.verdict.at_least;
  sample.quorum = quorum_of(snapshot);
  if (sample.quorum == Quorum::counted)
    sample.without_quorum = sample.own_tables_lost ? 0 : snapshot.ranges_unavailable;
  // Gauges miss some ranges. Survivors that are only not live for a moment hide no loss.
  sample.at_least =
      sample.without_quorum > 0 && (snapshot.verdict.checking > Checking::liveness ||
                                    (snapshot.verdict.native.valid && !computed.valid));
  sample.ranges = snapshot.ranges_total;
  const auto& cluster = snapshot.cluster;
  sample.cluster = {cluster.cluster_id, cluster.version, cluster.simulated, cluster.nodes_expected};
  sample.layout = {
      {}, cluster.losses, "", cluster.contents.replicas_min, cluster.contents.replicas_max};
  if (snapshot.alerts) sample.alerts = shifted(*snapshot.alerts, shift);
  if (snapshot.table_checks) sample.checks = shifted(*snapshot.table_checks, shift);
  sample.underreplicated = snapshot.ranges_underreplicated;
  for (const auto& node : snapshot.nodes) {
    if (!is_member(node)) continue;
    sample.not_live += is_not_live(node) ? 1 : 0;
    sample.has_stray = sample.has_stray || is_stray(node, snapshot);
    const auto& status = node.status;
    sample.layout.nodes.push_back({node.id, node.locality, node.ranges, !status.gone});
    if (is_troubled(node, snapshot)) sample.troubled.insert(node.id);
    if (status.gone || as_wall(node.started_at) > snapshot.at - timings::kRecordExpiredAfter)
      sample.stopped.insert(node.id);
    if (is_not_live(node) && !is_live(node)) sample.out_of_service[node.id] = status.code;
    if (node.liveness.state == Liveness::dead && !is_live(node) &&
        (node.ranges == 0 || snapshot.ranges_underreplicated.value_or(0) == 0))
      sample.replaced.insert(node.id);
    if (node.process.state == ProcessState::reachable || node.up == true)
      sample.responding.insert(node.id);
    if (status.gone) sample.gone[node.id] = status.code;
    if (status.gone && !sample.replaced.contains(node.id)) sample.missed.insert(node.id);
    if (const auto symptom = symptom_of(node, snapshot)) sample.symptoms[node.id] = *symptom;
    if (!status.gone && !status.unsure) sample.up.push_back(node.id);
  }
  sample.none_live = std::ranges::none_of(snapshot.nodes, is_live);
  sample.none_responds =
      snapshot.verdict.state == VerdictState::unreachable && !snapshot.nodes.empty();
  sample.has_witness = std::ranges::any_of(snapshot.nodes, [](const NodeView& node) {
    return node.liveness.witness && node.process.state == ProcessState::reachable;
  });
  sample.outage = snapshot.outage;
  sample.catch_up = snapshot.healing.catch_up;
  const auto& links = snapshot.connectivity;
  if (!links.sentence.empty()) sample.cuts = links.sentence;  // The stream has "" for none.
  sample.links_whole = !sample.cuts && are_links_whole(links);
  sample.ledger = snapshot.ledger;
  if (sample.ledger && sample.ledger->checked_until) *sample.ledger->checked_until += shift;
  // Lost writes stay in the verdict for good, so they alone do not count against `available`.
  const bool only_lost = sample.ledger && sample.ledger->lost > 0 && sample.without_quorum == 0 &&
                         sample.underreplicated == 0 && sample.gone.empty();
  sample.available = snapshot.verdict.state == VerdictState::available || only_lost;
  if (!snapshot.verdict.lacks.empty()) sample.lacks = snapshot.verdict.lacks;
  sample.calm =
      sample.is_at_its_best() && std::ranges::all_of(snapshot.faults, [](const FaultView& fault) {
        return fault.ended_at.has_value();
      });
  sample.load = row_of(snapshot, shift);
  return sample;
}

}  // namespace faultline::judge
