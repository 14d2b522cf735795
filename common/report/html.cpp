#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <system_error>
#include <utility>

#include <openssl/evp.h>

#include "common/base/base64.hpp"
#include "common/base/gzip.hpp"
#include "common/base/read_file.hpp"
#include "common/report/checks.hpp"
#include "common/report/formats.hpp"
#include "common/report/style.hpp"
#include "common/report/tables.hpp"

namespace faultline::report {

namespace fs = std::filesystem;

namespace {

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
