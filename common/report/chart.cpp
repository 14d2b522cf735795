#include <algorithm>
#include <array>
#include <cmath>
#include <cstdio>
#include <iterator>
#include <map>
#include <string_view>
#include <vector>

#include "common/report/checks.hpp"
#include "common/report/sentences.hpp"
#include "common/report/tables.hpp"

namespace faultline::report {

namespace {

constexpr int kLaneHeight = 23;
constexpr int kChartHeight = 44;
constexpr int kAxisHeight = 22;
constexpr int kPathWidth = 10'000;  ///< Of the coordinates in a path, whatever its width on screen.

/// Where a moment is, from left to right.
class Axis {
 public:
  /// The user's checks begin before the report, and end after it.
  explicit Axis(const Report& report) : from_(report.from) {
    WallTime to = report.to;
    for (const auto& check : checks_of(report)) {
      if (check.spans.empty()) continue;
      from_ = std::min(from_, check.spans.front().from);
      to = std::max(to, check.spans.back().to);
    }
    length_ = std::max(length_, milliseconds{to - from_});
  }

  /// 0 to 1.
  [[nodiscard]] double share(WallTime at) const {
    const auto since = static_cast<double>((at - from_).count());
    return std::clamp(since / static_cast<double>(length_.count()), 0.0, 1.0);
  }
  [[nodiscard]] std::string percent(WallTime at) const { return number(share(at) * 100) + "%"; }
  [[nodiscard]] std::string path_x(WallTime at) const {
    return std::to_string(std::lround(share(at) * kPathWidth));
  }

  [[nodiscard]] static std::string number(double value) {
    std::array<char, 32> text{};
    std::snprintf(text.data(), text.size(), "%.2f", value);
    return text.data();
  }

 private:
  WallTime from_;
  milliseconds length_{1};
};

struct Bar {
  const Fault* fault;
  WallTime end;
  int lane = 0;
};

/// Each in a lane of its own, where its label has room; of many, in the first lane that is free.
std::vector<Bar> bars_of(const Report& report) {
  constexpr std::size_t kOwnLanesMax = 16;
  const bool share_lanes = report.faults.size() > kOwnLanesMax;
  std::vector<Bar> bars;
  std::vector<WallTime> busy_until;
  for (const auto& fault : report.faults) {
    const WallTime end = fault.ended_at.value_or(report.to);
    auto lane = std::find_if(busy_until.begin(), busy_until.end(), [&](WallTime until) {
      return share_lanes && until < fault.started_at;
    });
    if (lane == busy_until.end()) lane = busy_until.insert(lane, end);
    *lane = end;
    bars.push_back({&fault, end, static_cast<int>(lane - busy_until.begin())});
  }
  return bars;
}

std::string svg(int height, const std::string& what, const std::string& content) {
  return "<svg role=\"img\" aria-label=\"" + escape(what) + "\" width=\"100%\" height=\"" +
         std::to_string(height) + "\">" + content + "</svg>";
}

std::string row(const std::string& name, const std::string& detail, const std::string& picture) {
  const std::string more = detail.empty() ? "" : "<small>" + escape(detail) + "</small>";
  const std::string header =
      name.empty() ? "<td></td>" : "<th scope=\"row\">" + escape(name) + more + "</th>";
  return "<tr>" + header + "<td>" + picture + "</td></tr>\n";
}

/// The start of a fault, through a chart.
std::string start_line(const Axis& axis, WallTime at, int from_y) {
  const auto x = axis.percent(at);
  return "<line class=\"start\" x1=\"" + x + "\" x2=\"" + x + "\" y1=\"" + std::to_string(from_y) +
         "\" y2=\"100%\"/>";
}

std::string start_lines(const Report& report, const Axis& axis) {
  std::string lines;
  for (const auto& fault : report.faults) lines += start_line(axis, fault.started_at, 0);
  return lines;
}

std::string bar_label(const Axis& axis, const Bar& bar, int y) {
  // On a phone a chart is some 250 pixels wide, and a letter 7.
  const std::string text = label(*bar.fault);
  const double needed = (static_cast<double>(text.size()) * 7 + 12) / 250;
  const double from = axis.share(bar.fault->started_at);
  const double to = axis.share(bar.end);
  const bool inside = to - from >= needed;
  const bool after = !inside && 1 - to >= needed;
  const auto x = axis.percent(inside || !after ? bar.fault->started_at : bar.end);
  return "<text class=\"" + std::string{inside ? "on" : "beside"} + "\" x=\"" + x + "\" dx=\"" +
         (inside || after ? "6" : "-6") + "\" y=\"" + std::to_string(y + 14) + "\"" +
         (inside || after ? "" : " text-anchor=\"end\"") + ">" + escape(text) + "</text>";
}

std::string fault_row(const Report& report, const Axis& axis) {
  const auto bars = bars_of(report);
  if (bars.empty()) return "";
  int lanes = 0;
  std::string lines;
  std::string content;
  std::string what = "Faults:";
  for (const auto& bar : bars) {
    lanes = std::max(lanes, bar.lane + 1);
    const int y = bar.lane * kLaneHeight;
    const double width = axis.share(bar.end) - axis.share(bar.fault->started_at);
    lines += start_line(axis, bar.fault->started_at, y);
    content += "<rect class=\"fault\" x=\"" + axis.percent(bar.fault->started_at) + "\" y=\"" +
               std::to_string(y) + "\" width=\"" + Axis::number(std::max(width * 100, 0.5)) +
               "%\" height=\"19\"/>" + bar_label(axis, bar, y);
    what += " " + label(*bar.fault) + " for " + duration(bar.end - bar.fault->started_at) + ".";
  }
  return row("Faults", "", svg(lanes * kLaneHeight, what, lines + content));
}

/// A bar for each time in which it passed, failed, or gave no answer.
std::string check_row(const Report& report, const Axis& axis, const Check& check) {
  constexpr double kWidthLeast = 0.008;  // One attempt takes milliseconds.
  std::string bars;
  std::string failures;  // On top.
  for (const auto& span : check.spans) {
    const double from = std::min(axis.share(span.from), 1 - kWidthLeast);
    const double width = std::max(axis.share(span.to) - from, kWidthLeast);
    const bool failed = span.state == YesNo::no;
    const char* const colour = failed ? "bad" : span.state == YesNo::yes ? "quiet" : "warn";
    (failed ? failures : bars) += "<rect class=\"area stroke " + std::string{colour} + "\" x=\"" +
                                  Axis::number(from * 100) + "%\" y=\"18\" width=\"" +
                                  Axis::number(width * 100) + "%\" height=\"14\"/>";
  }
  std::string detail = state_text(check);
  if (check.longest_gap) detail += ", gap " + duration(*check.longest_gap);
  return row(check.name, detail,
             svg(kChartHeight, check.name + ": " + check.sentence,
                 start_lines(report, axis) + bars + failures));
}

std::string span_bar(const Axis& axis, std::string_view look, TimeSpan span, int y, int height) {
  const double width = std::max(100 * (axis.share(span.to) - axis.share(span.from)), 0.3);
  return "<rect class=\"" + std::string{look} + "\" x=\"" + axis.percent(span.from) + "\" y=\"" +
         std::to_string(y) + "\" width=\"" + Axis::number(width) + "%\" height=\"" +
         std::to_string(height) + "\"/>";
}

/// Draws a lane for each node that was out of service, of the first few.
std::string absence_rows(const Report& report, const Axis& axis) {
  constexpr std::size_t kLanesMax = 16;
  std::map<NodeId, std::string> lanes;
  for (const auto& one : report.absences.value_or(std::vector<Absence>{})) {
    if (lanes.size() < kLanesMax || lanes.contains(one.node_id))
      lanes[one.node_id] += span_bar(axis, "firing", {one.from, one.to.value_or(report.to)}, 4, 14);
  }
  std::string rows;
  for (const auto& [node, bars] : lanes) {
    const auto name = node_name(node) + " away";
    rows += row(name, "", svg(kLaneHeight, name, bars));
  }
  return rows;
}

/// Draws the outages, and in a pale colour the time that they may have lasted beyond that.
std::string outage_row(const Report& report, const Axis& axis) {
  std::string bars;
  if (report.downtime) {
    for (const auto& [began_after, from, to, ended_by] : report.downtime->periods) {
      const TimeSpan widest{began_after.value_or(report.from), ended_by.value_or(report.to)};
      bars += span_bar(axis, "maybe", widest, 4, 14) + span_bar(axis, "outage", {from, to}, 4, 14);
    }
  } else if (report.alerts) {
    for (const auto& span : report.alerts->outages) bars += span_bar(axis, "outage", span, 4, 14);
  }
  if (bars.empty()) return "";
  const auto* span = outage_span(report);
  return row("Data unavailable", span != nullptr ? span->text : "",
             svg(kLaneHeight, "When data was unavailable", start_lines(report, axis) + bars));
}

/// Draws a lane for each alert. Its name stands above its bars, because it is often too long for
/// the first column.
std::string alert_rows(const Report& report, const Axis& axis, const AlertFindings& findings) {
  constexpr int kHeight = 34;
  const int height = std::max(1, static_cast<int>(findings.alerts.size())) * kHeight;
  std::string lanes;
  for (const auto& span : findings.unseen) lanes += span_bar(axis, "gap", span, 0, height);
  lanes += start_lines(report, axis);
  int y = 0;
  for (const auto& alert : findings.alerts) {
    const WallTime began = alert.spans.empty() ? report.started_at : alert.spans.front().from;
    // On a phone a chart is some 250 pixels wide, and a letter 7.
    const double needed = static_cast<double>(alert.name.size()) * 7 / 250;
    const double x = std::max(0.0, std::min(axis.share(began), 1 - needed));
    lanes += "<text class=\"name\" x=\"" + Axis::number(100 * x) + "%\" y=\"" +
             std::to_string(y + 15) + "\">" + escape(alert.name) + "</text>";
    for (const auto& [state, from, to] : alert.spans) {
      const auto end = to.value_or(findings.read_until.value_or(from));
      lanes += span_bar(axis, to_string(state), {from, end}, y + 19, 12);
    }
    y += kHeight;
  }
  const char* const legend = !findings.alerts.empty()  ? "solid: firing"
                             : findings.unseen.empty() ? "none"
                                                       : "not all seen";
  return row("Alerts", legend, svg(height, findings.title, lanes));
}

/// The line through the points as steps; in pieces where values are unknown. `area`: down to 0.
std::string path_of(const Series& series, const Axis& axis, WallTime end, double highest,
                    bool area) {
  std::string path;
  bool open = false;
  const auto& points = series.points;
  for (std::size_t i = 0; i < points.size(); ++i) {
    const auto& [at, value] = points[i];
    const auto y = [&](double of) { return std::to_string(std::lround(100 - of / highest * 100)); };
    const std::string until = axis.path_x(i + 1 < points.size() ? points[i + 1].at : end);
    if (!value) {
      open = false;
    } else if (area) {
      if (*value <= 0) continue;
      path += "M" + axis.path_x(at) + " 100V" + y(*value) + "H" + until + "V100Z";
    } else {
      path += (open ? "V" : "M" + axis.path_x(at) + " ") + y(*value) + "H" + until;
      open = true;
    }
  }
  return path;
}

/// Where nothing is known.
std::string gaps(const Series& series, const Axis& axis, WallTime end) {
  std::string rects;
  const auto& points = series.points;
  for (std::size_t i = 0; i < points.size(); ++i) {
    if (points[i].value) continue;
    const WallTime until = i + 1 < points.size() ? points[i + 1].at : end;
    const double width = axis.share(until) - axis.share(points[i].at);
    if (width <= 0) continue;
    rects += "<rect class=\"gap\" x=\"" + axis.percent(points[i].at) + "\" y=\"0\" width=\"" +
             Axis::number(width * 100) + "%\" height=\"100%\"/>";
  }
  return rects;
}

struct ChartKind {
  std::string_view series;
  std::string_view name;
  std::string_view colour;  ///< A class: clients suffer, or could soon.
};
constexpr std::array kCharts{ChartKind{"failed", "Failed", "bad"},
                             ChartKind{"p99", "p99 latency", "quiet"},
                             ChartKind{"ranges_without_quorum", "Without quorum", "bad"},
                             ChartKind{"ranges_underreplicated", "Under-replicated", "warn"}};

std::string highest_text(const Series& series, double highest, bool known) {
  if (!known) return "unknown";
  if (series.unit == "ms") return "up to " + latency(highest);
  if (highest <= 0) return "none";
  if (series.name == "rate") return "up to " + short_number(highest) + " per second";
  if (series.unit == "%") return "up to " + percent(highest / 100);
  return "up to " + count(static_cast<std::int64_t>(highest), "range", "ranges");
}

/// Leaves out what an earlier incident did before the start: all up to its last failure or affected
/// range, or its last latency above this report's own peak.
Series own_part(Series series, WallTime started) {
  auto& points = series.points;
  auto own = std::ranges::find_if(points, [&](const Point& one) { return one.at > started; });
  if (own != points.begin()) --own;  // It still holds at the start.
  double peak = 0;
  for (auto point = own; point != points.end(); ++point)
    peak = std::max(peak, point->value.value_or(0));
  const double usual_max = series.unit == "ms" ? peak : 0;
  while (own != points.begin() && std::prev(own)->value <= usual_max) --own;
  points.erase(points.begin(), own);
  return series;
}

std::string chart_row(const Report& report, const Axis& axis, const ChartKind& kind,
                      const Series& series) {
  double highest = 0;
  bool known = false;
  for (const auto& point : series.points) {
    known = known || point.value;
    highest = std::max(highest, point.value.value_or(0));
  }
  std::string name{kind.name};
  const bool is_probe = report.clients.source == ClientSource::probe;
  if (kind.series == "failed") name = is_probe ? "Failed test writes" : "Failed statements";
  if (kind.series == "p99" && is_probe) name = "Test write p99";
  const std::string detail = highest_text(series, highest, known);
  const double scale = highest > 0 ? highest : 1;
  const auto path = [&](const char* shape, bool area) {
    return "<path class=\"" + std::string{shape} + " " + std::string{kind.colour} + "\" d=\"" +
           path_of(series, axis, report.to, scale, area) + "\"/>";
  };
  const std::string drawn =
      gaps(series, axis, report.to) + "<svg y=\"10\" width=\"100%\" height=\"32\" viewBox=\"0 0 " +
      std::to_string(kPathWidth) + " 100\" preserveAspectRatio=\"none\" overflow=\"visible\">" +
      path("area", true) + path("stroke", false) + "</svg>";
  return row(name, detail,
             svg(kChartHeight, name + ": " + detail, drawn + start_lines(report, axis)));
}

std::string axis_row(const Report& report, const Axis& axis) {
  using std::chrono::seconds;
  constexpr std::array kSteps{1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1800, 3600, 7200, 21600};
  constexpr int kTicksMax = 4;  // Room for them on a phone.
  const auto length = report.to - report.started_at;
  const auto fits = std::find_if(kSteps.begin(), kSteps.end(),
                                 [&](int step) { return length <= seconds{step * kTicksMax}; });
  const seconds step{fits == kSteps.end() ? 86'400 : *fits};
  std::string ticks;
  for (seconds at{0}; at <= length; at += step) {
    const WallTime when = report.started_at + at;
    const bool last = axis.share(when) > 0.94;
    ticks += "<text class=\"tick\" x=\"" + axis.percent(when) + "\" y=\"15\" text-anchor=\"" +
             (last ? "end" : "middle") + "\">" + (at.count() > 0 ? "+" : "") + duration(at) +
             "</text>";
  }
  return row(
      "", "",
      svg(kAxisHeight,
          is_unplanned(report) ? "Time after the first failure" : "Time after the first fault",
          ticks));
}

}  // namespace

std::string charts(const Report& report) {
  const Axis axis{report};
  std::string rows = fault_row(report, axis) + absence_rows(report, axis);
  rows += outage_row(report, axis);
  if (report.alerts) rows += alert_rows(report, axis, *report.alerts);
  for (const auto& check : checks_of(report)) rows += check_row(report, axis, check);
  for (const auto& kind : kCharts) {
    // After a partition, the failures of all sides take the place of those behind a load balancer.
    auto series =
        std::ranges::find(report.series, std::string{kind.series} + "_all", &Series::name);
    if (series == report.series.end())
      series = std::ranges::find(report.series, kind.series, &Series::name);
    if (series == report.series.end()) continue;
    rows += chart_row(report, axis, kind, own_part(*series, report.started_at));
  }
  // Where no failures were measured, the nodes' own counts still show what clients got done.
  const auto rate = std::ranges::find(report.series, "rate", &Series::name);
  if (is_unplanned(report) && report.clients.source == ClientSource::none &&
      rate != report.series.end())
    rows += chart_row(report, axis, {"rate", "Statements", "quiet"}, *rate);
  return "<table class=\"charts\">\n" + rows + axis_row(report, axis) + "</table>\n";
}

}  // namespace faultline::report
