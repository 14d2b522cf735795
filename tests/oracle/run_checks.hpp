#pragma once

#include <optional>

#include "tests/oracle/findings.hpp"
#include "tests/oracle/stage.hpp"

namespace faultline::oracle {

/// Returns the live judge's report of the experiment run, or nothing until the report is closed.
[[nodiscard]] std::optional<report::Report> closed_report(const Stage& stage);

/// Checks that no violated or unobserved expectation counts as met, and that a harmless run passes.
void check_result(const History& history, const Stage& stage, const report::Report& run,
                  Findings& findings);

/// Checks that the stream agrees with the report, and that the recording gives the same report.
void check_agreement(const Stage& stage, const report::Report& run, Findings& findings);

/// Checks that the story of an incident only gains lines, and that no earlier line changes.
void check_stories(const History& history, const Stage& stage, Findings& findings);

}  // namespace faultline::oracle
