#include "common/report/sentences.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <cmath>
#include <cstdio>
#include <ctime>

#include "common/base/duration_text.hpp"
#include "common/base/text.hpp"

namespace faultline::report {

namespace {

std::string formatted(const char* format, double value, const char* unit) {
  std::array<char, 48> text{};
  std::snprintf(text.data(), text.size(), format, value);
  return std::string{text.data()} + unit;
}

std::string utc(WallTime at, const char* format) {
  const std::time_t seconds =
      std::chrono::floor<std::chrono::seconds>(at).time_since_epoch().count();
  std::tm parts{};
  ::gmtime_r(&seconds, &parts);
  std::array<char, 64> text{};
  const auto size = std::strftime(text.data(), text.size(), format, &parts);
  return {text.data(), size};
}

template <class AnyFault>
std::string name_in(const AnyFault& fault) {
  return fault.node_id ? node_name(*fault.node_id) : fault.target;
}

}  // namespace

std::string capital(std::string text) {
  auto word = std::string_view{text}.substr(0, text.find(' '));
  word = word.substr(0, word.find_last_not_of(".,:;") + 1);
  if (!word.empty() && word.find_first_of("0123456789.:_/") == std::string_view::npos)
    text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text;
}

std::string first_words(const std::string& name) {
  constexpr std::size_t kWordsMax = 8;
  const auto words = split(name, ' ');
  if (words.size() <= kWordsMax) return name;
  return std::string{name.data(), words[kWordsMax].data() - 1} + "…";
}

std::string with_commas(std::int64_t number) {
  std::string text = std::to_string(number);
  const std::size_t first = number < 0 ? 1 : 0;
  for (std::size_t i = text.size(); i > first + 3;) text.insert(i -= 3, ",");
  return text;
}

std::string count(std::int64_t number, std::string_view one, std::string_view many) {
  return with_commas(number) + " " + std::string{number == 1 ? one : many};
}

std::string percent(double share) {
  if (share > 0 && share < 0.01) return "<1 %";
  // 100 % is all of them.
  const double rounded = std::round(share * 100);
  return formatted("%.0f", share < 1 ? std::min(rounded, 99.0) : rounded, " %");
}

std::string duration(milliseconds time) { return duration_text(time, DurationForm::measured); }

std::string short_number(double number) {
  return number < 10 ? formatted("%.1f", number, "") : with_commas(std::llround(number));
}

std::string decimal(double number) {
  std::string text = formatted("%.6f", number, "");
  text.erase(text.find_last_not_of('0') + 1);
  if (text.ends_with('.')) text.pop_back();
  return text;
}

std::string latency(double ms) {
  if (ms >= 10'000) return duration(milliseconds{static_cast<std::int64_t>(ms)});
  return short_number(ms) + " ms";
}

std::string date_and_time(WallTime at) {
  const std::string date = utc(at, "%d %B %Y, %H:%M:%S UTC");
  return date.front() == '0' ? date.substr(1) : date;
}

std::string time_of_day(WallTime at) { return utc(at, "%H:%M:%S"); }
std::string iso_time(WallTime at) { return utc(at, "%Y-%m-%dT%H:%M:%SZ"); }

std::string node_name(const FaultView& fault) { return name_in(fault); }
std::string node_name(const Fault& fault) { return name_in(fault); }

std::string label(const Fault& fault) {
  return std::string{row_of(fault.kind).words.order} + " " + node_name(fault);
}

std::string label(const AlertHistory& alert) {
  return alert.name + (alert.severity.empty() ? "" : " (" + alert.severity + ")");
}

std::string describe(const FaultView& fault) {
  return std::string{row_of(fault.kind).words.noun} + " of " + node_name(fault);
}

std::string describe(const ClientHits& hits) {
  auto text = "hit " +
              (hits.commits > 0 ? count(hits.commits, "commit", "commits") + " and " : "") +
              count(hits.connections, "connection", "connections");
  if (!hits.applications.empty()) text += " of " + listed(hits.applications);
  if (hits.idle) text += " (" + std::to_string(*hits.idle) + " idle)";
  if (hits.unread)
    text += "; " + count(*hits.unread, "connection", "connections") + " could not be read";
  if (hits.bypassed)
    text += "; " + count(*hits.bypassed, "connection", "connections") + " bypassed the relay";
  return text;
}

std::string_view statements(ClientSource source) {
  return source == ClientSource::probe ? "writes" : "statements";
}

std::string possible_outage_words(const DurationSpan& outage) {
  return "Data may have been unavailable for " + outage.text;
}

std::string doubt_in(const Report& report) {
  for (const auto& fault : report.faults) {
    if (!fault.doubt.empty()) return fault.doubt;
  }
  return "";
}

std::string disturbance_in(const Report& report) {
  if (!report.layout || report.layout->other_causes.empty() || is_unplanned(report)) return "";
  return "the test was disturbed: " + report.layout->other_causes;
}

std::string ending_words(const std::string& state, const std::string& reason) {
  if (reason.starts_with(state)) return "the run was " + reason;
  return "the run was " + state + (reason.empty() ? "" : ": " + reason);
}

std::string shutdowns_in(const Report& report) {
  constexpr std::size_t kNamedMax = 2;
  std::vector<std::string> all;
  for (const auto& line : report.story) {
    if (line.code == LineCode::node_gone && line.tone == Tone::hurt && !line.faults.empty())
      all.push_back(line.sentence);
  }
  return all.size() > kNamedMax ? "nodes shut down " + std::to_string(all.size()) + " times"
                                : listed(all);
}

std::string cut_short(const Report& report) {
  if (!is_cut_short(report)) return "";
  const Run& run = *report.experiment;
  return run.state == "running" || run.state == "stopping" ? "the end of the run was not seen"
                                                           : ending_words(run.state, run.reason);
}

}  // namespace faultline::report
