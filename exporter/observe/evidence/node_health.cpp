#include "exporter/observe/evidence/node_health.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/maps.hpp"
#include "common/cluster/problem_kinds.hpp"
#include "common/cluster/timings.hpp"
#include "exporter/observe/nodes/standing.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"

namespace faultline::observe {

namespace {

/// A node is about to run out of disk space when a twentieth is left.
constexpr std::int64_t kLastShare = 20;
/// A twentieth of a large disk that other programs fill is plenty, until it is less than this.
constexpr std::int64_t kLastDiskBytes = std::int64_t{1} << 30U;
/// A count that has grown shows its condition for this long.
constexpr std::chrono::minutes kGrowthCountsFor{1};

bool has_full_store(const NodeView& node, const Readings& readings) {
  const auto is_full = [](const sources::StoreSpace& space) {
    return space.capacity > 0 &&
           (room_on(space) <= 0 ||
            space.available < std::min(kLastDiskBytes, space.capacity / kLastShare));
  };
  if (node.stores) {
    return std::ranges::any_of(*node.stores, [&](const StoreView& store) {
      return is_full({store.capacity_bytes, store.available_bytes, store.used_bytes});
    });
  }
  const auto* placement = last_good(readings.placement);
  return placement != nullptr && std::ranges::any_of(placement->space, [&](const auto& store) {
           return is_full(store.second) && value_at(placement->stores, store.first) == node.id;
         });
}

/// Returns the offset that the clocks only seem to have. Nodes estimate their offsets as if both
/// directions of a link were equally slow, so half of an injected delay looks like one.
std::chrono::nanoseconds seeming_offset(const Readings& readings, ObserverTime now) {
  std::chrono::nanoseconds limit{0};
  const auto* chaos = last_good(readings.containers);
  if (chaos == nullptr) return limit;
  for (const auto& fault : chaos->faults) {
    const auto shows_until = fault.ended_at.value_or(fault.expires_at) + timings::kReturnTakesMax;
    if (fault.delay && readings.machine.time_at(now) < shows_until)
      limit = std::max<std::chrono::nanoseconds>(limit, *fault.delay / 2);
  }
  return limit;
}

std::optional<std::int64_t> value_of(std::string_view gauge, const sources::NodeVars* vars) {
  const auto* row = std::ranges::find(sources::kWantedGauges, gauge, &sources::WantedGauge::name);
  return vars == nullptr || row == sources::kWantedGauges.end() ? std::nullopt : vars->*row->field;
}

}  // namespace

bool NodeHealth::Watch::shows(const ProblemKind& kind, const sources::NodeVars* vars,
                              std::int64_t allowance, ObserverTime now) {
  using enum ProblemKind::Sign::Test;
  const auto& sign = kind.sign;
  const auto value = value_of(sign.gauge, vars);
  if (sign.test == reaches) return value >= sign.limit + allowance;
  if (sign.test == exceeds_percent) {
    const auto whole = value_of(sign.percent_of, vars);
    return value && whole > 0 &&
           100 * static_cast<double>(*value) / static_cast<double>(*whole) >
               static_cast<double>(sign.limit);
  }
  auto& [count, grew_at] = counts[kind.code];
  if (count && value > count) grew_at = now;
  if (value) count = value;
  return grew_at > now - kGrowthCountsFor;
}

Observations NodeHealth::follow(const std::vector<NodeView>& nodes, const Readings& readings,
                                ObserverTime now) {
  auto before = std::exchange(watches_, {});
  const auto offset = seeming_offset(readings, now).count();
  for (const auto& node : nodes) {
    auto& watch = watches_[node.id] = std::move(before[node.id]);
    if (!may_be_up(node)) {
      // The gauges of a node vanish some seconds before it is known to be down.
      if (std::exchange(watch.may_be_up, false) &&
          watch.trouble_seen_at > now - timings::kReturnTakesMax)
        watch.seen = watch.trouble;
      continue;
    }
    if (!std::exchange(watch.may_be_up, true)) watch = {};
    const auto gauges = gauges_of(node.id, readings, now);
    const auto* vars = gauges ? gauges->values : nullptr;
    std::vector<Fact> signs;
    const auto add = [&](ProblemCode code) {
      signs.push_back({.code = FactCode::condition, .nodes = {node.id}, .problem = code});
    };
    for (const auto& kind : problem_kinds()) {
      if (!kind.sign.gauge.empty() &&
          watch.shows(kind, vars, kind.code == ProblemCode::clock_off ? offset : 0, now))
        add(kind.code);
    }
    if (has_full_store(node, readings)) add(ProblemCode::disk_full);
    const auto at = gauges ? gauges->counted_after : now;
    const auto since = std::exchange(watch.seen, {YesNo::yes, at}).fails_since.value_or(at);
    if (signs.empty() && gauges && is_up(node)) watch.trouble_seen_at.reset();
    if (signs.empty()) continue;
    watch.trouble = watch.seen = {YesNo::no, at, std::move(signs), since};
    watch.trouble_seen_at = now;
  }
  Observations found;
  for (const auto& [id, watch] : watches_) found[id] = watch.seen;
  return found;
}

}  // namespace faultline::observe
