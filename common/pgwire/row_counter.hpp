#pragma once

#include "common/pgwire/session_tracker.hpp"

namespace faultline::pg {

/// Asks PostgreSQL how many rows the session has changed. Two answers in one transaction differ if
/// it has written between them. NULL means that the server cannot say, as for a foreign table. An
/// assigned transaction id would say less, because SELECT FOR UPDATE gets one too.
inline constexpr std::string_view kRowCount =
    "SELECT CASE WHEN (SELECT true FROM pg_catalog.pg_foreign_table WHERE ftrelid IN (SELECT "
    "relation FROM pg_catalog.pg_lock_status() WHERE pid = pg_backend_pid() AND mode = "
    "'RowExclusiveLock') LIMIT 1) THEN NULL WHEN current_setting('track_counts')::bool THEN "
    "(SELECT "
    "sum(pg_stat_get_xact_tuples_inserted(oid) + pg_stat_get_xact_tuples_updated(oid) + "
    "pg_stat_get_xact_tuples_deleted(oid)) FROM pg_catalog.pg_class WHERE relkind IN ('r', 'm')) "
    "WHEN txid_current_if_assigned() IS NULL THEN 0 END AS faultline";

/// Chooses the statements of one session that get `kRowCount` before and after them, and compares
/// the answers.
class RowCounter {
 public:
  /// Marks statements of a request as `asked`, and returns whether there are any. With
  /// `doubts_tags`, INSERT, UPDATE and DELETE are among them: no tag counts what a rule writes.
  [[nodiscard]] bool choose(Request& request, const SessionTracker& tracker, bool is_in_block,
                            bool doubts_tags);
  /// Returns whether rows have changed since the last answer, if the server can say.
  [[nodiscard]] std::optional<bool> has_changed(std::string_view answer);

 private:
  std::map<std::uint32_t, int> doubted_;  ///< How often the tag of each shape was doubted.
  std::string last_answer_;
};

/// Returns a Query with the questions between its statements, and adds them to its `request`. Sent
/// in parts, the statements would no longer share one syntax check and one implicit transaction.
[[nodiscard]] std::string with_questions(std::string_view query, Request& request);
/// Returns the ErrorResponse for such a Query, with the position that the client's own text has.
[[nodiscard]] std::string with_clients_position(std::string_view error, const Request& request);
/// Returns a statement as it counts once it is known to have changed no row.
[[nodiscard]] Statement without_write(Statement statement);

}  // namespace faultline::pg
