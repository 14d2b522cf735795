#include "simulator/cluster/node.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <limits>
#include <utility>

#include <nlohmann/json.hpp>

#include "simulator/cluster/layout.hpp"
#include "simulator/cluster/report.hpp"

namespace faultline::sim::cluster {

Node::Node(NodeConfig config, std::vector<Disk> disks, Time now)
    : config_(std::move(config)),
      timing_(config_.time_scale, *config_.profile),
      now_(now),
      started_at_(now),
      random_(config_.seed),
      router_(*this),
      heartbeat_(*this),
      allocator_(*this, gauges_) {
  join_token_ = std::to_string(random_());
  load_stores(std::move(disks));
  for (const std::string& address : peer_addresses()) peers_[address];
  if (self_ != 0) {
    phase_ = Phase::starting;
    addresses_[self_] = config_.address;
  }
}

std::vector<std::string> Node::peer_addresses() const {
  std::set<std::string> all(config_.join.begin(), config_.join.end());
  all.insert(saved_addresses_.begin(), saved_addresses_.end());
  for (const auto& [node, address] : addresses_) all.insert(address);
  for (const auto& [address, peer] : peers_) all.insert(address);
  all.erase(config_.address);
  return {all.begin(), all.end()};
}

bool Node::bootstrap(const std::string& cluster_id, Time now) {
  if (phase_ != Phase::uninitialised) return false;
  now_ = now;
  self_ = 1;
  cluster_id_ = cluster_id;
  addresses_[self_] = config_.address;
  StoreNumber last = 0;
  for (OwnStore& own : own_stores_) name_store(own, ++last);
  const auto ranges = system_ranges();
  for (const Descriptor& descriptor : ranges) {
    Copy copy;
    copy.state.descriptor = descriptor;
    Rows& rows = copy.state.rows;
    if (descriptor.range == kMetaRange) {
      for (const Descriptor& each : ranges) {
        rows[row_key("meta2", each.range)] = encode_descriptor(each);
      }
    }
    if (descriptor.range == kStatusRange) {
      rows["generator/node"] = "1";
      rows["generator/store"] = std::to_string(last);
      rows["generator/range"] = std::to_string(kFirstUserRange - 1);
      rows["generator/descriptor"] = std::to_string(kFirstDescriptorId - 1);
    }
    if (descriptor.range == kNamespaceRange) {
      for (const auto& [name, id] :
           {std::pair("system", 1), {"defaultdb", 100}, {"postgres", 102}}) {
        rows[std::string("database/") + name] = std::to_string(id);
      }
    }
    // Epoch 0 marks leases that expire by time.
    persist(copy, nullptr);
    replicas_[descriptor.range] = std::make_unique<Replica>(*this, std::move(copy));
  }
  phase_ = Phase::starting;
  for (auto& [address, peer] : peers_) peer.greeted = false;  // Now it greets them as a member.
  step(now);
  return true;
}

void Node::start_draining(Time now) {
  now_ = now;
  if (phase_ != Phase::serving) return;
  phase_ = Phase::draining;
  heartbeat_.drain();
}

// Others write the membership. After decommissioning, the node does nothing any more.
bool Node::decommissioned() const {
  const auto own = liveness(self_);
  return own && own->membership == "decommissioned";
}

void Node::change_membership(NodeNumber node, const std::string& membership) {
  const Info* info = gossip_.find(row_key("liveness", node));
  const auto record = liveness(node);
  if (info == nullptr || !record || record->membership == membership) return;
  Liveness next = *record;
  next.membership = membership;
  const std::string text = encode_liveness(next);
  const auto request =
      write_request(kLivenessRange, {{row_key("liveness", node), text, info->value}});
  router_.call(
      request,
      [this, node, text, membership](const KvReply* reply) {
        if (reply == nullptr) return;
        const bool done = reply->status == KvStatus::done;
        publish_liveness(node, done ? text : reply->actual);
        if (!done || membership != "decommissioned") return;
        KvRequest forget;
        forget.range = kStatusRange;
        forget.op = KvOp::write;
        forget.erases = {row_key("status", node)};
        router_.call(forget, {});
      },
      now_ + timing_.heartbeat_timeout());
}

void Node::drain_node(NodeNumber node) {
  if (node == self_) return start_draining(now_);
  send(node, DrainNode{node});
}

Descriptor Node::create_range(Descriptor descriptor) {
  descriptor.place(self_, emptiest_store());
  Copy copy;
  copy.state.descriptor = descriptor;
  persist(copy, nullptr);
  auto& replica = replicas_[descriptor.range];
  replica = std::make_unique<Replica>(*this, std::move(copy));
  replica->touch();
  return descriptor;
}

void Node::step(Time now) {
  now_ = now;
  step_links();
  if (phase_ == Phase::uninitialised) {
    step_join();
    return;
  }
  step_start();
  heartbeat_.step();
  // Only messages add or remove replicas, and those wait in a queue.
  for (const auto& [range, replica] : replicas_) replica->step();
  router_.step();
  if (phase_ == Phase::serving && decommissioned()) phase_ = Phase::draining;
  if (phase_ == Phase::serving || phase_ == Phase::draining) {
    step_store_ids();
    const double hurried_until = std::strtod(setting("crdbsim.hurry.until", "0").c_str(), nullptr);
    const bool is_hurried = static_cast<double>(now_) / 1e9 < hurried_until;
    if (is_hurried) {
      // Gossip and gauges keep up with the replicas.
      store_at_ = std::min(store_at_, now_ + timing_.of(0.1));
      metrics_at_ = std::min(metrics_at_, now_ + timing_.of(0.5));
    }
    allocator_.step(phase_ == Phase::draining, is_hurried);
    step_traffic();
    step_load();
    step_users();
    if (now_ >= garbage_at_) collect_garbage();
    if (now_ >= metrics_at_) metrics_tick();
  }
  step_gossip();
  deliver_to_self();
}

std::vector<Outgoing> Node::take_outbox() { return std::exchange(outbox_, {}); }

// Messages to the node itself are queued, too, so that handlers are never re-entered.
void Node::deliver_to_self() {
  if (delivering_ || disk_stalled_) return;
  delivering_ = true;
  for (int rounds = 0; !to_self_.empty() && rounds < 1000; ++rounds) {
    std::vector<Message> batch;
    batch.swap(to_self_);
    for (const Message& message : batch) handle(config_.address, message);
  }
  delivering_ = false;
}

void Node::send(NodeNumber to, Message message) {
  if (to == self_) {
    to_self_.push_back(std::move(message));
    return;
  }
  const std::string* address = address_of(to);
  if (address != nullptr) outbox_.push_back({*address, std::move(message)});
}

std::uint64_t Node::call(KvRequest request, Router::Done done, Time give_up_at) {
  return router_.call(std::move(request), std::move(done), give_up_at);
}

const std::string* Node::address_of(NodeNumber node) const {
  const auto it = addresses_.find(node);
  return it == addresses_.end() ? nullptr : &it->second;
}

NodeNumber Node::node_at(const std::string& address) const {
  for (const auto& [node, known] : addresses_) {
    if (known == address) return node;
  }
  return 0;
}

bool Node::peer_reachable(const Peer& peer) const {
  return peer.state == LinkState::up && now_ - peer.last_pong < timing_.ping_timeout();
}

std::vector<std::string> Node::mute_links() const {
  std::vector<std::string> mute;
  for (const auto& [address, peer] : peers_) {
    const Time heard = std::max(peer.last_pong, peer.up_at);
    if (peer.state == LinkState::up && now_ - heard > 2 * timing_.ping_timeout()) {
      mute.push_back(address);
    }
  }
  return mute;
}

bool Node::reachable(NodeNumber node) const {
  if (node == self_) return true;
  const std::string* address = address_of(node);
  if (address == nullptr) return false;
  const auto it = peers_.find(*address);
  if (it == peers_.end() || !peer_reachable(it->second)) return false;
  // One whose disk hangs answers pings and nothing else.
  return it->second.stores.empty() || now_ - it->second.supported_at < timing_.ping_timeout();
}

std::optional<Liveness> Node::liveness(NodeNumber node) const {
  return gossip_.value(row_key("liveness", node), now_, decode_liveness);
}

bool Node::live(NodeNumber node) const {
  const auto record = liveness(node);
  return record && record->expiration > now_;
}

std::int64_t Node::livenodes() const {
  if (!live(self_)) return 0;
  std::int64_t count = 0;
  for (const auto& [node, record] : livenesses()) count += live(node) ? 1 : 0;
  return count;
}

std::map<NodeNumber, Liveness> Node::livenesses() const {
  std::map<NodeNumber, Liveness> all;
  for (const Liveness& record : gossip_.list("liveness/", now_, decode_liveness)) {
    all[record.node] = record;
  }
  return all;
}

std::vector<NodeDescriptor> Node::nodes() const {
  auto all = gossip_.list("node/", now_, decode_node);
  std::ranges::sort(all, {}, &NodeDescriptor::node);
  return all;
}

bool Node::has_silent_peer() const {
  return std::ranges::any_of(nodes(), [this](const NodeDescriptor& node) {
    if (node.node == self_) return false;
    const auto it = peers_.find(node.address);
    return it != peers_.end() && it->second.state != LinkState::refused &&
           !peer_reachable(it->second);
  });
}

std::map<NodeNumber, const RpcLink*> Node::rpc_links() const {
  std::map<NodeNumber, const RpcLink*> links;
  for (const auto& [address, peer] : peers_) {
    const NodeNumber node = node_at(address);
    const auto record = liveness(node);
    if (node == 0 || (record && record->membership == "decommissioned")) continue;
    links[node] = &peer.rpc;
  }
  return links;
}

bool Node::has_store(NodeNumber node, StoreNumber store, Time heard_within) const {
  if (node == self_) return owns(store);
  const std::string* address = address_of(node);
  const auto it = address == nullptr ? peers_.end() : peers_.find(*address);
  if (it == peers_.end() || now_ - it->second.supported_at >= heard_within) return false;
  const auto& stores = it->second.stores;
  return std::ranges::find(stores, store) != stores.end();
}

bool Node::supports(NodeNumber node, StoreNumber store) const {
  return has_store(node, store, timing_.support_ttl());
}

bool Node::supported_by(NodeNumber node, StoreNumber store) const {
  return has_store(node, store, timing_.supported_ttl());
}

double Node::random() { return std::uniform_real_distribution<double>(0.0, 1.0)(random_); }

void Node::lease_result(RangeNumber range, bool success) {
  gauges_.add(success ? "leases.success" : "leases.error", store_of(range));
}

std::string Node::setting(const std::string& name, const std::string& fallback) const {
  return gossip_.value("setting/" + name, now_).value_or(fallback);
}

Time Node::breaker_threshold() const {
  const char* initial = profile().circuit_breakers() ? "60" : "0";
  const std::string name = "kv.replica_circuit_breaker.slow_replication_threshold.seconds";
  return timing_.of(std::strtod(setting(name, initial).c_str(), nullptr));
}

double Node::dead_after_seconds() const {
  return std::strtod(setting("server.time_until_store_dead.seconds", "300").c_str(), nullptr);
}

Zone Node::zone(RangeNumber range) const {
  if (auto own = gossip_.value(row_key("zone", range), now_, decode_zone)) return *std::move(own);
  const bool inherits = range >= kFirstUserRange || range == kTimeSeriesRange;
  return inherits ? zone(kDefaultZone) : Zone{};
}

bool Node::in_zone(NodeNumber node, const Zone& zone) const {
  if (zone.constraints.empty()) return true;  // The usual case.
  const auto known = gossip_.value(row_key("node", node), now_, decode_node);
  return known && allows(zone, known->locality);
}

const Replica* Node::replica(RangeNumber range) const {
  const auto it = replicas_.find(range);
  return it == replicas_.end() ? nullptr : it->second.get();
}

std::optional<Descriptor> Node::local_descriptor(RangeNumber range) const {
  const Replica* found = replica(range);
  if (found == nullptr) return std::nullopt;
  return found->descriptor();
}

std::optional<Descriptor> Node::first_range() const {
  return gossip_.value("first-range", now_, decode_descriptor);
}

// A node's handlers for messages from other nodes.

void Node::receive(const std::string& from_address, const Message& message, Time now) {
  now_ = now;
  if (strangers_.contains(from_address) && !std::holds_alternative<Hello>(message)) return;
  handle(from_address, message);
  deliver_to_self();
}

void Node::handle(const std::string& from, const Message& message) {
  std::visit([this, &from](const auto& value) { on(from, value); }, message);
}

// Prepare, Promise, Accepted, TakeLease: for a local replica. Otherwise they are ignored.
template <class T>
void Node::on(const std::string& from, const T& message) {
  const auto it = replicas_.find(message.range);
  if (it != replicas_.end()) it->second->receive(node_at(from), message);
}

void Node::on(const std::string& from, const Hello& message) {
  // CockroachDB checks the ids of the cluster and of the node on every connection, so whoever takes
  // over an address does not answer for the node that had it.
  if (!message.cluster_id.empty() && !cluster_id_.empty() && message.cluster_id != cluster_id_) {
    strangers_.insert(from);
    return;
  }
  strangers_.erase(from);
  if (const NodeNumber before = node_at(from); before != self_) addresses_.erase(before);
  peers_[from];
  ping_at_ = 0;  // Its link to this node is up, so it can answer now.
  if (message.node != 0 && message.node != self_) addresses_[message.node] = from;
}

void Node::on(const std::string& from, const Ping& message) {
  if (!message.reply) {
    const auto stores = disk_stalled_ ? std::vector<StoreNumber>{} : store_ids();
    outbox_.push_back({from, Ping{message.sent_at, true, stores}});
    return;
  }
  Peer& peer = peers_[from];
  peer.last_pong = now_;
  peer.heard_at = now_;
  peer.rpc.answered(now_ - message.sent_at);
  round_trips_.add(now_ - message.sent_at);
  if (disk_stalled_ || message.stores.empty()) return;
  if (now_ - peer.supported_at >= timing_.supported_ttl()) {
    for (auto& [range, replica] : replicas_) replica->note_lapse();
  }
  peer.supported_at = now_;
  peer.stores = message.stores;
}

void Node::on(const std::string& from, const GossipInfos& message) {
  if (phase_ == Phase::uninitialised) return;
  bool new_address = false;
  for (const std::string& key : gossip_.merge(message.infos, from)) {
    const Info* info = gossip_.find(key);
    if (key.starts_with("store/")) {
      if (const auto store = decode_store(info->value)) known_stores_[store->store] = store->node;
    }
    if (!key.starts_with("node/")) continue;
    const auto node = decode_node(info->value);
    if (!node || node->node == self_ || node->address == config_.address) continue;
    // A greeting counts for more, because gossip keeps the addresses of nodes that are gone.
    if (node_at(node->address) == 0) addresses_.try_emplace(node->node, node->address);
    new_address = true;
    peers_[node->address];
  }
  if (!new_address) return;
  for (OwnStore& own : own_stores_) own.keeper->save_addresses(peer_addresses());
}

void Node::on(const std::string& from, const Accept& message) {
  auto it = replicas_.find(message.range);
  if (it == replicas_.end()) {
    if (!message.whole) return;
    // The store may be missing on this node.
    const StoreNumber store = message.state.descriptor.store_on(self_);
    if (store != 0 && !owns(store)) return;
    Copy copy;
    copy.state.descriptor = message.state.descriptor;
    it = replicas_.emplace(message.range, std::make_unique<Replica>(*this, copy)).first;
    gauges_.add("range.snapshots.applied-initial", store);
  }
  it->second->receive(node_at(from), message);
}

void Node::on(const std::string& /*from*/, const DropReplica& message) {
  const auto it = replicas_.find(message.range);
  if (it == replicas_.end()) return;
  // The replica may have voted for the change that removed it.
  const Descriptor& known = it->second->descriptor();
  const bool listed = std::ranges::find(known.replicas, self_) != known.replicas.end();
  if (known.generation > message.generation) return;
  if (known.generation == message.generation && listed) return;
  drop_replica(message.range);
}

void Node::on(const std::string& from, const KvRequest& message) {
  const auto it = replicas_.find(message.range);
  if (it != replicas_.end()) {
    if (message.op == KvOp::scatter && it->second->serves()) allocator_.scatter(message.range);
    // Not the copy of a leader, which may have a write that is never committed.
    const bool unsafe = it->second->copy().accepted.node != self_ && message.op == KvOp::read &&
                        message.range >= kFirstUserRange &&
                        setting("crdbsim.unsafe_reads.enabled", "false") == "true";
    if (unsafe) return it->second->serve_read(message);
    it->second->request(message);
    return;
  }
  KvReply answer;
  answer.id = message.id;
  answer.range = message.range;
  answer.status = KvStatus::not_here;
  send(node_at(from), answer);
}

void Node::on(const std::string& from, const KvReply& message) {
  router_.receive(node_at(from), message);
}

// Gives a new node the next node id and an id for its first store. They are stored under its token,
// so that a repeated request gets the same ids.
void Node::on(const std::string& from, const JoinRequest& message) {
  if (phase_ != Phase::serving || admitting_.contains(message.token)) return;
  admitting_.insert(message.token);
  const std::string key = "join/" + message.token;
  const Time limit = now_ + timing_.of(10);
  KvRequest next;
  next.range = kStatusRange;
  next.op = KvOp::increment;
  next.keys = {"generator/node", "generator/store"};
  next.amount = 1;
  next.prefix = key + "/";  // Or each repetition would use up an id.
  router_.call(
      next,
      [this, key, from](const KvReply* reply) {
        if (reply == nullptr || reply->rows.size() < 2) return admitting_.clear();
        admit(from, key, reply->rows.front().second + " " + reply->rows.back().second);
      },
      limit);
}

void Node::admit(const std::string& address, const std::string& key, const std::string& ids) {
  const auto claim = write_request(kStatusRange, {{key, ids, ""}});
  router_.call(
      claim,
      [this, address, ids](const KvReply* reply) {
        admitting_.clear();
        if (reply == nullptr) return;
        const std::string& granted = reply->status == KvStatus::conflict ? reply->actual : ids;
        char* rest = nullptr;
        const NodeNumber node = std::strtoll(granted.c_str(), &rest, 10);
        outbox_.push_back({address, JoinReply{node, std::strtoll(rest, nullptr, 10), cluster_id_}});
      },
      now_ + timing_.of(10));
}

void Node::on(const std::string& /*from*/, const JoinReply& message) {
  if (phase_ != Phase::uninitialised || message.node <= 0 || message.store <= 0) return;
  self_ = message.node;
  cluster_id_ = message.cluster_id;
  addresses_[self_] = config_.address;
  name_store(own_stores_.front(), message.store);
  phase_ = Phase::starting;
  for (auto& [address, peer] : peers_) peer.greeted = false;
}

void Node::on(const std::string& /*from*/, const DrainNode& message) {
  if (message.node == self_) start_draining(now_);
}

void Node::bump_epoch(NodeNumber node, std::int64_t epoch) {
  if (bumping_.contains(node)) return;
  const Info* info = gossip_.find(row_key("liveness", node));
  const auto record = liveness(node);
  if (info == nullptr || !record || record->epoch != epoch || record->expiration > now_) return;
  bumping_.insert(node);
  Liveness next = *record;
  ++next.epoch;
  const std::string text = encode_liveness(next);
  const auto request =
      write_request(kLivenessRange, {{row_key("liveness", node), text, info->value}});
  router_.call(
      request,
      [this, node, text](const KvReply* reply) {
        bumping_.erase(node);
        if (reply == nullptr) return;
        const bool done = reply->status == KvStatus::done;
        if (done) gauges_.add("liveness.epochincrements", 0);
        publish_liveness(node, done ? text : reply->actual);
      },
      now_ + timing_.heartbeat_timeout());
}

void Node::publish_liveness(NodeNumber node, const std::string& text) {
  gossip_.add(row_key("liveness", node), text, now_);
}

// What the leaseholder does after a change is committed.
void Node::committed(const Copy& copy, const Change* change) {
  const RangeNumber range = copy.state.descriptor.range;
  const auto publish = [&](const std::string& key, const std::string& value) {
    if (range == kLivenessRange && key.starts_with("liveness/")) gossip_.add(key, value, now_);
    const bool config = key.starts_with("setting/") || key.starts_with("table/") ||
                        key.starts_with("user/") || key.starts_with("zone/");
    const bool names = key.starts_with("database/");
    if ((range == kSystemConfigRange && config) || (range == kNamespaceRange && names)) {
      if (gossip_.value(key, now_) != value) gossip_.add(key, value, now_);
    }
  };
  if (change == nullptr) {
    for (const auto& [key, value] : copy.state.rows) publish(key, value);
  } else {
    for (const auto& [key, value] : change->puts) publish(key, value);
  }
  if (range == kMetaRange)
    gossip_.add("first-range", encode_descriptor(copy.state.descriptor), now_);
  if (change == nullptr || !change->sets_descriptor) return;
  router_.learn(copy.state.descriptor);
  const auto request = write_request(
      kMetaRange, {{row_key("meta2", range), encode_descriptor(copy.state.descriptor), "*"}});
  router_.call(request, {});
}

// A node's stores: their ids and replicas, and the stores of other nodes.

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
    const StoreDescriptor next{own.id, self_, replicas_on(own.id), allocator_.leases_held(own.id)};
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
    }
    if (auto known = gossip_.value(row_key("node", node), now_, decode_node)) {
      load.locality = std::move(known->locality);
    }
    all.push_back(std::move(load));
  }
  return all;
}

// A node's periodic work.

void Node::link_changed(const std::string& address, LinkState state, Time now) {
  now_ = now;
  Peer& peer = peers_[address];
  const bool came_up = state == LinkState::up && peer.state != LinkState::up;
  peer.state = state;
  if (!came_up) return;
  peer.last_pong = 0;
  peer.up_at = now;
  peer.greeted = false;
  gossip_.forget_peer(address);
  ping_at_ = 0;
}

void Node::step_links() {
  const bool ping = now_ >= ping_at_;
  if (ping) ping_at_ = now_ + timing_.ping_interval();
  for (auto& [address, peer] : peers_) {
    peer.rpc.step(now_, timing_, {peer.state == LinkState::up, peer.heard_at});
    step_support(peer, ping);
    if (peer.state != LinkState::up) continue;
    if (!peer.greeted) {
      outbox_.push_back({address, Hello{self_, cluster_id_, config_.address}});
      peer.greeted = true;
    }
    if (ping) outbox_.push_back({address, Ping{now_, false, {}}});
  }
}

// The counters of store liveness. Support itself follows from supported_at.
void Node::step_support(Peer& peer, bool ping) {
  const bool supported = peer.supported_at != 0 && now_ - peer.supported_at < timing_.support_ttl();
  const bool withdrawn = peer.supported && !supported;
  peer.supported = supported;
  const bool answered = now_ - peer.supported_at < 2 * timing_.ping_interval();
  const auto pairs = static_cast<double>(std::max<std::size_t>(peer.stores.size(), 1));
  for (const StoreNumber own : store_ids()) {
    if (withdrawn) gauges_.add("storeliveness.support.withdraw.successes", own, pairs);
    if (!ping || peer.supported_at == 0) continue;
    gauges_.add(answered ? "storeliveness.heartbeat.successes" : "storeliveness.heartbeat.failures",
                own, pairs);
  }
}

// Asks a member that has greeted this node: it can admit it, and its answer can arrive.
void Node::step_join() {
  if (now_ < join_at_) return;
  std::vector<std::string> members;
  for (const auto& [node, address] : addresses_) {
    const auto peer = peers_.find(address);
    if (peer != peers_.end() && peer->second.state == LinkState::up) members.push_back(address);
  }
  if (members.empty()) return;
  join_at_ = now_ + timing_.of(1);
  // One at a time: two members would give it two ids.
  const std::string& member = members[join_turn_++ % members.size()];
  outbox_.push_back({member, JoinRequest{config_.address, join_token_}});
}

// Until its liveness record is written, a node only answers /health. Without quorum it stays in
// this state.
void Node::step_start() {
  if (phase_ != Phase::starting || start_asked_) return;
  start_asked_ = true;
  KvRequest request;
  request.range = kLivenessRange;
  request.keys = {row_key("liveness", self_)};
  router_.call(request, [this](const KvReply* reply) {
    const std::string text = reply->rows.empty() ? "" : reply->rows.front().second;
    const auto before = decode_liveness(text);
    heartbeat_.start(text);
    const Time last_up = before ? before->expiration - timing_.liveness_ttl() : started_at_;
    become_serving(before ? "node_restart" : "node_join", last_up);
  });
}

void Node::become_serving(const std::string& event, Time last_up) {
  const nlohmann::json info = {{"Timestamp", now_},
                               {"EventType", event},
                               {"NodeID", self_},
                               {"StartedAt", started_at_},
                               {"LastUp", last_up}};
  const nlohmann::json row = {
      {"ts", now_ / 1000}, {"type", event}, {"node", self_}, {"info", info.dump()}};
  const auto request = write_request(
      kEventLogRange,
      {{"event/" + std::to_string(now_) + "/" + std::to_string(self_), row.dump(), "*"}});
  router_.call(request, {});
  garbage_at_ = now_ + timing_.of(3);
}

void Node::publish_self() {
  const NodeDescriptor own{self_,
                           config_.address,
                           config_.sql_address,
                           config_.http_address,
                           config_.locality,
                           started_at_,
                           profile().tag_text(),
                           profile().server_version};
  gossip_.add(row_key("node", self_), encode_node(own), now_);
}

void Node::step_gossip() {
  if (phase_ == Phase::starting && heartbeat_.started()) {
    phase_ = Phase::serving;
    metrics_at_ = now_;
    router_.refresh({});
    // A new cluster: these ranges never had a leaseholder.
    for (auto& [range, replica] : replicas_) {
      if (replica->lease().holder == 0) replica->touch();
    }
  }
  if (phase_ == Phase::serving || phase_ == Phase::draining) {
    if (now_ >= descriptor_at_) {
      descriptor_at_ = now_ + timing_.of(3600);
      publish_self();
    }
    if (now_ >= clients_at_ && !decommissioned()) {
      clients_at_ = now_ + timing_.gossip_client_interval();
      nlohmann::json targets = nlohmann::json::array();
      for (const auto& [node, address] : addresses_) {
        if (node < self_ && reachable(node)) targets.push_back(node);
      }
      gossip_.add(row_key("gossip-clients", self_), targets.dump(), now_,
                  timing_.gossip_client_ttl());
    }
    publish_stores(false);
  }
  for (const auto& [address, peer] : peers_) {
    if (peer.state != LinkState::up || node_at(address) == 0) continue;
    auto news = gossip_.news_for(address, now_);
    if (!news.empty()) outbox_.push_back({address, GossipInfos{std::move(news)}});
  }
}

void Node::metrics_tick() {
  metrics_at_ = now_ + timing_.metrics_interval();
  auto found = allocator_.count();
  for (const OwnStore& own : own_stores_) {
    if (own.id != 0) count_store(own, found[own.id]);
  }
  gauges_.set("requests.slow.distsender", 0, static_cast<double>(router_.slow_count()));
  publish_stores(true);
  if (!decommissioned()) write_status();
  publish_alerts();
}

void Node::count_statement(bool succeeded, Time took) {
  gauges_.add("sql.query.started.count", 0);
  gauges_.add(succeeded ? "sql.query.count" : "sql.failure.count", 0);
  if (succeeded) service_latency_.add(took);
}

void Node::count_store(const OwnStore& own, const StoreCount& found) {
  std::int64_t slow_leases = 0, tripped = 0, trips = 0;
  FollowerCount followers;
  for (const auto& [range, replica] : replicas_) {
    if (store_of(range) != own.id) continue;
    replica->count_followers(followers);
    tripped += replica->tripped() ? 1 : 0;
    trips += replica->take_trips();
    const bool slow =
        replica->waiting() && now_ - replica->waiting_since() > timing_.slow_request();
    slow_leases += slow ? 1 : 0;
  }
  gauges_.add("kv.replica_circuit_breaker.num_tripped_events", own.id, static_cast<double>(trips));
  const char* asleep = profile().since(Release::v25_4) ? "replicas.asleep" : "replicas.quiescent";
  const std::pair<const char*, std::int64_t> values[] = {
      {"ranges", found.ranges},
      {"ranges.unavailable", found.unavailable},
      {"ranges.underreplicated", found.underreplicated},
      {"ranges.overreplicated", found.overreplicated},
      {"replicas", found.replicas},
      {"replicas.leaders", found.leaders},
      {"replicas.leaseholders", found.leaseholders},
      {asleep, found.replicas},
      {profile().leader_leases() ? "leases.leader" : "leases.epoch", found.epoch_leases},
      {"leases.expiration", found.expiration_leases},
      {"queue.replicate.purgatory", allocator_.purgatory(own.id)},
      {"raftlog.behind", followers.entries_behind},
      {"raft.flows.state_snapshot", followers.in_snapshot},
      {"raft.flows.state_probe", followers.probed},
      // The one that is being sent has left the queue.
      {"queue.raftsnapshot.pending", std::max<std::int64_t>(followers.in_snapshot - 1, 0)},
      {"livebytes", found.bytes},
      {"capacity", own.capacity},
      {"capacity.available", std::min(kDiskFreeBytes, own.capacity - found.bytes)},
      {"capacity.used", found.bytes},
      {"kv.replica_circuit_breaker.num_tripped_replicas", tripped},
      {"requests.slow.lease", slow_leases}};
  for (const auto& [name, value] : values) gauges_.set(name, own.id, static_cast<double>(value));
}

void Node::publish_alerts() {
  nlohmann::json alerts = nlohmann::json::array();
  for (const StoreNumber store : store_ids()) {
    for (const char* name : {"ranges.unavailable", "ranges.underreplicated"}) {
      const double value = gauges_.value(name, store);
      if (value > 0) alerts.push_back({{"store", store}, {"name", name}, {"value", value}});
    }
  }
  const auto failures = static_cast<double>(heartbeat_.failures());
  if (failures > 0 && gauges_.value("liveness.heartbeatfailures", 0) < failures) {
    alerts.push_back(
        {{"store", 0}, {"name", "liveness.heartbeatfailures"}, {"value", heartbeat_.failures()}});
  }
  gauges_.set("liveness.heartbeatfailures", 0, failures);
  gossip_.add(row_key("alerts", self_), alerts.dump(), now_, timing_.alert_ttl());
}

void Node::write_status() {
  nlohmann::json stores = nlohmann::json::array();
  for (const OwnStore& own : own_stores_) {
    if (own.id == 0) continue;
    nlohmann::json metrics = nlohmann::json::object();
    for (const char* name : {"ranges", "ranges.unavailable", "ranges.underreplicated", "replicas",
                             "replicas.leaseholders", "livebytes", "capacity", "capacity.available",
                             "capacity.used"}) {
      metrics[name] = gauges_.value(name, own.id);
    }
    for (const MetricName& each : raft_gauges(profile())) {
      if (each.per_store) metrics[each.name] = metric_value(*this, each.name, own.id);
    }
    stores.push_back({{"store", own.id}, {"attributes", own.attributes}, {"metrics", metrics}});
  }
  nlohmann::json of_node = nlohmann::json::object();
  for (const MetricName& each : raft_gauges(profile())) {
    if (!each.per_store) of_node[each.name] = metric_value(*this, each.name, 0);
  }
  nlohmann::json activity = nlohmann::json::object();
  for (const auto& [peer, link] : rpc_links()) {
    activity[std::to_string(peer)] = {{"latency", static_cast<std::int64_t>(link->latency())}};
  }
  const nlohmann::json row = {{"updated_at", now_},
                              {"started_at", started_at_},
                              {"address", config_.address},
                              {"locality", config_.locality},
                              {"server_version", profile().server_version},
                              {"build_tag", profile().tag_text()},
                              {"go_version", profile().go_version},
                              {"activity", activity},
                              {"metrics", of_node},
                              {"stores", stores}};
  const auto request = write_request(kStatusRange, {{row_key("status", self_), row.dump(), "*"}});
  router_.call(request, {}, now_ + timing_.metrics_interval());
}

// Every node uses some system ranges regularly, so their leases move soon after the holder's death,
// even without clients.
void Node::step_traffic() {
  if (now_ < traffic_at_) return;
  traffic_at_ = now_ + timing_.of(5);
  constexpr RangeNumber kBusy[] = {kSqlLivenessRange, kTimeSeriesRange, kSqlLivenessRange,
                                   kJobsRange};
  KvRequest request;
  request.range = kBusy[traffic_turn_++ % std::size(kBusy)];
  request.op = KvOp::lease;
  router_.call(request, {}, now_ + timing_.of(20));
}

void Node::step_load() {
  if (now_ < load_at_) return;
  load_at_ = now_ + timing_.of(1);
  const auto seconds = setting("crdbsim.snapshot.duration.seconds", "");
  if (seconds.empty()) return;
  const Time takes = timing_.of(std::strtod(seconds.c_str(), nullptr));
  const auto number = [this](const char* name, const char* initial, double most) {
    return std::fmin(std::fmax(std::strtod(setting(name, initial).c_str(), nullptr), 0), most);
  };
  const double rate = number("crdbsim.load.entries_per_second", "1000", 1e9);
  const double delay = number("crdbsim.load.follower_delay.seconds", "0.05", 3600);
  const auto load =
      takes == 0 ? RangeLoad{} : RangeLoad{takes, std::llround(rate), std::llround(rate * delay)};
  for (auto& [range, replica] : replicas_) {
    if (range < kFirstUserRange) continue;
    const auto applied = static_cast<double>(replica->carry_load(load));
    gauges_.add("raft.commandsapplied", store_of(range), applied);
  }
  if (!receives_snapshot()) return;
  for (const char* name : {"range.snapshots.rcvd-bytes", "range.snapshots.recovery.rcvd-bytes"})
    gauges_.add(name, store_ids().front(), kSnapshotBytesPerSecond);
}

void Node::step_users() {
  const bool ending = users_known_until_ != 0 && users_known_until_ - now_ < timing_.of(60);
  if (!ending || users_asked_) return;
  users_asked_ = true;
  KvRequest request;
  request.range = kSystemConfigRange;
  request.keys = {"user/"};
  router_.call(
      request,
      [this](const KvReply* reply) {
        users_asked_ = false;
        if (reply != nullptr) know_users();
      },
      now_ + timing_.of(10));
}

// Removes replicas that were moved while this node was down, according to meta2.
void Node::collect_garbage() {
  const bool young = now_ - started_at_ < timing_.of(60);
  garbage_at_ = now_ + timing_.of(young ? 5 : 60);
  router_.refresh([this] {
    std::vector<RangeNumber> gone;
    for (const auto& [range, replica] : replicas_) {
      const auto known = router_.route(range);
      if (!known || known->generation < replica->descriptor().generation) continue;
      if (std::ranges::find(known->replicas, self_) == known->replicas.end()) gone.push_back(range);
    }
    for (const RangeNumber range : gone) drop_replica(range);
  });
}

}  // namespace faultline::sim::cluster
