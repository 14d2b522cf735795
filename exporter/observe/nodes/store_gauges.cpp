#include "exporter/observe/nodes/store_gauges.hpp"

#include <algorithm>
#include <utility>

#include "common/cluster/timings.hpp"
#include "exporter/observe/nodes/liveness.hpp"
#include "exporter/observe/nodes/node_fields.hpp"
#include "exporter/observe/nodes/standing.hpp"

namespace faultline::observe {

std::optional<StoreGauges> gauges_on_page(NodeId id, const Readings& readings, ObserverTime now) {
  const auto* page = page_of(id, readings, now);
  if (page == nullptr) return std::nullopt;
  return StoreGauges{&*page->vars, page->read_at - timings::kGaugesCountedEvery};
}

std::optional<StoreGauges> gauges_in_status(NodeId id, const Readings& readings, ObserverTime now) {
  const auto* status = fresh(readings.kv_status, now, kKvStatusAgeMax);
  if (status == nullptr) return std::nullopt;
  const auto node = std::ranges::find(status->nodes, id, &sources::NodeStatus::node);
  if (node == status->nodes.end()) return std::nullopt;
  const auto written_at = *read_began(readings.kv_status) - node->age;
  return StoreGauges{&node->gauges, written_at - timings::kGaugesCountedEvery, true,
                     node->updated_at};
}

std::optional<StoreGauges> gauges_of(NodeId id, const Readings& readings, ObserverTime now) {
  if (const auto page = gauges_on_page(id, readings, now)) return page;
  const auto status = gauges_in_status(id, readings, now);
  return status && !status->values->stores.empty() ? status : std::nullopt;
}

std::optional<StoreGauges> latest_connections(NodeId id, const Readings& readings,
                                              ObserverTime now) {
  const auto page = gauges_on_page(id, readings, now);
  const auto status = gauges_in_status(id, readings, now);
  if (!page || !status) return page ? page : status;
  // A page that names the peers is preferred until its next read is overdue.
  return std::ranges::max(*page, *status, {}, [](const StoreGauges& one) {
    const auto lead =
        one.values->bad_by_peer.empty() ? milliseconds{0} : timings::kStatusWrittenEvery;
    return std::pair{one.values->connections_bad.has_value(), one.counted_after + lead};
  });
}

// As in CockroachDB's FractionUsed, other programs' files are no part of the store's disk, unless
// the size of the store's own data is not known.
double room_on(const sources::StoreSpace& space) {
  // The default of `kv.allocator.max_disk_utilization_threshold`.
  constexpr double kStoreFullAt = 0.95;
  const auto available = static_cast<double>(space.available);
  const auto size = space.used > 0 ? static_cast<double>(space.used) + available
                                   : static_cast<double>(space.capacity);
  return std::max(0.0, available - ((1 - kStoreFullAt) * size));
}

WantedReplicas follow_wanted_replicas(WantedReplicas wanted, std::int64_t computed,
                                      const std::vector<NodeView>& nodes, const Readings& readings,
                                      ObserverTime now) {
  auto not_live = ids_where<std::set>(
      nodes, [](auto& node) { return !may_be_up(node) || is_lost(node.liveness); });
  const bool were_replaced = !not_live.empty() && computed < wanted.computed;
  const bool came_or_went = wanted.not_live && wanted.not_live != not_live;
  if (were_replaced || came_or_went) wanted.changed_at = now;

  std::int64_t sum = 0;
  bool is_outdated = false;
  for (const auto& node : nodes) {
    const auto gauges =
        not_live.contains(node.id) ? std::nullopt : gauges_of(node.id, readings, now);
    if (!gauges) continue;
    is_outdated = is_outdated || gauges->counted_after < wanted.changed_at;
    sum += std::min(gauges->values->ranges_underreplicated.value_or(0),
                    sources::VoterGroups::kRangesMax);
  }
  if (!is_outdated) wanted.underreplicated = sum > computed ? sum : 0;
  wanted.not_live = std::move(not_live);
  wanted.computed = computed;
  return wanted;
}

}  // namespace faultline::observe
