#include "exporter/observe/nodes/standing.hpp"

#include <algorithm>
#include <utility>

#include "common/base/maps.hpp"
#include "common/cluster/timings.hpp"
#include "exporter/observe/nodes/node_fields.hpp"

namespace faultline::observe {

namespace {

/// A record that was renewed just before the node fell silent may arrive that late.
constexpr milliseconds kLastRenewalTakes{2'000};
/// One renewal proves nothing: if the node that spreads the records dies together with this one,
/// its last renewal arrives many seconds later.
constexpr milliseconds kOneRenewal = timings::kRenewalEveryMax + timings::kClockOffsetMax;

bool has_ended(ContainerState state) {
  return has_exited(state) || state == ContainerState::created || state == ContainerState::paused;
}

Contact follow_process(Contact contact, const NodeView& node, MachineOffset machine,
                       ObserverTime now) {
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
  const bool early =
      machine.to_observer(*liveness.read_at) < *contact.silent_since + kLastRenewalTakes;
  if (early || !contact.expires_at) {
    contact.expires_at = std::max(*liveness.expires_at, contact.expires_at.value_or(ClusterTime{}));
  }
  const bool renewed = *liveness.expires_at > *contact.expires_at + kOneRenewal;
  const bool is_new = !contact.answered && contact.horizon && liveness.expires_at > contact.horizon;
  contact.out_of_reach = contact.out_of_reach || renewed || is_new;
  return contact;
}

/// The latest that a liveness record can expire which was written when `view` was read.
ClusterTime horizon_of(const sources::GossipView& view, const std::string& build_tag) {
  auto horizon = view.database_now + record_holds(build_tag);
  // A cluster may be set up with longer ones.
  for (const auto& row : view.rows) horizon = std::max(horizon, row.expires_at);
  return horizon + timings::kClockOffsetMax;
}

/// With what shows that the node lived: it answered a request that we sent after that time, or it
/// renewed its liveness record after it. `answers`: the process probe, and no other node did. Pure.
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

/// Returns whether the container shows that the node is down. It does not if the node still shows
/// life when its liveness record should have expired.
bool is_down_by_container(const NodeView& node, const Contact& contact, ObserverTime now) {
  const bool shows_life =
      node.process.state == ProcessState::reachable || is_counted_on(node.liveness);
  return has_ended(contact.container) &&
         (!shows_life || contact.container_ended_at > now - timings::kRecordExpiredAfter);
}

}  // namespace

Contact follow_contact(Contact contact, const NodeView& node, MachineOffset machine,
                       ObserverTime now) {
  contact = follow_process(contact, node, machine, now);
  const auto state = node.container.state;
  const bool was_up = contact.container != ContainerState::unknown && !has_ended(contact.container);
  if (!has_ended(state)) contact.container_ended_at.reset();
  if (has_ended(state) && was_up) contact.container_ended_at = now;
  contact.container = state;
  return contact;
}

std::optional<bool> judge_up(const NodeView& node, const Contact& contact, ObserverTime now) {
  if (!is_member(node) || is_down_by_container(node, contact, now)) return false;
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
  // A record outlives its process, so only a renewal outweighs a container that has ended.
  const bool renews = !has_ended(contact.container) || contact.renewed_at != SteadyTime{};
  if (is_lost(node.liveness) || (!answers && !(counted_on && renews))) return std::nullopt;
  return true;
}

std::set<NodeId> heard_all_the_same(const std::vector<NodeView>& nodes, const Readings& readings,
                                    const Directory& directory, ObserverTime now) {
  std::set<NodeId> heard;
  for (const auto* reading : {&readings.gossip, &readings.second_gossip}) {
    const auto* view = fresh(*reading, now, kGossipAgeMax);
    const auto* node = view == nullptr ? nullptr : find_node(nodes, view->witness);
    if (node == nullptr || !is_silent(node->process) || !(*reading)->health.ok) continue;
    const auto& health = (*reading)->health;
    const auto asked_at = readings.machine.time_at(*health.read_at) - time_taken(health);
    const bool is_slow =
        node->process.state == ProcessState::unresponsive && asked_at > node->process.since;
    if (is_slow || directory.shared.contains(view->gateway)) heard.insert(node->id);
  }
  return heard;
}

Contact last_contact(const NodeView& node, Contact contact, const Sight& sight) {
  const auto& directory = sight.directory;
  if (directory.shared.contains(contact.dial)) {  // It may have been another node that answered.
    contact.answered = directory.http_owner.contains(node.http_address.value_or(""));
  }
  contact.dial = value_at(directory.sql_dial, node.id).value_or("");
  if (contact.horizon) return contact;
  for (const auto& witness : sight.witnesses) {
    contact.horizon =
        std::max(contact.horizon, std::optional{horizon_of(*witness.view, node.version)});
  }
  return contact;
}

std::optional<bool> decide_standing(const NodeView& node, const NodeView& before,
                                    const SelfReport& report, Contact& contact, const Sight& sight,
                                    ObserverTime now) {
  if (sight.is_new_chaosd) contact.container = ContainerState::unknown;
  const auto* probe = process_probe_of(node.id, sight.readings, sight.directory, now);
  const bool has_no_store = probe != nullptr && probe->awaits_init;
  // A node that has just joined has its first epoch, and every restart raises that.
  contact.has_joined_here = !sight.directory.moved_at.contains(node.id) &&
                            (contact.has_joined_here || node.liveness.epoch == 1);
  contact.refused = has_no_store || (probe != nullptr && probe->refused);
  contact.without_store_since =
      has_no_store ? std::optional{contact.without_store_since.value_or(now)} : std::nullopt;
  // At a load balancer's address, any node greets us.
  const bool is_own = node.process.ready || !node.sql_dial_address || !sight.has_one_seed;
  contact = follow_life(follow_contact(std::move(contact), node, sight.readings.machine, now), node,
                        report.answers && is_own, sight.readings);
  contact.out_of_reach = contact.out_of_reach || sight.heard.contains(node.id);

  const bool is_witnessed = any_valid(sight.witnesses);
  const bool has_no_process = is_down_by_container(node, contact, now);
  const bool is_proven = has_no_process || node.liveness.state == Liveness::dead ||
                         (has_no_store && !contact.out_of_reach);
  auto up = judge_up(node, contact, now);
  // No witness is valid when both gateways are cut off. A node is then in doubt if it calls itself
  // not live while another is live, if a process at its address has never said which node it is,
  // or if it has never answered while a gateway is silent too.
  const bool is_unproven = !sight.witnesses.empty() && !node.process.ready &&
                           !sight.directory.sql_owner.contains(contact.dial);
  const bool is_left_out =
      up != false && ((sight.any_live && report.not_live()) || (report.answers && is_unproven)) &&
      !has_current_record(node.id, sight.witnesses, sight.readings.machine.time_at(now));
  const bool is_merely_unseen = up == false && is_member(node) && !is_proven && !contact.answered &&
                                (may_be_up(before)) && !sight.heard.empty();
  if (!is_witnessed && (is_left_out || is_merely_unseen)) up.reset();
  contact.is_surely_down =
      up == false && (is_proven || (is_witnessed && !is_counted_on(node.liveness)));
  contact.is_proven_down = is_proven;
  if (const auto offset = clock_offset(sight.readings); offset && node.started_at)
    contact.woke_at = std::clamp(offset->to_observer(*node.started_at), contact.woke_at, now);
  if (up == false || (!up && contact.answered && !report.answers && !contact.out_of_reach))
    contact.woke_at = now;
  contact.is_mismatched =
      has_ended(contact.container) && !has_no_process && (up == true || report.answers);
  return up;
}

bool any_answers(const ClusterSnapshot& snapshot) {
  // Seeds stand for nodes then, and one that answers counts as up.
  if (snapshot.nodes.empty()) return snapshot.cluster.nodes_up > 0;
  return std::ranges::any_of(snapshot.nodes, [](const NodeView& node) {
    return node.process.state == ProcessState::reachable || is_up(node);
  });
}

}  // namespace faultline::observe
