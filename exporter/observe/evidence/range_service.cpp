#include "exporter/observe/evidence/range_service.hpp"

#include <algorithm>
#include <utility>

#include "common/base/maps.hpp"
#include "exporter/observe/nodes/standing.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

namespace {

constexpr sql::ServerVersion kLeaderLeasesSince{25, 2};

/// Updates an observation that fails for as long as its sign shows without a pause.
void follow_sign(Observation& seen, bool shows, const Fact& sign, ObserverTime at) {
  seen = shows ? Observation{YesNo::no, at, {sign}, seen.fails_since.value_or(at)} : Observation{};
}

}  // namespace

std::optional<LeaderCount> count_leaders(const std::vector<NodeView>& nodes,
                                         const std::vector<NodeId>& catching_up,
                                         const Readings& readings, ObserverTime now) {
  const auto* placement = last_good(readings.placement);
  LeaderCount count;
  for (const auto& node : nodes) {
    if (!may_be_up(node)) continue;
    const auto gauges = gauges_of(node.id, readings, now);
    if (!gauges) return std::nullopt;
    const auto& vars = *gauges->values;
    if (!vars.ranges || !vars.leaders || vars.epoch_leases != 0 ||
        sql::parse_build_tag(node.version) < kLeaderLeasesSince)
      return std::nullopt;
    const bool is_discounted = placement == nullptr && std::ranges::count(catching_up, node.id) > 0;
    count.ranges +=
        std::min(is_discounted ? *vars.leaders : *vars.ranges, sources::VoterGroups::kRangesMax);
    count.leaders += std::min(*vars.leaders, sources::VoterGroups::kRangesMax);
    count.counted_after = std::min(count.counted_after, gauges->counted_after);
  }
  if (placement != nullptr) count.ranges = std::min(count.ranges, placement->groups.ranges());
  return count.ranges > 0 ? std::optional{count} : std::nullopt;
}

Observations RangeService::follow(const std::vector<NodeView>& nodes, const Presence& presence,
                                  const std::vector<NodeId>& catching_up, ObserverTime outage_at,
                                  const Readings& readings, ObserverTime now) {
  using enum FactCode;
  // An outage or an absence explains gauges that are older.
  const auto explained_until = std::max(outage_at, presence.returned_at);
  auto before = std::exchange(watches_, {});
  bool has_tripped = false;
  for (const auto& [id, gauges] : presence.gauges) {
    auto& watch = watches_[id] = before[id];
    const auto& vars = *gauges.values;
    const auto at = gauges.counted_after;
    has_tripped = has_tripped || vars.breakers_tripped > 0;
    follow_sign(watch.slow_leases, vars.leases_stuck > 0 && at >= explained_until,
                {slow_leases, {id}}, at);
    if (watch.refused && at < watch.refused_at + gauges.apart_least()) continue;
    const bool has_grown = watch.refused && vars.requests_refused > watch.refused &&
                           watch.refused_at >= explained_until;
    // Clients that retry leave pauses between the refusals.
    if (has_grown || watch.refusals.at <= at - timings::kGaugesCountedEvery)
      follow_sign(watch.refusals, has_grown, {requests_refused}, at);
    watch.is_read_once = !watch.refused && vars.requests_refused > 0;
    watch.refused = vars.requests_refused;
    watch.refused_at = at;
  }
  const auto count = count_leaders(nodes, catching_up, readings, now).value_or(LeaderCount{});
  // Without descriptors, the nodes may count more ranges than the cluster has.
  const auto code = last_good(readings.placement) != nullptr ? leaderless_of_all : leaderless;
  follow_sign(leaders_, count.lacks_leaders() && count.counted_after >= explained_until,
              {code, {}, count.leaders, count.ranges}, count.counted_after);

  auto of_all = leaders_;
  // A refusal does not name its replica. A tripped breaker does, and is trouble of that node.
  const auto refused = ids_where(watches_, [](auto& one) { return one.refusals.at.has_value(); });
  if (!of_all.at && !refused.empty() && !has_tripped) {
    of_all = watches_.at(refused.front()).refusals;
    of_all.facts.front().nodes = refused;
  } else if (!of_all.at && !ids_where(watches_, &Watch::is_read_once).empty()) {
    of_all = {YesNo::cannot_tell, now, {{refusals_undecided}}};
  }
  Observations found;
  for (const auto& node : nodes) {
    const auto own = value_at(watches_, node.id).value_or(Watch{}).slow_leases;
    if (own.at || of_all.at) found[node.id] = own.at ? own : of_all;
  }
  return found;
}

// One node's requests may wait for reasons of its own, and a refused request may succeed on another
// replica. So each of those two signs needs a second one.
std::vector<Fact> RangeService::outage() const {
  const auto slow =
      ids_where(watches_, [](auto& one) { return one.slow_leases.has_failed_for(kHold); });
  const auto refused =
      ids_where(watches_, [](auto& one) { return one.refusals.has_failed_for(kHold); });
  auto signs = leaders_.has_failed_for(kHold) ? leaders_.facts : std::vector<Fact>{};
  if (signs.empty() && slow.size() < 2 && (slow.empty() || refused.empty())) return {};
  if (!slow.empty()) signs.push_back({FactCode::slow_leases, slow});
  if (!refused.empty()) signs.push_back({FactCode::requests_refused, refused});
  return signs;
}

}  // namespace faultline::observe
