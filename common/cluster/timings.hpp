#pragma once

#include "common/base/clock.hpp"

/// How long things take in CockroachDB with its defaults, each with its source. A wait that rests
/// on one of these facts is derived from it. "Recorded" means measured on a real cluster.
namespace faultline::timings {

/// A liveness record is valid for this long after its renewal: 6 s since v23.1, and 9 s before. See
/// `NodeLivenessDurations` and `defaultRangeLeaseDuration` in pkg/base/config.go.
inline constexpr milliseconds kRecordHolds{6'000};
inline constexpr milliseconds kRecordHoldsMax{9'000};
/// A node renews its record after half of that time. See `livenessRenewalFraction`, same file.
inline constexpr milliseconds kRenewalEveryMax = kRecordHoldsMax / 2;
/// While the lease of the liveness range moves, no node is live. Recorded: 3 to 5 s.
inline constexpr milliseconds kLivenessLapseMax{6'000};

/// The clocks of two nodes differ by less than this. `cockroach start --max-offset`.
inline constexpr milliseconds kClockOffsetMax{500};

/// A store computes its gauges this often, however often they are read, and a node writes its
/// status to the cluster as often. `DefaultMetricsSampleInterval` in pkg/base/config.go.
inline constexpr milliseconds kGaugesCountedEvery{10'000};
inline constexpr milliseconds kStatusWrittenEvery = kGaugesCountedEvery;

/// A connection whose packets are lost counts as failed within this time. Recorded: 8 to 12 s.
inline constexpr milliseconds kCutShowsWithin{12'000};

/// After this time a store's replicas are replaced. Cluster setting `server.time_until_store_dead`.
inline constexpr milliseconds kStoreDeadAfter{300'000};
/// A returned store gets no leases for this long. Cluster setting
/// `server.time_after_store_suspect`.
inline constexpr milliseconds kStoreSuspectFor{30'000};

/// A store's replica scanner aims to visit all its replicas in this time, with a pause between
/// these limits after each one. See `defaultScanInterval` and its neighbours in
/// pkg/server/config.go.
inline constexpr milliseconds kScannerPass{600'000};
inline constexpr milliseconds kScannerPauseMin{10};
inline constexpr milliseconds kScannerPauseMax{1'000};
/// Each pass has a new random order, so a replica can wait for almost this many passes.
inline constexpr int kScannerPassesMax = 2;

// These times are derived from the ones above, and shared by several rules.

/// This long after a node has stopped, its liveness record has expired by every node's clock.
inline constexpr milliseconds kRecordExpiredAfter = kRecordHoldsMax + (2 * kClockOffsetMax);
/// CockroachDB counts the time until a store is dead from the last gossip of that store, which can
/// be this much older than the end of its node's liveness record.
inline constexpr milliseconds kCopiesBeforeDeadMax = kRecordHoldsMax + kGaugesCountedEvery;
/// A node that is not live this long after its start, or after a fault ends, has other trouble.
/// CockroachDB sets no limit; this allows for three records to expire.
inline constexpr milliseconds kReturnTakesMax = 3 * kRecordExpiredAfter;

}  // namespace faultline::timings
