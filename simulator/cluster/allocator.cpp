#include "simulator/cluster/allocator.hpp"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include <nlohmann/json.hpp>

#include "simulator/cluster/layout.hpp"
#include "simulator/cluster/node.hpp"

namespace faultline::sim::cluster {
namespace {

constexpr const char* kDecommissioning = "store decommissioning";
constexpr int kHurriedChanges = 10;

}  // namespace

std::int64_t needed_voters(std::int64_t factor, std::int64_t nodes) {
  if (nodes >= factor) return factor;
  return std::max<std::int64_t>(nodes % 2 == 0 ? nodes - 1 : nodes, 1);
}

const StoreLoad* Allocator::store(StoreNumber id) const {
  const auto it = stores_.find(id);
  return it == stores_.end() ? nullptr : &it->second;
}

void Allocator::stir() { busy_at_ = host_.now(); }

// Gossip is delayed. Until a store's numbers change, this node uses its own estimates, or ten
// actions in a row would choose the same store.
void Allocator::refresh() {
  std::map<StoreNumber, StoreLoad> heard;
  for (const StoreLoad& load : host_.stores()) heard[load.store] = load;
  for (auto& [id, load] : heard) {
    const auto before = seen_.find(id);
    const bool moved = before == seen_.end() || before->second.ranges != load.ranges ||
                       before->second.leases != load.leases;
    StoreLoad next = load;
    next.is_suspect = track_suspicion(load);
    if (!moved && stores_.contains(id)) {
      next.ranges = stores_[id].ranges;
      next.leases = stores_[id].leases;
    }
    if (stores_[id] != next) settled_.clear();
    if (stores_[id] != next || !can_take(next)) stir();
    stores_[id] = next;
  }
  // An empty node can go from active to decommissioned between two looks.
  for (auto& [id, load] : stores_) {
    if (!heard.contains(id) && !std::exchange(load.leaving, true)) settled_.clear();
  }
  seen_ = std::move(heard);
}

// As in storepool.StoreDetail.status. A store that was never seen live is new, and not suspect.
bool Allocator::track_suspicion(const StoreLoad& load) {
  const bool is_live = host_.live(load.node);
  if (load.draining && !host_.profile().suspects_drained_nodes()) {
    unavailable_at_.erase(load.store);
    return false;
  }
  if (!is_live && !unavailable_at_.contains(load.store)) return false;
  Time& unavailable_at = unavailable_at_[load.store];
  if (!is_live || load.draining) unavailable_at = host_.now();
  return unavailable_at != 0 && host_.now() - unavailable_at < host_.suspect_time();
}

void Allocator::place_new(Descriptor& range) {
  refresh();
  const Zone zone = host_.zone(range);
  Descriptor placed = range;
  placed.place(host_.self(), host_.emptiest_store());
  while (std::ssize(placed.replicas) < needed(placed, zone)) {
    const StoreLoad* target = best_target(placed, 0, zone);
    if (target == nullptr) return;
    placed.place(target->node, target->store);
  }
  for (const StoreNumber id : placed.stores) {
    if (const auto known = stores_.find(id); known != stores_.end()) ++known->second.ranges;
  }
  range = std::move(placed);
}

void Allocator::step(bool draining, bool is_hurried) {
  const Time now = host_.now();
  if (now < std::min({replicate_at_, lease_at_, scan_at_})) return;
  // At rest, one look a second at the stores and zones is enough.
  const bool rests = now - busy_at_ > host_.timing().of(20) && !is_hurried && scattering_.empty();
  if (rests && now < std::min(lease_at_, scan_at_)) return;
  is_hurried_ = is_hurried;
  refresh();
  if (draining) {
    if (now >= lease_at_) {
      lease_at_ = now + host_.timing().of(0.1);
      drain();
    }
    return;
  }
  if (!host_.live(host_.self())) return;
  if (now >= visit_at_) step_scanner();
  if (now >= replicate_at_) {
    // A real new cluster needs about a minute to replicate its ranges.
    replicate_at_ = now + host_.timing().of(poses_as_real() ? 0.4 : 0.1);
    const bool quick_only = now < repair_at_;
    auto& replicas = host_.replicas();
    for (auto at = scattering_.begin(); at != scattering_.end();) {
      const auto replica = replicas.find(at->first);
      const bool goes_on = replica != replicas.end() && step_scatter(*replica->second, at->second);
      at = goes_on ? std::next(at) : scattering_.erase(at);
    }
    // Round robin over the ranges, one change per turn.
    int changes_left = is_hurried ? kHurriedChanges : 1;
    auto it = replicas.upper_bound(turn_);
    for (std::size_t looked = 0; looked < replicas.size(); ++looked, ++it) {
      if (it == replicas.end()) it = replicas.begin();
      turn_ = it->first;
      if (it->second->serves() && replicate(*it->second, quick_only) && --changes_left == 0) break;
    }
  }
  if (now >= lease_at_) {
    rebalance_leases();
    if (is_hurried) lease_at_ = std::min(lease_at_, now + host_.timing().of(0.05));
  }
  if (now >= scan_at_) {
    scan_at_ = now + host_.timing().of(8);
    scan();
  }
}

// As in pkg/kv/kvserver/scanner.go and storeReplicaVisitor: one replica a second, or all of them in
// ten minutes, in a new random order each time. Only such a visit notices a dead replica.
void Allocator::step_scanner() {
  const auto& replicas = host_.replicas();
  const auto pause = 600.0 / std::max(600.0, static_cast<double>(replicas.size()));
  visit_at_ = host_.now() + host_.timing().of(pause);
  has_scanner_ = host_.setting("crdbsim.replica_scanner.enabled", "true") == "true";
  if (!has_scanner_ || replicas.empty()) return;
  if (unvisited_.empty()) {
    for (const auto& [range, replica] : replicas) unvisited_.push_back(range);
  }
  const auto next =
      unvisited_.begin() +
      static_cast<std::ptrdiff_t>(host_.random() * static_cast<double>(unvisited_.size()));
  const auto visited = replicas.find(*next);
  queued_.erase(*next);
  if (visited != replicas.end() && has_dead_replica(visited->second->descriptor()))
    queued_.insert(*next);
  unvisited_.erase(next);
}

bool Allocator::has_dead_replica(const Descriptor& range) const {
  return std::ranges::any_of(range.replicas, [&](NodeNumber node) {
    const StoreLoad* load = store_on(range, node);
    return load != nullptr && load->dead;
  });
}

bool Allocator::can_take(const StoreLoad& load) {
  return load.live && !load.draining && !load.leaving && load.reachable && !load.is_suspect;
}

NodeNumber Allocator::misplaced(const std::vector<NodeNumber>& replicas, const Zone& zone) const {
  NodeNumber found = 0;
  for (const NodeNumber node : replicas) {
    if (host_.in_zone(node, zone)) continue;
    if (found == 0 || found == host_.self()) found = node;
  }
  return found;
}

std::int64_t Allocator::needed(const Descriptor& range, const Zone& zone) const {
  const auto factor = zone.replicas;
  // Too few nodes are no reason to go below three voters (GetNeededVoters in CockroachDB).
  const auto kept = std::min<std::int64_t>({factor, 3, std::ssize(range.replicas)});
  return std::max(needed_voters(factor, staying()), kept);
}

std::optional<Allocator::Choice> Allocator::choose(const Replica& replica) {
  const Descriptor& range = replica.descriptor();
  std::pair state{range.generation, host_.zone(range)};
  const auto known = settled_.find(range.range);
  if (known != settled_.end() && known->second == state) return std::nullopt;
  stir();
  auto choice = choose_in(replica, state.second);
  if (!choice) settled_[range.range] = std::move(state);
  return choice;
}

std::optional<Allocator::Choice> Allocator::choose_in(const Replica& replica,
                                                      const Zone& zone) const {
  const Descriptor& range = replica.descriptor();
  const auto size = static_cast<std::int64_t>(range.replicas.size());
  const auto needed = this->needed(range, zone);
  const NodeNumber stray = misplaced(range.replicas, zone);
  const StoreLoad* dead = nullptr;
  const StoreLoad* leaving = nullptr;
  std::int64_t live = 0;
  for (const NodeNumber node : range.replicas) {
    const StoreLoad* load = store_on(range, node);
    if (load != nullptr && load->live && !load->dead) ++live;
    if (load != nullptr && load->dead) dead = load;
    if (load != nullptr && load->leaving) leaving = load;
  }
  const StoreLoad* gone = dead != nullptr ? dead : leaving;
  const char* why = dead != nullptr ? "range under-replicated" : kDecommissioning;
  Choice choice{range, nullptr, nullptr, ""};
  if (size < needed) {
    choice.added = best_target(range, 0, zone);
    choice.reason = "range under-replicated";
  }
  // As in the server's source, no voter is replaced or removed while most voters are not live.
  if (choice.added == nullptr && 2 * live <= size) return std::nullopt;
  if (choice.added == nullptr && gone != nullptr && size <= needed) {
    choice.removed = gone;
    choice.added = best_target(range, gone->node, zone);
    choice.reason = why;
    if (choice.added == nullptr) return std::nullopt;
  }
  const auto lacks = lacking(range, zone);
  if (choice.added == nullptr && (stray != 0 || lacks > 0) && size <= needed) {
    const StoreLoad* target = best_target(range, 0, zone);
    if (stray != 0 || lacking(range, zone, 0, target) < lacks) choice.added = target;
    choice.reason = "rebalance";
  }
  if (size > needed) {
    const StoreLoad* spare = stray != 0 ? store_on(range, stray) : least_needed(range, zone);
    choice.removed = gone != nullptr ? gone : spare;
    const bool leaves = choice.removed == leaving && leaving != nullptr && dead == nullptr;
    choice.reason = leaves ? kDecommissioning : "range over-replicated";
  }
  if (choice.added == nullptr && choice.removed == nullptr) {
    return dead == nullptr ? rebalance(range, zone) : std::nullopt;
  }
  if (choice.removed != nullptr) choice.next.remove(choice.removed->node);
  if (choice.added != nullptr) choice.next.place(choice.added->node, choice.added->store);
  return choice;
}

bool Allocator::replicate(Replica& replica, bool quick_only) {
  const auto choice = choose(replica);
  if (!choice) return false;
  if (has_scanner_ && has_dead_replica(replica.descriptor()) &&
      !queued_.contains(choice->next.range))
    return false;
  const StoreNumber here = replica.descriptor().store_on(host_.self());
  if (choice->next.store_on(host_.self()) == 0) {
    // The removed replica is the leader. The next leader removes it.
    const StoreLoad* taker = lease_taker(replica);
    if (taker != nullptr) give_lease(replica, *taker);
    return taker != nullptr;
  }
  // As recorded: a new cluster replicates quickly; later, one range moves every 1-3 s.
  const bool leaving = choice->reason == kDecommissioning;
  const bool is_move = choice->removed != nullptr && choice->added != nullptr;
  const bool quick = !leaving && (!is_move || (is_hurried_ && choice->adds_diversity));
  if (!quick && quick_only) return false;
  if (!replica.change_replicas(choice->next)) return false;
  // As recorded with five nodes: decommissioning moves about one replica per second.
  const double least = leaving ? 3.0 : 1.0;
  const double spread = leaving ? 3.0 : 2.0;
  if (!quick) {
    const double pause = least + spread * host_.random();
    repair_at_ = host_.now() + host_.timing().of(is_hurried_ ? pause / kHurriedChanges : pause);
  }
  count_change(*choice, here);
  log_change(*choice, here);
  return true;
}

void Allocator::count_change(const Choice& choice, StoreNumber here) {
  settled_.clear();
  if (choice.added != nullptr) {
    ++stores_[choice.added->store].ranges;
    gauges_.add("range.adds", here, choice.removed != nullptr ? 2 : 1);
    gauges_.add("range.snapshots.generated", here);
    gauges_.add("queue.replicate.addreplica", here);
  }
  if (choice.removed != nullptr) {
    --stores_[choice.removed->store].ranges;
    gauges_.add("range.removes", here, choice.added != nullptr ? 2 : 1);
    gauges_.add("queue.replicate.removereplica", here);
  }
  if (choice.reason == "rebalance") gauges_.add("queue.replicate.rebalancereplica", here);
  gauges_.add("queue.replicate.process.success", here);
}

std::int64_t Allocator::staying() const {
  std::set<NodeNumber> nodes;
  for (const auto& [id, load] : stores_) {
    if (!load.leaving) nodes.insert(load.node);
  }
  return std::ssize(nodes);
}

void Allocator::log_change(const Choice& choice, StoreNumber here) {
  if (choice.added != nullptr) {
    log_row(choice, here, "add_voter", *choice.added, choice.reason, choice.added);
  }
  if (choice.removed == nullptr) return;
  log_row(choice, here, "remove_voter", *choice.removed, choice.reason, choice.added);
  if (choice.added != nullptr) {
    log_row(choice, here, "remove_voter", *choice.removed, "abandoned learner replica", nullptr);
  }
}

void Allocator::log_row(const Choice& choice, StoreNumber here, const std::string& event,
                        const StoreLoad& changed, const std::string& reason,
                        const StoreLoad* other) {
  nlohmann::json info = {{"Reason", reason}};
  if (other != nullptr) {
    info["Details"] =
        "{\"Target\":\"s" + std::to_string(other->store) +
        ", diversity:0.67, converges:0, balance:0, rangeCount:" + std::to_string(other->ranges) +
        "\"}";
  }
  info[event == "add_voter" ? "AddReplica" : "RemovedReplica"] = {{"node_id", changed.node},
                                                                  {"store_id", changed.store}};
  const std::int64_t unique = (host_.now() / 1000) * 1024 + host_.self() * 32 +
                              static_cast<std::int64_t>(log_count_++ % 32);
  const nlohmann::json row = {
      {"ts", host_.now() / 1000}, {"range", choice.next.range}, {"store", here},
      {"event", event},           {"info", info.dump()},        {"unique", unique}};
  const auto request =
      write_request(kRangeLogRange, {{"log/" + std::to_string(unique), row.dump(), "*"}});
  host_.call(request, {}, host_.now() + host_.timing().of(30));
}

// The cluster's own traffic reads every range now and then, so leases of a dead node move even
// without clients. Once the node counts as dead, the first live replica takes the lease, because
// only a leaseholder can replace replicas.
void Allocator::scan() {
  auto& replicas = host_.replicas();
  bool trickled = false;
  auto it = replicas.upper_bound(scan_turn_);
  purgatory_.clear();
  for (std::size_t looked = 0; looked < replicas.size(); ++looked, ++it) {
    if (it == replicas.end()) it = replicas.begin();
    Replica& replica = *it->second;
    NodeNumber gone = 0;
    for (const NodeNumber node : replica.descriptor().replicas) {
      const StoreLoad* load = store_on(replica.descriptor(), node);
      if (load != nullptr && load->dead) gone = node;
    }
    if (replica.serves()) {
      const Descriptor& range = replica.descriptor();
      if (gone != 0 && best_target(range, gone, host_.zone(range)) == nullptr) {
        const StoreNumber here = range.store_on(host_.self());
        ++purgatory_[here];
        gauges_.add("queue.replicate.process.failure", here);
      }
      continue;
    }
    // A node that has lost the leadership may still have the lease, and no longer uses it.
    const bool unused = replica.lease().holder == host_.self() && !replica.leads();
    if (!unused && replica.lease_valid(replica.lease())) continue;
    if (gone != 0 || !trickled) {
      replica.touch();
      if (gone == 0) scan_turn_ = it->first;
      trickled = trickled || gone == 0;
    }
  }
}

std::map<StoreNumber, StoreCount> Allocator::count() {
  refresh();
  std::map<StoreNumber, StoreCount> all;
  const bool self_live = host_.live(host_.self());
  for (const auto& [range, replica] : host_.replicas()) {
    StoreCount& found = all[replica->descriptor().store_on(host_.self())];
    ++found.replicas;
    found.bytes += replica->bytes();
    // With leader leases, a leader without support steps down (published of v26.4: none in 22 s).
    const bool has_leader_leases = host_.timing().profile().leader_leases();
    const bool can_lead = !has_leader_leases || replica->has_support();
    if (replica->leads() && can_lead) ++found.leaders;
    if (replica->serves()) {
      ++found.leaseholders;
      ++(replica->lease().epoch == 0 ? found.expiration_leases : found.epoch_leases);
    }
    // Counted by the live leaseholder, otherwise by the first live replica. A node that does not
    // see itself as live counts nothing, so the metric is 0 although ranges are unavailable.
    // The lease is the last one that this replica knows, even if it has expired (calcRangeCounter).
    const auto& replicas = replica->descriptor().replicas;
    std::int64_t live = 0;
    NodeNumber first_live = 0;
    for (const NodeNumber node : replicas) {
      if (!host_.live(node)) continue;
      ++live;
      if (first_live == 0) first_live = node;
    }
    const NodeNumber holder = replica->applied_holder();
    const bool holder_live = replica->descriptor().store_on(holder) != 0 && host_.live(holder);
    if (!self_live || (holder_live ? holder : first_live) != host_.self()) continue;
    ++found.ranges;
    const Zone zone = host_.zone(replica->descriptor());
    // With one or two nodes a range still needs three voters, although it gets no second one.
    const auto needed = std::max(this->needed(replica->descriptor(), zone),
                                 std::min<std::int64_t>(zone.replicas, 3));
    const auto size = static_cast<std::int64_t>(replicas.size());
    if (live * 2 <= size) ++found.unavailable;
    // With leader leases an idle range elects a leader too (#138834). Here it does so on first use.
    const bool is_idle = !replica->leads() && !replica->waiting() && !replica->awaits_snapshot();
    if (has_leader_leases && is_idle && can_lead && live * 2 > size) ++found.leaders;
    if (live < needed) ++found.underreplicated;
    if (size > needed) ++found.overreplicated;
  }
  return all;
}

// The allocator's part for leases: transfers, rebalancing and draining.

const StoreLoad* Allocator::lease_taker(const Replica& replica) const {
  const StoreLoad* to = nullptr;
  for (const NodeNumber node : replica.descriptor().replicas) {
    const StoreLoad* load = store_on(replica.descriptor(), node);
    if (node == host_.self() || load == nullptr || !can_take(*load)) continue;
    if (to == nullptr || load->leases < to->leases) to = load;
  }
  return to;
}

void Allocator::give_lease(Replica& replica, const StoreLoad& target) {
  KvRequest request;
  request.range = replica.descriptor().range;
  request.op = KvOp::transfer;
  request.target = target.node;
  host_.call(request, {}, host_.now() + host_.timing().of(5));
  const StoreNumber here = replica.descriptor().store_on(host_.self());
  ++stores_[target.store].leases;
  if (store(here) != nullptr) --stores_[here].leases;
  gauges_.add("leases.transfers.success", here);
  gauges_.add("range.raftleadertransfers", here);
}

const StoreLoad* Allocator::fullest_own() const {
  const StoreLoad* fullest = nullptr;
  for (const auto& [id, load] : stores_) {
    if (load.node != host_.self()) continue;
    if (fullest == nullptr || load.leases > fullest->leases) fullest = &load;
  }
  return fullest;
}

void Allocator::rebalance_leases() {
  const Time now = host_.now();
  std::int64_t total = 0, live = 0;
  for (const auto& [id, load] : stores_) {
    if (!load.live) continue;
    total += load.leases;
    ++live;
  }
  const StoreLoad* own = fullest_own();
  lease_at_ = now + host_.timing().of(1);
  if (own == nullptr || live < 2) return;
  const double mean = static_cast<double>(total) / static_cast<double>(live);
  const auto held = static_cast<double>(own->leases);
  if (held < mean + std::max(2.0, mean * 0.1)) return;
  // A very uneven cluster is new. Moves quickly, so that the demo is ready soon.
  lease_at_ = now + host_.timing().of(held > 1.5 * mean ? 0.2 : 1.0);
  Replica* pick = nullptr;
  const StoreLoad* to = nullptr;
  for (const auto& [range, replica] : host_.replicas()) {
    if (!replica->serves() || store_on(replica->descriptor(), host_.self()) != own) continue;
    const StoreLoad* taker = lease_taker(*replica);
    if (taker == nullptr || taker->leases >= (to == nullptr ? own->leases - 1 : to->leases))
      continue;
    pick = replica.get();
    to = taker;
  }
  if (pick != nullptr) give_lease(*pick, *to);
}

void Allocator::drain() {
  for (const auto& [range, replica] : host_.replicas()) {
    if (!replica->serves()) continue;
    const StoreLoad* to = lease_taker(*replica);
    if (to != nullptr) give_lease(*replica, *to);
  }
}

bool Allocator::must_give_leases() const {
  const auto is_other = [this](NodeNumber node) {
    return node != host_.self() && host_.live(node);
  };
  return std::ranges::any_of(host_.replicas(), [&](const auto& entry) {
    const Replica& replica = *entry.second;
    return replica.serves() && std::ranges::any_of(replica.descriptor().replicas, is_other);
  });
}

std::int64_t Allocator::leases_held() const {
  return std::ranges::count_if(host_.replicas(),
                               [](const auto& entry) { return entry.second->serves(); });
}

std::int64_t Allocator::leases_held(StoreNumber store) const {
  return std::ranges::count_if(host_.replicas(), [&](const auto& entry) {
    const Replica& replica = *entry.second;
    return replica.serves() && replica.descriptor().store_on(host_.self()) == store;
  });
}

// The allocator's part that ranks stores. As in CockroachDB's allocator_scorer.go, the zone's
// constraints come first, then the diversity of localities, then the number of ranges.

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
  std::tuple<std::int64_t, std::int64_t, std::int64_t> best_rank;
  for (const auto& [id, load] : stores_) {
    const StoreNumber taken = range.store_on(load.node);
    if (!can_take(load) || load.is_full || !host_.in_zone(load.node, zone)) continue;
    if (taken == id || (taken != 0 && load.node != leaves)) continue;
    const std::tuple rank{-lacking(range, zone, leaves, &load), diversity(range, leaves, load),
                          -load.ranges};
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
    std::int64_t there = joins != nullptr && matches(joins->locality, tier) ? 1 : 0;
    for (const NodeNumber node : range.replicas) {
      const StoreLoad* load = store_on(range, node);
      if (node != leaves && load != nullptr && matches(load->locality, tier)) ++there;
    }
    sum += std::max<std::int64_t>(wanted - there, 0);
  }
  return sum;
}

// As replaceConstraintsCheck in the server's allocator_scorer.go.
bool Allocator::serves_shares(const Descriptor& range, const Zone& zone, NodeNumber leaves,
                              const StoreLoad& joins) const {
  std::int64_t constrained = 0;
  bool has_share = false;
  for (const auto& [terms, wanted] : zone.shares) {
    constrained += wanted;
    const Zone one{.shares = {{terms, wanted}}};
    if (lacking(range, one, leaves, &joins) > lacking(range, one)) return false;
    has_share = has_share || matches(joins.locality, terms);
  }
  return has_share || constrained < zone.replicas;
}

const StoreLoad* Allocator::least_needed(const Descriptor& range, const Zone& zone) const {
  const auto rank = [&](const StoreLoad& load) {
    return std::tuple{-lacking(range, zone, load.node), load.node != host_.self(),
                      -diversity(range, load.node, load), load.ranges};
  };
  const StoreLoad* best = nullptr;
  for (const NodeNumber node : range.replicas) {
    const StoreLoad* load = store_on(range, node);
    if (load == nullptr) continue;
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

// The part of the allocator that carries out ALTER TABLE ... SCATTER.

// As documented, the range goes through the replicate queue, and nothing is promised. As in the
// server's source, that queue then rebalances by chance too, and the lease goes to a random voter.
bool Allocator::step_scatter(Replica& replica, bool& has_moved) {
  if (!replica.serves()) return false;
  const Descriptor range = replica.descriptor();
  const bool is_short = std::ssize(range.replicas) < needed(range, host_.zone(range));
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
  const Zone zone = host_.zone(range);
  const bool may_have = range.store_on(to.node) == 0 && can_take(to) && !to.is_full &&
                        host_.in_zone(to.node, zone) && serves_shares(range, zone, from->node, to);
  if (!may_have || from->node == host_.self()) return std::nullopt;
  if (diversity(range, from->node, to) < diversity(range, from->node, *from)) return std::nullopt;
  Choice choice{range, &to, from, "rebalance"};
  choice.next.remove(from->node);
  choice.next.place(to.node, to.store);
  return choice;
}

}  // namespace faultline::sim::cluster
