#include "judge/incidents/outage_times.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <string>
#include <utility>

#include "common/report/sentences.hpp"

namespace faultline::judge {

namespace {

void unite(std::vector<TimeSpan>& all, TimeSpan time) {
  const auto first = std::ranges::lower_bound(all, time.from, {}, &TimeSpan::to);
  auto last = first;
  for (; last != all.end() && last->from <= time.to; ++last)
    time = {std::min(time.from, last->from), std::max(time.to, last->to)};
  all.insert(all.erase(first, last), time);
}

std::optional<WallTime> if_known(WallTime at) {
  return at == WallTime::min() || at == WallTime::max() ? std::nullopt : std::optional{at};
}

/// Combines the lengths of the times, or returns nothing if one has an unknown end.
template <class Combine>
std::optional<milliseconds> length_of(const std::vector<TimeSpan>& all, Combine combine) {
  milliseconds length{0};
  for (const auto& [from, to] : all) {
    if (!if_known(from) || !if_known(to)) return std::nullopt;
    length = combine(length, to - from);
  }
  return length;
}

std::string span_text(milliseconds at_least, std::optional<milliseconds> at_most) {
  constexpr std::chrono::seconds kWrittenInMinutesFrom{120};
  const auto least = std::chrono::floor<std::chrono::seconds>(at_least);
  if (!at_most)
    return least.count() > 0 ? "at least " + report::duration(least) : "an unknown time";
  const auto most = std::chrono::ceil<std::chrono::seconds>(*at_most);
  if (least == most) return report::duration(most);
  if (least.count() == 0) return "up to " + report::duration(most);
  return (most < kWrittenInMinutesFrom ? std::to_string(least.count()) : report::duration(least)) +
         " to " + report::duration(most);
}

}  // namespace

DurationSpan span_of(milliseconds at_least, std::optional<milliseconds> at_most) {
  return {at_least, at_most, span_text(at_least, at_most)};
}

DurationSpan longer_of(const DurationSpan& one, const DurationSpan& other) {
  return span_of(std::max(one.at_least, other.at_least), one.at_most && other.at_most
                                                             ? std::max(one.at_most, other.at_most)
                                                             : std::nullopt);
}

OutageTimes::OutageTimes(const std::vector<OutagePeriod>& periods) {
  for (const auto& [began_after, from, to, ended_by] : periods) {
    unite(sure_, {from, std::max(from, to)});
    unite(possible_, {std::min(from, began_after.value_or(WallTime::min())),
                      std::max({from, to, ended_by.value_or(WallTime::max())})});
  }
}

void OutageTimes::add(const OutageTimes& other) {
  for (const auto time : other.sure_) unite(sure_, time);
  for (const auto time : other.possible_) unite(possible_, time);
}

void OutageTimes::add_unseen(TimeSpan time) {
  if (time.from < time.to) unite(possible_, time);
}

void OutageTimes::remove(TimeSpan time) {
  for (auto* all : {&sure_, &possible_}) {
    for (const auto& [from, to] : std::exchange(*all, {})) {
      if (from < time.from) all->push_back({from, std::min(to, time.from)});
      if (to > time.to) all->push_back({std::max(from, time.to), to});
    }
  }
}

bool OutageTimes::may_overlap(TimeSpan time) const {
  return std::ranges::any_of(
      possible_, [&](TimeSpan one) { return one.from <= time.to && time.from <= one.to; });
}

DurationSpan OutageTimes::total() const {
  return span_of(length_of(sure_, std::plus{}).value_or(milliseconds{0}),
                 length_of(possible_, std::plus{}));
}

DurationSpan OutageTimes::longest() const {
  const auto longer = [](milliseconds one, milliseconds other) { return std::max(one, other); };
  return span_of(length_of(sure_, longer).value_or(milliseconds{0}), length_of(possible_, longer));
}

std::vector<OutagePeriod> OutageTimes::periods() const {
  std::vector<OutagePeriod> all;
  for (const auto& [from, to] : possible_) {
    const auto first = std::ranges::lower_bound(sure_, from, {}, &TimeSpan::from);
    const auto end = std::ranges::upper_bound(sure_, to, {}, &TimeSpan::from);
    if (first < end) all.push_back({if_known(from), first->from, (end - 1)->to, if_known(to)});
  }
  return all;
}

}  // namespace faultline::judge
