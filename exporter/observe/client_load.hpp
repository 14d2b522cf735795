#pragma once

#include <map>
#include <memory>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

/// Holds the counters of one node at their last reading.
struct LoadSample {
  sources::StatementCounts counts;
  ObserverTime at;
  sources::Latencies latencies = {};  ///< Since the reading before.
};

/// The load that one source's counters show between its last two readings.
struct LoadTrack {
  std::shared_ptr<const void> part = {};  ///< The later of the two.
  std::map<NodeId, LoadSample> samples = {};
  std::map<NodeId, ClientLoad> nodes = {};
  ClientLoad all = {};
};

/// What is kept of the load from one run to the next.
struct LoadMemory {
  LoadTrack clients;
  LoadTrack traffic;
};

/// Stage 6: what clients do and experience, by the probe and by the nodes' own counters.
[[nodiscard]] LoadMemory measure_load(const Readings& readings, const LoadMemory& before,
                                      ObserverTime now);

/// Fills `serving`, `clients` and `traffic`. `previous` is null at first.
[[nodiscard]] ClusterSnapshot with_load(ClusterSnapshot snapshot, const LoadMemory& load,
                                        const ClusterSnapshot* previous, ObserverTime now);

}  // namespace faultline::observe
