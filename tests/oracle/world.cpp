#include "tests/oracle/world.hpp"

#include <algorithm>
#include <iterator>

#include "simulator/cluster/layout.hpp"

namespace faultline::oracle {

namespace {

/// Far from the ids of nodes, so that neither can be taken for the other.
model::StoreNumber first_store_id(int host, int which) { return 10 * (which + 1) + host; }

model::Descriptor table_range(model::RangeNumber range, std::int64_t table,
                              const std::string& from) {
  model::Descriptor descriptor;
  descriptor.range = range;
  descriptor.start_pretty = "/Table/" + std::to_string(table) + from;
  descriptor.table_id = table;
  return descriptor;
}

/// In the order of their keys, without replicas.
std::vector<model::Descriptor> few_ranges() {
  constexpr std::array kUsed{
      model::kMetaRange,       model::kLivenessRange,     model::kStatusRange,
      model::kTimeSeriesRange, model::kSystemConfigRange, model::kEventLogRange,
      model::kRangeLogRange,   model::kJobsRange,         model::kSqlLivenessRange};
  auto all = model::system_ranges();
  std::erase_if(all, [&](const auto& each) { return std::ranges::count(kUsed, each.range) == 0; });
  for (auto& each : all) each.remove(1);
  for (std::int64_t i = 0; i < kFirstProbeRange - model::kFirstUserRange; ++i) {
    const auto from = i == 1 ? std::string{"/1/\""} + kValueInKey + "\"" : "";
    all.push_back(table_range(model::kFirstUserRange + i, kFirstUserTable + i, from));
  }
  for (int i = 0; i < kProbeRanges; ++i) {
    const auto from = i == 0 ? "" : std::string{"/1/\""} + "048c"[i] + "\"";
    all.push_back(table_range(kFirstProbeRange + i, kProbeTable, from));
  }
  return all;
}

}  // namespace

World::World(const History& history) : history_(history) {
  found();
  if (const auto takes = history.snapshot_takes.count() / 1000; takes > 0) {
    awake(1)->hear("setting/crdbsim.snapshot.duration.seconds", std::to_string(takes));
    awake(1)->hear("setting/crdbsim.load.entries_per_second",
                   std::to_string(history.entries_per_second));
    awake(1)->hear("setting/crdbsim.load.follower_delay.seconds",
                   std::to_string(static_cast<double>(history.follower_delay.count()) / 1000));
  }
  if (history.dead_after != History{}.dead_after) {
    awake(1)->hear("setting/server.time_until_store_dead.seconds",
                   std::to_string(history.dead_after.count()));
  }
  if (history.wants_more) {
    awake(1)->hear(model::row_key("zone", model::kFirstUserRange + 1),
                   model::encode_zone({5, {"zone=elsewhere"}}));
  }
  // Gauges are counted at the start, when no node is live yet, and then every ten seconds.
  for (int i = 0; i < 4; ++i) advance(milliseconds{250});
  for (int i = 0; i < 11; ++i) advance(milliseconds{1000});
}

void World::found() {
  Dice dice{~history_.seed};
  const auto cluster_id = "0a1a69d2-96ce-4da1-b6e5-faf5b2c3f0a" + std::to_string(++clusters_);
  ranges_.clear();
  model::Rows meta;
  for (auto& range : few_ranges()) {
    if (history_.has_five_replicas) range.factor = 5;
    if (history_.hosts == 1) range.factor = 1;  // As after start-single-node.
    const int only_host = range.range == kLoneRange ? history_.only_replica_on : 0;
    if (only_host != 0) range.factor = 1;
    const auto voters = model::needed_voters(range.factor, history_.hosts);
    for (const int host : dice.order(history_.hosts)) {
      if (std::ssize(range.replicas) == voters) break;
      if (!may_begin_on(range, host, voters) || (only_host != 0 && host != only_host)) continue;
      range.place(host, first_store_id(host, dice.between(0, history_.stores - 1)));
    }
    meta[model::row_key("meta2", range.range)] = model::encode_descriptor(range);
    ranges_[range.range] = range;
  }
  for (int host = 1; host <= history_.hosts; ++host) {
    for (int which = 0; which < history_.stores; ++which) {
      auto& saved = stores_[{host, which}].saved;
      saved = {host, first_store_id(host, which), cluster_id, {}, {}};
      for (const auto& [id, range] : ranges_) {
        if (range.store_on(host) != saved.store) continue;
        auto& state = saved.copies[id].state;
        state.descriptor = range;
        // The leases of the first two ranges end by time, the others with an epoch.
        state.lease = {range.replicas.front(), id <= 2 ? 0 : 1, now_ + 3 * model::kSecond, 1};
        if (id == model::kMetaRange) state.rows = meta;
        if (id != model::kStatusRange) continue;
        state.rows["generator/node"] = std::to_string(history_.hosts);
        state.rows["generator/store"] = "30";
      }
    }
    start(host);
    for (auto& [id, replica] : awake(host)->replicas()) {
      if (replica->lease().holder == host) replica->touch();
    }
  }
}

bool World::may_begin_on(const model::Descriptor& range, int host, std::int64_t voters) const {
  const auto& apart = history_.apart_hosts;
  if (apart.empty()) return true;
  if (history_.zones == 3 && 3 * voters_in_zone_of(range, host) >= voters) return false;
  const auto other = host == apart[0] ? apart[1] : apart[0];
  const bool meets = std::ranges::count(apart, host) > 0 && range.store_on(other) != 0;
  return !meets || voters > 3;
}

std::int64_t World::voters_in_zone_of(const model::Descriptor& range, int host) const {
  return std::ranges::count_if(
      range.replicas, [&](model::NodeNumber node) { return (node - host) % history_.zones == 0; });
}

void World::move_some_replicas(Dice& dice) {
  const int to = dice.one_in(2) ? history_.apart_hosts.front() : dice.between(1, history_.hosts);
  for (const auto& [number, host] : hosts_) {
    if (awake(number) == nullptr || awake(to) == nullptr || !host.node->live(to)) continue;
    for (auto& [id, replica] : host.node->replicas()) {
      auto next = replica->descriptor();
      const int from = dice.between(1, history_.hosts);
      if (from == number || awake(from) == nullptr || next.store_on(from) == 0 ||
          next.store_on(to) != 0)
        continue;
      next.remove(from);
      if (voters_in_zone_of(next, to) > voters_in_zone_of(next, from)) continue;
      next.place(to, first_store_id(to, 0));
      if (replica->change_replicas(next)) ++moves_;
    }
  }
}

void World::advance(milliseconds step) {
  now_ += step.count() * model::kMillisecond;
  for (auto& [number, host] : hosts_) {
    if (host.node && !host.paused) host.node->step(now_);
  }
  deliver();
  follow_descriptors();
}

void World::send_from(model::Node& node) {
  // A node takes its messages to itself after any other. This one is about no range.
  node.receive(node.config().address, model::TakeLease{}, now_);
  deliver();
}

void World::deliver() {
  // What is left after so many rounds arrives with the next call.
  for (int round = 0; round < 16; ++round) {
    bool any = false;
    for (auto& [from, host] : hosts_) {
      if (!host.node || host.paused) continue;
      for (auto& [sender, message] : std::exchange(inboxes_[from], {})) {
        host.node->receive(sql_address(sender), message, now_);
      }
      for (auto& out : host.node->take_outbox()) {
        const auto to = hosts_.find(host_at(out.address));
        if (to == hosts_.end() || !to->second.node || to->second.isolated || host.isolated)
          continue;
        if (host.cut_from.contains(to->first)) continue;
        inboxes_[to->first].emplace_back(from, std::move(out.message));
        any = true;
      }
    }
    if (!any) return;
  }
}

void World::follow_descriptors() {
  for (auto& [id, known] : ranges_) {
    std::vector<std::pair<model::NodeNumber, const model::Descriptor*>> newer;
    for (const auto& [number, host] : hosts_) {
      const auto* replica = host.node ? host.node->replica(id) : nullptr;
      if (replica == nullptr || replica->descriptor().generation <= known.generation) continue;
      newer.emplace_back(host.node->self(), &replica->descriptor());
    }
    for (const auto& candidate : newer) {
      const auto& next = *candidate.second;
      const auto accepted = std::ranges::count_if(newer, [&](const auto& copy) {
        return next.store_on(copy.first) != 0 && copy.second->generation >= next.generation;
      });
      if (2 * accepted > std::ssize(next.replicas) && next.generation > known.generation) {
        known = next;
      }
    }
  }
}

void World::start(int host, bool without_store) {
  auto& here = hosts_[host];
  if (here.node) return;
  model::NodeConfig config;
  config.address = config.sql_address = sql_address(host);
  config.http_address = http_address(host);
  config.locality = "zone=z" + std::to_string(((host - 1) % history_.zones) + 1);
  if (const auto& all = history_.localities; !all.empty())
    config.locality = all[static_cast<std::size_t>(host - 1) % all.size()];
  for (int other = 1; other <= history_.hosts; ++other) config.join.push_back(sql_address(other));
  config.profile = &model::profile(here.is_upgraded ? model::Release::v25_4 : history_.release);
  config.seed = history_.seed * 1000 + static_cast<std::uint64_t>(++here.starts * 10 + host);
  std::vector<model::Disk> disks;
  for (int which = 0; which < history_.stores - (without_store ? 1 : 0); ++which) {
    auto& store = stores_[{host, which}];
    disks.push_back({&store, store.saved, {}});
    store.saved.copies.clear();
  }
  here.node = std::make_unique<model::Node>(config, std::move(disks), now_);
  connect(host);
}

void World::connect(int host) {
  auto& here = hosts_.at(host);
  for (auto& [other, there] : hosts_) {
    if (other == host || !here.node || !there.node) continue;
    for (const auto state : {model::LinkState::refused, model::LinkState::up}) {
      here.node->link_changed(sql_address(other), state, now_);
      there.node->link_changed(sql_address(host), state, now_);
    }
  }
}

void World::kill(int host) {
  auto& here = hosts_[host];
  here.is_loading = false;
  if (!here.node) return;
  for (const auto& [id, replica] : here.node->replicas()) {
    for (int which = 0; which < history_.stores; ++which) {
      auto& saved = stores_.at({host, which}).saved;
      if (saved.store == here.node->store_of(id)) saved.copies[id] = replica->copy();
    }
  }
  here.last_gauges = here.node->gauges();
  here.node.reset();
  here.paused = false;
  inboxes_[host].clear();
  for (auto& [other, there] : hosts_) {
    if (there.node) there.node->link_changed(sql_address(host), model::LinkState::refused, now_);
  }
}

void World::isolate(int host, bool isolated) {
  hosts_.at(host).isolated = isolated;
  if (!isolated) connect(host);
}

void World::cut(int host, int peer, bool one_way) {
  hosts_.at(host).cut_from[peer] = now_;
  if (!one_way) hosts_.at(peer).cut_from[host] = now_;
}

void World::mend(int host, int peer) {
  hosts_.at(host).cut_from.erase(peer);
  hosts_.at(peer).cut_from.erase(host);
  connect(host);
}

void World::set_membership(model::NodeNumber node, const std::string& membership) {
  for (auto& [number, host] : hosts_) {
    if (!host.node || host.paused || host.isolated || host.node->self() == node) continue;
    // A node that has just joined may not have heard of a dead one.
    if (!host.node->liveness(node)) continue;
    // The first try fails if the node has renewed its record since gossip told of it.
    for (int tries = 0; tries < 2; ++tries) {
      host.node->change_membership(node, membership);
      send_from(*host.node);
    }
    return;
  }
}

void World::drop_constraints() {
  for (const auto& [number, host] : hosts_) {
    if (auto* node = awake(number))
      node->hear(model::row_key("zone", model::kFirstUserRange + 1), model::encode_zone({3, {}}));
  }
}

std::set<model::NodeNumber> World::nodes_that_are(const std::string& membership) const {
  std::set<model::NodeNumber> found;
  for (const auto& [number, host] : hosts_) {
    if (awake(number) == nullptr || !host.node->live_now()) continue;
    for (const auto& [id, record] : host.node->livenesses()) {
      if (record.membership == membership) found.insert(id);
    }
    break;
  }
  return found;
}

void World::erase(int host) {
  for (int which = 0; which < history_.stores; ++which) stores_.at({host, which}).saved = {};
}

void World::swap_disk(int host) {
  for (int which = 0; which < history_.stores; ++which)
    std::swap(stores_.at({host, which}).saved, unmounted_[{host, which}]);
}

void World::move_stores(int host, int other) {
  kill(host);
  kill(other);
  for (int which = 0; which < history_.stores; ++which)
    std::swap(stores_[{host, which}].saved, stores_[{other, which}].saved);
}

model::NodeNumber World::unmounted_node(int host) const {
  return unmounted_.contains({host, 0}) ? unmounted_.at({host, 0}).node : 0;
}

void World::wipe() {
  for (const auto& [host, unused] : hosts_) kill(host);
  found();
}

model::Node* World::awake(int host) const {
  const auto& here = hosts_.at(host);
  return here.paused ? nullptr : here.node.get();
}

model::NodeNumber World::node_on(int host) const { return stores_.at({host, 0}).saved.node; }

std::vector<model::StoreNumber> World::non_voters(const model::Descriptor& range) const {
  std::vector<model::StoreNumber> found;
  if (!history_.non_voters || range.table_id < kFirstUserTable) return found;
  for (int host = 1; host <= history_.hosts; ++host) {
    const auto& saved = stores_.at({host, 0}).saved;
    if (non_voters_leave && !nodes_that_are("active").contains(host)) continue;
    if (saved.node == host && range.store_on(host) == 0) found.push_back(saved.store);
  }
  return found;
}

model::StoreNumber World::learner() const {
  if (!history_.rebalances) return 0;
  for (const auto& [number, host] : hosts_) {
    // The allocator chooses no node that is down, or has been lately.
    const bool is_troubled = std::ranges::count(history_.happenings, number, &Happening::host) > 0;
    if (!is_troubled && ranges_.at(model::kFirstUserRange).store_on(number) == 0)
      return first_store_id(number, 0);
  }
  return 0;
}

std::string World::sql_address(int host) { return "host" + std::to_string(host) + ":26257"; }
std::string World::http_address(int host) { return "host" + std::to_string(host) + ":8080"; }
int World::host_at(const std::string& address) {
  return address.starts_with("host") ? std::stoi(address.substr(4)) : 0;
}

void World::Store::save_identity(model::NodeNumber node, model::StoreNumber store,
                                 const std::string& cluster_id) {
  saved.node = node;
  saved.store = store;
  saved.cluster_id = cluster_id;
}

}  // namespace faultline::oracle
