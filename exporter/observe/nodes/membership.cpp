#include "exporter/observe/nodes/membership.hpp"

#include <optional>

#include "exporter/observe/nodes/liveness.hpp"

namespace faultline::observe {

std::optional<std::int64_t> replicas_placed(NodeId id, const Directory& directory,
                                            const sources::PlacementPart& placement) {
  std::optional<std::int64_t> replicas;
  for (const auto& [store, owner] : directory.stores) {
    if (owner == id) replicas = replicas.value_or(0) + placement.groups.replicas_on(store).all();
  }
  return replicas;
}

std::optional<bool> holds_replicas(NodeId id, const Directory& directory,
                                   const Readings& readings) {
  const auto* placement = last_good(readings.placement);
  if (placement == nullptr) return std::nullopt;
  if (const auto replicas = replicas_placed(id, directory, *placement)) return replicas > 0;
  const auto is_known = [&](const auto& store) { return directory.stores.contains(store.id); };
  return std::ranges::all_of(placement->groups.stores(), is_known) ? std::optional{false}
                                                                   : std::nullopt;
}

// A node may have got its first replicas after descriptors that were read while it was live.
bool has_ended_empty(NodeId id, const NodeLiveness& liveness, const Directory& directory,
                     const Readings& readings) {
  const auto offset = clock_offset(readings);
  return holds_replicas(id, directory, readings) == false && offset && liveness.expires_at &&
         readings.placement->health.read_at > offset->to_observer(*liveness.expires_at);
}

// Descriptors from before the mark prove nothing, because they name any node that has left since.
bool is_named_despite_its_mark(const NodeView& before, const Directory& directory,
                               const Readings& readings) {
  if (holds_replicas(before.id, directory, readings) != true) return false;
  const auto& liveness = before.liveness;
  if (liveness.state != Liveness::decommissioned) return liveness.is_marked_but_named;
  const auto& health = readings.placement->health;
  return liveness.since &&
         readings.machine.time_at(health.read_at) > *liveness.since + time_taken(health);
}

NodeMembership decide_membership(const NodeView& node, const NodeView& before,
                                 const Directory& directory, const Readings& readings) {
  const auto& liveness = node.liveness;
  if (is_counted_on(liveness)) return NodeMembership::member;
  const bool is_marked = membership_of(node.id, readings) == sources::Membership::decommissioned;
  if (liveness.state == Liveness::decommissioned)
    return is_marked ? NodeMembership::decommissioned : NodeMembership::decommissioning;
  const auto last = before.membership;
  if (last == NodeMembership::decommissioned && !liveness.is_marked_but_named) return last;
  if (holds_replicas(node.id, directory, readings) == true) return NodeMembership::member;
  if (liveness.epoch == 0) return NodeMembership::never_joined;
  const bool is_dead = liveness.state == Liveness::dead;
  if (has_ended_empty(node.id, liveness, directory, readings)) {
    if (is_being_decommissioned(node, readings)) return NodeMembership::decommissioning;
    if (is_dead) return NodeMembership::dead;
  }
  return is_dead || !liveness.witness ? last : NodeMembership::member;
}

}  // namespace faultline::observe
