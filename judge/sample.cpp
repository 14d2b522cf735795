#include "judge/sample.hpp"

#include <algorithm>

#include "common/cluster/fields.hpp"
#include "common/cluster/links.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/node_history.hpp"
#include "common/cluster/node_status.hpp"
#include "common/cluster/timings.hpp"
#include "judge/nodes/partition.hpp"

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

/// Returns whether the node may have cost a range its quorum while the verdict settles: the node is
/// silent, or has a fault that no plan has called safe.
bool may_cost_quorum(const NodeView& node, const ClusterSnapshot& snapshot) {
  if (node.up.has_value()) return false;
  if (!node.status.ours) return node.process.state != ProcessState::reachable;
  return std::any_of(snapshot.faults.begin(), snapshot.faults.end(), [&](const FaultView& fault) {
    const bool safe = fault.forecast && fault.forecast->quorum_lost == 0;
    return is_open(fault.state) && is_on(fault, node) && !safe;
  });
}

bool doubt_may_cost_quorum(const ClusterSnapshot& snapshot) {
  return std::ranges::any_of(snapshot.nodes,
                             [&](const NodeView& node) { return may_cost_quorum(node, snapshot); });
}

/// Returns whether the fault ended so recently that the probe's figures still show it.
bool has_just_ended(const FaultView& fault, const ClusterSnapshot& snapshot) {
  constexpr milliseconds kShowsLater{2'000};
  return fault.ended_at && snapshot.at - *fault.ended_at < kShowsLater;
}

/// Returns whether the fault targets the node, or cuts its target off from the node.
bool concerns(const FaultView& fault, const NodeView& node) {
  return is_on(fault, node) || (cuts_connections(fault) && names_as_peer(fault, node));
}

/// Returns whether the fault may keep the node from its ranges while it counts as up: until its
/// liveness record expires, or for good if it reaches some nodes. A fault that only slows the node
/// counts if the probe's writes through it do not succeed. Without the probe, such a fault counts
/// if it ends before an expired liveness record would show.
bool may_hinder(const FaultView& fault, const NodeView& node, const ClusterSnapshot& snapshot,
                bool has_sides) {
  const bool open = is_open(fault.state);
  if (node.status.code == NodeCode::cut_off && open && concerns(fault, node)) return true;
  const NodeEffect effect = row_of(fault.kind).effect;
  if (!is_on(fault, node) || effect == NodeEffect::stops) return false;
  if (effect == NodeEffect::cuts) return open && !has_sides;
  if (effect == NodeEffect::stalls) return open;
  if (!snapshot.ledger) {
    constexpr milliseconds kLivenessShows = timings::kRecordExpiredAfter + milliseconds{1'000};
    const auto end = fault.ended_at.value_or(fault.expires_at);
    return open && (effect == NodeEffect::drops || end - fault.created_at < kLivenessShows);
  }
  const auto& writes = node.clients;
  const bool succeed = writes.valid && writes.rate > 0 && writes.errors.value_or(0) <= 0;
  return !succeed && (open || has_just_ended(fault, snapshot));
}

/// Returns whether faults may hinder more nodes than the ranges can lose. It is false if plans have
/// called the faults on all affected nodes safe.
bool faults_may_cost_quorum(const ClusterSnapshot& snapshot, bool has_sides) {
  std::int64_t hindered = 0;
  bool all_planned = true;
  for (const auto& node : snapshot.nodes) {
    const auto hinders = [&](const FaultView& fault) {
      return may_hinder(fault, node, snapshot, has_sides);
    };
    const auto is_safe = [&](const FaultView& fault) {
      return (is_open(fault.state) || has_just_ended(fault, snapshot)) && concerns(fault, node) &&
             fault.forecast && fault.forecast->quorum_lost == 0;
    };
    const bool is_hindered = node.up != false && std::ranges::any_of(snapshot.faults, hinders);
    hindered += is_hindered ? 1 : 0;
    const bool is_gone = node.status.gone && is_member(node);
    if (is_hindered || is_gone) all_planned &= std::ranges::any_of(snapshot.faults, is_safe);
  }
  return !all_planned && hindered > snapshot.verdict.can_lose_nodes.value_or(0);
}

/// Returns whether most members may be running although none answers. Then the exporter may be the
/// one that is cut off, and its count of ranges without quorum shows no outage.
bool may_run_unseen(const ClusterSnapshot& snapshot) {
  const auto running = std::ranges::count_if(snapshot.nodes, [](const NodeView& node) {
    const auto state = node.container.state;
    return is_member(node) && node.liveness.state != Liveness::dead &&
           (state == ContainerState::running || state == ContainerState::unknown);
  });
  return running * 2 > snapshot.cluster.nodes_expected;
}

Quorum quorum_of(const ClusterSnapshot& snapshot, bool quorum_computed, bool has_sides) {
  const auto& verdict = snapshot.verdict;
  if (verdict.cannot_serve) return Quorum::suspected;
  // Gauges that are not yet believed must not take the place of the doubt that faults raise.
  const bool is_settling = verdict.state == VerdictState::settling;
  const bool is_any_lost =
      snapshot.ranges_unavailable > 0 && !verdict.only_own_tables && !is_settling;
  if (!is_any_lost && faults_may_cost_quorum(snapshot, has_sides)) return Quorum::unseen;
  if (is_settling) {
    return doubt_may_cost_quorum(snapshot) && !quorum_computed ? Quorum::unseen : Quorum::settling;
  }
  const auto finds = [](const Opinion& one) { return one.valid && one.ranges_unavailable > 0; };
  const bool only_probe =
      finds(verdict.probe) && !finds(verdict.computed) && !finds(verdict.native);
  const auto& count = snapshot.ranges_unavailable;
  if (only_probe || (!count && verdict.state == VerdictState::unavailable)) {
    return Quorum::suspected;
  }
  const bool blind =
      verdict.state == VerdictState::unreachable && (count == 0 || may_run_unseen(snapshot));
  return count && !blind ? Quorum::counted : Quorum::unseen;
}

/// Returns whether an incident may have cost more ranges their quorum than the snapshot counts.
/// Survivors that are only not live for a moment are no reason, as they are none in `quorum_of`.
bool may_hide_a_loss(const ClusterSnapshot& snapshot, bool has_sides) {
  const auto& verdict = snapshot.verdict;
  if (verdict.native.valid && !verdict.computed.valid) return true;  // Gauges miss some ranges.
  return verdict.at_least &&
         (doubt_may_cost_quorum(snapshot) || faults_may_cost_quorum(snapshot, has_sides));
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
  const auto process = node.process.state;
  return process == ProcessState::unreachable || process == ProcessState::unresponsive ||
         (is_not_live(node) && !is_live(node)) || node.connectivity.peers_lost > 0 ||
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
    return shows && (!is_known || concerns(fault, node));
  });
}

Sample sample_of(const ClusterSnapshot& snapshot, milliseconds shift, bool has_sides) {
  Sample sample;
  sample.at = snapshot.at + shift;
  sample.boot = snapshot.boot;
  const auto& computed = snapshot.verdict.computed;
  sample.own_tables_lost = snapshot.verdict.only_own_tables;
  sample.quorum_computed = (computed.valid && computed.ranges_unavailable == 0) ||
                           (sample.own_tables_lost && !snapshot.verdict.at_least);
  sample.quorum = quorum_of(snapshot, sample.quorum_computed, has_sides);
  if (sample.quorum == Quorum::counted)
    sample.without_quorum = sample.own_tables_lost ? 0 : snapshot.ranges_unavailable;
  sample.at_least = sample.without_quorum > 0 && may_hide_a_loss(snapshot, has_sides);
  sample.ranges = snapshot.ranges_total;
  sample.losses = snapshot.cluster.losses;
  if (snapshot.alerts) sample.alerts = shifted(*snapshot.alerts, shift);
  if (snapshot.table_checks) sample.checks = shifted(*snapshot.table_checks, shift);
  sample.underreplicated = snapshot.ranges_underreplicated;
  for (const auto& node : snapshot.nodes) {
    if (!is_member(node)) continue;
    sample.not_live += is_not_live(node) ? 1 : 0;
    sample.has_stray = sample.has_stray || is_stray(node, snapshot);
    const auto& status = node.status;
    if (is_troubled(node, snapshot)) sample.troubled.insert(node.id);
    if (status.gone || as_wall(node.started_at) > snapshot.at - timings::kRecordExpiredAfter)
      sample.stopped.insert(node.id);
    if (is_not_live(node) && !is_live(node)) sample.out_of_service[node.id] = status.code;
    if (status.gone) sample.gone[node.id] = status.code;
    if (const auto symptom = symptom_of(node, snapshot)) sample.symptoms[node.id] = *symptom;
    if (!status.gone && !status.unsure) sample.up.push_back(node.id);
  }
  sample.none_live = std::ranges::none_of(snapshot.nodes, is_live);
  sample.has_witness = std::ranges::any_of(snapshot.nodes, [](const NodeView& node) {
    return node.liveness.witness && node.process.state == ProcessState::reachable;
  });
  sample.outage = snapshot.outage;
  sample.catch_up = snapshot.healing.catch_up;
  const auto& links = snapshot.connectivity;
  if (!links.sentence.empty() || are_links_whole(links)) sample.cuts = links.sentence;
  sample.ledger = snapshot.ledger;
  if (sample.ledger && sample.ledger->checked_until) *sample.ledger->checked_until += shift;
  // Lost writes stay in the verdict for good, so they alone do not count against `available`.
  const bool only_lost = sample.ledger && sample.ledger->lost > 0 && sample.without_quorum == 0 &&
                         sample.underreplicated == 0 && sample.gone.empty();
  sample.available = snapshot.verdict.state == VerdictState::available || only_lost;
  sample.lacks = snapshot.verdict.lacks;
  sample.calm = sample.is_at_its_best() &&
                std::all_of(snapshot.faults.begin(), snapshot.faults.end(),
                            [](const FaultView& fault) { return fault.ended_at.has_value(); });
  sample.load = row_of(snapshot, shift);
  const auto& cluster = snapshot.cluster;
  sample.cluster = {cluster.cluster_id, cluster.version, cluster.simulated, cluster.nodes_expected};
  return sample;
}

LedgerCounts counted_before(const Sample* before, const Sample& sample) {
  if (before == nullptr) return *sample.ledger;
  return before->boot == sample.boot && before->ledger ? *before->ledger : LedgerCounts{};
}

}  // namespace faultline::judge
