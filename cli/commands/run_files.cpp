#include "cli/commands/run_files.hpp"

#include <algorithm>
#include <map>
#include <tuple>

#include "cli/view/report_text.hpp"
#include "common/base/printable.hpp"
#include "common/base/url_secrets.hpp"
#include "common/report/checks.hpp"
#include "common/report/formats.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::cli {

namespace {

using nlohmann::json;

report::Unreported unreported(const RunEnd& run) {
  const YesNo result = run.is_skipped    ? YesNo::nothing_checked
                       : run.code == kNo ? YesNo::no
                                         : YesNo::cannot_tell;
  return {printable(run.scenario), printable(without_secrets(run.trouble)), result, run.checks};
}

/// Builds the HTML here, because the exporter's file would lack the checks and the interruption.
std::string html_with_additions(const report::Report& report, client::ExporterClient& exporter) {
  const auto window = report::replay_window(report);
  const auto lines = exporter.recording({window.from, window.to, window.step}, kReportPatience);
  const auto replay = report::replay_with(report::page_folder(), lines ? *lines : "");
  return report::to_html(report, replay ? &*replay : nullptr);
}

}  // namespace

const RunEnd& worst_of(const std::vector<RunEnd>& runs) {
  return *std::ranges::max_element(runs, {}, [](const RunEnd& one) {
    return std::tuple{one.code != kOk, one.report.has_value(), one.code,
                      one.report ? one.report->times.clients_back : std::nullopt};
  });
}

std::string runs_junit(const std::vector<RunEnd>& runs) {
  std::vector<std::string> suites;
  suites.reserve(runs.size());
  std::map<std::string, int> times;
  for (const auto& one : runs) {
    const bool shares_title = std::ranges::any_of(runs, [&](const RunEnd& other) {
      return other.title == one.title && other.scenario != one.scenario;
    });
    auto bare = unreported(one);
    auto& suite = bare.scenario;
    const auto file = shares_title ? " (" + bare.scenario + ")" : "";
    if (!one.title.empty()) suite = one.title + file;
    if (const int run = ++times[suite]; run > 1) suite += " (run " + std::to_string(run) + ")";
    suites.push_back(one.report ? report::to_junit(*one.report, suite) : report::to_junit(bare));
  }
  return merged_junit(suites);
}

json runs_json(const std::vector<RunEnd>& runs) {
  json list = json::array();
  for (const auto& one : runs) {
    const bool is_told =
        one.report && (one.code == kOk || report::result_of(*one.report) == YesNo::no);
    const YesNo result = is_told ? report::result_of(*one.report) : unreported(one).result;
    list.push_back({{"scenario", one.scenario},
                    {"exit_code", static_cast<int>(one.code)},
                    {"result", one.is_skipped ? "skipped" : kResultWords.of(result)},
                    {"trouble", without_secrets(one.trouble)},
                    {"unseen", wire::to_json(one.unseen)},
                    {"report", wire::to_json(one.report)}});
    if (!one.checks.empty()) list.back()["checks"] = wire::to_json(one.checks);
    if (one.plan) list.back()["plan"] = *one.plan;
  }
  return {{"runs", list}};
}

std::string run_markdown(const RunEnd& run) {
  return run.report ? report::to_markdown(*run.report) : report::to_markdown(unreported(run));
}

std::string run_html(const RunEnd& run, Session* session) {
  if (!run.report) return report::to_html(unreported(run));
  if (session == nullptr) return report::to_html(*run.report);
  if (run.report->checks || run.code == kInterrupted) {
    return html_with_additions(*run.report, session->exporter());
  }
  auto page = session->exporter().report_text(run.report->id, kReportPatience, "html");
  return page && !page->empty() ? std::move(page).value() : report::to_html(*run.report);
}

}  // namespace faultline::cli
