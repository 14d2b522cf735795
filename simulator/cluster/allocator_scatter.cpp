// The part of the allocator that carries out ALTER TABLE ... SCATTER.
#include <cstddef>
#include <iterator>
#include <optional>

#include "simulator/cluster/allocator.hpp"

namespace faultline::sim::cluster {

// As documented, the range goes through the replicate queue, and nothing is promised. As in the
// server's source, that queue then rebalances by chance too, and the lease goes to a random voter.
bool Allocator::step_scatter(Replica& replica, bool& has_moved) {
  if (!replica.serves()) return false;
  const Descriptor range = replica.descriptor();
  const bool is_short = std::ssize(range.replicas) < needed(replica, host_.zone(range.range));
  if (is_short && choose(replica)) {
    replicate(replica, true);
    return true;
  }
  if (!has_moved) {
    const auto move = random_move(range);
    has_moved = !move || replica.change_replicas(move->next);
    if (move && has_moved) {
      count_change(*move, range.store_on(host_.self()));
      log_change(*move, range.store_on(host_.self()));
    }
    return true;  // A new replica needs a moment before it can take the lease.
  }
  const auto at =
      static_cast<std::size_t>(host_.random() * static_cast<double>(range.replicas.size()));
  const StoreLoad* taker = store_on(range, range.replicas.at(at));
  if (taker != nullptr && taker->node != host_.self() && can_take(*taker)) {
    give_lease(replica, *taker);
  }
  return false;
}

// Picks a random replica and a random store to move it to. Nothing moves if the store may not have
// the replica, if diversity would drop, if the replica has the lease, or while a replica is down.
std::optional<Allocator::Choice> Allocator::random_move(const Descriptor& range) {
  const auto any_of = [this](const auto& all) {
    return std::next(all.begin(),
                     static_cast<std::ptrdiff_t>(host_.random() * static_cast<double>(all.size())));
  };
  for (const NodeNumber node : range.replicas) {
    const StoreLoad* load = store_on(range, node);
    if (load == nullptr || !can_take(*load)) return std::nullopt;
  }
  const StoreLoad* from = store_on(range, *any_of(range.replicas));
  const StoreLoad& to = any_of(stores_)->second;
  const Zone zone = host_.zone(range.range);
  const bool may_have = range.store_on(to.node) == 0 && can_take(to) &&
                        host_.in_zone(to.node, zone) && serves_shares(range, zone, from->node, to);
  if (!may_have || from->node == host_.self()) return std::nullopt;
  if (diversity(range, from->node, to) < diversity(range, from->node, *from)) return std::nullopt;
  Choice choice{range, &to, from, "rebalance"};
  choice.next.remove(from->node);
  choice.next.place(to.node, to.store);
  return choice;
}

}  // namespace faultline::sim::cluster
