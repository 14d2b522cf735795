#pragma once

#include <string>

#include "chaosd/lifecycle/fault_record.hpp"
#include "chaosd/planning/exporter_client.hpp"

namespace faultline::chaos {

// All pure.

/// Adds the verdict, which no report has.
void add_look(Outcome& outcome, const Result<ClusterState>& state);
/// Takes the figures of the exporter's report in place of the earlier ones.
void add_figures(Outcome& outcome, const Result<FaultFigures>& figures);

/// Equal but for the time watched.
[[nodiscard]] bool same_facts(Outcome a, const Outcome& b);

/// The grade that the exporter's report gives the plan's forecast, as a sentence. It begins with
/// "as forecast", "better", "worse" or "unknown"; empty before the fault was in effect.
[[nodiscard]] std::string score(const FaultRecord& record, WallTime now);

/// How much of a fault's time the exporter reported nothing. More than this makes its score
/// unknown, unless what was seen is already worse than the forecast.
[[nodiscard]] milliseconds unwatched(const FaultRecord& record, WallTime now);
inline constexpr milliseconds kUnwatchedMost{5'000};

}  // namespace faultline::chaos
