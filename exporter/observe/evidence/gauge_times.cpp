#include "exporter/observe/evidence/gauge_times.hpp"

#include <algorithm>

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
std::optional<ObserverTime> status_counted_after(ObserverTime time, const Disturbances& seen,
                                                 const Readings& readings) {
  std::optional<ObserverTime> due;
  for (const auto id : seen.present) {
    const auto gauges = gauges_of(id, readings, seen.looked_at);
    if (!gauges || !gauges->is_from_status || gauges->counted_after >= time) continue;
    // The second status after that time is the first whose gauges were surely counted after it.
    const bool is_first = gauges->reported_at() >= time;
    const auto second =
        is_first ? gauges->reported_at() + timings::kStatusWrittenEvery : time + kCountArrives;
    due = std::max(due, std::optional{second + timings::kClockOffsetMax});
  }
  return due;
}

}  // namespace

GaugeTimes gauge_times(const Disturbances& seen, const RaftBacklog& backlog, bool is_doubted,
                       bool is_first_look, const Nodes& nodes, const Readings& readings) {
  const auto lacks_its_page = [&](const NodeView& node) {
    return is_up(node) && node.process.state == ProcessState::reachable &&
           page_of(node.id, readings, seen.looked_at) == nullptr;
  };
  GaugeTimes times;
  times.pages_until = serves_until(readings.metrics);
  if (backlog.uses_status || !backlog.unread.empty())
    times.status_until = serves_until(readings.kv_status);
  times.first_pages_due =
      readings.metrics && seen.is_young() && std::ranges::any_of(nodes.views, lacks_its_page);
  times.link_may_break = std::ranges::any_of(
      seen.links.of_node, [](const auto& each) { return each.second.may_be_breaking; });
  times.returned_at = seen.returned_at;
  times.status_due = status_counted_after(
      std::max(seen.returned_at, is_first_look ? seen.watched_since : ObserverTime{}), seen,
      readings);
  if (backlog.uses_status && (is_doubted || is_first_look || !seen.links.cut.empty()))
    times.status_due = std::max(times.status_due, std::optional{seen.looked_at});
  return times;
}

}  // namespace faultline::observe
