#pragma once

#include <vector>

#include "exporter/observe/evidence/catch_up.hpp"
#include "exporter/observe/evidence/crash_loops.hpp"
#include "exporter/observe/evidence/node_health.hpp"
#include "exporter/observe/evidence/node_record.hpp"
#include "exporter/observe/evidence/range_service.hpp"

namespace faultline::observe {

/// Holds the detectors of trouble, which the observer keeps between its runs. None knows another.
struct Detectors {
  RangeService service;
  NodeHealth health;
  CrashLoops crashes;
};

/// Returns the detectors one run later. Pure.
[[nodiscard]] Detectors follow_detectors(Detectors detectors, const Nodes& nodes,
                                         const CaughtUp& caught_up, const Readings& readings,
                                         WallTime now);

/// Returns the record of each node, by id. Bad news enters a record at once. Pure.
[[nodiscard]] std::vector<NodeRecord> make_records(const Nodes& nodes, const Opinions& opinions,
                                                   const CaughtUp& caught_up,
                                                   const Detectors& detectors,
                                                   const Readings& readings, WallTime now);

/// Returns `stalls` with the trouble in the records that has lasted long enough for the verdict.
[[nodiscard]] Stalls with_lasting_trouble(Stalls stalls, const std::vector<NodeRecord>& records,
                                          const RangeService& service);

/// Applies --catch-up.limit: trouble that has lasted for `limit` is assumed away, and a yes says
/// so.
void overrule_lasting_trouble(std::vector<NodeRecord>& records, milliseconds limit);

}  // namespace faultline::observe
