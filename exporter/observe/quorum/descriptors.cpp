#include "exporter/observe/quorum/descriptors.hpp"

#include <algorithm>

#include "exporter/observe/nodes/liveness.hpp"
#include "exporter/observe/nodes/node_fields.hpp"
#include "exporter/observe/nodes/standing.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

Descriptors take_descriptors(const Descriptors& before, const Readings& readings) {
  if (!readings.placement || !readings.placement->part) return {};
  const auto& [part, health, reads] = *readings.placement;
  if (before.part == part) return before;
  const milliseconds took{static_cast<std::int64_t>(health.took_ms.value_or(0)) + 1};
  return {part, health.read_at ? *health.read_at - took : ObserverTime::min(), false};
}

Descriptors age_descriptors(Descriptors descriptors, const Readings& readings, bool outage,
                            ObserverTime now) {
  const bool young = fresh(readings.placement, now, placement_age_max(readings)) != nullptr;
  if (descriptors.part != nullptr && !young && !outage) descriptors.expired = true;
  return descriptors;
}

std::string why_expired(const Readings& readings) {
  const auto limit = placement_age_max(readings).count() / 1000;
  std::string why = "the range descriptors are older than " + std::to_string(limit) +
                    " s, and ranges may have moved since";
  if (readings.placement && !readings.placement->health.error.empty()) {
    why += "; reading them again fails: " + readings.placement->health.error;
  }
  return why;
}

Departures follow_departures(const Departures& before, const Readings& readings,
                             const std::vector<NodeView>& nodes, ObserverTime now) {
  Departures after;
  for (const auto& node : nodes) {
    const auto known = before.find(node.id);
    const auto membership = membership_of(node.id, readings);
    auto departure = known == before.end() ? Departure{} : known->second;
    if (membership == sources::Membership::active && !departure.left_at) continue;
    departure.up = is_up(node);
    if (departure.up) departure.up_at = now;
    if (membership == sources::Membership::decommissioned && !departure.left_at) {
      departure.left_at = now;
    }
    after.emplace(node.id, departure);
  }
  return after;
}

bool any_left(const Departures& before, const Departures& after) {
  return std::any_of(after.begin(), after.end(), [&](const Departures::value_type& item) {
    const auto known = before.find(item.first);
    if (known == before.end()) return item.second.left_at.has_value();
    return (item.second.left_at && !known->second.left_at) ||
           (!item.second.left_at && known->second.up && !item.second.up);
  });
}

Moved moved_since(const Departures& departures, ObserverTime began, ObserverTime now) {
  Moved moved;
  for (const auto& [id, departure] : departures) {
    if (departure.up) continue;
    const auto& [up, up_at, left_at] = departure;
    if (left_at && began <= *left_at) {
      moved.marked.insert(id);
      // Its process may be stopped a moment before gossip shows that it has left.
      if (up_at && *left_at - *up_at <= kHold) moved.surely.insert(id);
    } else if (!left_at && up_at && began <= *up_at && now - *up_at < kHold) {
      moved.perhaps.insert(id);
    }
  }
  return moved;
}

EarlyLoss follow_loss(EarlyLoss loss, const std::optional<Quorum>& quorum, bool most_may_be_up,
                      const std::optional<poll::Reading<sources::PlacementPart>>& placement,
                      ObserverTime now) {
  loss.ranges = 0;
  if (!quorum || !quorum->stores_known || !placement) return loss;
  if (quorum->without_quorum == 0) return {placement->part, std::nullopt, 0};
  const bool all_small = quorum->lost_when_small == quorum->without_quorum;
  if (!loss.since) loss.since = now;
  if (all_small && most_may_be_up && loss.whole == placement->part && now - *loss.since < kHold) {
    loss.ranges = quorum->without_quorum;
  } else {
    loss.whole.reset();  // Reported as lost from now on: that is not taken back.
  }
  return loss;
}

}  // namespace faultline::observe
