#include "exporter/observe/basis/impact_basis.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/node_status.hpp"
#include "common/cluster/timings.hpp"
#include "exporter/observe/nodes/liveness.hpp"
#include "exporter/sql/keys.hpp"

namespace faultline::observe {

namespace {

void add_absences(std::vector<Absence>& all, const NodeView& node, const Readings& readings) {
  if (!is_member(node)) return;
  const auto* chaos = last_good(readings.containers);
  if (node.liveness.state == Liveness::draining) all.push_back({node.id, ReasonCode::draining});
  if (is_being_decommissioned(node, readings))
    all.push_back({node.id, ReasonCode::decommissioning});
  if (chaos == nullptr) return;
  for (const auto& fault : chaos->faults) {
    if (is_open(fault.state) && is_on(fault, node))
      all.push_back({node.id, ReasonCode::fault_open});
  }
}

ReadingTimes looks_of(const Readings& readings, bool is_whole) {
  // If gossip is read this fast, a node that accepts connections and does not answer is hanging.
  constexpr milliseconds kShortWay{400};
  // Questions have a large cluster scanned for a third of the time at most.
  constexpr milliseconds kScanServesFor{120'000};
  ReadingTimes looks;
  if (readings.gossip) looks.gossip = SteadyTime{};
  for (const auto* gossip : {&readings.gossip, &readings.second_gossip}) {
    if (!*gossip) continue;
    const auto& health = (*gossip)->health;
    looks.gossip = std::max(looks.gossip, health.began);
    looks.is_refused = looks.is_refused || is_final_refusal(health);
    if (!readings.process || !health.ok || time_taken(health) >= kShortWay) continue;
    looks.hangs = readings.process->health.began + time_taken(readings.process->health);
  }
  if (readings.process) looks.processes = readings.process->health.began;
  if (const auto* part = last_good(readings.process)) {
    looks.nothing_listens = part->probes.size() == 1 && part->probes.front().refused;
  }
  if (readings.containers) looks.chaosd = readings.containers->health;
  const auto& metrics = readings.metrics;
  looks.pages_missing = metrics && metrics->health.ok && metrics->part->in_turns;
  looks.zones_error = words_of({FactCode::zones_off});
  if (const auto& zones = readings.zones) {
    const auto& health = zones->health;
    looks.zones_error = zones->reads > 0 ? health.error : "";
    if (!is_final_refusal(health))
      looks.zones = health.began + (health.ok ? zones->part->serves_for : milliseconds{0});
  }
  const auto& placement = readings.placement;
  looks.ranges_refused = !placement || is_final_refusal(placement->health);
  // The first node that was asked may be cut off. Trying again costs only a read of gossip.
  looks.ranges_stale = !looks.ranges_refused && !placement->part && !placement->health.off.empty();
  if (!placement || !placement->part) return looks;
  looks.ranges_fail = !placement->health.ok;
  looks.ranges_if_needed =
      placement->health.began + kScanServesFor +
      (looks.ranges_fail ? milliseconds{0} : 3 * time_taken(placement->health));
  if (placement->part->groups.ranges() >= sources::PlacementSource::kManyRanges) return looks;
  if (placement->health.ok && placement->health.off.empty()) {
    // Questions cost the cluster a twentieth of one session at most.
    const auto took = time_taken(placement->health);
    looks.ranges =
        placement->health.began + took + 20 * std::min(took, placement->part->previous_took);
    looks.are_replicas_missing = !is_whole;
  } else {
    looks.ranges_stale = !is_whole;
  }
  return looks;
}

}  // namespace

ImpactBasis basis_of(std::vector<NodeRecord> records, const GaugeTimes& gauges, const Nodes& nodes,
                     const QuorumView& quorum, const Readings& readings, ObserverTime now) {
  ImpactBasis basis;
  basis.nodes = std::move(records);
  basis.gauges = gauges;
  basis.machine = readings.machine;
  basis.cluster_clock = clock_offset(readings);
  basis.made_at = readings.machine.time_at(now);
  basis.anything_read = nodes.counts.anything_read;
  basis.liveness_known = nodes.counts.confirmed;
  basis.placement_on = readings.placement.has_value();
  if (readings.placement && readings.placement->part) {
    basis.placement = readings.placement->part;
    basis.placement_read_at = readings.placement->health.read_at;
  }
  if (readings.zones) basis.zones = readings.zones->part;
  basis.placement_age_max = placement_age_max(readings);
  if (quorum.why_no_ranges.code == FactCode::replicas_removed)
    basis.placement_outdated = quorum.why_no_ranges;
  if (quorum.ranges && !quorum.kept.leaving.empty())
    basis.placement_outdated = {FactCode::nodes_departed, quorum.kept.leaving};
  basis.lost_early = quorum.is_early;
  basis.not_serving = quorum.not_serving;
  basis.stores = quorum.owners;
  basis.missing_stores = quorum.missing_stores;
  if (const auto& silent = nodes.counts.silent_addresses;
      !silent.empty() && nodes.counts.answering > 0)
    basis.network.push_back({ProblemCode::addresses_silent, {}, listed(silent)});
  basis.underreplicated = quorum.underreplicated.value_or(0);
  const bool lacks_a_store = std::ranges::any_of(nodes.views, [&](const NodeView& node) {
    return lacks_store(node.id, basis.placement.get(), quorum.owners);
  });
  basis.looks = looks_of(
      readings, basis.underreplicated == 0 && !lacks_a_store && !quorum.kept.descriptors.expired);
  for (const auto& node : nodes.views) {
    add_absences(basis.absences, node, readings);
    const bool answers = node.process.state == ProcessState::reachable;
    const bool is_unread = !node.replication.read_at || (node.http_address && !node.process.ready);
    if (readings.metrics && answers && is_unread) basis.looks.pages_missing = true;
  }
  if (basis.placement == nullptr) return basis;
  const auto began = read_began(readings.placement);
  // A node may have got replicas until it went down, which earlier descriptors do not show.
  const bool predate_a_loss =
      basis.cluster_clock && began && std::ranges::any_of(nodes.views, [&](auto& node) {
        return is_member(node) && !may_be_up(node) &&
               node.liveness.expires_at > basis.cluster_clock->time_at(*began);
      });
  // Replicas move to a node that returns, so once it has had time for that, descriptors from before
  // serve no later question.
  const auto settled_at = gauges.returned_at + (timings::kGaugesCountedEvery / 2);
  const bool predate_a_return = began && *began < settled_at && now >= settled_at;
  if (predate_a_loss) basis.looks.ranges_if_needed = SteadyTime::min();
  if (basis.looks.ranges != SteadyTime::max() && (predate_a_loss || predate_a_return))
    basis.looks.ranges = readings.placement->health.began;
  return basis;
}

bool ImpactBasis::awaits_gauges() const {
  return gauges.link_may_break || std::ranges::any_of(nodes, [](const NodeRecord& node) {
           return node.may_be_up() &&
                  (!node.links.allows_yes() || node.caught_up.state == YesNo::cannot_tell ||
                   node.writes.state == YesNo::cannot_tell);
         });
}

std::optional<Fact> doubt_of_all(const ImpactBasis& basis, WallTime now) {
  using enum FactCode;
  if (!basis.placement_on) return Fact{placement_off};
  if (basis.placement == nullptr) return Fact{placement_unread};
  if (!basis.liveness_known) return Fact{status_unknown};
  if (!Seating{basis.placement->groups, basis.stores}.is_known()) return Fact{stores_unknown};
  if (!basis.placement_read_at ||
      basis.age_of(basis.placement_read_at, now) > basis.placement_age_max)
    return Fact{.code = placement_old, .time = basis.placement_age_max};
  return basis.placement_outdated;
}

std::set<NodeId> up_nodes(const ImpactBasis& basis) {
  auto up = possible_nodes(basis.nodes);
  for (const auto id : basis.not_serving) up.erase(id);
  return up;
}

std::string system_range(const std::string& name) {
  const auto begins = [&](const char* text) { return name.starts_with(text); };
  if (begins("/Min") || begins("/Meta")) return "meta";
  if (name == "/System/NodeLiveness") return "liveness";
  if (begins("/System/tsd")) return "timeseries";
  if (begins("/System")) return "system";
  if (begins("/NamespaceTable") || begins("/Table/SystemConfigSpan")) return "system_tables";
  const auto key = sources::key_prefix(name);
  return !key.tenant && key.table && *key.table <= sources::kSystemTableMax ? "system_tables" : "";
}

std::set<std::string> system_ranges_in(const sources::VoterGroups& groups,
                                       const std::function<bool(std::size_t)>& matches) {
  std::set<std::string> kinds;
  for (const auto& range : groups.named()) {
    if (matches(range.group)) kinds.insert(system_range(range));
  }
  kinds.erase("");
  return kinds;
}

Contents count_contents(const sources::PlacementPart& placement) {
  Contents contents;
  const auto tables = placement.users_tables();
  std::set<std::string> databases;
  bool all_named = placement.names_known >= sources::NamesKnown::of_users;
  for (const auto& table : tables) {
    all_named = all_named && placement.names->contains(table.id);
    databases.insert(placement.database_of(table.id));
    for (const auto index : table.groups()) {
      const auto group = placement.groups[index];
      // A range that is moving has an extra replica for a moment.
      if (group.moving) continue;
      const std::int64_t replicas = std::ssize(group.replicas());
      contents.replicas_min = std::min(contents.replicas_min.value_or(replicas), replicas);
      contents.replicas_max = std::max(contents.replicas_max.value_or(replicas), replicas);
    }
  }
  if (!all_named) return contents;
  contents.tables = std::ssize(tables);
  contents.databases = std::ssize(databases);
  if (databases.size() == 1) contents.database = *databases.begin();
  return contents;
}

}  // namespace faultline::observe
