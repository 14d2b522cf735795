#pragma once

#include <string>
#include <vector>

#include "cli/view/table.hpp"
#include "common/report/report.hpp"

namespace faultline::cli {

// All pure.

/// Result, title, summary, what was not seen or unavailable, expectations, figures and story.
[[nodiscard]] std::string report_text(const report::Report& report, Paint paint);
/// Returns what `faultline run` ends with: the result and the expectations in a few lines, and the
/// command for the rest. The output of failed checks comes before them.
[[nodiscard]] std::string verdict_text(const report::Report& report, Paint paint);
/// A line for each, and the end of the output of those that did not pass.
[[nodiscard]] std::string user_checks_text(const std::vector<report::Check>& checks, Paint paint);
/// As `report_text`, of an incident of the stream, with the end of its story.
[[nodiscard]] std::string incident_text(const IncidentView& incident, Paint paint);

/// The figures of two reports side by side.
[[nodiscard]] std::string comparison_text(const report::Report& first, const report::Report& second,
                                          Paint paint);

/// One JUnit document out of several.
[[nodiscard]] std::string merged_junit(const std::vector<std::string>& documents);

}  // namespace faultline::cli
