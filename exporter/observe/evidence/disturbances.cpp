#include "exporter/observe/evidence/disturbances.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "common/cluster/node_status.hpp"
#include "exporter/observe/nodes/liveness.hpp"
#include "exporter/observe/nodes/node_fields.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"

namespace faultline::observe {

namespace {

/// A shorter absence is no reason to expect a backlog: a busy node may miss one of our probes.
constexpr milliseconds kBriefAbsence{2'000};

/// Returns the end of each failing link that has lost more peers, or both ends in a tie. Only a
/// broken link begins an absence, but any link that fails prolongs one.
std::set<NodeId> cut_off_nodes(const Connectivity& connectivity, const NodeHistories& histories) {
  auto links = connectivity.links.value_or(std::vector<LinkRecord>{});
  std::erase_if(links, [](const LinkRecord& link) { return !link.fails; });
  std::map<NodeId, int> lost;
  for (const auto& link : links) {
    ++lost[link.a];
    ++lost[link.b];
  }
  std::set<NodeId> nodes;
  for (const auto& link : links) {
    for (const auto id : {link.a, link.b}) {
      const bool was_away = histories.contains(id) && histories.at(id).away;
      if (lost[id] == std::max(lost[link.a], lost[link.b]) && (is_broken(link) || was_away))
        nodes.insert(id);
    }
  }
  return nodes;
}

bool is_blocked_by_fault(const NodeView& node, const Readings& readings, ObserverTime now) {
  const auto* chaos = fresh(readings.containers, now, containers_age_max(readings));
  return chaos != nullptr && std::ranges::any_of(chaos->faults, [&](const FaultView& fault) {
           const bool blocks =
               cuts_connections(fault) || row_of(fault.kind).effect == NodeEffect::stalls;
           return blocks && is_open(fault.state) && is_on(fault, node);
         });
}

bool is_gone_or_silent(const NodeView& node, const Nodes& nodes, const Opinions& opinions) {
  if (node.up) return !*node.up;
  if (is_silent(node.process) && nodes.kept.contacts.at(node.id).answered) return true;
  // When one node dies, the records of the others may expire for some seconds too.
  return is_lost(node.liveness) && nodes.counts.confirmed && !opinions.on_hold;
}

/// Returns how long ago the node restarted while others kept running; empty if not recently.
std::optional<milliseconds> age_of_restart(NodeId id, const Readings& readings) {
  for (const auto* reading : {&readings.gossip, &readings.second_gossip}) {
    const auto* view = last_good(*reading);
    const auto* row = view == nullptr ? nullptr : row_of(*view, id);
    // Each start but the first raises the epoch.
    if (row == nullptr || !row->started_at || row->epoch <= 1) continue;
    const auto started_at = *row->started_at;
    const auto ran_before = [&](const sources::GossipRow& other) {
      return other.started_at && *other.started_at + kBriefAbsence < started_at;
    };
    const auto age = std::max(milliseconds{0}, view->database_now - started_at);
    if (age < kReturnIsRecentFor && std::ranges::any_of(view->rows, ran_before)) return age;
  }
  return std::nullopt;
}

NodeHistory follow_gossip(NodeHistory history, NodeId id, const Readings& readings,
                          ObserverTime now) {
  if (const auto age = history.started_at ? std::nullopt : age_of_restart(id, readings))
    history.away = TimeAway{.since = now - *age, .until = now - *age, .needs_proof = true};
  for (const auto* reading : {&readings.gossip, &readings.second_gossip}) {
    const auto* row = *reading && (*reading)->part ? row_of(*(*reading)->part, id) : nullptr;
    if (row == nullptr) continue;
    if (may_have_restarted(history, row->started_at, row->epoch))
      history.restart_suspected_at = (*reading)->health.began;
    if (has_restarted(history.started_at, row->started_at))
      history.away = TimeAway{.since = now, .until = now, .needs_proof = true};
    history = follow_start(history, row->started_at, row->epoch);
  }
  return history;
}

/// Returns the histories, updated with the latest starts and absences of `nodes`.
NodeHistories follow_returns(NodeHistories histories, const Nodes& nodes, const Opinions& opinions,
                             const Readings& readings, ObserverTime now) {
  const auto cut_off = cut_off_nodes(nodes.connectivity, histories);
  for (const auto& node : nodes.views) {
    auto& history = histories[node.id];
    history = follow_gossip(history, node.id, readings, now);
    const bool is_away = is_gone_or_silent(node, nodes, opinions) || cut_off.contains(node.id) ||
                         is_blocked_by_fault(node, readings, now);
    auto time = history.away.value_or(TimeAway{});
    const bool was_away = std::exchange(time.goes_on, is_away);
    if (!is_away && !was_away) continue;
    if (!was_away) time.since = now;
    time.until = now;
    const bool was_down =
        node.up == false && (is_lost(node.liveness) || nodes.kept.contacts.at(node.id).refused);
    time.needs_proof = time.needs_proof || was_down || now - time.since >= kBriefAbsence;
    history.away = time;
  }
  for (auto& [id, history] : histories) {
    const auto* node = find_node(nodes.views, id);
    if (node == nullptr || !is_member(*node)) history.away.reset();
  }
  return histories;
}

/// Begins to watch anew after a gap, in which any node may have left and returned. While a machine
/// sleeps, only its wall clock goes on.
void begin_anew_after_gap(Disturbances& seen, const Nodes& nodes, MachineOffset machine,
                          ObserverTime now) {
  constexpr milliseconds kBetweenLooksMax{15'000};
  const auto gap = now - std::exchange(seen.looked_at, now);
  const auto slept = machine.ahead - std::exchange(seen.machine, machine).ahead;
  if (!nodes.views.empty() && !nodes.counts.cut_off && std::max(gap, slept) <= kBetweenLooksMax)
    return;
  seen.watched_since = now;
  for (auto& [id, history] : seen.histories) {
    if (history.away) history.away->until = now;
  }
}

}  // namespace

Disturbances follow_disturbances(Disturbances seen, const Nodes& nodes, const Opinions& opinions,
                                 const Readings& readings, ObserverTime now) {
  begin_anew_after_gap(seen, nodes, readings.machine, now);
  seen.histories = follow_returns(std::move(seen.histories), nodes, opinions, readings, now);
  seen.links = follow_links(seen.links, nodes, seen.histories, readings, now);
  for (const auto id : seen.links.mended) {
    auto& away = seen.histories.at(id).away;
    const auto at = std::max(seen.links.mended_by, away.value_or(TimeAway{}).until);
    away = TimeAway{.since = at, .until = at, .needs_proof = true};
  }
  seen.present.clear();
  seen.any_down = !opinions.kept.lost_stores.empty();
  for (const auto& node : nodes.views) {
    const auto& away = seen.histories.at(node.id).away;
    if (away && away->goes_on) {
      seen.any_down = seen.any_down || node.ranges != 0;
    } else if (is_member(node)) {
      seen.present.insert(node.id);
      if (!away || !away->needs_proof) continue;
      seen.returned_at = std::max(seen.returned_at, away->until);
      seen.last_returns[node.id] = away->until;
    }
  }
  const bool is_only_claimed = opinions.claim == GaugeClaim::too_young && opinions.native.valid;
  if (worst_valid(opinions) > 0 && !is_only_claimed) seen.outage_at = now;
  return seen;
}

}  // namespace faultline::observe
