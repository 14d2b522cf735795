#pragma once

#include <vector>

#include "exporter/observe/evidence/catch_up.hpp"
#include "exporter/observe/evidence/gauge_times.hpp"
#include "exporter/observe/evidence/node_health.hpp"
#include "exporter/observe/evidence/node_record.hpp"
#include "exporter/observe/evidence/range_service.hpp"
#include "exporter/observe/evidence/stuck_writes.hpp"
#include "exporter/observe/quorum/opinions.hpp"

namespace faultline::observe {

/// Holds the detectors, which the observer keeps between its runs.
struct EvidenceMemory {
  CatchUpWatch catch_up;
  StuckWrites stuck;
  RangeService service;
  NodeHealth health;
  ObserverTime watched_since;
  ObserverTime looked_at;
  MachineOffset machine;  ///< As it was at `looked_at`.
};

/// Holds the result of the stage.
struct Evidence {
  std::vector<NodeRecord> records;  ///< By id. Bad news enters a record at once.
  /// At most so many ranges have quorum only with a node that is behind; empty if that is unknown.
  std::optional<std::int64_t> ranges_may_stall;
  GaugeTimes times;
  EvidenceMemory kept;
};

/// Runs the detectors, and makes the record of each node. Pure.
[[nodiscard]] Evidence gather_evidence(EvidenceMemory memory, const Nodes& nodes,
                                       const QuorumView& quorum, const Opinions& opinions,
                                       const Readings& readings, const CatchUpLimits& limits,
                                       ObserverTime now);

/// Applies --catch-up.limit: trouble that has lasted that long is assumed away, and a yes says so.
void overrule_lasting_trouble(std::vector<NodeRecord>& records, milliseconds limit);

}  // namespace faultline::observe
