#include "exporter/observe/evidence/stuck_writes.hpp"

#include <utility>

#include "common/base/maps.hpp"

namespace faultline::observe {

Observations StuckWrites::follow(const Nodes& nodes, const Presence& presence,
                                 ObserverTime outage_at, bool lags) {
  // A breaker's probe counts as slow after a minute, and we may see that 40 s later.
  constexpr std::chrono::minutes kLevelFor{2};
  if (!presence.any_down) lags_ = lags;
  bool range_fails = false;
  for (const auto& [id, gauges] : presence.gauges) {
    const auto refused = std::exchange(watches_[id].refused, gauges.values->requests_refused);
    // A node that returns may count ranges as unavailable until it has heard of the others.
    range_fails =
        range_fails || (refused && watches_[id].refused > refused) ||
        (gauges.values->ranges_unavailable > 0 && gauges.counted_after > presence.returned_at);
  }
  for (const auto& [id, gauges] : presence.gauges) {
    auto& watch = watches_[id];
    // Gauges that go missing end nothing. They prevent a yes by themselves.
    if (!gauges.values->writes_stuck && seen_.contains(id)) continue;
    const auto& vars = *gauges.values;
    const auto at = gauges.counted_after;
    // An outage or an absence explains stuck writes, unless they were stuck before. Stuck writes
    // take a minute to show, so one update of the gauges after the outage is enough.
    const bool is_explained = at < outage_at || at < nodes.kept.proofs.at(id).returned_at();
    const bool has_more =
        vars.breakers_tripped > watch.tripped || vars.breaker_trips != watch.trips;
    const bool is_quiet = vars.writes_stuck == 0 && vars.leases_stuck == 0 && vars.breaker_trips;
    const auto last = value_at(seen_, id).value_or(Observation{});
    if (has_more || range_fails || is_explained || !is_quiet) watch.sign_at = at;
    watch.tripped = vars.breakers_tripped.value_or(0);
    watch.trips = vars.breaker_trips;

    const bool is_leftover = at - watch.sign_at >= kLevelFor && (last.allows_yes() || !lags_);
    const auto since = last.fails_since;
    seen_.erase(id);
    if (vars.writes_stuck > 0 || (watch.tripped > 0 && !is_leftover)) {
      if (!is_explained || since)
        seen_[id] = {YesNo::no, at, {{FactCode::writes_stuck, {id}}}, since.value_or(at)};
    } else if (watch.tripped > 0) {
      seen_[id] = {YesNo::assumed, at, {{FactCode::breakers_left_over, {id}, watch.tripped}}};
    }
  }
  return seen_;
}

}  // namespace faultline::observe
