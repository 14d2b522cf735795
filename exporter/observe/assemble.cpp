#include "exporter/observe/assemble.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/maps.hpp"
#include "common/cluster/fields.hpp"
#include "common/cluster/node_status.hpp"
#include "exporter/observe/alerts.hpp"
#include "exporter/observe/basis/outage.hpp"
#include "exporter/observe/problems/addresses.hpp"
#include "exporter/observe/problems/closed_ports.hpp"
#include "exporter/observe/problems/problems.hpp"
#include "exporter/observe/verdict/verdict.hpp"
#include "exporter/sql/access.hpp"

namespace faultline::observe {

namespace {

std::vector<SourceHealth> sources_of(const Readings& readings, ObserverTime now) {
  std::vector<SourceHealth> sources;
  visit_sources(readings, [&](const char* name, const auto& reading, milliseconds age_max) {
    if (!reading) return;
    const auto& health = reading->health;
    const bool stale = !health.read_at || now - *health.read_at > age_max;
    sources.push_back({name, health.ok, health.error, health.gateway,
                       readings.machine.time_at(health.read_at), health.took_ms, stale, health.off,
                       health.cause, sql::grant_asked_in(health.error), is_final_refusal(health),
                       health.code == ErrorCode::timeout});
  });
  return sources;
}

/// A gauge is up to 10 s behind the headline. Where the nodes' numbers do not add up to the
/// cluster's, they are not shown beside it.
void drop_unless_sum(std::vector<NodeView>& nodes,
                     std::optional<std::int64_t> NodeReplication::*gauge,
                     const std::optional<std::int64_t>& total) {
  const auto sum = sum_of(nodes, [&](const NodeView& node) {
    return node.replication.valid ? (node.replication.*gauge).value_or(0) : 0;
  });
  if (!total || *total == sum) return;
  for (auto& node : nodes) (node.replication.*gauge).reset();
}

/// chaosd may have been silent for long: past its deadline a fault is overdue.
FaultView aged(FaultView fault, bool heard, WallTime now) {
  constexpr milliseconds kUndoingTakes{10'000};
  if (!is_open(fault.state) || now <= fault.expires_at + kUndoingTakes) return fault;
  fault.overdue = true;
  if (!heard) fault.reason = words_of({FactCode::revert_unknown});
  return fault;
}

/// What ended long ago is left out, but not before its end was shown: chaosd's clock may be behind
/// ours, and the judge would wait for that end. `shown`: those of the snapshot before.
template <class View>
bool is_history(const View& view, const std::vector<View>& shown, WallTime now) {
  constexpr milliseconds kEndedFor{60'000};
  if (!view.ended_at || now - *view.ended_at <= kEndedFor) return false;
  return std::ranges::none_of(
      shown, [&](const View& before) { return before.id == view.id && !before.ended_at; });
}

void add_faults(ClusterSnapshot& snapshot, const Readings& readings,
                const ClusterSnapshot& previous, ObserverTime now) {
  if (!readings.containers || !readings.containers->part) return;
  const auto& view = *readings.containers->part;
  const bool heard = fresh(readings.containers, now, containers_age_max(readings)) != nullptr;
  const auto node_of = [&](const std::optional<NodeId>& known, const std::string& target) {
    const auto there =
        ids_where(snapshot.nodes, [&](auto& node) { return node.container.name == target; });
    return known || there.empty() ? known : there.front();
  };
  for (auto target : view.targets) {
    if (!heard) target.state = ContainerState::unknown;
    target.node_id = node_of(target.node_id, target.name);
    snapshot.targets.push_back(std::move(target));
  }
  for (auto fault : view.faults) {
    if (is_history(fault, previous.faults, snapshot.at)) continue;
    fault.node_id = node_of(fault.node_id, fault.target);
    snapshot.faults.push_back(aged(std::move(fault), heard, snapshot.at));
  }
  for (const auto& experiment : view.experiments) {
    // Checks may report long after the last step. Their results are shown at least once.
    const auto awaits_checks = [&](const ExperimentView& one) {
      return one.id == experiment.id && has_check(one.checks, YesNo::open);
    };
    const bool is_awaited = heard && (awaits_checks(experiment) ||
                                      std::ranges::any_of(previous.experiments, awaits_checks));
    if (!is_awaited && is_history(experiment, previous.experiments, snapshot.at)) continue;
    if (experiment.run > 0) snapshot.experiments.push_back(experiment);
  }
}

std::optional<std::int64_t> without_lease(const ClusterSnapshot& snapshot) {
  if (!snapshot.ranges_total) return std::nullopt;
  bool all_up = true;
  bool all_counted = true;
  bool leases_expired = true;
  std::int64_t held = 0;
  for (const auto& node : snapshot.nodes) {
    if (!is_member(node)) continue;
    const bool up = node.up.value_or(node.is_live.value_or(true));
    all_up = all_up && up;
    leases_expired = leases_expired && (up || !is_live(node));
    if (!up) continue;
    all_counted = all_counted && node.leader_ranges.has_value();
    held += node.leader_ranges.value_or(0);
  }
  // Gauges are read one after another, so a lease that moves may be missing for a moment.
  if (all_up) return 0;
  // An idle range takes a lease when it is next used, if it has quorum.
  if (leases_expired) return snapshot.ranges_unavailable;
  if (!all_counted) return std::nullopt;
  return std::max<std::int64_t>(0, *snapshot.ranges_total - held);
}

/// From the source that read them last. A question has the descriptors read again, unless they are
/// many. An old reading is dropped, because it could promise a way back that is gone.
UpgradeSettings upgrade_of(const Readings& readings, ObserverTime now) {
  UpgradeSettings latest;
  std::optional<ObserverTime> read_at;
  const auto consider = [&](const auto& reading) {
    const auto* part = fresh(reading, now, kKvStatusAgeMax);
    if (part == nullptr || !part->upgrade.active_version) return;
    if (reading->health.read_at < read_at) return;
    latest = part->upgrade;
    read_at = reading->health.read_at;
  };
  consider(readings.kv_status);
  consider(readings.placement);
  return latest;
}

/// The snapshot from the stages before.
ClusterSnapshot compose(const Inventory& inventory, const Nodes& nodes, const QuorumView& quorum,
                        const Opinions& opinions, Verdict verdict, const Readings& readings,
                        ObserverTime now) {
  const bool is_settling = verdict.state == VerdictState::settling;
  ClusterSnapshot snapshot;
  snapshot.at = readings.machine.time_at(now);
  snapshot.cluster = inventory.cluster;
  snapshot.cluster.upgrade = upgrade_of(readings, now);
  snapshot.cluster.nodes_known = inventory.named;
  snapshot.cluster.nodes_expected = nodes.counts.expected;
  snapshot.cluster.nodes_up = std::ranges::count_if(nodes.views, [&](const NodeView& node) {
    return is_member(node) && (is_settling ? !is_down(nodes.state_of(node.id)) : is_up(node));
  });
  if (!inventory.named) snapshot.cluster.nodes_up = nodes.counts.answering;
  snapshot.cluster.missing_stores = quorum.missing_stores;
  snapshot.verdict = std::move(verdict);
  if (const auto& descriptors = quorum.kept.descriptors; descriptors.part && !descriptors.expired)
    snapshot.ranges_total = descriptors.part->groups.ranges();
  if (!is_settling) snapshot.ranges_unavailable = opinions.worst();
  snapshot.ranges_underreplicated = quorum.underreplicated;
  snapshot.nodes = nodes.views;
  for (auto& node : snapshot.nodes) node.stores_missing = value_at(quorum.stores_missing, node.id);
  drop_unless_sum(snapshot.nodes, &NodeReplication::ranges_unavailable,
                  snapshot.ranges_unavailable);
  drop_unless_sum(snapshot.nodes, &NodeReplication::ranges_underreplicated,
                  snapshot.ranges_underreplicated);
  snapshot.ranges_without_lease = without_lease(snapshot);
  snapshot.connectivity = nodes.connectivity;
  snapshot.sources = sources_of(readings, now);
  if (readings.probe && readings.probe->part) snapshot.ledger = readings.probe->part->ledger;
  return snapshot;
}

}  // namespace

// README.md lists the stages. Each takes values and returns a new one.
Assembled assemble(const Readings& readings, const Memory& before, const Seeds& seeds,
                   ObserverTime now, const CatchUpLimits& limits) {
  // The stages carry times over from the last snapshot, so it follows when the clock is set.
  const auto step = readings.machine.ahead - before.machine.ahead;
  const auto last =
      before.previous && step.count() != 0 ? shifted(*before.previous, step) : before.previous;
  const ClusterSnapshot none;
  const auto& previous = last ? *last : none;

  auto inventory = take_inventory(before.inventory, readings);
  auto nodes = observe_nodes(inventory, readings, seeds, before.nodes, previous, now);
  auto quorum = view_quorum(inventory, nodes, readings, before.quorum, now);
  const auto opinions = gather_opinions(quorum, nodes, readings, before.claimed_since, now);
  auto evidence = gather_evidence(before.evidence, nodes, quorum, opinions, readings, limits, now);
  auto tables = measure_tables(before.tables, readings, opinions.computed, quorum.owners,
                               evidence.records, now);
  const bool is_outage = previous.verdict.state == VerdictState::unavailable ||
                         previous.verdict.state == VerdictState::unreachable;
  auto closed_ports = find_closed_ports(fresh(readings.process, now, kProcessAgeMax), nodes,
                                        sources_of(readings, now), is_outage, now);
  auto verdict = decide_verdict({nodes, quorum, opinions, evidence, tables.evidence.silent,
                                 closed_ports, last_good(readings.probe)},
                                last ? &previous.verdict : nullptr, readings.machine, now);
  overrule_lasting_trouble(evidence.records, limits.wait);
  auto basis = basis_of(std::move(evidence.records), evidence.times, nodes, quorum, readings, now);
  basis.verdict = verdict;
  basis.closed_ports = std::move(closed_ports);
  basis.addresses = problem_of_addresses(inventory.directory, seeds, nodes);
  auto load = measure_load(readings, before.load, now);
  auto snapshot =
      with_load(compose(inventory, nodes, quorum, opinions, std::move(verdict), readings, now),
                load, last.get(), now);
  const bool is_new_read = basis.placement && basis.placement != before.quorum.descriptors.part;
  auto contents = is_new_read ? count_contents(*basis.placement) : before.contents;
  if (snapshot.ranges_total) snapshot.cluster.contents = contents;
  snapshot.outage = outage_of(snapshot, basis, tables.evidence.silent.value_or(Fact{}).names);
  snapshot.table_checks = std::move(tables.checks);
  basis.tables = std::move(tables.evidence);
  auto replacement = follow_replacement(before.replacement, snapshot, basis, readings);
  basis.upgrade = snapshot.cluster.upgrade;
  auto zones = follow_zones(before.zones, basis);
  basis.differences = zones.differences;
  basis.rebuilt_on = replacement.rebuilt_on;
  basis.time_until_store_dead = snapshot.cluster.time_until_store_dead;

  add_faults(snapshot, readings, previous, now);
  set_statuses(snapshot);
  note_symptoms(basis, snapshot);
  snapshot.alerts = alerts_of(readings, snapshot, before.previous ? *before.previous : none);
  snapshot.outlook = outlook_of(snapshot, basis);
  const auto plan =
      plan_healing(snapshot, basis, inventory.time_until_store_dead(), replacement.ahead);
  if (snapshot.ranges_underreplicated) *snapshot.ranges_underreplicated -= plan.copied_by_gauges;
  auto pace = follow_pace(before.pace, plan, basis, snapshot.at);
  basis.not_replaced = nodes_not_replaced(plan, pace, snapshot.at);
  snapshot.healing.catch_up = evidence.kept.catch_up.shown();
  snapshot.healing.replacement = replacement_of(replacement, snapshot, basis.machine);
  snapshot.healing = forecast_healing(snapshot, plan, pace);
  show_counted_replicas(snapshot, basis);
  return {std::move(snapshot),
          {before.previous, std::move(inventory), std::move(nodes.kept), std::move(quorum.kept),
           std::move(load), std::move(pace), std::move(evidence.kept), std::move(contents),
           std::move(replacement), readings.machine, std::move(tables.kept), std::move(zones),
           opinions.claimed_since},
          std::move(basis),
          quorum.descriptors_wanted};
}

}  // namespace faultline::observe
