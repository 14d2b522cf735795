#include "exporter/observe/evidence/records.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "common/base/maps.hpp"
#include "common/cluster/identity.hpp"
#include "common/cluster/membership.hpp"

namespace faultline::observe {

namespace {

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

/// Returns whether the node may have just restarted, possibly without one of its stores. Its
/// metrics page shows that, and so does its status once that has been written and read again.
bool may_have_just_restarted(NodeId node, const Nodes& nodes, const Readings& readings) {
  const auto& contact = nodes.kept.contacts.at(node);
  const auto& seen_at = nodes.kept.starts.at(node).suspected_at;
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

Observation observe_readiness(const NodeView& node, const Nodes& nodes, MachineOffset machine) {
  if (!is_up(node) || node.process.ready == false || has_lost_address(node, nodes)) return {};
  if (node.process.ready) return {YesNo::yes, machine.to_observer(node.process.read_at)};
  return {YesNo::assumed,
          machine.to_observer(node.liveness.read_at),
          {{FactCode::readiness_unread, {node.id}}}};
}

Observation observe_stores(const NodeView& node, const Nodes& nodes, const QuorumView& quorum,
                           const Readings& readings) {
  const auto* placement = last_good(readings.placement);
  // A store that is known to be lost has no owner any more.
  const auto may_miss = [&](const auto& lost) {
    return node_of(lost.first, quorum.owners) == node.id;
  };
  if (may_have_just_restarted(node.id, nodes, readings) ||
      lacks_store(node.id, placement, quorum.owners) ||
      std::ranges::any_of(quorum.kept.lost_stores, may_miss))
    return {};
  if (lists_stores(node.id, placement) ||
      (node.replication.valid && node.replication.ranges_counted))
    return {YesNo::yes, readings.machine.to_observer(node.replication.read_at)};
  return {YesNo::assumed, {}, {{FactCode::stores_unread, {node.id}}}};
}

/// Writes are known not to be stuck by the same gauges as `caught_up`, which objects if they lack.
Observation observe_writes(const NodeView& node, const std::optional<Observation>& stuck,
                           const std::optional<Observation>& refusal, const Opinions& opinions,
                           const CatchUpWatch& catch_up, ObserverTime now) {
  if (stuck && !stuck->allows_yes()) return *stuck;
  if (refusal) return *refusal;
  if (opinions.claim == GaugeClaim::of_one_node && opinions.claimed_by.front() == node.id)
    return {YesNo::no, now, {{FactCode::counts_unavailable, {node.id}}}, opinions.claimed_since};
  const auto& backlog = catch_up.backlog();
  if (!backlog.unread.empty() || backlog.stores == 0) return catch_up.observation_of(node.id);
  return stuck.value_or(Observation{YesNo::yes, backlog.counted_after});
}

Observation observe_links(NodeId id, const Links& links, milliseconds limit, ObserverTime now) {
  using enum FactCode;
  const auto count = links.of_node.contains(id) ? links.of_node.at(id) : LinkCount{.since = now};
  if (!count.found) return {YesNo::yes, count.counted_at};
  Fact fact{*count.found, {id}};
  if (fact.code == links_no_count) return observe_unread(fact, now - count.since, limit);
  if (fact.code == links_broken) return {YesNo::no, count.counted_at, {fact}, count.since};
  // Waiting changes nothing about links that nothing counts, so any limit counts at once.
  if (kind_of(fact.code).is_lasting && limit.count() > 0)
    fact = {.code = relies_on_limit, .parts = {fact}};
  const bool is_assumed = fact.code == links_explained || fact.code == relies_on_limit;
  return {is_assumed ? YesNo::assumed : YesNo::cannot_tell, count.counted_at, {fact}};
}

/// Returns what the node's disturbances say against it. A yes also names a node that is proven up
/// again after three of them, planned or not, as FaultlineNodeFlapping does.
std::optional<Observation> observe_stability(NodeId id, const NodeProof& proof, ObserverTime now) {
  const auto& all = proof.disturbances;
  if (now - proof.returned_at().value_or(now) < proof.proof_takes()) {
    const auto last = std::ranges::find_last_if(all, &Disturbance::is_failure).front();
    auto problem = last.has_start || proof.state > NodeState::lost ? ProblemCode::crash_loop
                                                                   : ProblemCode::flapping;
    if (problem == ProblemCode::crash_loop && last.is_on_new_version)
      problem = ProblemCode::crashed_after_upgrade;
    return Observation{YesNo::no,
                       now,
                       {{.code = FactCode::condition, .nodes = {id}, .problem = problem}},
                       std::min(all.front().from, now - kHold)};
  }
  if (all.size() < 3) return std::nullopt;
  return Observation{YesNo::assumed, now, {{FactCode::went_down_before, {id}}}};
}

/// Applies the rule that evidence from before a node's last disturbance allows no yes.
void discard_old_evidence(NodeRecord& record, std::optional<ObserverTime> returned_at) {
  for (auto* seen : {&record.caught_up, &record.writes, &record.links, &record.health}) {
    if (seen->allows_yes() && seen->at && seen->at < returned_at && !seen->has(FactCode::overruled))
      *seen = {YesNo::cannot_tell, seen->at, {{FactCode::gauges_old, {record.id}}}};
  }
}

NodeRecord record_of(const NodeView& node, const Nodes& nodes, const QuorumView& quorum) {
  const auto& contact = nodes.kept.contacts.at(node.id);
  return {.id = node.id,
          .state = nodes.state_of(node.id),
          .membership = node.membership,
          .liveness = node.liveness.state,
          .process = node.process.state,
          .leases = node.leader_ranges,
          .alive_at = contact.alive_at,
          .renewed_at = contact.renewed_at,
          .address = node.address,
          .locality = node.locality,
          .version = node.version,
          .started_at = nodes.kept.starts.at(node.id).started_at,
          .lacks_a_store = std::ranges::contains(quorum.missing_stores, std::optional{node.id},
                                                 &MissingStore::node),
          .may_have_moved = !contact.has_joined_here,
          .has_no_store = contact.without_store_since.has_value(),
          .is_banned = node.liveness.is_marked_but_named};
}

/// Says which members are there. After a gap in our watching, any node may have left and returned.
/// While a machine sleeps, only its wall clock goes on.
Presence follow_presence(EvidenceMemory& memory, const Nodes& nodes, const QuorumView& quorum,
                         const Readings& readings, ObserverTime now) {
  constexpr milliseconds kBetweenLooksMax{15'000};
  const auto gap = now - std::exchange(memory.looked_at, now);
  const auto slept = readings.machine.ahead - std::exchange(memory.machine, readings.machine).ahead;
  if (nodes.views.empty() || nodes.counts.answering == 0 || std::max(gap, slept) > kBetweenLooksMax)
    memory.watched_since = now;
  Presence presence{.any_down = !quorum.kept.lost_stores.empty(),
                    .watched_since = memory.watched_since};
  for (const auto& node : nodes.views | std::views::filter(is_member)) {
    const auto& proof = nodes.kept.proofs.at(node.id);
    if (proof.is_disturbed) {
      presence.any_down = presence.any_down || node.ranges != 0;
    } else {
      presence.nodes.insert(node.id);
      if (const auto gauges = gauges_of(node.id, readings, now)) presence.gauges[node.id] = *gauges;
      presence.returned_at =
          std::max(presence.returned_at, proof.returned_at().value_or(ObserverTime{}));
    }
  }
  return presence;
}

/// Counts the ranges whose writes may stall. While all nodes are up there are none, because a
/// range's last write is on a majority, whichever node is behind.
std::optional<std::int64_t> count_stalling(const CatchUpWatch& catch_up, const Presence& presence,
                                           const QuorumView& quorum) {
  if (!quorum.ranges || catch_up.backlog().stores == 0) return std::nullopt;
  const auto behind = catch_up.behind();
  if (behind.empty() || !presence.any_down) return 0;
  if (!std::ranges::includes(presence.nodes, behind)) return quorum.ranges->live.at_risk;
  auto current = presence.nodes;
  for (const auto id : behind) current.erase(id);
  const auto without_them = count_quorum(*quorum.kept.descriptors.part, quorum.owners, current);
  return std::max<std::int64_t>(0,
                                without_them.without_quorum - quorum.ranges->worse.without_quorum);
}

}  // namespace

Evidence gather_evidence(EvidenceMemory memory, const Nodes& nodes, const QuorumView& quorum,
                         const Opinions& opinions, const Readings& readings,
                         const CatchUpLimits& limits, ObserverTime now) {
  const auto presence = follow_presence(memory, nodes, quorum, readings, now);
  const auto outage_at = opinions.worst() > 0 ? now : quorum.kept.outage_at;
  auto& catch_up = memory.catch_up;
  catch_up.follow(nodes, presence, readings, limits, now);
  const auto stuck = memory.stuck.follow(nodes, presence, outage_at, catch_up.lags());
  const auto refusals = memory.service.follow(nodes.views, presence, catch_up.shown().nodes,
                                              outage_at, readings, now);
  const auto health = memory.health.follow(nodes.views, readings, now);

  std::vector<NodeRecord> records;
  for (const auto& node : nodes.views) {
    const auto& proof = nodes.kept.proofs.at(node.id);
    auto& record = records.emplace_back(record_of(node, nodes, quorum));
    record.health = health.at(node.id);
    if (record.health.allows_yes())
      record.health = observe_stability(node.id, proof, now).value_or(record.health);
    if (!may_be_up(node)) continue;
    record.gives_metrics = gauges_on_page(node.id, readings, now).has_value();
    record.ready = observe_readiness(node, nodes, readings.machine);
    record.stores = observe_stores(node, nodes, quorum, readings);
    record.caught_up = catch_up.observation_of(node.id);
    record.writes = observe_writes(node, value_at(stuck, node.id), value_at(refusals, node.id),
                                   opinions, catch_up, now);
    record.links = observe_links(node.id, nodes.kept.links, limits.wait, now);
    if (!proof.is_disturbed && !record.caught_up.has(FactCode::overruled))
      discard_old_evidence(record, proof.returned_at());
  }
  return {.records = std::move(records),
          .ranges_may_stall = count_stalling(catch_up, presence, quorum),
          .times = gauge_times(presence, catch_up, nodes, readings, now),
          .kept = std::move(memory)};
}

void overrule_lasting_trouble(std::vector<NodeRecord>& records, milliseconds limit) {
  for (auto& record : records) {
    for (auto* seen : {&record.writes, &record.health}) {
      if (seen->has_failed_for(limit)) *seen = unless_overruled(*seen, limit, limit);
    }
  }
}

}  // namespace faultline::observe
