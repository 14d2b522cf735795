#include "exporter/observe/nodes/standing.hpp"

#include <algorithm>

#include "common/cluster/timings.hpp"
#include "exporter/observe/nodes/liveness.hpp"

namespace faultline::observe {

namespace {

/// A record that was renewed just before the node fell silent may arrive that late.
constexpr milliseconds kLastRenewalTakes{2'000};
/// One renewal proves nothing: if the node that spreads the records dies together with this one,
/// its last renewal arrives many seconds later.
constexpr milliseconds kOneRenewal = timings::kRenewalEveryMax + timings::kClockOffsetMax;

bool has_ended(ContainerState state) {
  switch (state) {
    case ContainerState::created:
    case ContainerState::paused:
    case ContainerState::exited:
    case ContainerState::removed: return true;
    case ContainerState::running:
    case ContainerState::restarting:
    case ContainerState::unknown: return false;
  }
  return false;
}

bool shows_life(const NodeView& node) {
  return node.process.state == ProcessState::reachable || is_counted_on(node.liveness);
}

bool has_just_ended(const Contact& contact, WallTime now) {
  return contact.container_ended_at &&
         now - *contact.container_ended_at < timings::kRecordExpiredAfter;
}

Contact follow_process(Contact contact, const NodeView& node, WallTime now) {
  if (node.process.state == ProcessState::unknown) return contact;
  if (!is_silent(node.process)) {
    contact.answered = true;
    contact.silent_since.reset();
    contact.expires_at.reset();
    contact.out_of_reach = false;
    return contact;
  }
  if (!contact.silent_since) contact.silent_since = now;
  const auto& liveness = node.liveness;
  if (!is_counted_on(liveness) || !liveness.expires_at || !liveness.read_at) return contact;
  const bool early = *liveness.read_at < *contact.silent_since + kLastRenewalTakes;
  if (early || !contact.expires_at) {
    contact.expires_at = std::max(*liveness.expires_at, contact.expires_at.value_or(WallTime{}));
  }
  const bool renewed = *liveness.expires_at > *contact.expires_at + kOneRenewal;
  const bool is_new = !contact.answered && contact.horizon && liveness.expires_at > contact.horizon;
  contact.out_of_reach = contact.out_of_reach || renewed || is_new;
  return contact;
}

}  // namespace

WallTime horizon_of(const sources::GossipView& view, const std::string& build_tag) {
  auto horizon = view.database_now + record_holds(build_tag);
  // A cluster may be set up with longer ones.
  for (const auto& row : view.rows) horizon = std::max(horizon, row.expires_at);
  return horizon + timings::kClockOffsetMax;
}

Contact follow_contact(Contact contact, const NodeView& node, WallTime now) {
  contact = follow_process(contact, node, now);
  const auto state = node.container.state;
  const bool was_up = contact.container != ContainerState::unknown && !has_ended(contact.container);
  if (!has_ended(state)) contact.container_ended_at.reset();
  if (has_ended(state) && was_up) contact.container_ended_at = now;
  contact.container = state;
  return contact;
}

Contact follow_life(Contact contact, const NodeView& node, bool answers, const Readings& readings) {
  const auto lived = [&](SteadyTime at) { contact.alive_at = std::max(contact.alive_at, at); };
  if (answers) lived(readings.process->health.began);
  for (const auto* reading : {&readings.gossip, &readings.second_gossip}) {
    if (!*reading || !(*reading)->part) continue;
    const auto& view = *(*reading)->part;
    if (view.witness == node.id) lived((*reading)->health.began);
    const auto* row = row_of(view, node.id);
    if (row == nullptr || row->expires_at <= contact.record) continue;
    // The record's age is a difference of the cluster's times, so our own clock may be anywhere.
    const auto age_max = horizon_of(view, node.version) - row->expires_at;
    if (contact.record) {
      contact.renewed_at = std::max(contact.renewed_at, (*reading)->health.began - age_max);
    }
    contact.record = row->expires_at;
  }
  lived(contact.renewed_at);
  return contact;
}

bool is_mismatched(const NodeView& node, const Contact& contact, WallTime now) {
  return has_ended(contact.container) && shows_life(node) && !has_just_ended(contact, now);
}

bool is_proven_down(const NodeView& node, const Contact& contact, WallTime now) {
  if (has_ended(contact.container) && !is_mismatched(node, contact, now)) return true;
  return node.liveness.state == Liveness::dead;
}

std::optional<bool> judge_up(const NodeView& node, const Contact& contact, WallTime now) {
  if (!is_member(node)) return false;
  if (has_ended(contact.container) && !is_mismatched(node, contact, now)) return false;
  const bool dead = node.liveness.state == Liveness::dead;
  const bool counted_on = is_counted_on(node.liveness);
  if (is_silent(node.process) && (dead || !contact.out_of_reach)) {
    // Refused connections are proof, silence is none: it is the same whether the node is paused or
    // a firewall drops our packets. A node that never answered may be out of reach, too.
    const bool refuses = contact.answered && contact.refused;
    return refuses || !counted_on ? std::optional{false} : std::nullopt;
  }
  const bool answers = node.process.state == ProcessState::reachable;
  if (dead && !answers) return false;
  if (is_lost(node.liveness) || (!answers && !counted_on)) return std::nullopt;
  return true;
}

std::optional<bool> judge_up_without_witness(const NodeView& node, const NodeView* before,
                                             const Contact& contact, Doubts doubts, WallTime now) {
  const auto up = judge_up(node, contact, now);
  if (up != false) return doubts.is_left_out ? std::nullopt : up;
  if (!is_member(node) || is_proven_down(node, contact, now)) return false;
  const bool is_newly_down = before == nullptr || may_be_up(*before);
  return is_newly_down && !contact.answered && doubts.is_gateway_silent ? std::nullopt : up;
}

const NodeView* find_node(const std::vector<NodeView>& nodes, NodeId id) {
  const auto found = std::ranges::find(nodes, id, &NodeView::id);
  return found == nodes.end() ? nullptr : &*found;
}

bool any_answers(const ClusterSnapshot& snapshot) {
  // Seeds stand for nodes then, and one that answers counts as up.
  if (snapshot.nodes.empty()) return snapshot.cluster.nodes_up > 0;
  return std::any_of(snapshot.nodes.begin(), snapshot.nodes.end(), [](const NodeView& node) {
    return node.process.state == ProcessState::reachable || is_up(node);
  });
}

}  // namespace faultline::observe
