#pragma once

#include <vector>

#include <prometheus/metric_family.h>

#include "common/cluster/advice.hpp"
#include "common/cluster/snapshot.hpp"
#include "exporter/metrics/self_stats.hpp"
#include "exporter/observe/observer.hpp"

namespace faultline::metrics {

// Every family that has a value, in the catalogue's order, each once. Pure.

[[nodiscard]] std::vector<prometheus::MetricFamily> cluster_families(
    const ClusterSnapshot* snapshot, const observe::EventCounts& events, WallTime now,
    const std::vector<DatabaseSurvival>& survival);
[[nodiscard]] std::vector<prometheus::MetricFamily> exporter_families(const SelfStats& self);

}  // namespace faultline::metrics
