#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/cluster/names.hpp"

namespace faultline {

// A table check asks one range of a table who holds its lease. These types hold what the checks
// have measured, and schema/stream.schema.json documents each field.

/// Says whether a table answers its checks. `paused`: it does not, but a lease may only be moving.
/// `silent`: that has lasted too long, so it is an outage. `unknown`: the table was not asked
/// lately, or has never answered.
FAULTLINE_ENUM(TableState, unknown, answers, paused, silent);

/// Describes a period in which a table did not answer. It began between `answered_at` and `since`,
/// and ended between `failed_at` and `back_at`.
template <class Time>
struct Silence {
  Time answered_at;                   ///< When the last check before it was sent.
  Time since;                         ///< When the first check without an answer was sent.
  Time failed_at;                     ///< When the latest check without an answer was sent.
  std::optional<Time> back_at = {};   ///< When the next answer came; empty until then.
  std::vector<NodeId> gateways = {};  ///< The nodes through which the table did not answer.
  bool is_outage = false;             ///< The table has been `silent`, and not only `paused`.
  FAULTLINE_FIELDS(answered_at, since, failed_at, back_at, gateways, is_outage);
};
using TableSilence = Silence<WallTime>;

/// Holds what the checks have measured of one table, beside what was computed for the same ranges.
struct CheckedTable {
  std::string name;  ///< "database.table".
  TableState state = TableState::unknown;
  std::int64_t ranges = 0;
  std::int64_t ranges_asked = 0;
  std::optional<bool> has_quorum = {};       ///< Computed for the ranges that are asked.
  std::optional<TableSilence> silence = {};  ///< The present one, or else the last one.
  FAULTLINE_FIELDS(name, state, ranges, ranges_asked, has_quorum, silence);
};

/// Holds the results of all table checks, and says how much of the user's data they cover.
struct TableChecks {
  std::string sentence;      ///< "15 of 15 tables are measured, in 15 of their 21 ranges".
  std::string problem = {};  ///< Says why tables that should be measured are not.
  std::optional<std::int64_t> tables_total = {};
  std::optional<std::int64_t> ranges_total = {};  ///< Of the user's tables.
  std::int64_t tables_measured = 0;               ///< Those whose state is not `unknown`.
  std::int64_t ranges_measured = 0;
  std::int64_t tables_paused = 0;
  std::int64_t tables_silent = 0;
  /// Every measured range has the result of a check that was sent at this time or later.
  std::optional<WallTime> checked_at = {};
  std::vector<CheckedTable> tables = {};  ///< By name; at most 64, and one for each asked range.
  std::string disagreement = {};  ///< Says where measurement and computation have long differed.
  FAULTLINE_FIELDS(sentence, problem, tables_total, ranges_total, tables_measured, ranges_measured,
                   tables_paused, tables_silent, checked_at, tables, disagreement);
};

}  // namespace faultline
