#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>

#include "exporter/sources/leaseholder_desk.hpp"

namespace faultline::sources {

/// Says which store holds the lease of each range, as far as the ranges have answered.
struct RangeLeases {
  std::map<std::int64_t, StoreId> holders;
  std::optional<WallTime> read_at;  ///< When all were read. Empty: only followed ranges are known.
};
using RangeLeasesPtr = std::shared_ptr<const RangeLeases>;

/// Holds the ranges that clients follow and that have quorum.
struct FollowedRanges {
  static constexpr std::size_t kMax = 16;

  RangeIds all;
  RangeIds unled;  ///< The ranges without a known leaseholder among the majority.
};

/// Reads the leaseholders of all ranges through a LeaseholderDesk, for as long as someone asks. The
/// more ranges there are, the less often it reads, so it asks for at most 50 leases a second. One
/// range that does not answer fails that read, so followed ranges are also read separately. It
/// belongs to one thread.
class LeaseWatch {
 public:
  static constexpr milliseconds kPauseLeast{2'000};
  static constexpr milliseconds kPerRange{20};
  static constexpr milliseconds kAfterFailure{10'000};
  static constexpr milliseconds kAgeMax{60'000};  ///< After that, leases are unknown.
  static constexpr milliseconds kFollowEvery{4'000};
  static constexpr milliseconds kSearchEvery{500};
  static constexpr milliseconds kSearchFor{30'000};  ///< Much longer than a lease takes to move.

  /// Both outlive this.
  LeaseWatch(LeaseholderDesk& desk, const Clock& clock) : desk_(desk), clock_(clock) {}

  /// Returns the latest leases, or null if unknown. With `read`, it reads them again when due.
  [[nodiscard]] RangeLeasesPtr latest(bool read);
  /// Has `ranges` read when due. A range that has lost its leaseholder starts a search: it is read
  /// repeatedly, and the read of all ranges waits, because it would hold up the LeaseholderDesk.
  void follow(const FollowedRanges& ranges);

 private:
  struct Reading {
    RangeLeases leases;
    SteadyTime taken_at;
  };
  void combine();

  LeaseholderDesk& desk_;
  const Clock& clock_;
  SteadyTime due_ = SteadyTime::min();  ///< The next read of all ranges.
  SteadyTime follow_due_ = SteadyTime::min();
  SteadyTime search_until_ = SteadyTime::min();
  std::optional<SteadyTime> asked_at_;  ///< When the pending read of followed ranges was requested.
  RangeIds unled_;
  std::optional<Reading> all_;
  std::optional<Reading> followed_;  ///< No older than `all_`.
  RangeLeasesPtr combined_;
};

}  // namespace faultline::sources
