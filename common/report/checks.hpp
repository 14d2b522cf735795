#pragma once

#include <string>
#include <vector>

#include "common/report/report.hpp"
#include "common/report/tables.hpp"

namespace faultline::report {

// These pure functions set and word a report's result, including the user's workload and checks.

/// Adds the user's checks to the report and updates its result. Checks count as expectations do:
/// one that failed fails the run, and a run passes only if all of them passed.
void add_checks(Report& report, std::vector<Check> checks);
/// Marks a report that is still open as interrupted, because nobody will wait for its end.
void mark_interrupted(Report& report);
/// Returns the report's checks, or an empty list if it has none.
[[nodiscard]] const std::vector<Check>& checks_of(const Report& report);

/// Returns what the expectations do not explain of the result: a pass in spite of an outage, or the
/// checks that have not passed. Otherwise it returns an empty string.
[[nodiscard]] std::string result_note(const Report& report);
/// Returns the report's result as a sentence that covers both expectations and checks.
[[nodiscard]] std::string result_text(const Report& report);
/// Returns "passed", "failed" or "cannot tell".
[[nodiscard]] std::string state_text(const Check& check);
[[nodiscard]] Table check_table(const std::vector<Check>& checks);

/// Describes a run of a scenario for which the exporter has no report.
struct Unreported {
  std::string scenario;
  std::string why;
  /// One of `failed`, `cannot_tell`, or `nothing_checked` for a run that was skipped.
  YesNo result = YesNo::cannot_tell;
  std::vector<Check> checks = {};
};
/// Returns the run's result as "Skipped.", "Failed." or "Cannot tell."
[[nodiscard]] std::string result_text(const Unreported& run);
[[nodiscard]] std::string to_junit(const Unreported& run);
[[nodiscard]] std::string to_markdown(const Unreported& run);
[[nodiscard]] std::string to_html(const Unreported& run);

}  // namespace faultline::report
