#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "judge/incidents/incident.hpp"
#include "judge/incidents/outage_times.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

/// Holds the outages of an incident, for its report, its expectations and its alerts.
struct Outages {
  Downtime downtime;
  OutageTimes of_data;    ///< Of any range or table, with the time that was not seen.
  OutageTimes of_tables;  ///< Of the user's tables.
  /// The longest time for which one table did not serve, be it an outage, a pause or not seen.
  DurationSpan longest_wait;
  bool all_measured = false;  ///< Every range of the user's tables was measured all the time.
};

/// Finds the bounds of an incident's outages, from the computed losses of quorum and from the table
/// checks. Data is unavailable while either says so. docs/reference/reports.md has the rules.
class DowntimeMeter {
 public:
  /// Takes a sample from before the incident, which can bound the start of an outage.
  void add_earlier(const Sample& sample);
  /// Takes a sample of the incident. `has_other_cause`: its faults do not explain all trouble.
  void add(const Sample& sample, const Incident& incident, bool after_gap, bool has_other_cause);

  /// With `bounds_unseen`, time in which quorum was not seen is a possible outage of its own.
  [[nodiscard]] Outages result(const std::vector<UnseenPeriod>& unseen, bool bounds_unseen) const;

 private:
  using Periods = std::vector<OutagePeriod>;  ///< Only the last one may still change.
  /// Holds what is known of one table.
  struct Table {
    Periods lost;  ///< Computed.
    Periods silent;
    Periods paused;
  };
  /// Describes a fault that can take a node's vote away.
  struct Cause {
    WallTime began_at;
    milliseconds shows_within;
    WallTime held_until;  ///< The last sample at which it was not being reverted.
  };

  void follow_faults(const Sample& sample, const Incident& incident);
  void follow_quorum(const Sample& sample, bool after_gap);
  void follow_checks(const Sample& sample, WallTime started);
  void follow_silence(const CheckedTable& checked, WallTime now, WallTime started);
  void note_quorum(const Sample& sample);
  [[nodiscard]] WallTime earliest_start(WallTime quorum_at, WallTime lost_at) const;
  [[nodiscard]] WallTime surely_lost_until(const Sample& sample) const;
  [[nodiscard]] std::string basis() const;

  Periods ranges_;    ///< In which any range had no quorum.
  Periods silences_;  ///< In which no node responded, which proves no outage.
  std::map<std::string, Table> tables_;
  std::map<std::string, Cause> causes_;  ///< By the fault's id.
  bool has_other_cause_ = false;
  bool was_lost_before_ = false;       ///< The incident began during the present loss of quorum.
  std::optional<WallTime> quorum_at_;  ///< When every range last seemed to have quorum.
  std::optional<WallTime> named_at_;   ///< When all tables without quorum were last known by name.
  bool is_interrupted_ = false;        ///< Quorum was not counted since the previous count.
  std::shared_ptr<const TableChecks> most_;  ///< The checks that measured the most ranges.
  bool was_steady_ = true;                   ///< All checks measured as many.
  bool all_measured_ = true;
  milliseconds unasked_longest_{0};  ///< How old a table's latest check became during a fault.
  std::string disagreement_;
};

}  // namespace faultline::judge
