#include "exporter/observe/nodes/nodes.hpp"

#include <algorithm>
#include <set>

#include "common/base/text.hpp"
#include "exporter/observe/nodes/connectivity.hpp"
#include "exporter/observe/nodes/membership.hpp"
#include "exporter/observe/nodes/node_fields.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

namespace {

bool is_leaving(NodeId id, const Readings& readings) {
  for (const auto* reading : {&readings.gossip, &readings.second_gossip}) {
    const auto* row = *reading && (*reading)->part ? row_of(*(*reading)->part, id) : nullptr;
    if (row == nullptr) continue;
    if (row->draining || row->membership == sources::Membership::decommissioning) return true;
  }
  return false;
}

std::map<NodeId, SelfReport> self_reports(const std::vector<NodeView>& nodes,
                                          const std::set<NodeId>& heard, const Readings& readings,
                                          ObserverTime now) {
  std::map<NodeId, SelfReport> reports;
  for (const auto& node : nodes) {
    SelfReport report;
    report.answers = node.process.state == ProcessState::reachable;
    report.silent = is_silent(node.process) && !heard.contains(node.id);
    report.ready = node.process.ready;
    report.leaving = is_leaving(node.id, readings);
    // Readiness is asked five times as often: a node that has just become ready is not called dead
    // by the page that it gave before.
    const auto* page = page_of(node.id, readings, now);
    if (page != nullptr && report.ready != true) report.live_nodes = page->vars->live_nodes;
    reports.emplace(node.id, report);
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
  counts.up = counts.may_be_up = counts.answering;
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
    if (is_up(node)) ++counts.up;
    if (may_be_up(node)) ++counts.may_be_up;
  }
  return counts;
}

std::int64_t count_unseen(const Nodes& nodes) {
  return std::ranges::count_if(nodes.views, [&](const NodeView& node) {
    return !node.up && is_counted_on(node.liveness) && !nodes.kept.contacts.at(node.id).answered;
  });
}

/// Some node answers and reports, or shows, that it is not live.
bool is_denied(const std::vector<NodeView>& nodes, const std::vector<Witness>& witnesses,
               const Readings& readings, ObserverTime now) {
  const auto* part = fresh(readings.process, now, kProcessAgeMax);
  const auto not_ready = [](const auto& process) { return process.ready == false; };
  return !witnesses.empty() ||
         (part != nullptr && std::any_of(part->probes.begin(), part->probes.end(), not_ready)) ||
         std::any_of(nodes.begin(), nodes.end(),
                     [&](const NodeView& node) { return not_ready(node.process); });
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

/// "n2, n3, n4, n5"; of many the first ones.
std::string first_names(const std::vector<NodeId>& nodes) {
  constexpr std::size_t kListed = 8;
  std::string text;
  for (std::size_t i = 0; i < std::min(nodes.size(), kListed); ++i) {
    add_item(text, ", ", node_name(nodes[i]));
  }
  const auto more = nodes.size() - std::min(nodes.size(), kListed);
  return more == 0 ? text : text + " and " + std::to_string(more) + " more";
}

std::string remarks_of(const std::vector<NodeView>& nodes, const std::vector<NodeId>& mismatched) {
  std::vector<NodeId> out_of_reach;
  for (const auto& node : nodes) {
    if (is_up(node) && is_silent(node.process)) out_of_reach.push_back(node.id);
  }
  std::string text;
  if (!out_of_reach.empty()) text = "cannot connect to " + first_names(out_of_reach) + " from here";
  if (mismatched.empty()) return text;
  add_item(text, "; ",
           "chaosd reports " + first_names(mismatched) +
               " as stopped, but the cluster does not: check how chaosd finds its targets");
  return text;
}

}  // namespace

std::set<NodeId> starting_nodes(const Nodes& nodes, bool is_outage, ObserverTime now) {
  const std::chrono::seconds start_takes{is_outage ? 15 : 120};
  std::set<NodeId> starting;
  for (const auto& [id, contact] : nodes.kept.contacts) {
    if (contact.without_store_since > now - start_takes) starting.insert(id);
  }
  return starting;
}

Nodes observe_nodes(const Inventory& inventory, const Readings& readings, const Seeds& seeds,
                    const NodeMemory& before, const ClusterSnapshot* previous, ObserverTime now) {
  const auto old_of = [&](NodeId id) {
    return previous == nullptr ? nullptr : find_node(previous->nodes, id);
  };
  Nodes nodes;
  for (const auto id : inventory.nodes) {
    const auto* old = old_of(id);
    auto node = describe(id, inventory, readings, old);
    node.process = process_of(id, readings, inventory.directory, old, now);
    nodes.views.push_back(std::move(node));
  }
  auto heard = heard_all_the_same(nodes.views, readings, inventory.directory, now);
  auto reports = self_reports(nodes.views, heard, readings, now);
  const auto witnesses = judge_witnesses(readings, reports, now);
  const bool trusted = any_valid(witnesses);
  auto& kept = nodes.kept;
  kept.witnessed_at = trusted ? std::optional{now} : before.witnessed_at;
  const bool settling = !witnesses.empty() && kept.witnessed_at && now - *kept.witnessed_at < kHold;
  const auto* chaos = last_good(readings.containers);
  kept.chaosd = chaos == nullptr ? before.chaosd : chaos->boot;
  const Sight sight{
      .witnesses = witnesses,
      .directory = inventory.directory,
      .readings = readings,
      .heard = std::move(heard),
      .any_live = std::ranges::any_of(reports, [](auto& one) { return one.second.live(); }),
      .has_one_seed = seeds.sql.size() <= 1,
      .is_new_chaosd = kept.chaosd != before.chaosd};
  auto containers = containers_of(nodes.views, readings, now);
  std::vector<NodeId> mismatched;
  bool any_proven_down = false;
  for (auto& node : nodes.views) {
    const auto* old = old_of(node.id);
    const auto known = before.contacts.find(node.id);
    auto contact =
        last_contact(node, known == before.contacts.end() ? Contact{} : known->second, sight);
    auto& report = reports.at(node.id);
    report.was_in_reach = contact.answered && !contact.out_of_reach;
    fill_liveness(node, old, report, witnesses, settling, inventory, readings, now);
    node.membership = decide_membership(node, old, inventory.directory, readings);
    node.container = std::move(containers[node.id]);
    auto standing = decide_standing(node, old, report, std::move(contact), sight, now);
    node.up = standing.up;
    any_proven_down = any_proven_down || (standing.is_proven_down && is_member(node));
    if (standing.is_mismatched) {
      node.container.state = ContainerState::unknown;
      mismatched.push_back(node.id);
    }
    kept.contacts.emplace(node.id, std::move(standing.contact));
    node.replication = replication_of(node, report, readings, old, now);
    node.stores = stores_of(node.id, readings, now);
    const auto counts = counts_of(node, readings, witnesses, inventory.directory, now);
    node.ranges = counts.replicas;
    node.leader_ranges = counts.leases;
    node.probe = probe_of(node.id, readings, now);
  }
  kept.peers = before.peers;
  kept.peers.follow(nodes.views, readings, now);
  kept.links = before.links;
  nodes.connectivity = fill_connectivity(nodes.views, kept.peers, readings, kept.links, now);
  nodes.counts = inventory.named ? count_nodes(nodes, sight.heard, readings, now)
                                 : count_seeds(readings, seeds, nodes.views.size(), now);
  nodes.counts.unseen = count_unseen(nodes);
  nodes.counts.cut_off =
      nodes.counts.processes_known && nodes.counts.answering == 0 && !any_proven_down;
  nodes.counts.confirmed =
      trusted || std::any_of(nodes.views.begin(), nodes.views.end(),
                             [](const auto& n) { return n.process.ready == true; });
  const bool is_said = is_denied(nodes.views, witnesses, readings, now);
  nodes.counts.logins_fail = !nodes.counts.confirmed && !is_said && cannot_look_up_user(readings);
  nodes.counts.denied = !nodes.counts.confirmed && (is_said || nodes.counts.logins_fail);
  nodes.counts.on_leader_leases =
      nodes.counts.denied && serve_without_liveness(nodes, readings, now);
  nodes.counts.anything_read =
      !nodes.views.empty() || (readings.process && readings.process->reads > 0);
  nodes.remarks = remarks_of(nodes.views, mismatched);
  return nodes;
}

}  // namespace faultline::observe
