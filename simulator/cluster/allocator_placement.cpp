// The allocator's part that ranks stores. As in CockroachDB's allocator_scorer.go, the zone's
// constraints come first, then the diversity of localities, then the number of ranges.
#include <algorithm>
#include <tuple>
#include <utility>

#include "simulator/cluster/allocator.hpp"

namespace faultline::sim::cluster {

std::int64_t Allocator::diversity(const Descriptor& range, NodeNumber leaves,
                                  const StoreLoad& candidate) const {
  std::int64_t sum = 0;
  for (const NodeNumber node : range.replicas) {
    const StoreLoad* other = node == leaves ? nullptr : store_on(range, node);
    if (other != nullptr) sum += diversity_score(candidate.locality, other->locality);
  }
  return sum;
}

const StoreLoad* Allocator::best_target(const Descriptor& range, NodeNumber leaves,
                                        const Zone& zone) const {
  const StoreLoad* best = nullptr;
  std::pair<std::int64_t, std::int64_t> best_rank;
  for (const auto& [id, load] : stores_) {
    const StoreNumber taken = range.store_on(load.node);
    if (!can_take(load) || !host_.in_zone(load.node, zone)) continue;
    if (taken == id || (taken != 0 && load.node != leaves)) continue;
    const std::pair rank{diversity(range, leaves, load), -load.ranges};
    if (best != nullptr && rank <= best_rank) continue;
    if (!serves_shares(range, zone, leaves, load)) continue;
    best = &load;
    best_rank = rank;
  }
  return best;
}

std::int64_t Allocator::lacking(const Descriptor& range, const Zone& zone, NodeNumber leaves,
                                const StoreLoad* joins) const {
  std::int64_t sum = 0;
  for (const auto& [tier, wanted] : zone.shares) {
    std::int64_t there = joins != nullptr && has_tier(joins->locality, tier) ? 1 : 0;
    for (const NodeNumber node : range.replicas) {
      const StoreLoad* load = store_on(range, node);
      if (node != leaves && load != nullptr && has_tier(load->locality, tier)) ++there;
    }
    sum += std::max<std::int64_t>(wanted - there, 0);
  }
  return sum;
}

bool Allocator::serves_shares(const Descriptor& range, const Zone& zone, NodeNumber leaves,
                              const StoreLoad& joins) const {
  const auto before = lacking(range, zone, leaves);
  return before == 0 || lacking(range, zone, leaves, &joins) < before;
}

const StoreLoad* Allocator::least_needed(const Descriptor& range, const Zone& zone) const {
  const auto rank = [&](const StoreLoad& load) {
    return std::tuple{-lacking(range, zone, load.node), -diversity(range, load.node, load),
                      load.ranges};
  };
  const StoreLoad* best = nullptr;
  for (const NodeNumber node : range.replicas) {
    const StoreLoad* load = store_on(range, node);
    if (node == host_.self() || load == nullptr) continue;
    if (best == nullptr || rank(*load) > rank(*best)) best = load;
  }
  return best;
}

// Chooses a replica to move to another node or store. A move never reduces diversity. The
// leaseholder's replica can stay on its node: if it shares a locality with another replica, moving
// that replica gains as much.
std::optional<Allocator::Choice> Allocator::rebalance(const Descriptor& range,
                                                      const Zone& zone) const {
  constexpr std::int64_t kToleratedDifference = 4;
  std::optional<Choice> best;
  std::pair<std::int64_t, std::int64_t> most{0, kToleratedDifference};
  for (const NodeNumber node : range.replicas) {
    const StoreLoad* from = store_on(range, node);
    if (from == nullptr || !from->live) continue;
    const StoreLoad* to = best_target(range, node, zone);
    if (to == nullptr || (node == host_.self() && to->node != node)) continue;
    const std::pair gain{diversity(range, node, *to) - diversity(range, node, *from),
                         from->ranges - to->ranges};
    if (gain <= most) continue;
    most = gain;
    best = Choice{range, to, from, "rebalance", gain.first > 0};
  }
  if (!best) return best;
  best->next.remove(best->removed->node);
  best->next.place(best->added->node, best->added->store);
  return best;
}

}  // namespace faultline::sim::cluster
