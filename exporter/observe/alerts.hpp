#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

// These functions turn the rules of Prometheus into the small view that a snapshot carries. They
// are pure.

/// Returns the view with a selection for each of `matches`, or nothing if alerts are not read.
[[nodiscard]] std::optional<AlertsView> select_alerts(const Readings& readings,
                                                      const std::vector<AlertLabels>& matches);

/// Returns the queries of the rules that belong to `match`.
[[nodiscard]] std::vector<std::string> queries_of(const Readings& readings,
                                                  const AlertLabels& match);

/// Returns the view for `snapshot`, with the matches that its runs expect. A match stays until its
/// incident is closed, because chaosd soon stops listing a run.
[[nodiscard]] std::optional<AlertsView> alerts_of(const Readings& readings,
                                                  const ClusterSnapshot& snapshot,
                                                  const ClusterSnapshot& previous);

/// Returns whether alerts must be read often: during a fault, a run or a young incident.
[[nodiscard]] bool are_alerts_awaited(const ClusterSnapshot& judged);

}  // namespace faultline::observe
