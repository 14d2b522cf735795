#include "exporter/observe/nodes/nodes.hpp"

#include <algorithm>
#include <set>

#include "common/base/text.hpp"
#include "exporter/observe/evidence/store_gauges.hpp"
#include "exporter/observe/nodes/connectivity.hpp"
#include "exporter/observe/nodes/membership.hpp"
#include "exporter/observe/nodes/node_fields.hpp"
#include "exporter/observe/verdict/verdict.hpp"
#include "judge/node_status.hpp"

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

/// Nodes that do not answer the process probe, and have answered a statement since: they are behind
/// a load balancer, or so far away that the probe gives up. One that refuses connections where it
/// still serves our session is neither: it is shutting down.
std::set<NodeId> heard_all_the_same(const std::vector<NodeView>& nodes, const Readings& readings,
                                    const Directory& directory, WallTime now) {
  std::set<NodeId> heard;
  for (const auto* reading : {&readings.gossip, &readings.second_gossip}) {
    const auto* view = fresh(*reading, now, kGossipAgeMax);
    const auto* node = view == nullptr ? nullptr : find_node(nodes, view->witness);
    if (node == nullptr || !is_silent(node->process) || !(*reading)->health.ok) continue;
    const auto& health = (*reading)->health;
    const auto asked_at = *health.read_at - time_taken(health);
    const bool is_slow =
        node->process.state == ProcessState::unresponsive && asked_at > node->process.since;
    if (is_slow || directory.shared.contains(view->gateway)) heard.insert(node->id);
  }
  return heard;
}

/// What is remembered of the node, as far as it still holds.
Contact last_contact(const NodeView& node, const NodeMemory& before, const Directory& directory,
                     const std::vector<Witness>& witnesses) {
  const auto known = before.contacts.find(node.id);
  auto contact = known == before.contacts.end() ? Contact{} : known->second;
  if (directory.shared.contains(contact.dial)) {  // It may have been another node that answered.
    contact.answered = directory.http_owner.contains(node.http_address.value_or(""));
  }
  const auto dial = directory.sql_dial.find(node.id);
  contact.dial = dial == directory.sql_dial.end() ? "" : dial->second;
  if (contact.horizon) return contact;
  for (const auto& witness : witnesses) {
    contact.horizon =
        std::max(contact.horizon, std::optional{horizon_of(*witness.view, node.version)});
  }
  return contact;
}

std::map<NodeId, SelfReport> self_reports(const std::vector<NodeView>& nodes,
                                          const std::set<NodeId>& heard, const Readings& readings,
                                          WallTime now) {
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

bool is_cut_ordered(const Readings& readings) {
  if (!readings.containers || !readings.containers->part) return false;
  return std::ranges::any_of(readings.containers->part->faults, [](const FaultView& fault) {
    return judge::cuts_connections(fault) && is_open(fault.state);
  });
}

/// A witness that was just cut off sees the records of the others expire, some before its own. So a
/// node that reports itself live is. Before v23.1 gossip calls a node not live earlier than its
/// record does; that is believed unless chaosd has cut some nodes off.
bool is_wrongly_lost(const NodeLiveness& liveness, const SelfReport& report,
                     const std::vector<Witness>& witnesses, const Readings& readings) {
  if (!report.live() || !is_lost(liveness)) return false;
  return is_cut_ordered(readings) || std::ranges::any_of(witnesses, [&](const Witness& witness) {
           return witness.view->witness == liveness.witness &&
                  liveness.expires_at <= witness.view->database_now;
         });
}

/// The readiness of a node that is leaving, or out of our reach, cannot overrule such a witness. It
/// stays as it was until a witness is in touch, or none is valid: half a record's time at most.
bool is_loss_unproven(const NodeView& node, const NodeLiveness& before,
                      const NodeLiveness& liveness, const SelfReport& report,
                      const Contact& contact, const std::vector<Witness>& witnesses) {
  if (!is_counted_on(before) || !is_lost(liveness)) return false;
  // A node whose decommissioning gossip has yet to show is not ready either.
  const bool confirms = (report.not_live() && liveness.disagreement.empty()) ||
                        (report.silent && contact.answered && !contact.out_of_reach);
  return !confirms && may_have_missed_renewal(node, witnesses);
}

/// Returns whether a lost node looks live again although it has not renewed its record. When the
/// witness changes, the new one may have been read before that record expired.
bool is_return_unproven(const NodeLiveness& before, const NodeLiveness& liveness,
                        const SelfReport& report, WallTime now) {
  const bool is_recent = before.read_at && std::chrono::abs(now - *before.read_at) <= kGossipAgeMax;
  return is_lost(before) && is_recent && is_counted_on(liveness) && !report.live() &&
         liveness.expires_at <= before.expires_at;
}

NodeLiveness as_live(NodeLiveness liveness) {
  liveness.state = Liveness::live;
  liveness.reason.clear();
  liveness.next_state.reset();
  liveness.next_at.reset();
  return liveness;
}

/// With the times since when it is as it is.
NodeLiveness with_times(NodeLiveness liveness, const NodeView* before, WallTime now) {
  const auto* old = before == nullptr ? nullptr : &before->liveness;
  liveness.since = old != nullptr && old->state == liveness.state ? old->since : std::optional{now};
  if (liveness.disagreement.empty()) return liveness;
  const bool before_too = old != nullptr && old->disagreement_since;
  liveness.disagreement_since = before_too ? old->disagreement_since : std::optional{now};
  return liveness;
}

/// Leaves `is_live` empty if nobody can be trusted about it.
void fill_liveness(NodeView& node, const NodeView* before, const SelfReport& report,
                   const Contact& contact, const std::vector<Witness>& witnesses,
                   const Inventory& inventory, const Readings& readings, WallTime now) {
  auto liveness = judge_liveness(node.id, witnesses, report, inventory.time_until_store_dead());
  node.is_live = is_live_of(node.id, witnesses);
  if (is_wrongly_lost(liveness, report, witnesses, readings)) {
    liveness = as_live(std::move(liveness));
    node.is_live = true;
  } else if (before != nullptr &&
             (is_loss_unproven(node, before->liveness, liveness, report, contact, witnesses) ||
              is_return_unproven(before->liveness, liveness, report, now))) {
    liveness = before->liveness;
    node.is_live = before->is_live;
  }
  liveness = with_return(std::move(liveness), before == nullptr ? nullptr : &before->liveness,
                         node.version, inventory.time_after_store_suspect, now);
  node.liveness = with_times(std::move(liveness), before, now);
}

/// While no witness can be trusted, which lasts some seconds when the liveness range moves, the
/// last answer stands: readers of the simple stream see one change of a node that dies, not three.
std::optional<bool> last_is_live(const NodeView& node, const NodeView* before, bool settling) {
  const bool lost =
      node.liveness.state == Liveness::suspect || node.liveness.state == Liveness::dead;
  if (lost && is_silent(node.process)) return false;
  if (settling && before != nullptr) return before->is_live;
  return lost ? std::optional{false} : std::nullopt;
}

/// Before gossip has listed the nodes the addresses of the configuration stand for them.
NodeCounts count_seeds(const Readings& readings, const Seeds& seeds, std::size_t nodes,
                       WallTime now) {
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
    // A node is ready only while the cluster has a quorum; the other addresses may be out of reach.
    if (probe.ready == true) counts.processes_known = false;
  }
  counts.answering = std::min(counts.answering, counts.expected);
  counts.up = counts.may_be_up = counts.answering;
  return counts;
}

NodeCounts count_nodes(const std::vector<NodeView>& nodes, const std::set<NodeId>& heard,
                       const Readings& readings, WallTime now) {
  NodeCounts counts;
  counts.processes_known = fresh(readings.process, now, kProcessAgeMax) != nullptr;
  for (const auto& node : nodes) {
    if (!is_member(node)) continue;
    ++counts.expected;
    const bool answers = node.process.state == ProcessState::reachable || heard.contains(node.id);
    if (answers && may_be_up(node)) ++counts.answering;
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
               const Readings& readings, WallTime now) {
  const auto* part = fresh(readings.process, now, kProcessAgeMax);
  const auto not_ready = [](const auto& process) { return process.ready == false; };
  return !witnesses.empty() ||
         (part != nullptr && std::any_of(part->probes.begin(), part->probes.end(), not_ready)) ||
         std::any_of(nodes.begin(), nodes.end(),
                     [&](const NodeView& node) { return not_ready(node.process); });
}

/// Leader leases do not need the liveness range. So while no node can renew its record, those that
/// reach each other go on serving, which leases that were counted since then show.
bool serve_without_liveness(const Nodes& nodes, const Readings& readings, WallTime now) {
  const auto holds_leases = [&](const NodeView& node) {
    const auto gauges = gauges_of(node.id, readings, now);
    return is_up(node) && gauges && gauges->values->leader_leases > 0 &&
           gauges->counted_after > node.liveness.since;
  };
  // One node alone may hold the leases of ranges with one replica.
  return nodes.connectivity.valid && nodes.connectivity.cuts.empty() &&
         std::ranges::count_if(nodes.views, holds_leases) > 1;
}

/// "n2, n3, n4, n5"; of many the first ones.
std::string first_names(const std::vector<NodeId>& nodes) {
  constexpr std::size_t kListed = 8;
  std::string text;
  for (std::size_t i = 0; i < std::min(nodes.size(), kListed); ++i) {
    text += (i == 0 ? "" : ", ") + node_name(nodes[i]);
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
  return text + (text.empty() ? "" : "; ") + "chaosd reports " + first_names(mismatched) +
         " as stopped, but the cluster does not: check how chaosd finds its targets";
}

}  // namespace

Nodes observe_nodes(const Inventory& inventory, const Readings& readings, const Seeds& seeds,
                    const NodeMemory& before, const ClusterSnapshot* previous, WallTime now) {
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
  const auto heard = heard_all_the_same(nodes.views, readings, inventory.directory, now);
  const auto reports = self_reports(nodes.views, heard, readings, now);
  const auto witnesses = judge_witnesses(readings, reports, now);
  const bool trusted = any_valid(witnesses);
  const bool any_live = std::ranges::any_of(reports, [](auto& one) { return one.second.live(); });
  auto& kept = nodes.kept;
  kept.witnessed_at = trusted ? std::optional{now} : before.witnessed_at;
  const bool settling = !witnesses.empty() && kept.witnessed_at && now - *kept.witnessed_at < kHold;
  const auto* chaos = last_good(readings.containers);
  kept.chaosd = chaos == nullptr ? before.chaosd : chaos->boot;
  auto containers = containers_of(nodes.views, readings, now);
  std::vector<NodeId> mismatched;
  bool any_proven_down = false;
  for (auto& node : nodes.views) {
    const auto* old = old_of(node.id);
    const auto& report = reports.at(node.id);
    auto contact = last_contact(node, before, inventory.directory, witnesses);
    fill_liveness(node, old, report, contact, witnesses, inventory, readings, now);
    if (!trusted && !node.is_live) node.is_live = last_is_live(node, old, settling);
    node.membership = decide_membership(node, old, inventory.directory, readings);
    node.container = std::move(containers[node.id]);
    // Another run of chaosd may match other containers: a difference is no change then.
    if (kept.chaosd != before.chaosd) contact.container = ContainerState::unknown;
    const auto* probe = process_probe_of(node.id, readings, inventory.directory, now);
    contact.refused = probe != nullptr && probe->refused;
    // The only address that we were given may be a load balancer's, where any node greets us.
    const bool is_own = node.process.ready || !node.sql_dial_address || seeds.sql.size() > 1;
    contact = follow_life(follow_contact(std::move(contact), node, now), node,
                          report.answers && is_own, readings);
    contact.out_of_reach = contact.out_of_reach || heard.contains(node.id);
    const Doubts doubts{.is_left_out = any_live && report.not_live() &&
                                       !has_current_record(node.id, witnesses, now),
                        .is_gateway_silent = !heard.empty()};
    node.up = trusted ? judge_up(node, contact, now)
                      : judge_up_without_witness(node, old, contact, doubts, now);
    const bool is_proven = is_proven_down(node, contact, now);
    any_proven_down = any_proven_down || (is_proven && is_member(node));
    contact.is_surely_down =
        !may_be_up(node) && (is_proven || (trusted && !is_counted_on(node.liveness)));
    if (is_mismatched(node, contact, now)) {
      node.container.state = ContainerState::unknown;
      mismatched.push_back(node.id);
    }
    kept.contacts.emplace(node.id, std::move(contact));
    node.replication = replication_of(node, report, readings, old, now);
    node.stores = stores_of(node.id, readings, now);
    const auto counts = counts_of(node, readings, witnesses, inventory.directory, now);
    node.ranges = counts.replicas;
    node.leader_ranges = counts.leases;
    node.probe = probe_of(node.id, readings, now);
  }
  kept.peers = before.peers;
  kept.peers.follow(nodes.views, readings, now);
  nodes.connectivity =
      fill_connectivity(nodes.views, kept.peers, readings,
                        previous == nullptr ? nullptr : &previous->connectivity, now);
  nodes.counts = inventory.named ? count_nodes(nodes.views, heard, readings, now)
                                 : count_seeds(readings, seeds, nodes.views.size(), now);
  nodes.counts.unseen = count_unseen(nodes);
  nodes.counts.cut_off =
      nodes.counts.processes_known && nodes.counts.answering == 0 && !any_proven_down;
  nodes.counts.confirmed =
      trusted || std::any_of(nodes.views.begin(), nodes.views.end(),
                             [](const auto& n) { return n.process.ready == true; });
  nodes.counts.denied = !nodes.counts.confirmed && is_denied(nodes.views, witnesses, readings, now);
  nodes.counts.on_leader_leases =
      nodes.counts.denied && serve_without_liveness(nodes, readings, now);
  nodes.counts.anything_read =
      !nodes.views.empty() || (readings.process && readings.process->reads > 0);
  nodes.remarks = remarks_of(nodes.views, mismatched);
  return nodes;
}

}  // namespace faultline::observe
