#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>

#include <openssl/evp.h>

#include "common/base/encodings.hpp"
#include "common/base/files.hpp"
#include "common/base/gzip.hpp"
#include "common/report/checks.hpp"
#include "common/report/formats.hpp"
#include "common/report/tables.hpp"

namespace faultline::report {

namespace fs = std::filesystem;

namespace {

/// The style of the HTML file. Colours mean one thing each: violet is what was injected, red is
/// what clients suffer, amber is one step from it. The values before the variables are for mail
/// programs.
constexpr std::string_view kStyle = R"css(
:root { color-scheme: light dark; --page: #f3f3ee; --paper: #fff; --ink: #18181c; --quiet: #57575f; --line: #d8d8d4;
  --ours: #5a3cc3; --on-ours: #fff; --bad: #b81d1d; --bad-soft: #f0cccc; --warn: #7d5600; --warn-soft: #e5dac8; --soft: #d5d5cf; --gap: #f0f0ec }
@media (prefers-color-scheme: dark) { :root { --page: #131316; --paper: #1c1c20; --ink: #ececf0; --quiet: #a9a9b2; --line: #3b3b42;
  --ours: #ab98f7; --on-ours: #16161a; --bad: #f58e86; --bad-soft: #4d2828; --warn: #e2b463; --warn-soft: #443820; --soft: #45454d; --gap: #26262b } }
body { margin: 0; background: #f3f3ee; background: var(--page); color: #18181c; color: var(--ink);
  font: 15px/1.45 system-ui, -apple-system, "Segoe UI", "DejaVu Sans", sans-serif }
main { box-sizing: border-box; max-width: 760px; margin: 0 auto; padding: 28px 32px 36px; background: #fff; background: var(--paper) }
p { margin: 0 0 10px }
.origin, footer { color: #57575f; color: var(--quiet) }
h1 { margin: 0 0 10px; font-size: 29px; line-height: 1.15; letter-spacing: -.01em }
h2 { margin: 30px 0 8px; font-size: 16px }
table { width: 100%; border-collapse: collapse }
.result { padding: 8px 12px; border-radius: 6px; background: var(--gap); font-size: 17px; font-weight: 600 }
.result.failed { background: var(--bad-soft) } .result.cannot_tell { background: var(--warn-soft) }
.finding { font-weight: 600; overflow-wrap: anywhere }
.figures small { position: absolute; top: 0; font-size: 13px }
.figures tr { display: flex; flex-wrap: wrap }
.figures td { flex: 1 1 0; min-width: min-content; position: relative; padding: 16px 14px 14px 0; vertical-align: top; color: var(--quiet); font-size: 13px; line-height: 1.3 }
.figures b { display: block; color: #18181c; color: var(--ink); font-size: 28px; line-height: 1.15; white-space: nowrap }
.phases { display: flex; flex-wrap: wrap; gap: 8px 18px; margin: 0 0 16px; padding: 0; list-style: none; font-size: 13px }
.phases li { flex: 1 1 96px; padding-top: 4px; border-top: 3px solid #d8d8d4; border-color: var(--line) }
.phases b, .phases i { display: block; font-size: 15px; font-style: normal } .phases i { color: var(--quiet) }
.frame { border: 1px solid #d8d8d4; border-color: var(--line); border-radius: 8px; padding: 12px 14px 4px }
.charts th { width: 128px; padding: 0 8px 0 0; text-align: left; vertical-align: bottom; font-size: 13px; line-height: 1.25 }
.charts tr:first-child th { vertical-align: top; color: #5a3cc3; color: var(--ours) }
.charts small { display: block; color: var(--quiet); font-size: 12px; font-weight: normal }
.charts td { padding: 0; line-height: 0 }
.charts svg { display: block }
.fault { fill: var(--ours) }
.start { stroke: var(--ours); stroke-width: 2 }
.on, .beside { fill: var(--on-ours); font: 600 12.5px system-ui, "DejaVu Sans", sans-serif }
.beside { fill: var(--ours) }
.tick { fill: var(--quiet); font: 12px system-ui, "DejaVu Sans", sans-serif }
.gap { fill: var(--gap) }
.stroke { fill: none; stroke-width: 2; vector-effect: non-scaling-stroke; stroke-linejoin: round }
.stroke.bad { stroke: var(--bad) } .stroke.warn { stroke: var(--warn) } .stroke.quiet { stroke: var(--quiet) }
.area { stroke: none } .area.bad { fill: var(--bad-soft) } .area.warn { fill: var(--warn-soft) } .area.quiet { fill: var(--soft) }
#replay { margin: 16px 0 0 }
a { color: #5a3cc3; color: var(--ours); font-weight: 600 }
.scroll { overflow-x: auto }
.data th, .data td { padding: 8px 12px 8px 0; border-top: 1px solid #d8d8d4; border-color: var(--line); text-align: left; vertical-align: top; font-size: 14px }
.data th { color: var(--quiet); font-weight: normal }
.data td:first-child { white-space: nowrap }
.met { font-weight: 600 } .not-met { color: #b81d1d; color: var(--bad); font-weight: 600 }
footer { margin-top: 28px; font-size: 13px }
@media (max-width: 560px) {
  main { padding: 18px 14px 24px }
  h1 { font-size: 24px }
  .figures td { flex-basis: 40% }
  .charts th { width: 112px; font-size: 12px; white-space: nowrap }
  .charts small { font-size: 11px }
  .frame { padding: 10px 8px 2px }
}
@media print {
  :root { --page: #fff; --paper: #fff; --ink: #000; --quiet: #444; --line: #bbb; --ours: #5a3cc3; --on-ours: #fff; --bad: #b81d1d;
    --bad-soft: #f0cccc; --warn: #7d5600; --warn-soft: #e5dac8; --soft: #d5d5cf; --gap: #f0f0ec }
  body { font-size: 12px; -webkit-print-color-adjust: exact; print-color-adjust: exact }
  main { max-width: none; padding: 0 }
  #replay { display: none }
  .frame, tr { break-inside: avoid }
  h2 { break-after: avoid }
}
)css";

/// Escaped; a number stays on one line with its unit: "20 s".
std::string words(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto end = std::min(text.find_first_of(" ,;.", i + 1), text.size());
    const bool after_digit = i > 0 && text[i - 1] >= '0' && text[i - 1] <= '9';
    constexpr std::size_t kUnitMax = 4;  // " min".
    if (text[i] == ' ' && after_digit && end - i <= kUnitMax) {
      out += "&nbsp;";
    } else {
      out += escape(text.substr(i, 1));
    }
  }
  return out;
}

std::string paragraph(std::string_view css_class, std::string_view text) {
  return "<p class=\"" + std::string{css_class} + "\">" + escape(text) + "</p>\n";
}

std::string figures(const Report& report) {
  std::string cells;
  for (const auto& [value, label, at_least] : figures_of(report)) {
    cells += std::string{at_least ? "<td><small>at least</small> <b>" : "<td><b>"} + escape(value) +
             "</b> " + escape(label) + "</td>";
  }
  return "<table class=\"figures\" role=\"presentation\"><tr>" + cells + "</tr></table>\n";
}

std::string phase_list(const Report& report) {
  if (!report.phases) return "";
  std::string items;
  for (const auto& one : *report.phases) {
    items += "<li title=\"" + escape(one.meaning) + "\">" + escape(one.name) +
             (one.after ? " <b>" + words(one.text) + "</b>" : " <i>" + words(one.text) + "</i>") +
             "</li>";
  }
  return "<ol class=\"phases\" aria-label=\"Phases of the recovery\">" + items + "</ol>\n";
}

std::string cell(const std::string& text) {
  const std::string_view css_class = text == "met" || text == "passed"       ? "met"
                                     : text == "not met" || text == "failed" ? "not-met"
                                                                             : "";
  return (css_class.empty() ? "<td>" : "<td class=\"" + std::string{css_class} + "\">") +
         words(text) + "</td>";
}

std::string section(const Table& table) {
  std::string text = "<h2>" + escape(table.title) +
                     "</h2>\n<div class=\"scroll\" tabindex=\"0\" role=\"region\" aria-label=\"" +
                     escape(table.title) + "\"><table class=\"data\">\n<tr>";
  for (const auto& column : table.columns) {
    text += column.empty() ? "<td></td>" : "<th scope=\"col\">" + escape(column) + "</th>";
  }
  text += "</tr>\n";
  for (const auto& cells : table.rows) {
    text += "<tr>";
    for (const auto& one : cells) text += cell(one);
    text += "</tr>\n";
  }
  return text + "</table></div>\n";
}

std::string check_outputs(const std::vector<Check>& checks) {
  std::string text;
  for (const auto& one : checks) {
    if (one.output.empty()) continue;
    const std::string title = escape("The end of the output: " + one.name);
    text += "<h2>" + title + "</h2>\n<div class=\"scroll\" tabindex=\"0\" role=\"region\" " +
            "aria-label=\"" + title + "\"><pre>" + escape(one.output) + "</pre></div>\n";
  }
  return text;
}

/// As in a Content-Security-Policy: it allows exactly this script or style.
std::string hash_of(std::string_view text) {
  std::array<char, EVP_MAX_MD_SIZE> digest{};
  unsigned int size = 0;
  EVP_Digest(text.data(), text.size(), reinterpret_cast<unsigned char*>(digest.data()), &size,
             EVP_sha256(), nullptr);
  return "'sha256-" + base64({digest.data(), size}) + "'";
}

/// The page's script shows the link, and the page in place of the report when it is followed.
std::string replay_parts(const Replay& replay, WallTime started_at) {
  GzipWriter writer;
  std::string packed = writer.add(replay.lines);
  packed += writer.finish();
  return "<style media=\"not all\" id=\"page-style\">" + replay.style +
         "</style>\n<script type=\"application/gzip\" id=\"recording\" data-started-at-ms=\"" +
         std::to_string(to_ms(started_at)) + "\">" + base64(packed) +
         "</script>\n<script type=\"module\">" + replay.script + "</script>\n";
}

/// From the start of the file to the result.
std::string opening(const std::string& title, const Replay* replay, RunResult result,
                    const std::string& result_words) {
  return "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
         "<meta http-equiv=\"Content-Security-Policy\" content=\"" +
         escape(html_policy(replay)) +
         "\">\n<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n<title>" +
         escape(title) + "</title>\n<style>" + std::string{kStyle} +
         "</style>\n</head>\n<body>\n<main>\n" +
         paragraph("result " + std::string{to_string(result)}, result_words);
}

}  // namespace

std::string html_policy(const Replay* replay) {
  std::string styles = hash_of(kStyle);
  std::string scripts;
  if (replay != nullptr) {
    styles += " " + hash_of(replay->style);
    scripts = " script-src " + hash_of(replay->script) + ";";
  }
  return "default-src 'none';" + scripts + " style-src " + styles +
         "; base-uri 'none'; form-action 'none'";
}

std::string to_html(const Report& report, const Replay* replay) {
  std::string text = opening(report.title, replay, result_of(report), result_text(report)) +
                     paragraph("origin", origin_of(report)) + "<h1>" + words(report.title) +
                     "</h1>\n" + paragraph("summary", report.summary);
  for (const auto& finding : findings_of(report)) text += paragraph("finding", finding);
  text += figures(report) + phase_list(report) + "<div class=\"frame\">\n" + charts(report) +
          "</div>\n";
  if (replay != nullptr) {
    text += "<p hidden id=\"replay\"><a href=\"#replay\">Replay it second by second</a></p>\n";
  }
  for (const auto& table : tables_of(report)) text += section(table);
  text += check_outputs(checks_of(report));
  text += "<footer>Times are UTC. Report " + escape(report.id) +
          ", made by Faultline from a recording.</footer>\n</main>\n";
  if (replay != nullptr) text += replay_parts(*replay, report.started_at);
  return text + "</body>\n</html>\n";
}

std::string to_html(const Unreported& run) {
  return opening(run.scenario, nullptr, run.result, result_text(run)) + "<h1>" +
         escape(run.scenario) + " has no report</h1>\n" + paragraph("summary", run.why) +
         (run.checks.empty() ? "" : section(check_table(run.checks))) + check_outputs(run.checks) +
         "</main>\n</body>\n</html>\n";
}

std::optional<Replay> replay_with(const std::string& folder, std::string lines) {
  if (lines.empty()) return std::nullopt;
  Replay replay{{}, {}, std::move(lines)};
  std::error_code error;
  // Their names change with their content.
  for (const auto& file : fs::directory_iterator(folder + "/assets", error)) {
    const auto ending = file.path().extension();
    if (ending != ".js" && ending != ".css") continue;
    auto text = read_file(file.path().string());
    if (!text) return std::nullopt;
    (ending == ".js" ? replay.script : replay.style) = std::move(text).value();
  }
  if (replay.script.empty() || replay.style.empty()) return std::nullopt;
  return replay;
}

std::string page_folder() {
  std::error_code error;
  const auto program = fs::read_symlink("/proc/self/exe", error);
  return (program.parent_path().parent_path() / "share/faultline/page").string();
}

recording::Window replay_window(const Report& report) {
  // Every change, unless it took longer than half an hour.
  constexpr int kMoments = 1'800;
  const auto span = std::chrono::duration_cast<std::chrono::seconds>(report.to - report.from);
  return {report.from, report.closed_at.value_or(report.to), span / kMoments};
}

}  // namespace faultline::report
