#include "exporter/observe/evidence/stuck_writes.hpp"

#include <algorithm>
#include <utility>

#include "exporter/observe/nodes/store_gauges.hpp"

namespace faultline::observe {

namespace {

/// Keeps the last value of a count, and says whether it has grown.
bool note_growth(std::optional<std::int64_t>& last, const std::optional<std::int64_t>& count) {
  if (!count) return false;
  const auto before = std::exchange(last, count);
  return before && *count > *before;
}

}  // namespace

void StuckWrites::follow(const BreakerContext& context, const Readings& readings,
                         ObserverTime now) {
  stuck_.clear();
  leftovers_.clear();
  are_only_breakers_ = true;
  follower_lags_ = context.follower_lags.value_or(follower_lags_);
  const bool range_fails = follow_ranges(context, readings, now);
  const sources::NodeVars none;
  for (const auto id : context.present) {
    const auto gauges = gauges_of(id, readings, now).value_or(StoreGauges{&none, now});
    const auto& vars = *gauges.values;
    auto& watch = watches_[id];
    // An outage or a partition explains stuck writes, unless they were stuck before. Stuck writes
    // take a minute to show, so one update of the gauges after the outage is enough.
    const auto back = context.returned_at.find(id);
    const auto explained_until = std::max(
        context.outage_at, back == context.returned_at.end() ? ObserverTime{} : back->second);
    const bool is_explained = gauges.counted_after < explained_until;
    const bool is_read = vars.writes_stuck && vars.breakers_tripped;
    const bool is_first = !watch.tripped;
    const bool has_more = note_growth(watch.tripped, vars.breakers_tripped);
    const bool has_new = note_growth(watch.trips, vars.breaker_trips);
    const bool is_quiet = vars.writes_stuck == 0 && vars.leases_stuck == 0 && vars.breaker_trips;
    if (is_first || has_more || has_new || range_fails || is_explained ||
        (!is_quiet && gauges.values != &none)) {
      watch.sign_at = std::max(watch.sign_at, gauges.counted_after);
      watch.is_leftover = false;
    } else if (is_read && !follower_lags_ && gauges.counted_after - watch.sign_at >= kLevelFor) {
      watch.is_leftover = true;
    }

    const bool is_tripped = vars.breakers_tripped > 0;
    const bool shows_stuck = vars.writes_stuck > 0 || (is_tripped && !watch.is_leftover);
    if (shows_stuck && (!is_explained || watch.stuck_at)) {
      watch.stuck_at = now;
    } else if (is_read) {
      watch.stuck_at.reset();
    }
    // A node whose gauges go missing still counts as stuck for a while.
    if (watch.stuck_at && now - *watch.stuck_at < kCatchUpWithoutEvidence) {
      stuck_.push_back(id);
      are_only_breakers_ = are_only_breakers_ && is_quiet && !range_fails;
    } else if (is_tripped && watch.is_leftover) {
      leftovers_[id] = *vars.breakers_tripped;
    }
  }
}

/// Says whether any node sees a range that does not serve. A node that returns may count ranges as
/// unavailable until it has heard of the others.
bool StuckWrites::follow_ranges(const BreakerContext& context, const Readings& readings,
                                ObserverTime now) {
  ObserverTime returned_at;
  for (const auto& [id, at] : context.returned_at) returned_at = std::max(returned_at, at);
  bool fails = false;
  for (const auto id : context.present) {
    const auto gauges = gauges_of(id, readings, now);
    if (!gauges) continue;
    if (note_growth(watches_[id].refused, gauges->values->requests_refused)) fails = true;
    if (gauges->values->ranges_unavailable > 0 && gauges->counted_after > returned_at) fails = true;
  }
  return fails;
}

void StuckWrites::restart_waits(ObserverTime now) {
  for (auto& [id, watch] : watches_) {
    watch.sign_at = now;
    if (watch.stuck_at) watch.stuck_at = now;
  }
}

}  // namespace faultline::observe
