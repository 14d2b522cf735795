#include "exporter/observe/evidence/range_service.hpp"

#include <algorithm>
#include <utility>

#include "exporter/observe/nodes/standing.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

namespace {

constexpr sql::ServerVersion kLeaderLeasesSince{25, 2};

}  // namespace

std::optional<LeaderCount> count_leaders(const std::vector<NodeView>& nodes,
                                         const std::vector<NodeId>& catching_up,
                                         const Readings& readings, ObserverTime now) {
  const auto* placement = last_good(readings.placement);
  LeaderCount count{.has_descriptors = placement != nullptr};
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

void RangeService::follow(const std::vector<NodeView>& nodes, const Context& context,
                          const Readings& readings, ObserverTime now) {
  auto before = std::exchange(watches_, {});
  for (const auto id : context.present) {
    const auto gauges = gauges_of(id, readings, now);
    if (!gauges) continue;
    auto& watch = watches_[id] = before[id];
    const auto& vars = *gauges->values;
    const auto at = gauges->counted_after;
    watch.has_tripped = vars.breakers_tripped > 0;
    follow_sign(watch.slow_leases, vars.leases_stuck > 0 && at >= context.explained_until, at);
    if (watch.refused && at < watch.refused_at + gauges->apart_least()) continue;
    const bool has_grown = watch.refused && vars.requests_refused > watch.refused &&
                           watch.refused_at >= context.explained_until;
    // Clients that retry leave pauses between the refusals.
    if (has_grown || !watch.refusals || at - watch.refusals->last >= timings::kGaugesCountedEvery)
      follow_sign(watch.refusals, has_grown, at);
    watch.is_read_once = !watch.refused && vars.requests_refused > 0;
    watch.refused = vars.requests_refused;
    watch.refused_at = at;
  }
  count_ = count_leaders(nodes, context.catching_up, readings, now).value_or(LeaderCount{});
  follow_sign(leaderless_,
              count_.lacks_leaders() && count_.counted_after >= context.explained_until,
              count_.counted_after);

  of_cluster_.reset();
  const auto blame_all = [&](Fact fact, const Sign& sign) {
    of_cluster_ = {YesNo::no, sign.last, {std::move(fact)}, sign.first};
  };
  const auto any = [&](bool Watch::*flag) { return !ids_where(watches_, flag).empty(); };
  // A refusal does not name its replica. A tripped breaker does, and is trouble of that node.
  const auto refused = nodes_with(&Watch::refusals, {});
  if (leaderless_) {
    blame_all(missing_leaders(), *leaderless_);
  } else if (!refused.empty() && !any(&Watch::has_tripped)) {
    blame_all({FactCode::requests_refused, refused}, *watches_.at(refused.front()).refusals);
  } else if (any(&Watch::is_read_once)) {
    of_cluster_ = {YesNo::cannot_tell, now, {{FactCode::refusals_undecided}}};
  }
}

std::optional<Observation> RangeService::observation_of(NodeId id) const {
  const auto watch = watches_.find(id);
  if (watch == watches_.end() || !watch->second.slow_leases) return of_cluster_;
  const auto [first, last] = *watch->second.slow_leases;
  return Observation{YesNo::no, last, {{FactCode::slow_leases, {id}}}, first};
}

// One node's requests may wait for reasons of its own, and a refused request may succeed on another
// replica. So each of those two signs needs a second one.
std::vector<Fact> RangeService::outage() const {
  const auto slow = nodes_with(&Watch::slow_leases, kHold);
  const auto refused = nodes_with(&Watch::refusals, kHold);
  const bool lacks_leaders = leaderless_ && leaderless_->last - leaderless_->first >= kHold;
  if (!lacks_leaders && slow.size() < 2 && (slow.empty() || refused.empty())) return {};
  std::vector<Fact> signs;
  if (lacks_leaders) signs.push_back(missing_leaders());
  if (!slow.empty()) signs.push_back({FactCode::slow_leases, slow});
  if (!refused.empty()) signs.push_back({FactCode::requests_refused, refused});
  return signs;
}

void RangeService::follow_sign(std::optional<Sign>& sign, bool shows, ObserverTime at) {
  sign = shows ? std::optional{Sign{sign ? sign->first : at, at}} : std::nullopt;
}

std::vector<NodeId> RangeService::nodes_with(std::optional<Sign> Watch::*sign,
                                             milliseconds least) const {
  return ids_where(watches_, [&](const Watch& watch) {
    const auto& one = watch.*sign;
    return one && std::chrono::abs(one->last - one->first) >= least;
  });
}

Fact RangeService::missing_leaders() const {
  if (!count_.has_descriptors) return {FactCode::leaderless};
  return {.code = FactCode::leaderless_of_all, .count = count_.leaders, .total = count_.ranges};
}

}  // namespace faultline::observe
