#include "exporter/observe/nodes/nodes.hpp"

#include <algorithm>
#include <set>

#include "common/base/maps.hpp"
#include "exporter/observe/nodes/connectivity.hpp"
#include "exporter/observe/nodes/membership.hpp"
#include "exporter/observe/nodes/node_fields.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

namespace {

std::map<NodeId, SelfReport> self_reports(const std::vector<NodeView>& nodes,
                                          const std::set<NodeId>& heard, const Readings& readings,
                                          ObserverTime now) {
  std::map<NodeId, SelfReport> reports;
  for (const auto& node : nodes) {
    auto& report = reports[node.id];
    report.answers = node.process.state == ProcessState::reachable;
    report.silent = is_silent(node.process) && !heard.contains(node.id);
    report.ready = node.process.ready;
    report.leaving = std::ranges::any_of(rows_of(node.id, readings), [](const Gossiped& one) {
      return one.row.draining || one.row.membership == sources::Membership::decommissioning;
    });
    // Readiness is asked five times as often: a node that has just become ready is not called dead
    // by the page that it gave before.
    const auto* page = page_of(node.id, readings, now);
    if (page != nullptr && report.ready != true) report.live_nodes = page->vars->live_nodes;
  }
  return reports;
}

/// Before gossip has listed the nodes the addresses of the configuration stand for them.
NodeCounts count_seeds(const Readings& readings, const Seeds& seeds, std::size_t nodes,
                       ObserverTime now) {
  NodeCounts counts;
  const auto* part = fresh(readings.process, now, kProcessAgeMax);
  counts.expected =
      static_cast<std::int64_t>(std::max({seeds.sql.size(), seeds.http.size(), nodes}));
  if (part == nullptr) return counts;
  counts.processes_known = true;
  // HTTP shows more: the kernel of a paused process accepts on its SQL port.
  const bool by_http = !seeds.http.empty();
  for (const auto& probe : part->probes) {
    if (by_http ? !probe.http.has_value() : probe.sql.empty()) continue;
    if (probe.state == ProcessState::reachable) ++counts.answering;
    if (probe.state == ProcessState::unresponsive) ++counts.silent;
    if (probe.state == ProcessState::unresponsive || probe.state == ProcessState::unreachable)
      counts.silent_addresses.push_back(probe.sql.empty() ? *probe.http : probe.sql);
    // A node is ready only while the cluster has a quorum; the other addresses may be out of reach.
    if (probe.ready == true) counts.processes_known = false;
  }
  counts.answering = std::min(counts.answering, counts.expected);
  return counts;
}

NodeCounts count_nodes(const Nodes& nodes, const std::set<NodeId>& heard, const Readings& readings,
                       ObserverTime now) {
  NodeCounts counts;
  counts.processes_known = fresh(readings.process, now, kProcessAgeMax) != nullptr;
  for (const auto& node : nodes.views) {
    if (!is_member(node)) continue;
    ++counts.expected;
    if (node.liveness.state == Liveness::dead) ++counts.dead;
    const bool answers = node.process.state == ProcessState::reachable || heard.contains(node.id);
    if ((answers && may_be_up(node)) || nodes.kept.contacts.at(node.id).without_store_since)
      ++counts.answering;
    if (node.process.state == ProcessState::unresponsive) ++counts.silent;
    // Not probed yet is not gone: a node that joined a moment ago raises no alarm. But gossip
    // forgets the address of a dead node, which then cannot be probed at all.
    const bool can_be_probed = !node.address.empty() || is_counted_on(node.liveness);
    if (node.process.state == ProcessState::unknown && can_be_probed)
      counts.processes_known = false;
  }
  return counts;
}

/// Some node answers and reports, or shows, that it is not live.
bool is_denied(const std::vector<Witness>& witnesses, const Readings& readings, ObserverTime now) {
  const auto* part = fresh(readings.process, now, kProcessAgeMax);
  // The readiness of every node comes from one of these probes.
  return !witnesses.empty() ||
         (part != nullptr &&
          std::ranges::contains(part->probes, std::optional{false}, &sources::ProcessProbe::ready));
}

/// A node says that it cannot read its users. That is all that an exporter can see which starts
/// during an outage, is not root, and was given no HTTP address.
bool cannot_look_up_user(const Readings& readings) {
  const auto says_so = [](const auto& reading) {
    return reading && !reading->health.ok && reading->health.cause == ErrorCause::user_not_read;
  };
  return says_so(readings.gossip) || says_so(readings.second_gossip);
}

/// Leader leases do not need the liveness range. So while no node can renew its record, those that
/// reach each other go on serving, which leases that were counted since then show.
bool serve_without_liveness(const Nodes& nodes, const Readings& readings, ObserverTime now) {
  const auto holds_leases = [&](const NodeView& node) {
    const auto gauges = gauges_of(node.id, readings, now);
    return is_up(node) && gauges && gauges->values->leader_leases > 0 &&
           gauges->counted_after > readings.machine.to_observer(node.liveness.since);
  };
  // One node alone may hold the leases of ranges with one replica.
  return are_links_whole(nodes.connectivity) &&
         std::ranges::count_if(nodes.views, holds_leases) > 1;
}

/// Counts the nodes, and says whether any of them is live.
void count_all(Nodes& nodes, const Inventory& inventory, const Seeds& seeds, const Sight& sight,
               ObserverTime now) {
  const auto& readings = sight.readings;
  auto& counts = nodes.counts;
  counts = inventory.named ? count_nodes(nodes, sight.heard, readings, now)
                           : count_seeds(readings, seeds, nodes.views.size(), now);
  counts.confirmed = any_valid(sight.witnesses) || std::ranges::any_of(nodes.views, [](auto& n) {
                       return n.process.ready == true;
                     });
  const bool is_said = is_denied(sight.witnesses, readings, now);
  counts.logins_fail = !counts.confirmed && !is_said && cannot_look_up_user(readings);
  counts.denied = !counts.confirmed && (is_said || counts.logins_fail);
  counts.anything_read = !nodes.views.empty() || (readings.process && readings.process->reads > 0);
  if (counts.confirmed || nodes.kept.confirmed_at == ObserverTime{}) nodes.kept.confirmed_at = now;
}

/// Follows the links, and then what is proven about each node.
void follow_proofs(Nodes& nodes, const ClusterSnapshot& previous, const Readings& readings,
                   ObserverTime now) {
  auto& kept = nodes.kept;
  const PeerCounter counter{nodes.views, kept.fewest_lost, readings, now};
  nodes.connectivity = fill_connectivity(
      nodes, counter, previous.connectivity.links.value_or(std::vector<LinkRecord>{}), readings,
      now);
  kept.links = follow_links(std::move(kept.links), nodes, counter, readings, now);
  auto before = std::exchange(kept.proofs, {});
  for (const auto& node : nodes.views) {
    const auto signs =
        read_signs(node, kept.starts[node.id], nodes, readings, previous.reservations, now);
    kept.proofs[node.id] = next_proof(std::move(before[node.id]), signs, now);
  }
}

}  // namespace

Nodes observe_nodes(const Inventory& inventory, const Readings& readings, const Seeds& seeds,
                    const NodeMemory& before, const ClusterSnapshot& previous, ObserverTime now) {
  const NodeView never_seen;
  const auto old_of = [&](NodeId id) -> const NodeView& {
    const auto* old = find_node(previous.nodes, id);
    return old == nullptr ? never_seen : *old;
  };
  Nodes nodes;
  for (const auto id : inventory.nodes) {
    const auto& old = old_of(id);
    auto node = describe(id, inventory, readings, old);
    node.process = process_of(id, readings, inventory.directory, old, now);
    nodes.views.push_back(std::move(node));
  }
  auto heard = heard_all_the_same(nodes.views, readings, inventory.directory, now);
  auto reports = self_reports(nodes.views, heard, readings, now);
  const auto witnesses = judge_witnesses(readings, reports, now);
  const bool trusted = any_valid(witnesses);
  auto& kept = nodes.kept = before;
  kept.contacts.clear();
  if (trusted) kept.witnessed_at = now;
  const bool settling = !witnesses.empty() && kept.witnessed_at && now - *kept.witnessed_at < kHold;
  const auto* chaos = last_good(readings.containers);
  if (chaos != nullptr) kept.chaosd = chaos->boot;
  const Sight sight{
      .witnesses = witnesses,
      .directory = inventory.directory,
      .readings = readings,
      .heard = std::move(heard),
      .any_live = std::ranges::any_of(reports, [](auto& one) { return one.second.live(); }),
      .has_one_seed = seeds.sql.size() <= 1,
      .is_new_chaosd = kept.chaosd != before.chaosd};
  auto containers = containers_of(nodes.views, readings, now);
  for (auto& node : nodes.views) {
    const auto& old = old_of(node.id);
    auto& contact = kept.contacts[node.id] =
        last_contact(node, value_at(before.contacts, node.id).value_or(Contact{}), sight);
    auto& report = reports.at(node.id);
    report.was_in_reach = contact.answered && !contact.out_of_reach;
    fill_liveness(node, old, report, witnesses, settling, inventory, readings, now);
    node.membership = decide_membership(node, old, inventory.directory, readings);
    node.container = std::move(containers[node.id]);
    node.up = decide_standing(node, old, report, contact, sight, now);
    if (membership_of(node.id, readings) != sources::Membership::active &&
        holds_replicas(node.id, inventory.directory, readings) == true)
      nodes.named_by_descriptors.insert(node.id);
    if (contact.is_mismatched) node.container.state = ContainerState::unknown;
    node.replication = replication_of(node, report, readings, old, now);
    node.stores = stores_of(node.id, readings, now);
    fill_counts(node, readings, witnesses, inventory.directory, now);
    node.probe = probe_of(node.id, readings, now);
  }
  count_all(nodes, inventory, seeds, sight, now);
  follow_proofs(nodes, previous, readings, now);
  nodes.counts.on_leader_leases =
      nodes.counts.denied && serve_without_liveness(nodes, readings, now);
  nodes.remarks = {{FactCode::out_of_reach, ids_where(nodes.views, is_out_of_reach)},
                   {FactCode::mismatched, ids_where(kept.contacts, &Contact::is_mismatched)}};
  std::erase_if(nodes.remarks, [](const Fact& remark) { return remark.nodes.empty(); });
  return nodes;
}

}  // namespace faultline::observe
