#include "exporter/observe/evidence/node_health.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/timings.hpp"
#include "exporter/observe/nodes/standing.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"

namespace faultline::observe {

namespace {

/// A node is about to run out of files or of disk space when a twentieth is left.
constexpr std::int64_t kLastShare = 20;
/// A twentieth of a large disk that other programs fill is plenty, until it is less than this.
constexpr std::int64_t kLastDiskBytes = std::int64_t{1} << 30U;
/// A node stops itself at 80 % of --max-offset, for which the documentation goes as low as 250 ms.
constexpr std::chrono::nanoseconds kClockOffsetTooLarge = milliseconds{200};
/// A node stops itself when a write to its disk takes 20 s, and counts one of 5 s as slow.
constexpr std::chrono::minutes kSlowDiskCountsFor{1};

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
  return placement != nullptr && std::ranges::any_of(placement->stores, [&](const auto& store) {
           if (store.second != node.id) return false;
           const auto space = placement->space.find(store.first);
           return space != placement->space.end() && is_full(space->second);
         });
}

/// Returns the offset from which a clock counts as far off. Nodes estimate their offsets as if both
/// directions of a link were equally slow, so half of an injected delay looks like an offset.
std::chrono::nanoseconds clock_offset_limit(const Readings& readings, ObserverTime now) {
  auto limit = kClockOffsetTooLarge;
  const auto* chaos = last_good(readings.containers);
  if (chaos == nullptr) return limit;
  for (const auto& fault : chaos->faults) {
    const auto shows_until = fault.ended_at.value_or(fault.expires_at) + timings::kReturnTakesMax;
    if (fault.delay && readings.machine.time_at(now) < shows_until)
      limit = std::max(limit, kClockOffsetTooLarge + (*fault.delay / 2));
  }
  return limit;
}

/// A sign of bad health is a problem and its reason.
using HealthSign = std::pair<ProblemCode, const char*>;

std::vector<HealthSign> signs_in(const sources::NodeVars& vars,
                                 std::chrono::nanoseconds offset_limit) {
  std::vector<HealthSign> signs;
  if (vars.stores_overloaded > 0)
    signs.emplace_back(ProblemCode::overloaded,
                       "the storage of {nodes} is overloaded (admission.io.overload)");
  if (vars.clock_offset_nanos >= offset_limit.count())
    signs.emplace_back(ProblemCode::clock_off,
                       "the clock of {nodes} is far off (clock-offset.meannanos)");
  if (vars.files_max > 0 && vars.files_open > *vars.files_max - (*vars.files_max / kLastShare))
    signs.emplace_back(ProblemCode::few_files,
                       "{nodes} is close to the open file limit (sys.fd.open)");
  return signs;
}

}  // namespace

void NodeHealth::follow(const std::vector<NodeView>& nodes, const Readings& readings,
                        ObserverTime now) {
  auto before = std::exchange(watches_, {});
  const auto offset_limit = clock_offset_limit(readings, now);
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
    auto signs = gauges ? signs_in(*gauges->values, offset_limit) : std::vector<HealthSign>{};
    if (const auto count = gauges ? gauges->values->slow_disk_operations : std::nullopt) {
      if (*count > watch.slow_disk_operations.value_or(*count)) watch.disk_was_slow_at = now;
      watch.slow_disk_operations = count;
    }
    if (watch.disk_was_slow_at > now - kSlowDiskCountsFor)
      signs.emplace_back(ProblemCode::disk_slow,
                         "a disk of {nodes} has just stalled for seconds (storage.disk-slow)");
    if (has_full_store(node, readings))
      signs.emplace_back(ProblemCode::disk_full,
                         "a disk of {nodes} is almost full (capacity.available)");
    const auto at = gauges ? gauges->counted_after : now;
    const auto since = watch.seen.fails_since.value_or(at);
    watch.seen = {YesNo::yes, at};
    if (signs.empty() && gauges && is_up(node)) watch.trouble_seen_at.reset();
    if (signs.empty()) continue;
    std::vector<std::string> reasons;
    for (const auto& [problem, reason] : signs) {
      watch.seen.problems.push_back(problem);
      reasons.emplace_back(reason);
    }
    watch.seen.state = YesNo::no;
    watch.seen.reason = listed(reasons);
    watch.seen.wait_for = "Ask again when that is fixed; if it is harmless, see --catch-up.limit";
    watch.seen.fails_since = since;
    watch.trouble = watch.seen;
    watch.trouble_seen_at = now;
  }
}

Observation NodeHealth::observation_of(NodeId id) const {
  const auto watch = watches_.find(id);
  return watch == watches_.end() ? Observation{YesNo::yes} : watch->second.seen;
}

}  // namespace faultline::observe
