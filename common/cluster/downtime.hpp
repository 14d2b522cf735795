#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/cluster/names.hpp"

namespace faultline {

// These types say how long data was unavailable in an incident. Only judge/ writes them, and
// schema/report.schema.json documents each field.

/// Holds the bounds of a duration whose start and end were not seen exactly.
struct DurationSpan {
  milliseconds at_least{0};
  std::optional<milliseconds> at_most = {};  ///< Empty if it goes on, or an end has no bound.
  std::string text = {};                     ///< "26 to 31 s", "at least 12 s", "up to 4 s".
  FAULTLINE_FIELDS(at_least, at_most, text);
};

/// Describes an outage that began between `began_after` and `from`, and ended between `to` and
/// `ended_by`. An empty time is unknown.
struct OutagePeriod {
  std::optional<WallTime> began_after;
  WallTime from;
  WallTime to;
  std::optional<WallTime> ended_by = {};
  FAULTLINE_FIELDS(began_after, from, to, ended_by);
};

/// Says how long one table did not serve, and how that is known.
struct TableDowntime {
  std::string name;
  std::optional<DurationSpan> unavailable = {};  ///< The sum of its outages.
  std::optional<DurationSpan> paused = {};       ///< Its longest pause.
  bool measured = false;                         ///< Its checks got no answer.
  bool computed = false;                         ///< One of its ranges had no quorum.
  FAULTLINE_FIELDS(name, unavailable, paused, measured, computed);
};

/// Sums up the outages and pauses of an incident.
struct Downtime {
  /// Of any data. Without `periods`, quorum was not seen, and the outage is only possible.
  std::optional<DurationSpan> unavailable = {};
  std::optional<DurationSpan> paused = {};  ///< The longest pause of a table.
  std::string sentence = {};                ///< States both; empty if there is neither.
  std::string basis = {};                   ///< Says what was measured, and what computed.
  std::string disagreement = {};            ///< Says where the two have long differed.
  std::vector<OutagePeriod> periods = {};
  std::vector<TableDowntime> tables = {};  ///< By name. Only a report has them.
  static constexpr bool kLeavesOutEmptyLists = true;
  FAULTLINE_FIELDS(unavailable, paused, sentence, basis, disagreement, kOnlyIfSet, periods, tables);
};

}  // namespace faultline
