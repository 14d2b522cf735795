#pragma once

#include <optional>
#include <vector>

#include "common/cluster/alerts.hpp"
#include "common/cluster/downtime.hpp"

namespace faultline::judge {

/// Returns the span with its text, which is rounded outwards to whole seconds.
[[nodiscard]] DurationSpan span_of(milliseconds at_least, std::optional<milliseconds> at_most);
/// Returns the bounds of the longer of two durations.
[[nodiscard]] DurationSpan longer_of(const DurationSpan& one, const DurationSpan& other);

/// Holds the times in which something surely was unavailable, and those in which it may have been.
/// Periods that overlap count once.
class OutageTimes {
 public:
  OutageTimes() = default;
  explicit OutageTimes(const std::vector<OutagePeriod>& periods);

  void add(const OutageTimes& other);
  /// Adds a time of which nothing is known.
  void add_unseen(TimeSpan time);
  /// Leaves a time out.
  void remove(TimeSpan time);

  /// Returns whether an outage was seen.
  [[nodiscard]] bool any() const { return !sure_.empty(); }
  [[nodiscard]] bool may_overlap(TimeSpan time) const;
  [[nodiscard]] DurationSpan total() const;
  /// Returns the longest time without a break.
  [[nodiscard]] DurationSpan longest() const;
  /// Returns the outages in order. Those with no known break between them are one.
  [[nodiscard]] std::vector<OutagePeriod> periods() const;
  [[nodiscard]] const std::vector<TimeSpan>& sure() const { return sure_; }
  [[nodiscard]] const std::vector<TimeSpan>& possible() const { return possible_; }

 private:
  // Each list is sorted and has no overlaps. `possible_` covers `sure_`, and has the least or the
  // greatest time where an end is unknown.
  std::vector<TimeSpan> sure_;
  std::vector<TimeSpan> possible_;
};

}  // namespace faultline::judge
