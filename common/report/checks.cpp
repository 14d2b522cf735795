#include "common/report/checks.hpp"

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "common/report/sentences.hpp"

namespace faultline::report {

namespace {

YesNo result_with_checks(const Report& report) {
  const auto has = [&](YesNo state) {
    return std::ranges::count(checks_of(report), state, &Check::state) > 0;
  };
  const YesNo own = result_of(report);
  if (has(YesNo::no)) return YesNo::no;
  if (own != YesNo::yes && own != YesNo::nothing_checked) return own;
  const bool is_whole = !has(YesNo::cannot_tell) && !is_cut_short(report);
  return is_whole ? YesNo::yes : YesNo::cannot_tell;
}

/// Returns phrases for the checks in `state`: "1 of 3 checks failed", "the workload ended early".
std::vector<std::string> check_counts(const std::vector<Check>& all, YesNo state) {
  const char* const what = state == YesNo::yes  ? " passed"
                           : state == YesNo::no ? " failed"
                                                : " not finished";
  const auto workload = std::ranges::find(all, CheckKind::workload, &Check::kind);
  const bool workload_is_so = workload != all.end() && workload->state == state;
  const auto number = std::ranges::count(all, state, &Check::state) - (workload_is_so ? 1 : 0);
  const auto total = std::ssize(all) - (workload == all.end() ? 0 : 1);
  std::vector<std::string> parts;
  if (number > 0) parts.push_back(std::to_string(number) + " of " + counted(total, "check") + what);
  if (!workload_is_so) return parts;
  parts.emplace_back(state == YesNo::yes  ? "the workload ran to the end"
                     : state == YesNo::no ? "the workload ended early"
                                          : "the workload did not run to the end");
  return parts;
}

}  // namespace

void add_checks(Report& report, std::vector<Check> checks) {
  if (checks.empty()) return;
  report.checks = std::move(checks);
  report.result = result_with_checks(report);
}

void mark_interrupted(Report& report) {
  report.title = report.experiment || !report.faults.empty() ? "The run was interrupted"
                                                             : "The incident was not seen to end";
  give_up_on(report.checks);
  for (auto& one : report.expectations) {
    if (one.state != YesNo::open) continue;
    one.state = YesNo::cannot_tell;
    one.sentence = "cannot tell: the run was interrupted";
  }
  if (result_of(report) == YesNo::no) return;
  report.result = YesNo::cannot_tell;
  report.summary = "This report ends before the cluster was seen to heal.";
}

const std::vector<Check>& checks_of(const Report& report) {
  static const std::vector<Check> kNoChecks;
  return report.checks ? *report.checks : kNoChecks;
}

std::string result_note(const Report& report) {
  const YesNo result = result_of(report);
  if (result == YesNo::yes && has_outage(report))
    return "Data was unavailable, which this scenario allows.";
  if (result == YesNo::yes && report.faults.empty()) return "No fault was injected.";
  if (result != YesNo::no && result != YesNo::cannot_tell) return "";
  const auto counts = check_counts(checks_of(report), result);
  return counts.empty() ? "" : capital(listed(counts)) + ".";
}

std::string result_text(const Report& report) {
  const YesNo result = result_of(report);
  // Nobody has expected anything of these, so the headline gives their result.
  if (is_unplanned(report) && result != YesNo::no)
    return result == YesNo::open ? "Unplanned, and not over." : "Unplanned.";
  if (!report.experiment && result == YesNo::nothing_checked) return "Injected by hand.";
  const YesNo deciding = result == YesNo::yes || result == YesNo::no ? result : YesNo::cannot_tell;
  std::string text = result_text(result, report.expectations);
  text.pop_back();  // The full stop.
  for (const auto& part : check_counts(checks_of(report), deciding)) {
    text += (text.contains(":") ? ", " : ": ") + part;
  }
  const auto note = result == YesNo::yes ? result_note(report) : "";
  return text + "." + (note.empty() ? "" : " " + note);
}

std::string result_text(const Unreported& run) {
  return run.result == YesNo::nothing_checked ? "Skipped." : result_text(run.result, {});
}

std::string state_text(const Check& check) {
  return check.state == YesNo::cannot_tell ? "cannot tell"
                                           : std::string{kCheckWords.of(check.state)};
}

Table check_table(const std::vector<Check>& checks) {
  Table table{"Your workload and checks", {"Check", "Result", "What happened"}, {}};
  for (const auto& one : checks) table.rows.push_back({one.name, state_text(one), one.sentence});
  return table;
}

}  // namespace faultline::report
