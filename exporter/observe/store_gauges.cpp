#include "exporter/observe/store_gauges.hpp"

#include <algorithm>
#include <cmath>

#include "common/cluster/timings.hpp"
#include "exporter/observe/node_fields.hpp"

namespace faultline::observe {

std::optional<StoreGauges> gauges_of(NodeId id, const Readings& readings, WallTime now) {
  const auto* page = page_of(id, readings, now);
  if (page != nullptr && page->vars && page->read_at <= now + kReadMeanwhile) {
    return StoreGauges{&*page->vars, page->read_at - timings::kGaugesCountedEvery};
  }
  const auto* status = fresh(readings.kv_status, now, kKvStatusAgeMax);
  if (status == nullptr || !readings.kv_status) return std::nullopt;
  const auto node = std::ranges::find(status->nodes, id, &sources::NodeStatus::node);
  const auto& health = readings.kv_status->health;
  const auto asked_at =
      health.read_at.value_or(now) - milliseconds{std::llround(health.took_ms.value_or(0))};
  if (node == status->nodes.end() || node->gauges.stores.empty() || asked_at > now)
    return std::nullopt;
  return StoreGauges{&node->gauges, asked_at - node->age - timings::kGaugesCountedEvery, true,
                     node->updated_at};
}

}  // namespace faultline::observe
