#include "exporter/observe/backlog_counts.hpp"

#include <algorithm>
#include <span>

#include "common/cluster/timings.hpp"

namespace faultline::observe {

namespace {

/// A trend needs two samples at each end of a period, and one between them.
constexpr std::size_t kCountsMin = 5;

struct Spread {
  std::int64_t least = 0;
  std::int64_t median = 0;
  std::int64_t most = 0;
};

Spread spread_of(std::span<const BacklogCount> counts, std::int64_t BacklogCount::*gauge) {
  std::vector<std::int64_t> values;
  values.reserve(counts.size());
  for (const auto& count : counts) values.push_back(count.*gauge);
  std::ranges::sort(values);
  return {values.at(0), values.at((values.size() - 1) / 2), values.at(values.size() - 1)};
}

}  // namespace

bool BacklogCounts::add(const BacklogCount& count, milliseconds period) {
  // Pages are read as often as their gauges are updated, so some samples come a little early.
  constexpr auto kApartMin = timings::kGaugesCountedEvery * 9 / 10;
  if (!counts_.empty() && counts_.back().leaders != count.leaders) counts_.clear();
  if (!counts_.empty() && count.at < counts_.back().at + kApartMin) return false;
  counts_.push_back(count);
  while (counts_.size() > kCountsMin && counts_[1].at + period <= count.at)
    counts_.erase(counts_.begin());
  return true;
}

BacklogCount BacklogCounts::median() const {
  return {counts_.back().at, counts_.back().leaders,
          spread_of(counts_, &BacklogCount::entries).median,
          spread_of(counts_, &BacklogCount::probed).median};
}

// A band of some percent would not do: the gauge of a busy cluster leaves it all the time, and a
// follower that has stood still for long adds only a few percent a minute. So the first and the
// last third must overlap, which no steady trend does, and their medians must be close.
bool BacklogCounts::is_level_for(milliseconds period) const {
  if (counts_.size() < kCountsMin || counts_.back().at - counts_.front().at < period) return false;
  const auto third = (counts_.size() + 1) / 3;
  const auto early = spread_of(std::span{counts_}.first(third), &BacklogCount::entries);
  const auto late = spread_of(std::span{counts_}.last(third), &BacklogCount::entries);
  const auto [lower, higher] = std::minmax(early.median, late.median);
  return late.least <= early.most && early.least <= late.most && higher - lower <= higher / 5;
}

}  // namespace faultline::observe
