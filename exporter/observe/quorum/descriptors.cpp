#include "exporter/observe/quorum/descriptors.hpp"

#include <format>

#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

Descriptors age_descriptors(Descriptors descriptors, const Readings& readings, bool outage,
                            ObserverTime now) {
  constexpr milliseconds kReadTakes{2'000};
  const bool young = fresh(readings.placement, now, placement_age_max(readings)) != nullptr &&
                     now - descriptors.outdated_at.value_or(now) < kReadTakes;
  if (descriptors.part != nullptr && !young && !outage) descriptors.expired = true;
  return descriptors;
}

std::string why_expired(const Descriptors& descriptors, const Readings& readings) {
  const auto why =
      descriptors.outdated_at
          ? kReplicasWereRemoved
          : std::format(
                "the range descriptors are older than {} s, and ranges may have moved since",
                placement_age_max(readings).count() / 1000);
  const auto& error = readings.placement->health.error;
  return error.empty() ? why : why + "; reading them again fails: " + error;
}

}  // namespace faultline::observe
