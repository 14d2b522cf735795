// A node's stores: their ids and replicas, and the stores of other nodes.

#include <algorithm>
#include <cstdlib>
#include <limits>
#include <utility>

#include "simulator/cluster/layout.hpp"
#include "simulator/cluster/node.hpp"
#include "simulator/cluster/spans.hpp"

namespace faultline::sim::cluster {

// After a crash or with a restored store, two stores may have a replica of the same range. The
// newer one is kept.
void Node::load_stores(std::vector<Disk> disks) {
  std::set<std::string> addresses;
  std::map<RangeNumber, Copy> copies;
  for (Disk& disk : disks) {
    const std::size_t at = own_stores_.size();
    own_stores_.push_back({disk.keeper, disk.saved.store, disk.attributes, disk.capacity});
    if (self_ == 0) {
      self_ = disk.saved.node;
      cluster_id_ = disk.saved.cluster_id;
    }
    addresses.insert(disk.saved.addresses.begin(), disk.saved.addresses.end());
    for (auto& [range, copy] : disk.saved.copies) {
      const auto known = copies.find(range);
      const bool newer =
          known == copies.end() || std::pair(copy.accepted, copy.index) >
                                       std::pair(known->second.accepted, known->second.index);
      const std::size_t loser = newer ? seats_[range] : at;
      if (known != copies.end()) own_stores_[loser].keeper->drop_copy(range);
      if (!newer) continue;
      seats_[range] = at;
      copies[range] = std::move(copy);
    }
  }
  saved_addresses_ = {addresses.begin(), addresses.end()};
  for (auto& [range, copy] : copies) {
    know_stores(copy.state.descriptor);
    publish_start(gossip_, copy.state.descriptor, now_);
    if (upgrade_row_keys(copy.state)) own_stores_[seats_[range]].keeper->save_copy(copy);
    // Names are never taken back, so what this node last knew still holds. Without it, tables would
    // not exist after all nodes were down, until gossip has them again.
    for (const auto& [key, value] : copy.state.rows) {
      const bool is_name = (range == kNamespaceRange && key.starts_with("database/")) ||
                           (range == kSystemConfigRange && key.starts_with("table/"));
      if (is_name) gossip_.add(key, value, now_);
    }
    replicas_[range] = std::make_unique<Replica>(*this, std::move(copy));
  }
}

// Writes the replica before any message is sent. Moves it if its descriptor names another store of
// this node.
void Node::persist(const Copy& copy, const Change* change) {
  const Descriptor& descriptor = copy.state.descriptor;
  if (change == nullptr || change->sets_descriptor) {
    know_stores(descriptor);
    publish_start(gossip_, descriptor, now_);
    allocator_.stir();
  }
  const auto sits = seats_.find(descriptor.range);
  std::size_t seat = sits == seats_.end() ? 0 : sits->second;
  const StoreNumber store = descriptor.store_on(self_);
  const auto found = std::ranges::find(own_stores_, store, &OwnStore::id);
  if (store != 0 && found != own_stores_.end()) {
    seat = static_cast<std::size_t>(found - own_stores_.begin());
  }
  const bool moved = sits != seats_.end() && sits->second != seat;
  if (change == nullptr || moved) {
    own_stores_[seat].keeper->save_copy(copy);
  } else {
    own_stores_[seat].keeper->save_change(copy, *change);
  }
  if (moved) own_stores_[sits->second].keeper->drop_copy(descriptor.range);
  seats_[descriptor.range] = seat;
}

void Node::drop_replica(RangeNumber range) {
  replicas_.erase(range);
  own_stores_[seats_[range]].keeper->drop_copy(range);
  seats_.erase(range);
}

bool Node::owns(StoreNumber store) const {
  return std::ranges::find(own_stores_, store, &OwnStore::id) != own_stores_.end();
}

std::vector<StoreNumber> Node::store_ids() const {
  std::vector<StoreNumber> ids;
  for (const OwnStore& own : own_stores_) {
    if (own.id != 0) ids.push_back(own.id);
  }
  std::ranges::sort(ids);
  return ids;
}

StoreNumber Node::emptiest_store() const {
  StoreNumber best = 0;
  std::int64_t fewest = 0;
  for (const StoreNumber id : store_ids()) {
    const std::int64_t held = replicas_on(id);
    if (best == 0 || held < fewest) {
      best = id;
      fewest = held;
    }
  }
  return best;
}

std::int64_t Node::replicas_on(StoreNumber store) const {
  return std::ranges::count_if(
      seats_, [&](const auto& entry) { return own_stores_[entry.second].id == store; });
}

StoreNumber Node::store_of(RangeNumber range) const {
  const auto seat = seats_.find(range);
  return seat == seats_.end() ? 0 : own_stores_[seat->second].id;
}

void Node::name_store(OwnStore& own, StoreNumber id) {
  own.id = id;
  own.keeper->save_identity(self_, id, cluster_id_);
}

// The first store gets its id together with the node. For other stores the node gets ids from the
// counter once it is running.
void Node::step_store_ids() {
  const auto unnamed = std::ranges::count(own_stores_, StoreNumber{0}, &OwnStore::id);
  if (unnamed == 0 || store_ids_asked_) return;
  store_ids_asked_ = true;
  KvRequest request;
  request.range = kStatusRange;
  request.op = KvOp::increment;
  request.keys = {"generator/store"};
  request.amount = unnamed;
  router_.call(
      request,
      [this, unnamed](const KvReply* reply) {
        store_ids_asked_ = false;
        if (reply == nullptr) return;
        StoreNumber next = reply->number - unnamed;
        for (OwnStore& own : own_stores_) {
          if (own.id == 0) name_store(own, ++next);
        }
      },
      now_ + timing_.of(10));
}

void Node::know_stores(const Descriptor& descriptor) {
  const std::size_t size = std::min(descriptor.replicas.size(), descriptor.stores.size());
  for (std::size_t at = 0; at < size; ++at) {
    known_stores_[descriptor.stores[at]] = descriptor.replicas[at];
  }
}

// At each metrics update, and in between at most once a second when the numbers changed.
void Node::publish_stores(bool at_once) {
  if (!at_once && now_ < store_at_) return;
  store_at_ = now_ + timing_.of(1);
  for (OwnStore& own : own_stores_) {
    if (own.id == 0) continue;
    // FractionUsed in pkg/roachpb/metadata.go leaves out the files of other programs.
    const double used = gauges_.value("capacity.used", own.id);
    const bool is_full = used > 0.95 * (used + gauges_.value("capacity.available", own.id));
    const StoreDescriptor next{own.id, self_, replicas_on(own.id), allocator_.leases_held(own.id),
                               is_full};
    if (!at_once && next.ranges == own.shown.ranges && next.leases == own.shown.leases) continue;
    own.shown = next;
    known_stores_[own.id] = self_;
    gossip_.add(row_key("store", own.id), encode_store(next), now_, timing_.store_info_ttl());
  }
}

StoreDescriptor Node::gossiped_sum(NodeNumber node, Time now) const {
  StoreDescriptor sum{0, node, 0, 0};
  for (const StoreDescriptor& each : gossip_.list("store/", now, decode_store)) {
    if (each.node != node) continue;
    sum.ranges += each.ranges;
    sum.leases += each.leases;
  }
  return sum;
}

// A store is live and dead together with its node. A store that is missing on its node gets no
// replicas, and is dead after the same time as a dead node.
std::vector<StoreLoad> Node::stores() const {
  std::vector<StoreLoad> all;
  const Time dead_after = timing_.of(dead_after_seconds());
  const auto records = livenesses();
  for (const auto& [store, node] : known_stores_) {
    const auto record = records.find(node);
    if (record == records.end() || record->second.membership == "decommissioned") continue;
    StoreLoad load;
    load.store = store;
    load.node = node;
    load.reachable = reachable(node);
    load.draining = record->second.draining;
    load.leaving = record->second.membership == "decommissioning";
    load.dead = record->second.expiration + dead_after - timing_.liveness_ttl() <= now_;
    const std::string key = row_key("store", store);
    const Info* info = gossip_.find(key);
    const Time heard = std::max(info == nullptr ? 0 : info->written_at, started_at_);
    load.dead = load.dead || heard + dead_after <= now_;
    load.live = live(node) && has_store(node, store, std::numeric_limits<Time>::max());
    if (const auto said = gossip_.value(key, now_, decode_store)) {
      load.ranges = said->ranges;
      load.leases = said->leases;
      load.is_full = said->is_full;
    }
    if (auto known = gossip_.value(row_key("node", node), now_, decode_node)) {
      load.locality = std::move(known->locality);
    }
    all.push_back(std::move(load));
  }
  return all;
}

}  // namespace faultline::sim::cluster
