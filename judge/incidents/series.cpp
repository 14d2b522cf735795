#include "judge/incidents/series.hpp"

#include <algorithm>
#include <utility>

namespace faultline::judge {

namespace {

/// Merges neighbouring points to limit their number, and keeps the highest value of each group.
report::Series thinned(report::Series series) {
  constexpr std::size_t kPointsMax = 600;
  const auto points = std::exchange(series.points, {});
  const std::size_t together = (points.size() + kPointsMax - 1) / kPointsMax;
  for (std::size_t i = 0; i < points.size(); ++i) {
    if (i % together == 0) series.points.push_back(points[i]);
    series.points.back().value = std::max(series.points.back().value, points[i].value);
  }
  return series;
}

}  // namespace

void Charts::Line::add(WallTime from, WallTime to, std::optional<double> value, bool after_gap) {
  if (!series.points.empty() && after_gap && until < from) put(until, std::nullopt);
  until = to;
  put(from, value);
}

void Charts::Line::put(WallTime at, std::optional<double> value) {
  auto& points = series.points;
  if (!points.empty() && points.back().value == value) return;
  // Of two points in the same millisecond, the later one wins.
  if (!points.empty() && points.back().at >= at) points.pop_back();
  points.push_back({at, value});
}

void Charts::add(const Sample& sample, bool after_gap) {
  // While the verdict settles, the chart keeps the previous count.
  if (sample.quorum != Quorum::settling) judged_ = sample.without_quorum;
  for (const auto& [line, count] : {std::pair{&quorum_, judged_},
                                    {&replicas_, sample.underreplicated},
                                    {&nodes_, sample.not_live}}) {
    const auto value = count ? std::optional{static_cast<double>(*count)} : std::nullopt;
    line->add(sample.at, sample.at + std::chrono::seconds{1}, value, after_gap);
  }
}

void Charts::add(const ClientRow& row) {
  const bool after_gap = row.from - rate_.until > std::chrono::seconds{2};
  const auto in_percent = [](const std::optional<double>& share) {
    return share ? std::optional{round_to(*share * 100, 1)} : std::nullopt;
  };
  failed_.add(row.from, row.at, in_percent(row.figures.failed_share), after_gap);
  failed_all_.add(row.from, row.at, in_percent(row.all_failed_share), after_gap);
  had_sides_ = had_sides_ || !row.sides.empty();
  rate_.add(row.from, row.at, row.figures.rate, after_gap);
  latency_.add(row.from, row.at, row.figures.p99_ms, after_gap);
}

std::vector<report::Series> Charts::series() const {
  std::vector<report::Series> all;
  for (const Line* line : {&failed_, &rate_, &latency_, &quorum_, &replicas_, &nodes_}) {
    if (!line->series.points.empty()) all.push_back(thinned(line->series));
  }
  if (had_sides_) all.push_back(thinned(failed_all_.series));
  return all;
}

}  // namespace faultline::judge
