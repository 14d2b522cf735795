#pragma once

#include <span>
#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "common/cluster/states.hpp"
#include "common/report/report.hpp"

namespace faultline::oracle {

/// Holds a snapshot that the exporter published, and the events that came with it.
struct Published {
  milliseconds at{0};  ///< The history's time, whatever the exporter's clock says.
  SnapshotPtr snapshot;
  std::vector<ClusterEvent> events;
};

/// Returns what the recorder would write: a snapshot for each start of the exporter, then deltas.
[[nodiscard]] std::string recording_of(std::span<const Published> published);

/// Describes how the report made from `recording` differs from `live`. Returns "" if they agree.
[[nodiscard]] std::string difference(const report::Report& live, const std::string& recording);

}  // namespace faultline::oracle
