#include "exporter/observe/evidence/gauge_times.hpp"

#include <algorithm>
#include <ranges>

#include "exporter/observe/nodes/node_fields.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"

namespace faultline::observe {

namespace {

/// Returns the time until which questions can be answered from a source's last reading. Questions
/// then cost the nodes no more than watching a fault does.
template <class Part>
SteadyTime serves_until(const std::optional<poll::Reading<Part>>& reading) {
  constexpr milliseconds kLeast{2'000};
  if (!reading || (reading->reads > 0 && !reading->health.ok)) return SteadyTime::max();
  const auto& health = reading->health;
  return health.began + kLeast + (5 * time_taken(health));
}

/// Returns when all nodes will have written a status whose gauges were counted after `time`, or
/// nothing if they have.
std::optional<ObserverTime> status_counted_after(ObserverTime time, const Presence& presence) {
  std::optional<ObserverTime> due;
  for (const auto& gauges : presence.gauges | std::views::values) {
    if (!gauges.is_from_status || gauges.counted_after >= time) continue;
    // The second status after that time is the first whose gauges were surely counted after it.
    const bool is_first = gauges.reported_at() >= time;
    const auto second =
        is_first ? gauges.reported_at() + timings::kStatusWrittenEvery : time + kCountArrives;
    due = std::max(due, std::optional{second + timings::kClockOffsetMax});
  }
  return due;
}

}  // namespace

GaugeTimes gauge_times(const Presence& presence, const CatchUpWatch& catch_up, const Nodes& nodes,
                       const Readings& readings, ObserverTime now) {
  constexpr milliseconds kFirstPagesTake{10'000};
  const auto lacks_its_page = [&](const NodeView& node) {
    return is_up(node) && node.process.state == ProcessState::reachable &&
           page_of(node.id, readings, now) == nullptr;
  };
  const auto& backlog = catch_up.backlog();
  const auto& links = nodes.kept.links;
  const auto watched_since = catch_up.is_first_look() ? presence.watched_since : ObserverTime{};
  GaugeTimes times{
      .pages_until = serves_until(readings.metrics),
      .first_pages_due = readings.metrics && now - presence.watched_since < kFirstPagesTake &&
                         std::ranges::any_of(nodes.views, lacks_its_page),
      .link_may_break =
          std::ranges::any_of(links.of_node | std::views::values, &LinkCount::may_be_breaking),
      .status_due = status_counted_after(std::max(presence.returned_at, watched_since), presence),
      .returned_at = presence.returned_at};
  if (backlog.uses_status || !backlog.unread.empty())
    times.status_until = serves_until(readings.kv_status);
  if (backlog.uses_status &&
      (catch_up.shown().is_awaited() || catch_up.is_first_look() || !links.doubted.empty()))
    times.status_due = std::max(times.status_due, std::optional{now});
  return times;
}

}  // namespace faultline::observe
