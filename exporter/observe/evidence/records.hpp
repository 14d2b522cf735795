#pragma once

#include <vector>

#include "exporter/observe/evidence/catch_up.hpp"
#include "exporter/observe/evidence/crash_loops.hpp"
#include "exporter/observe/evidence/gauge_times.hpp"
#include "exporter/observe/evidence/node_health.hpp"
#include "exporter/observe/evidence/node_record.hpp"
#include "exporter/observe/evidence/range_service.hpp"

namespace faultline::observe {

/// Holds the detectors, which the observer keeps between its runs.
struct EvidenceMemory {
  Disturbances disturbances;
  CatchUpMemory catch_up;
  RangeService service;
  NodeHealth health;
  CrashLoops crashes;
};

/// Holds the result of the stage: the records for the answers, and what the verdict takes of them.
struct Evidence {
  std::vector<NodeRecord> records;  ///< By id. Bad news enters a record at once.
  Stalls stalls;                    ///< The trouble that has lasted long enough for the verdict.
  CatchUp catch_up;
  GaugeTimes times;
  EvidenceMemory kept;
};

/// Runs the detectors, and makes the record of each node. `limit` is --catch-up.limit. Pure.
[[nodiscard]] Evidence gather_evidence(EvidenceMemory memory, const Nodes& nodes,
                                       const Opinions& opinions, const Readings& readings,
                                       const std::vector<Reservation>& reservations,
                                       milliseconds limit, ObserverTime now);

}  // namespace faultline::observe
