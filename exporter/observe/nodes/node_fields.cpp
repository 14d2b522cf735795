#include "exporter/observe/nodes/node_fields.hpp"

#include <algorithm>
#include <ranges>

#include "common/base/maps.hpp"
#include "common/cluster/identity.hpp"
#include "exporter/observe/nodes/membership.hpp"

namespace faultline::observe {

namespace {

/// Of a node that the sources do not dial.
NodeProcess not_probed(NodeId id, const Readings& readings, const Directory& directory,
                       const NodeView& before) {
  NodeProcess process;
  process.reason = words_of({FactCode::not_probed_yet});
  if (const auto other = directory.replaced_by.find(id); other != directory.replaced_by.end()) {
    process.reason = words_of({FactCode::address_reused, {other->second}});
    // While its record holds it runs somewhere else, at an address that we do not know.
    const auto holds = [](const Gossiped& one) {
      return one.row.expires_at > one.reading.part->database_now;
    };
    if (std::ranges::any_of(rows_of(id, readings), holds)) return process;
    process.state = ProcessState::unreachable;
    process.read_at = readings.machine.time_at(readings.process->health.read_at);
  } else if (before.liveness.state == Liveness::decommissioned && is_silent(before.process)) {
    process = before.process;
    process.reason = words_of({FactCode::probed_no_more});
  }
  return process;
}

}  // namespace

NodeView describe(NodeId id, const Inventory& inventory, const Readings& readings,
                  const NodeView& before) {
  NodeView node;
  node.id = id;
  node.address = before.address;
  node.sql_address = before.sql_address;
  node.locality = before.locality;
  node.version = before.version;
  node.started_at = before.started_at;
  if (readings.metrics && readings.metrics->part) {
    for (const auto& page : readings.metrics->part->pages) {
      if (!page.vars || page.vars->node_id != id) continue;
      if (!page.vars->advertise_address.empty()) node.address = page.vars->advertise_address;
      if (!page.vars->sql_address.empty()) node.sql_address = page.vars->sql_address;
    }
  }
  for (const auto& [row, reading] : rows_of(id, readings) | std::views::reverse) {
    node.address = row.address.value_or(node.address);
    node.sql_address = row.sql_address.value_or(node.sql_address);
    node.locality = row.locality.value_or(node.locality);
    node.version = row.build_tag.value_or(node.version);
    if (row.started_at) node.started_at = row.started_at;
  }
  node.http_address = value_at(inventory.directory.http_dial, id);
  if (auto dial = value_at(inventory.directory.sql_dial, id); dial != node.sql_address)
    node.sql_dial_address = std::move(dial);
  return node;
}

const sources::ProcessProbe* process_probe_of(NodeId id, const Readings& readings,
                                              const Directory& directory, ObserverTime now) {
  const auto* part = fresh(readings.process, now, kProcessAgeMax);
  if (part == nullptr) return nullptr;
  const auto sql = value_at(directory.sql_dial, id);
  const auto http = value_at(directory.http_dial, id);
  for (const auto& probe : part->probes) {
    if (probe.sql == sql) return &probe;
    if (!probe.sql.empty() || !http || probe.http != http) continue;
    // Its SQL address has passed to another node, as that of a load balancer does. An HTTP port
    // that never gave us a page may be hidden from us, so its silence shows nothing.
    const bool may_be_hidden = !directory.http_owner.contains(*http);
    if (probe.state != ProcessState::unreachable || !may_be_hidden) return &probe;
  }
  return nullptr;
}

NodeProcess process_of(NodeId id, const Readings& readings, const Directory& directory,
                       const NodeView& before, ObserverTime now) {
  NodeProcess process;
  if (fresh(readings.process, now, kProcessAgeMax) == nullptr) {
    process.reason = words_of({readings.process ? FactCode::process_old : FactCode::process_off});
  } else if (const auto* probe = process_probe_of(id, readings, directory, now)) {
    // A process that has no store is not the node that had its address, or not yet.
    process.state = probe->awaits_init ? ProcessState::unreachable : probe->state;
    process.reason = probe->reason;
    process.ready = probe->ready;
    process.untrusted = probe->untrusted;
    process.read_at = readings.machine.time_at(readings.process->health.read_at);
  } else {
    process = not_probed(id, readings, directory, before);
  }
  const auto wall = readings.machine.time_at(now);
  process.since =
      before.process.state == process.state ? before.process.since.value_or(wall) : wall;
  return process;
}

std::map<NodeId, NodeContainer> containers_of(const std::vector<NodeView>& nodes,
                                              const Readings& readings, ObserverTime now) {
  std::map<NodeId, NodeContainer> containers;
  if (!readings.containers || !readings.containers->part) return containers;
  std::vector<AddressClaim> claims;
  claims.reserve(nodes.size());
  for (const auto& node : nodes)
    claims.push_back({node.id, node.address, node.started_at, false, node.sql_address});
  const auto& targets = readings.containers->part->targets;
  const auto ids = match_targets(named_nodes(targets), claims);
  const bool is_fresh = fresh(readings.containers, now, containers_age_max(readings)) != nullptr;
  for (std::size_t i = 0; i < targets.size(); ++i) {
    if (!ids[i]) continue;
    const auto& target = targets[i];
    const auto state = is_fresh ? target.state : ContainerState::unknown;
    containers.emplace(
        *ids[i], NodeContainer{state, target.container_id, target.name, target.state_since,
                               readings.machine.time_at(readings.containers->health.read_at)});
  }
  return containers;
}

const sources::NodeMetrics* page_of(NodeId id, const Readings& readings, ObserverTime now) {
  const auto* part = fresh(readings.metrics, now, kMetricsAgeMax);
  if (part == nullptr) return nullptr;
  for (const auto& page : part->pages) {
    const bool young = now - page.read_at <= kMetricsAgeMax;
    if (page.vars && page.vars->node_id == id && young) return &page;
  }
  return nullptr;
}

NodeReplication replication_of(const NodeView& node, const SelfReport& report,
                               const Readings& readings, const NodeView& before, ObserverTime now) {
  auto replication = before.replication;
  replication.valid = false;
  const auto* page = page_of(node.id, readings, now);
  if (page != nullptr) {
    replication.live_nodes = page->vars->live_nodes;
    replication.ranges_counted = page->vars->ranges;
    replication.ranges_unavailable = page->vars->ranges_unavailable;
    replication.ranges_underreplicated = page->vars->ranges_underreplicated;
    replication.read_at = readings.machine.time_at(page->read_at);
  }
  if (report.silent) {
    replication.reason = words_of({FactCode::node_silent});
  } else if (page == nullptr) {
    replication.reason =
        words_of({replication.read_at ? FactCode::metrics_old : FactCode::never_read});
  } else if (replication.live_nodes == 0 || report.not_live()) {
    replication.reason = words_of({FactCode::gauges_not_live});
  } else {
    replication.valid = true;
    replication.reason.clear();
  }
  return replication;
}

std::optional<std::vector<StoreView>> stores_of(NodeId id, const Readings& readings,
                                                ObserverTime now) {
  const auto* part = fresh(readings.kv_status, now, kKvStatusAgeMax);
  if (part == nullptr) return std::nullopt;
  std::vector<StoreView> stores;
  for (const auto& store : part->stores) {
    if (store.node == id) stores.push_back(store);
  }
  if (stores.empty()) return std::nullopt;
  std::ranges::sort(stores, {}, &StoreView::id);
  return stores;
}

void fill_counts(NodeView& node, const Readings& readings, const std::vector<Witness>& witnesses,
                 const Directory& directory, ObserverTime now) {
  const bool lost = is_lost(node.liveness);
  // What others remember of its leases is out of date once its record has expired.
  const bool expired = lost && node.liveness.expires_at &&
                       as_wall(*node.liveness.expires_at) <= readings.machine.time_at(now);
  const auto take = [&](std::optional<std::int64_t> replicas, std::optional<std::int64_t> leases) {
    if (!node.ranges) node.ranges = replicas;
    if (!node.leader_ranges && !expired) node.leader_ranges = leases;
  };
  // The node's own gauges first: gossip is up to a minute behind them.
  if (const auto* page = page_of(node.id, readings, now); page != nullptr && node.replication.valid)
    std::tie(node.ranges, node.leader_ranges) =
        std::tie(page->vars->replicas, page->vars->leaseholders);
  // Gossip has only what a lost node sent last; the descriptors are still updated.
  const auto* placement = fresh(readings.placement, now, placement_age_max(readings));
  if (lost && placement != nullptr) take(replicas_placed(node.id, directory, *placement), {});
  for (const auto& witness : witnesses) {
    // Gossip forgets a dead node's stores after two minutes; its replicas are still there.
    if (const auto* row = witness.valid ? row_of(*witness.view, node.id) : nullptr)
      take(lost && row->ranges == 0 ? std::nullopt : row->ranges, row->leases);
  }
  // A process that does not run holds no lease. One that runs may hold leases although its record
  // has expired: leader leases do not depend on it.
  if (expired && node.up == false) node.leader_ranges = 0;
  if (node.stores && fresh(readings.kv_status, now, kMetricsAgeMax) != nullptr)
    take(sum_of(*node.stores, &StoreView::ranges), sum_of(*node.stores, &StoreView::leases));
}

NodeProbe probe_of(NodeId id, const Readings& readings, ObserverTime now) {
  if (!readings.probe) return {};
  NodeProbe probe;
  probe.reason = words_of({FactCode::not_probed_yet});
  if (!readings.probe->part || !readings.probe->part->nodes.contains(id)) return probe;
  probe = readings.probe->part->nodes.at(id);
  if (!probe.read_at || readings.machine.time_at(now) - *probe.read_at > kProbeAgeMax) {
    probe.valid = false;
    probe.reason = words_of({FactCode::last_probe_old});
  }
  return probe;
}

}  // namespace faultline::observe
