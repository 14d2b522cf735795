#include "common/report/effect.hpp"

#include <algorithm>
#include <functional>

#include "common/report/window.hpp"

namespace faultline::report {

namespace {

using Count = std::optional<std::int64_t>;

/// While the exporter does not judge yet, its count of ranges without quorum may be false.
Count without_quorum(const Sample& sample) {
  return sample.settling ? std::nullopt : sample.without_quorum;
}
Count underreplicated(const Sample& sample) { return sample.underreplicated; }

void keep_highest(Count& highest, const Count& value) {
  if (value) highest = std::max(highest.value_or(0), *value);
}

/// Until the count was known to be 0 for good; 0: it always was. Empty: it still is not.
std::optional<milliseconds> recovery(const Tape& tape, WallTime started,
                                     Count (*count)(const Sample&)) {
  bool ever_lost = false;
  std::optional<milliseconds> back_after;
  for (const auto& sample : tape.samples) {
    if (sample.at < started || sample.settling) continue;
    const auto value = count(sample);
    ever_lost = ever_lost || value.value_or(0) > 0;
    if (value != 0) {
      if (ever_lost) back_after.reset();
    } else if (!back_after) {
      back_after = sample.at - started;
    }
  }
  return back_after && !ever_lost ? std::optional{milliseconds{0}} : back_after;
}

/// A line of values that hold until the next.
class Line {
 public:
  Line(const char* name, const char* unit) : series_{name, unit, {}} {}

  /// `value` holds from `from` on. It is known until `until`; a long pause after that is a gap.
  void add(WallTime from, WallTime until, const std::optional<double>& value) {
    auto& points = series_.points;
    if (!points.empty() && from - until_ > kGap) put(until_, std::nullopt);
    until_ = until;
    put(from, value);
  }

  [[nodiscard]] Series finish() {
    thin_out();
    return std::move(series_);
  }

 private:
  static constexpr std::size_t kPointsMax = 600;

  void put(WallTime at, const std::optional<double>& value) {
    auto& points = series_.points;
    if (!points.empty() && points.back().value == value) return;
    // Two of the same millisecond: the later one holds.
    if (!points.empty() && points.back().at >= at) points.pop_back();
    points.push_back({at, value});
  }

  /// Puts neighbours together, of which the highest value is kept.
  void thin_out() {
    auto& points = series_.points;
    const std::size_t together = (points.size() + kPointsMax - 1) / kPointsMax;
    if (together <= 1) return;
    std::vector<Point> fewer;
    for (std::size_t i = 0; i < points.size(); ++i) {
      if (i % together == 0) {
        fewer.push_back(points[i]);
      } else if (points[i].value > fewer.back().value) {
        fewer.back().value = points[i].value;
      }
    }
    points = std::move(fewer);
  }

  Series series_;
  WallTime until_;
};

std::optional<double> as_number(const Count& count) {
  return count ? std::optional{static_cast<double>(*count)} : std::nullopt;
}

}  // namespace

Effect effect_between(const Tape& tape, const ClientView& clients, WallTime from, WallTime to) {
  Effect effect;
  double failed = 0;
  for (const auto& row : clients.rows) {
    if (row.at <= from || row.at > to || !row.failed) continue;
    effect.failed_share_max = std::max(effect.failed_share_max.value_or(0), *row.failed);
    if (*row.failed <= 0) continue;
    const auto period = row.at - row.from;
    effect.affected += period;
    failed += *row.failed * static_cast<double>(period.count());
  }
  if (effect.failed_share_max) {
    const auto time = static_cast<double>(effect.affected.count());
    effect.failed_share = time > 0 ? round_to(failed / time, 3) : 0;
    effect.failed_share_max = round_to(*effect.failed_share_max, 3);
  }
  std::optional<WallTime> without_since;
  for (const auto& sample : tape.samples) {
    if (sample.at < from || sample.at > to) continue;
    keep_highest(effect.without_quorum_max, without_quorum(sample));
    keep_highest(effect.underreplicated_max, underreplicated(sample));
    if (without_since) effect.without_quorum += sample.at - *without_since;
    const auto count = without_quorum(sample);
    const bool without = count ? *count > 0 : without_since.has_value();
    without_since = without ? std::optional{sample.at} : std::nullopt;
  }
  return effect;
}

Times range_times(const Tape& tape, WallTime started) {
  Times times;
  const Sample* before = &tape.samples.front();
  std::optional<milliseconds> ranges_affected;
  for (const auto& sample : tape.samples) {
    if (sample.at <= started) {
      before = &sample;
      continue;
    }
    if (sample.not_live > before->not_live) {
      times.detected = sample.at - started;
      break;
    }
    const bool affected =
        underreplicated(sample).value_or(0) > underreplicated(*before).value_or(0) ||
        without_quorum(sample).value_or(0) > without_quorum(*before).value_or(0);
    if (affected && !ranges_affected) ranges_affected = sample.at - started;
  }
  // The exporter counts a node's replicas as missing before the cluster calls the node not live.
  if (!times.detected) times.detected = ranges_affected;
  times.quorum = recovery(tape, started, without_quorum);
  times.replicated = recovery(tape, started, underreplicated);
  return times;
}

std::optional<Writes> writes_of(const Tape& tape) {
  std::optional<Writes> sum;
  const Sample* before = nullptr;
  for (const auto& sample : tape.samples) {
    if (!sample.ledger) continue;
    if (!sum) sum.emplace();
    const bool restarted = before != nullptr && before->boot != sample.boot;
    const Writes base =
        before == nullptr ? *sample.ledger : (restarted ? Writes{} : *before->ledger);
    sum->acknowledged += sample.ledger->acknowledged - base.acknowledged;
    sum->lost += sample.ledger->lost - base.lost;
    sum->phantom += sample.ledger->phantom - base.phantom;
    sum->ambiguous += sample.ledger->ambiguous - base.ambiguous;
    before = &sample;
  }
  return sum;
}

std::vector<Series> series_of(const Tape& tape, const ClientView& clients) {
  constexpr milliseconds kSecond{1'000};
  std::vector<Series> all;
  if (!clients.rows.empty()) {
    Line failed{"failed", "%"};
    Line rate{"rate", "per second"};
    Line latency{"p99", "ms"};
    for (const auto& row : clients.rows) {
      failed.add(row.from, row.at,
                 row.failed ? std::optional{round_to(*row.failed * 100, 1)} : std::nullopt);
      rate.add(row.from, row.at, round_to(row.rate, 1));
      latency.add(row.from, row.at,
                  row.p99_ms ? std::optional{round_to(*row.p99_ms, 1)} : std::nullopt);
    }
    for (Line* line : {&failed, &rate, &latency}) all.push_back(line->finish());
  }
  Line quorum{"ranges_without_quorum", "ranges"};
  Line replicas{"ranges_underreplicated", "ranges"};
  Line nodes{"nodes_not_live", "nodes"};
  std::optional<double> judged;
  for (const auto& sample : tape.samples) {
    const auto until = sample.at + kSecond;
    // While it settles, the count before stands.
    if (!sample.settling) judged = as_number(sample.without_quorum);
    quorum.add(sample.at, until, judged);
    replicas.add(sample.at, until, as_number(sample.underreplicated));
    nodes.add(sample.at, until, static_cast<double>(sample.not_live));
  }
  for (Line* line : {&quorum, &replicas, &nodes}) all.push_back(line->finish());
  return all;
}

}  // namespace faultline::report
