#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/cluster/alerts.hpp"

namespace faultline::judge {

/// Follows the alerts of one selection from a fault on, and notes when they were not seen. Only
/// alerts that became active after the start count, because earlier ones say nothing of the fault.
class AlertTrack {
 public:
  static constexpr std::size_t kAlertsMax = 20;
  static constexpr std::size_t kSpansMax = 40;
  /// Alerts are read every second. A longer pause than this and than one evaluation may hide one.
  static constexpr milliseconds kPauseMax{5'000};

  /// A period in which an alert may have fired unnoticed, or could not fire.
  struct Gap {
    TimeSpan time;
    std::string why;
  };
  /// A change of an alert. `state` is empty if it has ended after it fired.
  struct Change {
    WallTime at;
    std::optional<AlertState> state;
    AlertHistory alert;
  };
  /// A time in which an alert was firing. `to` is the greatest time while it still is.
  struct Firing {
    WallTime from;
    WallTime to;
    const AlertHistory* alert;  ///< Valid until the next call of `add`.
  };
  /// Says how close an alert came that never fired.
  struct Unfired {
    const AlertHistory* alert;
    milliseconds pending_for;  ///< The longest time without a break.
    milliseconds fires_after;  ///< How long after the start it would have fired, had that lasted.
  };

  explicit AlertTrack(WallTime start) : start_(start), seen_until_(start) {}

  /// Takes what a sample at `now` says. Either pointer is null if the sample lacks it. Returns the
  /// changes since the previous sample.
  std::vector<Change> add(const AlertsView* view, const AlertSelection* selection, WallTime now);

  [[nodiscard]] WallTime start() const { return start_; }
  [[nodiscard]] TimeSpan always() const { return {start_, WallTime::max()}; }
  [[nodiscard]] WallTime seen_until() const { return seen_until_; }
  /// Returns the selection of the last good read, without its alerts; empty if there was none.
  [[nodiscard]] const std::optional<AlertSelection>& rules() const { return rules_; }
  [[nodiscard]] const std::vector<AlertHistory>& alerts() const { return alerts_; }
  [[nodiscard]] bool has_more_alerts() const { return has_more_; }
  /// Returns the names of alerts that fired, but were active before the start.
  [[nodiscard]] const std::set<std::string>& earlier() const { return earlier_; }
  [[nodiscard]] const std::vector<Gap>& gaps() const { return gaps_; }
  /// Names the first rule that failed, with its error, or returns an empty string.
  [[nodiscard]] const std::string& failure() const { return failure_; }
  [[nodiscard]] bool have_rules_changed() const { return have_rules_changed_; }

  /// Returns the first gap within `period`, or null.
  [[nodiscard]] const Gap* gap_in(TimeSpan period) const;
  [[nodiscard]] bool has_seen(TimeSpan period) const { return rules_ && gap_in(period) == nullptr; }
  /// Returns the times in which alerts were firing, by their start.
  [[nodiscard]] std::vector<Firing> firing() const;
  /// Returns whether an alert is in this state now.
  [[nodiscard]] bool has(AlertState state) const;
  /// Returns the time that Prometheus needs to scrape a change and to evaluate its rules on it. Two
  /// evaluations are allowed for, because an alert may depend on a recording rule. It includes the
  /// evaluation delay.
  [[nodiscard]] milliseconds lag() const { return lag_; }
  /// Returns whether the rules were evaluated on all that happened until `at`.
  [[nodiscard]] bool has_evaluated(WallTime at) const;
  [[nodiscard]] Unfired as_unfired(const AlertHistory& alert) const;
  /// Returns the alerts that never fired, by the time at which they would have.
  [[nodiscard]] std::vector<Unfired> unfired() const;

 private:
  void add_gap(WallTime to, const std::string& why);
  void add_history(const ActiveAlert& active);
  void follow(AlertHistory& alert, const AlertSelection& selection, WallTime read_at,
              std::vector<Change>& changes) const;

  WallTime start_;
  WallTime seen_until_;
  std::optional<AlertSelection> rules_;
  milliseconds lag_{0};
  std::vector<AlertHistory> alerts_;
  bool has_more_ = false;
  std::set<std::string> earlier_;
  std::vector<Gap> gaps_;
  bool has_failed_ = false;  ///< The last read has failed.
  std::string failure_;
  bool have_rules_changed_ = false;
};

/// Returns the state that the alert is in now, or nothing if it is over.
[[nodiscard]] std::optional<AlertState> state_of(const AlertHistory& alert);
/// Returns when the alert first fired, or nothing if it never did.
[[nodiscard]] std::optional<WallTime> fired_at(const AlertHistory& alert);

}  // namespace faultline::judge
