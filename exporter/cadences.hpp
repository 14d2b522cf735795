#pragma once

#include "common/poll/poller.hpp"
#include "exporter/sources/containers.hpp"

namespace faultline::exporter {

// How often each source is read: the interval at rest, the interval while something happens, the
// deadline, and the least pause after a failure. docs/reference/load.md says what that costs. A
// deadline may be longer than a shutdown only if a stop interrupts the read.
inline constexpr poll::Cadence kProcess{.rest = milliseconds{2000},
                                        .fast = milliseconds{200},
                                        .budget = milliseconds{1200},
                                        .unwatched = milliseconds{3500},
                                        .grows_with_nodes = true};
inline constexpr poll::Cadence kMetrics{.rest = milliseconds{10'000},
                                        .fast = milliseconds{2000},
                                        .budget = milliseconds{1800},
                                        .grows_with_nodes = true};
inline constexpr poll::Cadence kGossip{.rest = milliseconds{3000},
                                       .fast = milliseconds{200},
                                       .budget = milliseconds{9000},
                                       .unwatched = milliseconds{7000},
                                       .grows_with_nodes = true};
// Reads liveness from a second node. At rest, that reading only has to be fresh enough to count.
inline constexpr poll::Cadence kWitness{.rest = milliseconds{8000},
                                        .fast = milliseconds{200},
                                        .budget = milliseconds{9000},
                                        .grows_with_nodes = true};
inline constexpr poll::Cadence kPlacement{milliseconds{60'000}, milliseconds{10'000},
                                          milliseconds{10'000}, milliseconds{2000}};
// These are the pauses after a failure. After a good read, ZonesSource asks for a longer one.
inline constexpr poll::Cadence kZones{milliseconds{10'000}, milliseconds{2000},
                                      milliseconds{10'000}};
inline constexpr poll::Cadence kContainers{
    milliseconds{10}, milliseconds{10},
    sources::ContainersSource::kWaitUnwatched + sources::ContainersSource::kGrace,
    milliseconds{500}, true};
inline constexpr poll::Cadence kClusterLog{milliseconds{15'000}, milliseconds{5000},
                                           milliseconds{4000}, milliseconds{2000}};
// While something happens, the status is read at every turn that StatusTables allows.
inline constexpr poll::Cadence kKvStatus{.rest = milliseconds{15'000},
                                         .fast = milliseconds{500},
                                         .budget = milliseconds{5000},
                                         .retry = milliseconds{2000},
                                         .unwatched = milliseconds{30'000},
                                         .grows_with_nodes = true};
inline constexpr poll::Cadence kAlerts{milliseconds{12'000}, milliseconds{1000},
                                       milliseconds{10'000}};

// The least time between the extra reads that questions cause: for a new and a waiting question.
inline constexpr milliseconds kHurryForNew{150};
inline constexpr milliseconds kHurryForWaiting{400};

}  // namespace faultline::exporter
