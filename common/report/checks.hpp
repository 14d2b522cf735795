#pragma once

#include <string>
#include <vector>

#include "common/report/report.hpp"
#include "common/report/tables.hpp"

namespace faultline::report {

// The result of a report, and the user's own workload and checks in it. Pure.

/// Sets `result`, and `outcome`, which says the same to scripts of earlier releases. `outcome` has
/// no word for "cannot tell". A test must not pass because of that, so it is `not_met` then, unless
/// the run has not reached its end.
void set_result(Report& report, RunResult result);

/// Checks count as expectations do: one that failed fails the run, and a run passes only if all
/// did.
void add_checks(Report& report, std::vector<Check> checks);
/// Empty if it has none.
[[nodiscard]] const std::vector<Check>& checks_of(const Report& report);

/// As `result_text`, with the checks.
[[nodiscard]] std::string result_text(const Report& report);
/// "passed", "failed" or "cannot tell".
[[nodiscard]] std::string state_text(const Check& check);
[[nodiscard]] Table check_table(const std::vector<Check>& checks);

/// A run of a scenario that the exporter has no report of.
struct Unreported {
  std::string scenario;
  std::string why;
  /// `failed`, `cannot_tell`, or `nothing_checked` for one that was skipped.
  RunResult result = RunResult::cannot_tell;
  std::vector<Check> checks = {};
};
/// "Skipped.", "Failed." or "Cannot tell."
[[nodiscard]] std::string result_text(const Unreported& run);
[[nodiscard]] std::string to_junit(const Unreported& run);
[[nodiscard]] std::string to_html(const Unreported& run);

}  // namespace faultline::report
