#include "exporter/observe/impact_basis.hpp"

#include <algorithm>
#include <set>
#include <string>

#include "common/cluster/identity.hpp"
#include "common/cluster/timings.hpp"
#include "exporter/observe/opinions.hpp"
#include "exporter/observe/verdict.hpp"
#include "exporter/sql/keys.hpp"
#include "judge/node_status.hpp"

namespace faultline::observe {

namespace {

/// Returns whether the read will keep failing until the user changes something.
bool is_final_refusal(const poll::ReadHealth& health) {
  return !health.ok &&
         (health.code == ErrorCode::unauthorized || health.code == ErrorCode::forbidden ||
          health.code == ErrorCode::too_large || health.cause == ErrorCause::virtual_cluster);
}

/// Returns whether a newer node has taken this node's address, so answers from it prove nothing.
bool has_lost_address(const NodeView& node, const Nodes& nodes) {
  const auto advertised = [](const NodeView& one) {
    return AddressClaim{one.id, one.address, one.started_at};
  };
  const auto dialled = [](const NodeView& one) {
    return AddressClaim{one.id, one.sql_dial_address ? *one.sql_dial_address : one.sql_address,
                        one.started_at};
  };
  return std::ranges::any_of(nodes.views, [&](const NodeView& other) {
    return has_replaced(advertised(other), advertised(node)) ||
           has_replaced(dialled(other), dialled(node));
  });
}

bool lists_stores(NodeId node, const sources::PlacementPart* placement) {
  return placement != nullptr && std::ranges::any_of(placement->stores, [&](const auto& one) {
           return one.second == node;
         });
}

/// Returns whether the node's status, which is read with the descriptors, lacks a store that has
/// voters. The node's metrics page may be older than its last start, or out of reach.
bool lacks_store(NodeId node, const sources::PlacementPart* placement, const StoreOwners& owners) {
  return lists_stores(node, placement) && std::ranges::any_of(owners, [&](const auto& store) {
           return store.second == node && !placement->stores.contains(store.first) &&
                  placement->groups.replicas_on(store.first).voters > 0;
         });
}

/// Returns whether the node may have just restarted, possibly without one of its stores. Its
/// metrics page shows that, and so does its status once that has been written and read again.
bool may_have_just_restarted(NodeId node, const Contact& contact, const NodeHistory& history,
                             const Readings& readings) {
  const auto& seen_at = history.restart_suspected_at;
  const auto* status = last_good(readings.kv_status);
  const auto status_shows_after =
      timings::kStatusWrittenEvery +
      std::max(sources::StatusTables::kReadEvery,
               status != nullptr ? status->read_every : milliseconds{0});
  if (!seen_at || contact.alive_at > *seen_at + status_shows_after) return false;
  const auto& metrics = readings.metrics;
  return !metrics || metrics->health.began <= *seen_at || metrics->part->in_turns ||
         std::ranges::none_of(metrics->part->pages, [&](const sources::NodeMetrics& page) {
           return page.vars && page.vars->node_id == node;
         });
}

Footing footing_of(const NodeView& node, const NodeHistory& history, const Nodes& nodes,
                   const Opinions& opinions, const Readings& readings) {
  const auto* placement = last_good(readings.placement);
  const bool up = (opinions.on_hold ? may_be_up : is_up)(node) || opinions.moved.contains(node.id);
  // A store that is known to be lost has no owner any more.
  const auto may_miss = [&](const auto& lost) {
    return node_of(lost.first, opinions.owners) == node.id;
  };
  const bool is_sound =
      is_up(node) && node.process.ready != false && !has_lost_address(node, nodes) &&
      !may_have_just_restarted(node.id, nodes.kept.contacts.at(node.id), history, readings) &&
      !lacks_store(node.id, placement, opinions.owners) &&
      std::ranges::none_of(opinions.kept.lost_stores, may_miss);
  const bool in_doubt = !is_sound && may_be_up(node) && (up || !is_lost(node.liveness));
  return {node.id,  is_member(node),
          up,       node.leader_ranges,
          in_doubt, nodes.kept.contacts.at(node.id).alive_at};
}

void add_absences(std::vector<Absence>& all, const NodeView& node, const Readings& readings) {
  if (!is_member(node)) return;
  const auto* chaos = last_good(readings.containers);
  const auto state = node.liveness.state;
  if (state == Liveness::draining) all.push_back({node.id, ReasonCode::draining});
  if (is_being_decommissioned(node, readings))
    all.push_back({node.id, ReasonCode::decommissioning});
  if (chaos == nullptr) return;
  for (const auto& fault : chaos->faults) {
    if (!is_open(fault.state) || !judge::is_on(fault, node)) continue;
    all.push_back({node.id, ReasonCode::fault_open, fault.kind, fault.expires_at});
  }
}

ReadingTimes looks_of(const Readings& readings, bool is_whole) {
  // If gossip is read this fast, a node that accepts connections and does not answer is hanging.
  constexpr milliseconds kShortWay{400};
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
  if (const auto& chaosd = readings.containers; chaosd && chaosd->reads > 0 && !chaosd->health.ok) {
    looks.chaosd_error = chaosd->health.error;
    looks.chaosd_answers = chaosd->health.code == ErrorCode::upstream;
  }
  looks.has_chaosd = readings.containers.has_value();
  if (looks.has_chaosd) looks.chaosd_read_at = readings.containers->health.read_at;
  const auto& metrics = readings.metrics;
  looks.pages_missing = metrics && metrics->health.ok && metrics->part->in_turns;
  const auto& placement = readings.placement;
  looks.ranges_refused = !placement || is_final_refusal(placement->health);
  // The first node that was asked may be cut off. Trying again costs only a read of gossip.
  looks.ranges_stale = !looks.ranges_refused && !placement->part && !placement->health.off.empty();
  if (!placement || !placement->part ||
      placement->part->groups.ranges() >= sources::PlacementSource::kManyRanges) {
    return looks;
  }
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

ImpactBasis basis_of(const Nodes& nodes, const NodeHistories& histories, const Links& links,
                     const Opinions& opinions, const Readings& readings) {
  ImpactBasis basis;
  basis.anything_read = nodes.counts.anything_read;
  basis.liveness_known = nodes.counts.confirmed;
  basis.placement_on = readings.placement.has_value();
  if (readings.placement && readings.placement->part) {
    basis.placement = readings.placement->part;
    basis.placement_read_at = readings.placement->health.read_at;
  }
  basis.placement_age_max = placement_age_max(readings);
  basis.departed = opinions.departed;
  basis.lost_early = opinions.lost_early > 0;
  basis.stores = opinions.owners;
  basis.verdict = judge(nodes.counts, opinions, "", "", nullptr, {});
  basis.underreplicated = opinions.underreplicated.value_or(0);
  const bool lacks_a_store = std::ranges::any_of(nodes.views, [&](const NodeView& node) {
    return lacks_store(node.id, basis.placement.get(), opinions.owners);
  });
  basis.looks = looks_of(
      readings, basis.underreplicated == 0 && !lacks_a_store && !opinions.kept.descriptors.expired);
  for (const auto& node : nodes.views) {
    const auto& history = histories.at(node.id);
    auto& footing = basis.nodes.emplace_back(footing_of(node, history, nodes, opinions, readings));
    footing.is_mute =
        node.process.state == ProcessState::unresponsive && !is_up(node) && is_member(node);
    footing.membership = node.membership;
    footing.renewed_at = nodes.kept.contacts.at(node.id).renewed_at;
    footing.is_out_of_reach = node.process.state != ProcessState::reachable && is_up(node);
    footing.is_surely_down = nodes.kept.contacts.at(node.id).is_surely_down;
    footing.address = node.address;
    footing.locality = node.locality;
    footing.started_at = history.started_at;
    footing.was_leaving = history.leaving_at.has_value();
    footing.is_readiness_read = node.process.ready.has_value();
    footing.are_stores_read = lists_stores(node.id, basis.placement.get()) ||
                              (node.replication.valid && node.replication.ranges_counted);
    if (links.of_node.contains(node.id)) footing.links = links.of_node.at(node.id);
    // The ends of several cuts catch up together, once the last cut has ended.
    if (links.cut.contains(node.id)) footing.links.state = LinkEvidence::State::broken;
    add_absences(basis.absences, node, readings);
    const bool answers = node.process.state == ProcessState::reachable;
    const bool is_unread = !node.replication.read_at || (node.http_address && !node.process.ready);
    if (readings.metrics && answers && is_unread) basis.looks.pages_missing = true;
  }
  return basis;
}

void ImpactBasis::take_followers(DoubtedFollowers found, const Readings& readings, WallTime now) {
  followers = std::move(found);
  if (looks.ranges == SteadyTime::max() || !readings.placement || !placement_read_at) return;
  const auto& health = readings.placement->health;
  const auto settled_at = followers.returned_at + (timings::kGaugesCountedEvery / 2);
  if (now >= settled_at && *placement_read_at - time_taken(health) < settled_at)
    looks.ranges = health.began;
}

bool ImpactBasis::lacks_links() const {
  return std::ranges::any_of(nodes, [](const Footing& node) {
    return node.up && (node.links.is_in_doubt() || node.links.may_be_breaking);
  });
}

std::string doubt(const ImpactBasis& basis, bool stores_known, WallTime now) {
  if (!basis.placement_on) return "the placement collector is off";
  if (basis.placement == nullptr) return "the range descriptors were never read";
  if (!basis.liveness_known) return kStatusUnknown;
  if (!stores_known) return "some replicas are on stores of unknown nodes";
  if (now - basis.placement_read_at.value_or(WallTime{}) > basis.placement_age_max) {
    return "the range descriptors are older than " +
           std::to_string(basis.placement_age_max.count() / 1000) + " s";
  }
  if (!basis.departed.empty()) {
    return basis.departed + " left after the range descriptors were read";
  }
  return "";
}

std::set<NodeId> up_nodes(const ImpactBasis& basis) {
  std::set<NodeId> up;
  for (const auto& node : basis.nodes) {
    if (node.up) up.insert(node.id);
  }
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

CountedContents count_contents(const CountedContents& before,
                               const std::shared_ptr<const sources::PlacementPart>& placement) {
  if (!placement) return {};
  if (before.placement.lock() == placement) return before;
  Contents contents;
  const auto add_replicas = [&](std::size_t index) {
    const auto group = placement->groups[index];
    // A range that is moving has an extra replica for a moment.
    if (group.moving) return;
    const std::int64_t replicas = std::ssize(group.voters) + std::ssize(group.others);
    contents.replicas_min = std::min(contents.replicas_min.value_or(replicas), replicas);
    contents.replicas_max = std::max(contents.replicas_max.value_or(replicas), replicas);
  };
  const auto tables = placement->users_tables();
  std::set<std::string> databases;
  bool all_named = placement->names_known >= sources::NamesKnown::of_users;
  for (const auto& [id, own, shared] : tables) {
    all_named = all_named && placement->names->contains(id);
    databases.insert(placement->database_of(id));
    if (shared != nullptr) add_replicas(shared->group);
    if (own == nullptr) continue;
    for (const auto& share : own->shares) add_replicas(share.group);
  }
  if (all_named) {
    contents.tables = std::ssize(tables);
    contents.databases = std::ssize(databases);
    if (databases.size() == 1) contents.database = *databases.begin();
  }
  return {placement, contents};
}

}  // namespace faultline::observe
