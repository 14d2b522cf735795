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
#include "common/base/text.hpp"
#include "common/report/answer.hpp"
#include "common/report/checks.hpp"
#include "common/report/document.hpp"
#include "common/report/formats.hpp"
#include "common/report/tables.hpp"

namespace faultline::report {

namespace fs = std::filesystem;

namespace {

/// The style of the HTML file. Colours mean one thing each: violet is what was injected, red is
/// what clients suffer, amber is one step from it. The values before the variables are for mail
/// programs.
constexpr std::string_view kStyle = R"css(
:root { color-scheme: light dark; --page: #fff; --ink: #15181d; --quiet: #5a616b; --line: #e0e3e7; --ours: #5b3fc4; --on-ours: #fff;
  --ours-soft: #f2eefd; --bad: #b81d18; --bad-soft: #fdecea; --warn: #8a5600; --warn-soft: #fdf4e0; --good: #08744f; --good-soft: #e8f7f0;
  --copy: #b7d9cc; --soft: #e0e3e7; --gap: #f5f6f8 }
@media screen and (prefers-color-scheme: dark) { :root { --page: #0f1115; --ink: #eef0f3; --quiet: #a0a8b4; --line: #2c323b; --ours: #b3a1ff;
  --on-ours: #0f1115; --ours-soft: #201c36; --bad: #ff8479; --bad-soft: #33181a; --warn: #f0b44c; --warn-soft: #2a2212; --good: #4fd6a0;
  --good-soft: #10261f; --copy: #31524b; --soft: #343b45; --gap: #171a20 } }
body { margin: 0; background: #fff; background: var(--page); color: #15181d; color: var(--ink);
  font: 15px/1.45 -apple-system, "Segoe UI", Inter, system-ui, "DejaVu Sans", sans-serif }
main { box-sizing: border-box; max-width: 1064px; margin: 0 auto; padding: 28px 32px 36px }
p { margin: 0 0 10px }
header { min-height: calc(100vh - 28px) }
.origin, footer { color: #5a616b; color: var(--quiet); font-size: 13px }
.origin { margin-bottom: 26px; padding-bottom: 14px; border-bottom: 1px solid var(--line) }
h1 { margin: 0 0 8px; font-size: 36px; font-weight: 600; line-height: 1.15; letter-spacing: -.025em; text-wrap: balance; overflow-wrap: anywhere }
h2 { margin: 28px 0 6px; font-size: 17px; font-weight: 600 }
table { width: 100%; border-collapse: collapse }
.result { display: inline-block; padding: 3px 12px; border-radius: 14px; background: var(--gap); font-size: 14px; font-weight: 500 }
.result.passed { color: var(--good); background: var(--good-soft) } .result.failed { color: var(--bad); background: var(--bad-soft) }
.result.cannot_tell { color: var(--warn); background: var(--warn-soft) }
.lead { display: grid; grid-template-columns: 190px 1fr; gap: 14px 24px; align-items: baseline; margin-top: 22px; font-size: 18px; overflow-wrap: anywhere }
.lead h2 { margin: 0; color: var(--quiet); font-size: 15px } .lead p { margin: 0; text-wrap: pretty }
.glance { display: flex; flex-wrap: wrap; align-items: center; gap: 12px 48px; margin-top: 26px }
figure { flex: 3 1 600px; box-sizing: border-box; min-width: 0; margin: 0; padding: 16px 20px 14px; border-radius: 14px; background: var(--gap); font-size: 13px }
figcaption { margin-top: 10px; color: var(--quiet) }
.regions, .cards { display: flex; flex-wrap: wrap; gap: 8px } .regions { gap: 10px 18px } .regions p { margin-bottom: 6px; font-weight: 600 }
.card { display: flex; flex-direction: column; gap: 6px; width: 62px; padding: 8px; border: 1px solid var(--line); border-radius: 9px; background: var(--page); overflow-wrap: anywhere }
.card div { flex: 1; display: flex; flex-wrap: wrap; align-content: start; gap: 2px } .card b { font-weight: 600 }
.card i { box-sizing: border-box; width: 6px; height: 6px; border-radius: 2px; background: var(--copy) }
.card span { min-height: 1.45em; font-weight: 500 }
.card.lost, .card.hit { border-color: var(--ours); color: var(--ours); background: var(--ours-soft) } .card.down { border-color: var(--bad); color: var(--bad); background: var(--bad-soft) }
.card.lost i, .card.down i { border: 1px solid; background: none }
.key { flex: 2 1 340px; margin: 0; padding: 0; list-style: none }
.key li { display: flex; align-items: center; gap: 16px; padding: 10px 0 } .key li + li { border-top: 1px solid var(--line) }
.key li > b { flex: none; min-width: 92px; font-size: 32px; font-weight: 600; letter-spacing: -.02em } .key .yes { color: var(--good) } .key .no { color: var(--bad) }
.links { display: flex; gap: 24px; margin-top: 16px; font-size: 13px }
#details { padding-top: 24px; border-top: 1px solid var(--line); font-size: 22px; line-height: 1.25 }
.finding { font-weight: 600; overflow-wrap: anywhere }
.figures small { position: absolute; top: 0; font-size: 13px }
.figures tr { display: flex; flex-wrap: wrap }
.figures td { flex: 1 1 0; min-width: min-content; position: relative; padding: 16px 32px 14px 0; vertical-align: top; color: var(--quiet); font-size: 13px; line-height: 1.3 }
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
.outage { fill: var(--bad) } .maybe { fill: var(--bad); opacity: .3 } .firing { fill: var(--ink) } .pending { fill: var(--soft); stroke: var(--quiet); stroke-dasharray: 3 2 }
.name { fill: var(--ink); stroke: var(--page); stroke-width: 4; paint-order: stroke; font: 12px system-ui, "DejaVu Sans", sans-serif } tr:has(.name) th { vertical-align: top }
.start { stroke: var(--ours); stroke-width: 2 }
.on, .beside { fill: var(--on-ours); font: 600 12.5px system-ui, "DejaVu Sans", sans-serif }
.beside { fill: var(--ours) }
.tick { fill: var(--quiet); font: 12px system-ui, "DejaVu Sans", sans-serif }
.gap { fill: var(--gap) }
.stroke { fill: none; stroke-width: 2; vector-effect: non-scaling-stroke; stroke-linejoin: round }
.stroke.bad { stroke: var(--bad) } .stroke.warn { stroke: var(--warn) } .stroke.quiet { stroke: var(--quiet) }
.area { stroke: none } .area.bad { fill: var(--bad-soft) } .area.warn { fill: var(--warn-soft) } .area.quiet { fill: var(--soft) }
a { color: var(--quiet); text-underline-offset: 3px }
.scroll { overflow-x: auto }
.data th, .data td { padding: 8px 12px 8px 0; border-top: 1px solid #d8d8d4; border-color: var(--line); text-align: left; vertical-align: top; font-size: 14px }
.data th { color: var(--quiet); font-weight: normal }
.data td:first-child, .met { white-space: nowrap }
.met { font-weight: 600 } .not-met { color: #b81d1d; color: var(--bad); font-weight: 600 }
footer { margin-top: 28px; font-size: 13px }
@media (max-width: 560px) {
  main { padding: 18px 14px 24px }
  h1 { font-size: 26px } .lead { display: block; font-size: 16px } .lead h2 { margin-top: 12px } figure { padding: 12px }
  .figures td { flex-basis: 35% }
  .charts th { width: 112px; font-size: 12px; white-space: nowrap }
  .charts small { font-size: 11px }
  .frame { padding: 10px 8px 2px }
}
@media print {
  body { font-size: 12px; -webkit-print-color-adjust: exact; print-color-adjust: exact }
  main { max-width: none; padding: 0 }
  h1 { font-size: 26px } .lead { font-size: 15px } .glance { gap: 24px } figure { flex-basis: 340px } .key { flex-basis: 240px }
  header { min-height: 0 } .links { display: none }
  #details { margin: 0; border: 0; break-before: page }
  figure, .frame, tr { break-inside: avoid }
  h2, tr:has([scope=col]) { break-after: avoid }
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
  for (const auto& one : in_order_of_time(*report.phases)) {
    items += "<li title=\"" + escape(one.meaning) + "\">" + escape(one.name) +
             (one.after ? " <b>" + words(one.text) + "</b>" : " <i>" + words(one.text) + "</i>") +
             "</li>";
  }
  return "<ol class=\"phases\" aria-label=\"Phases of the recovery\">" + items + "</ol>\n";
}

std::string cell(const std::string& text) {
  const bool is_bad = text == "not met" || text == "failed" || text.contains(" not survive");
  const std::string_view css_class =
      is_bad ? "not-met" : (text == "met" || text == "passed" || text == "Survived" ? "met" : "");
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

/// From the start of the file to the result. With an `origin` it opens the first screen.
std::string opening(const std::string& title, const Replay* replay, YesNo result,
                    const std::string& result_words, const std::string& origin = "") {
  return "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
         "<meta http-equiv=\"Content-Security-Policy\" content=\"" +
         escape(html_policy(replay)) +
         "\">\n<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n<title>" +
         escape(title) + "</title>\n<style>" + std::string{kStyle} +
         "</style>\n</head>\n<body>\n<main>\n" +
         (origin.empty() ? "" : "<header>" + paragraph("origin", origin)) +
         paragraph("result " + std::string{kResultWords.of(result)}, result_words);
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
  const auto answer = answer_of(report);
  const std::string links =
      std::string{"<p class=\"links\">"} +
      (replay == nullptr
           ? ""
           : R"(<a hidden id="replay" href="#replay">Replay it second by second</a>)") +
      "<a href=\"#details\">Details for engineers</a></p>\n";
  std::string text =
      opening(answer.headline, replay, result_of(report), result_text(report), origin_of(report)) +
      answer_html(report, answer, links) + "<h2 id=\"details\">" + words(report.title) + "</h2>\n" +
      paragraph("summary", report.summary);
  if (report.downtime) text += paragraph("summary", report.downtime->basis);
  if (const auto& alerts = report.alerts)
    text += paragraph("alerts", alerts->title + " " + alerts->text);
  for (const auto& finding : findings_of(report)) text += paragraph("finding", finding);
  text += figures(report) + phase_list(report) + "<div class=\"frame\">\n" + charts(report) +
          "</div>\n";
  if (!answer.losses.rows.empty()) text += section(answer.losses);
  for (const auto& table : tables_of(report)) text += section(table);
  text += check_outputs(checks_of(report));
  text += "<footer>Times are UTC. Report " + escape(report.id) +
          ", made by Faultline from a recording." +
          (replay == nullptr ? " This file has no replay." : "") + "</footer>\n</main>\n";
  if (replay != nullptr) text += replay_parts(*replay, report.started_at);
  return text + "</body>\n</html>\n";
}

std::string to_html(const Unreported& run) {
  return opening(run.scenario, nullptr, run.result, result_text(run)) + "<h1>" +
         escape(run.scenario) + " has no report</h1>\n" + paragraph("summary", run.why) +
         (run.checks.empty() ? "" : section(check_table(run.checks))) + check_outputs(run.checks) +
         "</main>\n</body>\n</html>\n";
}

std::string to_html(const Document& document) {
  std::string text = opening(document.title, nullptr, document.result, document.result_words) +
                     "<h1>" + escape(document.title) + "</h1>\n" +
                     paragraph("origin", document.origin);
  for (const auto& one : document.paragraphs) text += paragraph("summary", one);
  for (const auto& table : document.tables) text += section(table);
  return text + "</main>\n</body>\n</html>\n";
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
  // What follows an incomplete report may belong to the next one.
  const auto to =
      report.state == State::incomplete ? report.to : report.closed_at.value_or(report.to);
  return {report.from, to, span / kMoments};
}

}  // namespace faultline::report
