#pragma once

#include <string>
#include <vector>

#include "common/cluster/advice.hpp"
#include "common/cluster/snapshot.hpp"
#include "exporter/metrics/self_stats.hpp"
#include "exporter/observe/events/diff.hpp"

namespace faultline::metrics {

// The text of GET /metrics (format 0.0.4) in two parts. Pure; any thread.

/// One cluster, which is all of GET /probe. Made from the snapshot at each scrape, so that the
/// series of a node that is gone disappear with it. `snapshot` may be null: nothing observed yet.
/// Ages are as of `now`. `collect` names the collectors whose metrics are wanted; none: all.
[[nodiscard]] std::string render_cluster(const ClusterSnapshot* snapshot,
                                         const observe::EventCounts& events, WallTime now,
                                         const std::vector<std::string>& collect = {},
                                         const std::vector<DatabaseSurvival>& survival = {});

/// A cluster whose observer is frozen: only the time of its `last` snapshot, which may be null.
[[nodiscard]] std::string render_frozen(const ClusterSnapshot* last);

/// The exporter itself.
[[nodiscard]] std::string render_exporter(const SelfStats& self);

}  // namespace faultline::metrics
