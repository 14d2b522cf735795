#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/report/report.hpp"

namespace faultline::report {

// What the files show. The charts are for HTML only.

/// A report that lists this many unavailable tables may have left out others.
inline constexpr std::int64_t kTablesListedMax = 20;

/// Returns whether that part of the cluster's state was not seen for some time.
[[nodiscard]] bool is_unseen(const Report& report, UnseenPart part);
/// Returns the sentence of the first such period, or an empty string.
[[nodiscard]] std::string why_unseen(const Report& report, UnseenPart part);
/// Returns the words that follow `outage_time` in a figure.
[[nodiscard]] std::string outage_label(const Report& report);
/// Says how long data was unavailable. Earlier releases stored only the time that they had seen.
[[nodiscard]] std::string outage_time(const Report& report);
/// "Passed: …", "Failed: …", "Cannot tell: …": what every form of a report begins with.
[[nodiscard]] std::string result_text(YesNo result, const std::vector<Expectation>& all);
/// The seconds that were not seen, the unavailable tables, and the other notes: a sentence each.
[[nodiscard]] std::vector<std::string> findings_of(const Report& report);
/// "Clients are back within 10 s".
[[nodiscard]] std::string promise_text(const Expectation& expectation);
/// "met", "not met", "cannot tell" or "open".
[[nodiscard]] std::string state_text(const Expectation& expectation);
/// "0 s", "+6 s".
[[nodiscard]] std::string offset_text(milliseconds since);

/// Returns the phases as they were reached, and then those without a time.
[[nodiscard]] std::vector<RecoveryPhase> in_order_of_time(std::vector<RecoveryPhase> phases);
/// Returns "Noticed: +3.5 s; Clients back: +4.3 s; …", or nothing if there are no phases.
[[nodiscard]] std::string phases_line(const std::optional<std::vector<RecoveryPhase>>& phases);

/// "4", "of 59 ranges without quorum".
struct Figure {
  std::string value;
  std::string label;
  bool at_least = false;  ///< Some seconds were not seen.
  [[nodiscard]] std::string text() const { return (at_least ? "at least " : "") + value; }
};
/// Clients, quorum, lost writes and stale reads; without phases also the time to all replicas.
[[nodiscard]] std::vector<Figure> figures_of(const Report& report);

struct Table {
  std::string title;
  std::vector<std::string> columns;
  std::vector<std::vector<std::string>> rows;
};
/// Those that have rows: expectations, timeline, times and clients, among others.
[[nodiscard]] std::vector<Table> tables_of(const Report& report);

/// The faults as bars, and below them one chart for each series that clients or operators care
/// about, on one time axis: rows of a table, each with an SVG that is as wide as its cell.
[[nodiscard]] std::string charts(const Report& report);

/// "v22.1.0" of "CockroachDB CCL v22.1.0 (linux amd64, …)".
[[nodiscard]] std::string short_version(const std::string& version);
/// Returns "3 replicas" or "3 to 5 replicas" for the user's tables, or "" if that is not known.
[[nodiscard]] std::string replicas_text(const Report& report);
/// When, how many nodes and replicas, which version.
[[nodiscard]] std::string origin_of(const Report& report);

/// For HTML and XML, in text and in attributes. What XML does not allow becomes U+FFFD.
[[nodiscard]] std::string escape(std::string_view text);

}  // namespace faultline::report
