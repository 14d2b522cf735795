#include "tests/oracle/true_numbers.hpp"

#include <algorithm>
#include <array>
#include <limits>

#include "common/base/text.hpp"
#include "common/cluster/timings.hpp"
#include "simulator/cluster/report.hpp"
#include "tests/oracle/past.hpp"
#include "tests/oracle/truth.hpp"

namespace faultline::oracle {

namespace {

/// Alarms wait for 15 s, good news for 3 s, and a read takes its time.
constexpr milliseconds kCountsFor{20'000};
/// A headline names so many tables or pairs of nodes, and counts the others.
constexpr std::int64_t kNamedInHeadline = 3;
constexpr std::array kGauges{
    std::pair{Quantity::gauge_unavailable, "ranges.unavailable"},
    std::pair{Quantity::gauge_leaders, "replicas.leaders"},
    std::pair{Quantity::underreplicated, "ranges.underreplicated"},
    std::pair{Quantity::gauge_snapshots, "queue.raftsnapshot.pending"},
    std::pair{Quantity::gauge_snapshots, "raft.flows.state_snapshot"},
    std::pair{Quantity::gauge_snapshots, "range.snapshots.recv-in-progress"},
    std::pair{Quantity::gauge_stalled, "raft.flows.state_probe"},
    std::pair{Quantity::gauge_entries, "raftlog.behind"}};

std::set<std::int64_t> from_to(std::int64_t least, std::int64_t most) {
  std::set<std::int64_t> all;
  for (auto value = least; value <= most; ++value) all.insert(all.end(), value);
  return all;
}

bool has_cuts_behind_one_address(const World& world) {
  return world.history().one_address && has_cut(world.history());
}

/// Returns whether cuts may have left the exporter without a live node to look through.
/// docs/LIMITS.md states that it counts no node as up then.
bool may_see_no_live_node(const World& world) {
  return has_cuts_behind_one_address(world) && some_node_runs_without_liveness(world);
}

/// Returns whether the node's liveness record has expired for itself, or for most of the cluster.
/// The two can differ, because the other nodes keep the old record until gossip brings the new one.
bool has_expired(const model::Node& node, const World& world) {
  const auto doubters = std::ranges::count_if(world.hosts(), [&](const auto& host) {
    const auto* other = world.awake(host.first);
    return other != nullptr && other->live_now() && !other->live(node.self());
  });
  return !node.live_now() || 2 * doubters > std::ssize(world.hosts());
}

}  // namespace

void TrueNumbers::look(const Stage& stage) {
  const World& world = stage.world();
  if (!stage.moments().back().blind) watched_ += world.history().step;
  for (const auto& [number, host] : world.hosts()) look_at_host(stage, number, host);
  age_states(world);
  // The snapshot that is being sent is in no queue.
  if (stage.moments().back().lagging || world.learner() != 0) {
    gauges_max_[Quantity::gauge_snapshots][0] = 1;
  }
  if (stage.published().empty() || !stage.published().back().snapshot->verdict.computed.valid)
    lacked_descriptors_at_ = watched_;
  const bool lacks_names =
      !stage.published().empty() &&
      stage.published().back().snapshot->judgement.headline.text.contains("table 10");
  if (std::exchange(lacks_names_, lacks_names) != lacks_names) counted_.clear();
  Voters voters;
  std::set<std::int64_t> replicas;
  for (const auto& [id, range] : world.ranges()) {
    for (const auto node : range.replicas) voters[id].insert(range.store_on(node));
    const bool is_users = id < kFirstProbeRange || id == kUserTables.back().last_range;
    if (range.table_id >= kFirstUserTable && is_users) {
      replicas.insert(std::ssize(range.replicas) + std::ssize(world.non_voters(range)));
    }
  }
  if (placements_.insert(voters).second) counted_.clear();
  if (!world.listed.empty() && placements_.insert(world.listed).second) counted_.clear();
  note(Quantity::replicas_min, *replicas.begin());
  note(Quantity::replicas_max, *replicas.rbegin());
}

void TrueNumbers::look_at_host(const Stage& stage, int number, const World::Host& host) {
  const auto id = stage.world().node_on(number);
  const auto* node = stage.world().awake(number);
  // A node that has just joined did not run before.
  if (id > stage.world().history().hosts && !states_.contains(id)) note_state(id, {});
  if (node != nullptr && !host.isolated) {
    const auto& stores = node->store_ids();
    note_state(id, {stores.begin(), stores.end()});
  }
  if (node == nullptr || host.isolated || has_expired(*node, stage.world()) ||
      stage.moments().back().blind || may_see_no_live_node(stage.world())) {
    note_state(id, {});
  }
  note(Quantity::node_id, id);
  note(Quantity::replicas_on_node,
       std::ranges::count_if(stage.world().ranges(),
                             [&](const auto& range) { return range.second.store_on(id) != 0; }));
  if (host.node) look_at_gauges(stage.world(), number, *host.node);
  // A process may count and report its gauges in the step in which it ends.
  for (const auto& [quantity, name] : kGauges)
    note_gauge(quantity, number, host.last_gauges.sum(name));
}

void TrueNumbers::note_state(model::NodeNumber node, const Stores& stores) {
  if (node != 0 && states_[node].insert_or_assign(stores, watched_).second) counted_.clear();
}

void TrueNumbers::age_states(const World& world) {
  // Behind one address a node is seen to stop only when its record expires, and beside cuts the
  // alarm then takes its whole time.
  const auto counts_for =
      kCountsFor + (has_cuts_behind_one_address(world) ? timings::kRecordHolds : milliseconds{0});
  const auto is_old = [&](const auto& state) { return watched_ - state.second > counts_for; };
  for (auto& [node, states] : states_) {
    const auto is_its_host = [&, id = node](auto& host) { return world.node_on(host.first) == id; };
    if (std::ranges::none_of(world.hosts(), is_its_host)) note_state(node, {});
    if (std::erase_if(states, is_old) > 0) counted_.clear();
  }
}

void TrueNumbers::look_at_gauges(const World& world, int host, const model::Node& node) {
  double replicas = 0;
  for (const auto store : node.store_ids())
    replicas += model::metric_value(node, "replicas", store);
  note(Quantity::replicas_on_node, static_cast<std::int64_t>(replicas));
  for (const auto& [quantity, name] : kGauges) {
    double sum = 0;
    for (const auto store : node.store_ids()) sum += model::metric_value(node, name, store);
    if (world.history().past && quantity == Quantity::gauge_entries)
      sum += static_cast<double>(kNoiseEntriesMax * std::ssize(node.store_ids()));
    note_gauge(quantity, host, sum);
  }
}

void TrueNumbers::note_gauge(Quantity quantity, int host, double value) {
  auto& most = gauges_max_[quantity][host];
  most = std::max(most, static_cast<std::int64_t>(value));
}

void TrueNumbers::count_all() {
  std::vector<std::vector<Stores>> clusters(1);
  for (const auto& [node, states] : states_) {
    for (const auto& others : std::exchange(clusters, {})) {
      for (const auto& [stores, at] : states) {
        clusters.push_back(others);
        if (!stores.empty()) clusters.back().push_back(stores);
      }
    }
  }
  for (const auto& ranges : placements_) {
    for (const auto& up : clusters) count(ranges, up);
  }
}

void TrueNumbers::count(const Voters& ranges, const std::vector<Stores>& up) {
  std::set<model::RangeNumber> lost;
  std::int64_t incomplete = 0;
  std::int64_t lost_copies = 0;
  std::int64_t at_risk = 0;
  std::int64_t spare_least = std::numeric_limits<std::int64_t>::max();
  for (const auto& [id, stores] : ranges) {
    std::vector<std::size_t> voting;
    for (const auto store : stores) {
      const auto node =
          std::ranges::find_if(up, [&](const auto& own) { return own.contains(store); });
      if (node == up.end()) {
        counted_[Quantity::missing_store].insert(store);
      } else {
        voting.push_back(static_cast<std::size_t>(node - up.begin()));
      }
    }
    const std::int64_t spare = std::ssize(voting) - (std::ssize(stores) / 2) - 1;
    spare_least = std::min(spare_least, spare);
    incomplete += voting.size() < stores.size() ? 1 : 0;
    lost_copies += std::ssize(stores) - std::ssize(voting);
    if (spare < 0) lost.insert(id);
    if (spare != 0) continue;
    ++at_risk;
  }
  const auto note_if_lost = [&](const UserTable& table) {
    const bool is_lost = lost.lower_bound(table.first_range) != lost.upper_bound(table.last_range);
    if (is_lost) counted_[Quantity::lost_table_id].insert(table.id);
    return is_lost;
  };
  const auto tables = std::ranges::count_if(kUserTables, note_if_lost);
  // While names are unknown, the probe's table is one like any other.
  const bool has_probe =
      note_if_lost({"ledger", kProbeTable, kFirstProbeRange, kFirstProbeRange + kProbeRanges - 1});
  counted_[Quantity::nodes_up].insert(std::ssize(up));
  counted_[Quantity::without_quorum].insert(std::ssize(lost));
  counted_[Quantity::lost_copies].insert(lost_copies);
  for (const auto count : {tables, tables + (has_probe && lacks_names_ ? 1 : 0)}) {
    counted_[Quantity::tables_lost].insert(count);
    counted_[Quantity::tables_lost_unnamed].insert(count - kNamedInHeadline);
  }
  // Beside a lost range of the probe alone, a headline still counts the missing replicas.
  if (lost.empty() || (tables == 0 && *lost.begin() >= kFirstProbeRange))
    counted_[Quantity::underreplicated].insert(incomplete);
  if (!lost.empty()) return;
  counted_[Quantity::at_risk].insert(at_risk);
  counted_[Quantity::nodes_to_spare].insert(spare_least);
}

std::set<std::int64_t> TrueNumbers::values_of(Quantity quantity, std::int64_t said,
                                              const Stage& stage) {
  if (counted_.empty()) count_all();
  const History& history = stage.world().history();
  const auto most = [&](Quantity other) { return *counted_[other].rbegin(); };
  const auto up_least = *counted_[Quantity::nodes_up].begin();
  const auto answering_least = history.one_address ? 0 : up_least;
  const auto ids_max = seen_[Quantity::node_id].rbegin()->first;
  auto values = counted_[quantity];
  for (const auto& [value, at] : seen_[quantity]) values.insert(value);
  std::int64_t reported = 0;
  for (const auto& [host, gauge] : gauges_max_[quantity]) reported += gauge;
  // Each node's gauge is read at another time, so any sum up to that of their peaks can occur.
  if (said > 0 && said <= reported) return {said};
  switch (quantity) {
    case Quantity::node_id:
      if (history.past) values.insert(kFormerNode);
      return values;
    // A node that was replaced is a member until it is decommissioned, or is known to hold nothing.
    case Quantity::nodes: {
      const bool may_count = history.past && watched_ - lacked_descriptors_at_ <= kCountsFor;
      return from_to(history.hosts, ids_max + (may_count ? 1 : 0));
    }
    case Quantity::zones: return {std::min(history.hosts, history.zones)};
    case Quantity::delay: return {kMildDelay.count()};
    case Quantity::tables: return {std::ssize(kUserTables)};
    case Quantity::gauge_interval: return {10};
    case Quantity::descriptors_age_max: return {300};
    // Cuts can take a quorum that the count by nodes does not see.
    case Quantity::suspected: {
      const bool was_lost = std::ranges::any_of(stage.moments(), [&](const Moment& moment) {
        return moment.probe_without_quorum > 0 && stage.now() - moment.at <= kCountsFor;
      });
      return {was_lost || most(Quantity::without_quorum) > 0 ? 1 : 0};
    }
    case Quantity::ranges_counted:
    case Quantity::may_stall: return from_to(1, std::ssize(stage.world().ranges()));
    case Quantity::step: return {1};
    // The descriptors can also name non-voters, which the simulated nodes do not hold.
    case Quantity::lost_copies: {
      auto copies = most(quantity);
      for (const auto& [id, range] : stage.world().ranges())
        copies += std::ssize(stage.world().non_voters(range));
      return from_to(1, copies);
    }
    case Quantity::writes: return from_to(1, std::ssize(stage.table().writes()));
    case Quantity::gauge_leaders:
    case Quantity::no_writes_lost: return {0};
    case Quantity::nodes_up_least:
      return from_to(0, *values_of(Quantity::nodes_up, said, stage).rbegin());
    // Every node of a side with at most half of the cluster is called isolated.
    case Quantity::nodes_isolated:
      return from_to(1, history.hosts - (2 * up_least > history.hosts ? up_least : 0));
    case Quantity::nodes_in_doubt: return from_to(1, ids_max);
    case Quantity::nodes_answering: return from_to(answering_least, history.hosts);
    case Quantity::nodes_silent: return from_to(1, ids_max - answering_least);
    case Quantity::without_quorum_least: return from_to(1, most(Quantity::without_quorum));
    case Quantity::tables_lost_least: return from_to(1, most(Quantity::tables_lost));
    case Quantity::pairs_unnamed: {
      const auto cuts = std::ranges::count(history.happenings, Mishap::cut, &Happening::what);
      const auto of_lost_nodes = (history.hosts - up_least) * (history.hosts - 1);
      return from_to(1, cuts + of_lost_nodes - kNamedInHeadline);
    }
    // The probe finds them one range at a time. A write that a read has found is confirmed, too.
    case Quantity::writes_lost:
      return from_to(1, std::ranges::count_if(stage.table().writes(), [](const auto& write) {
                       return write.deleted &&
                              (write.acknowledged_at != 0 || write.looked_for_at != 0);
                     }));
    default: return values;
  }
}

}  // namespace faultline::oracle
