#include "exporter/observe/evidence/usual_backlog.hpp"

#include <algorithm>
#include <chrono>
#include <span>
#include <utility>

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

std::optional<milliseconds> UsualBacklog::learn(const RaftBacklog& backlog, const Context& context,
                                                ObserverTime now) {
  const bool is_doubted = context.is_doubted;
  if (std::exchange(counts_in_doubt_, is_doubted) != is_doubted) interrupt();
  if (!context.is_usable || (!is_doubted && context.follows_return && usual_)) {
    interrupt();
    return std::nullopt;
  }
  std::chrono::minutes period{1};
  if (is_doubted && context.follows_return) period = std::chrono::minutes{usual_ ? 15 : 5};
  std::optional<milliseconds> level_for;
  if (is_doubted && context.only_lags) level_for = period;
  const bool got_first_pages = std::exchange(counts_by_status_, backlog.uses_status) &&
                               !backlog.uses_status && context.is_young;
  // Each follower has entries in flight, so a count from while replicas were missing is too low.
  // Learning anew with every single replica would hide a backlog that grows meanwhile.
  if (context.underreplicated && *context.underreplicated * 4 < underreplicated_at_first_)
    replicas_came_at_ = now;
  const bool got_followers = !is_doubted && usual_ && usual_->at < replicas_came_at_;
  if (got_first_pages || got_followers) interrupt();
  const auto leaders = backlog.leaders.size();
  if (!add({backlog.counted_after, leaders, backlog.sum.entries, backlog.sum.probed}, period))
    return level_for;
  if (!is_doubted) {
    const bool is_first = !usual_ || usual_->leaders < leaders || got_first_pages || got_followers;
    if (is_first) underreplicated_at_first_ = context.underreplicated.value_or(0);
    if (is_first || is_level_for(period)) usual_ = median();
  } else if (level_for && is_level_for(period)) {
    const auto probed = value().probed;
    usual_.emplace(median()).probed = probed;
  }
  return level_for;
}

bool UsualBacklog::add(const BacklogCount& count, milliseconds period) {
  // Pages are read as often as their gauges are updated, so some samples come a little early.
  constexpr auto kApartMin = timings::kGaugesCountedEvery * 9 / 10;
  if (!counts_.empty() && counts_.back().leaders != count.leaders) counts_.clear();
  if (!counts_.empty() && count.at < counts_.back().at + kApartMin) return false;
  counts_.push_back(count);
  while (counts_.size() > kCountsMin && counts_[1].at + period <= count.at)
    counts_.erase(counts_.begin());
  return true;
}

BacklogCount UsualBacklog::median() const {
  return {counts_.back().at, counts_.back().leaders,
          spread_of(counts_, &BacklogCount::entries).median,
          spread_of(counts_, &BacklogCount::probed).median};
}

// A band of some percent would not do: the gauge of a busy cluster leaves it all the time, and a
// follower that has stood still for long adds only a few percent a minute. So the first and the
// last third must overlap, which no steady trend does, and their medians must be close.
bool UsualBacklog::is_level_for(milliseconds period) const {
  if (counts_.size() < kCountsMin || counts_.back().at - counts_.front().at < period) return false;
  const auto third = (counts_.size() + 1) / 3;
  const auto early = spread_of(std::span{counts_}.first(third), &BacklogCount::entries);
  const auto late = spread_of(std::span{counts_}.last(third), &BacklogCount::entries);
  const auto [lower, higher] = std::minmax(early.median, late.median);
  return late.least <= early.most && early.least <= late.most && higher - lower <= higher / 5;
}

}  // namespace faultline::observe
