#include "exporter/observe/quorum/descriptors.hpp"

#include <algorithm>

#include "exporter/observe/nodes/liveness.hpp"
#include "exporter/observe/nodes/node_fields.hpp"
#include "exporter/observe/nodes/standing.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

Descriptors take_descriptors(const Descriptors& before, const Readings& readings) {
  if (!readings.placement || !readings.placement->part) return {};
  const auto& part = readings.placement->part;
  return before.part == part ? before : Descriptors{.part = part};
}

Descriptors age_descriptors(Descriptors descriptors, const Readings& readings, bool outage,
                            ObserverTime now) {
  constexpr milliseconds kReadTakes{2'000};
  const bool young = fresh(readings.placement, now, placement_age_max(readings)) != nullptr &&
                     now - descriptors.outdated_at.value_or(now) < kReadTakes;
  if (descriptors.part != nullptr && !young && !outage) descriptors.expired = true;
  return descriptors;
}

std::string why_expired(const Descriptors& descriptors, const Readings& readings) {
  const auto limit = placement_age_max(readings).count() / 1000;
  std::string why = "the range descriptors are older than " + std::to_string(limit) +
                    " s, and ranges may have moved since";
  if (descriptors.outdated_at) why = kReplicasWereRemoved;
  if (readings.placement && !readings.placement->health.error.empty()) {
    why += "; reading them again fails: " + readings.placement->health.error;
  }
  return why;
}

}  // namespace faultline::observe
