#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>

#include "exporter/sources/leaseholder_desk.hpp"

namespace faultline::sources {

/// Which store holds the lease of each range, as far as the ranges say.
struct RangeLeases {
  std::map<std::int64_t, StoreId> holders;
  std::optional<WallTime> read_at;  ///< Of all ranges. Empty: only followed ones are known.
};
using RangeLeasesPtr = std::shared_ptr<const RangeLeases>;

/// The ranges that clients follow, as far as they have quorum.
struct FollowedRanges {
  static constexpr std::size_t kMax = 16;

  RangeIds all;
  RangeIds unled;  ///< Those without a known leaseholder among the majority.
};

/// The leaseholders of all ranges, read through a desk for as long as someone asks: the more there
/// are, the less often, so that this asks the cluster for at most 50 leases a second. One range
/// that does not answer fails that read, so followed ranges are also read by themselves. One
/// thread.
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

  /// The last ones; null: unknown. With `read`, they are read again when it is time.
  [[nodiscard]] RangeLeasesPtr latest(bool read);
  /// Has these read when it is time. A range that has lost its leaseholder begins a search: it is
  /// asked again and again, and the read of all ranges waits, because it would hold up the desk.
  void follow(const FollowedRanges& ranges);

 private:
  struct Reading {
    RangeLeases leases;
    SteadyTime taken_at;
  };
  void take_followed(LeaseholderDesk::Answer answer);
  void combine();

  LeaseholderDesk& desk_;
  const Clock& clock_;
  SteadyTime due_ = SteadyTime::min();  ///< The next read of all ranges.
  SteadyTime follow_due_ = SteadyTime::min();
  SteadyTime search_until_ = SteadyTime::min();
  std::optional<SteadyTime> asked_at_;  ///< For the followed ranges, until they are answered.
  RangeIds unled_;
  std::optional<Reading> all_;
  std::optional<Reading> followed_;  ///< No older than `all_`.
  RangeLeasesPtr combined_;
};

}  // namespace faultline::sources
