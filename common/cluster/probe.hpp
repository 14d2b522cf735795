#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "common/base/clock.hpp"
#include "common/cluster/names.hpp"

namespace faultline {

/// What the probe does through each node, in this order.
FAULTLINE_ENUM(ProbeOperation, select, write, read);
inline constexpr std::size_t kProbeOperations = kNames<ProbeOperation>.size();

/// Seconds; the last bucket is without limit.
inline constexpr std::array kProbeBuckets{0.001, 0.0025, 0.005, 0.01, 0.025, 0.05,
                                          0.1,   0.25,   0.5,   1.0,  2.5};

/// One operation through one node, since the exporter's start.
struct OperationStats {
  std::optional<bool> ok;                         ///< The last one; empty: never tried.
  std::optional<std::chrono::microseconds> took;  ///< The last that worked.
  std::int64_t worked = 0;
  std::int64_t failed = 0;                                       ///< Those not even sent included.
  std::array<std::int64_t, kProbeBuckets.size() + 1> buckets{};  ///< Of those that worked.
  double seconds_sum = 0;                                        ///< The same.
};

/// What a client experiences through one node.
struct NodeProbe {
  bool valid = false;
  std::string reason = "the probe is off";  ///< Why not valid, or what the last failure said.
  std::array<OperationStats, kProbeOperations> operations{};
  /// Why what failed last says nothing about the cluster, and what would do: no login, no
  /// privilege, no table. Empty: it does, or nothing failed.
  std::string hindrance;
  std::optional<WallTime> failing_since;  ///< Empty while all three work.
  std::optional<WallTime> read_at;        ///< End of the last round.
  std::int64_t reads_checked = 0;         ///< Its part of those in LedgerCounts.
  std::int64_t stale_reads = 0;

  [[nodiscard]] const OperationStats& of(ProbeOperation operation) const {
    return operations.at(static_cast<std::size_t>(operation));
  }
};

/// What became of the writes that are read back, since the exporter's start.
struct LedgerCounts {
  std::int64_t acknowledged = 0;  ///< The database said yes.
  std::int64_t refused = 0;       ///< It said no.
  std::int64_t ambiguous = 0;     ///< It did not say.
  std::int64_t landed = 0;        ///< Read back later.
  std::int64_t absent = 0;        ///< Still not there after the watch.
  std::int64_t unresolved = 0;    ///< Not known yet.
  std::int64_t lost = 0;          ///< Acknowledged and then not found: must be 0.
  std::int64_t phantom = 0;       ///< Refused and found all the same.
  std::int64_t read_back = 0;     ///< Acknowledged and then found.
  /// Every write that was acknowledged between these two times has been looked for, by a read that
  /// began at `checked_until` or later. Those that were not found are in `lost`.
  std::optional<WallTime> checked_from = {};
  std::optional<WallTime> checked_until = {};  ///< Empty: there was no such read yet.
  /// Reads that were answered, of a row whose write another node had acknowledged before.
  std::int64_t reads_checked = 0;
  std::int64_t stale_reads = 0;           ///< Those of them that had an older value: must be 0.
  std::optional<WallTime> stale_at = {};  ///< When the last one was found.
  std::optional<double> rate = {};        ///< Writes that are due, per node and second.
  bool operator==(const LedgerCounts&) const = default;
};

}  // namespace faultline
