#pragma once

#include <memory>
#include <optional>
#include <string>

#include "exporter/observe/quorum/quorum.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

// Range descriptors are read once a minute, and not at all through an outage. What has happened
// since they were read decides what they are worth. All pure: each takes what was kept and returns
// a new value.

/// The last range descriptors. Through an outage they are kept on purpose: nothing can be read
/// then, and no replica moves. In a cluster that goes on while they cannot be read (a privilege is
/// gone, there are too many ranges) they soon name nodes that hold none of those replicas any more.
struct Descriptors {
  std::shared_ptr<const sources::PlacementPart> part;
  /// Too old while there was no outage: no use until they are read again, whatever happens later.
  bool expired = false;
  std::optional<ObserverTime> outdated_at = {};  ///< When the nodes first counted fewer replicas.
};
/// `outage`: now, by these descriptors or by what nodes report of themselves.
[[nodiscard]] Descriptors age_descriptors(Descriptors descriptors, const Readings& readings,
                                          bool outage, ObserverTime now);
inline constexpr auto kReplicasWereRemoved =
    "replicas were removed after the range descriptors were read";
/// Why expired descriptors are no use, and why there are no newer ones.
[[nodiscard]] std::string why_expired(const Descriptors& descriptors, const Readings& readings);

}  // namespace faultline::observe
