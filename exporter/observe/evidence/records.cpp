#include "exporter/observe/evidence/records.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/identity.hpp"
#include "common/cluster/links.hpp"
#include "common/cluster/node_status.hpp"
#include "common/cluster/problem_kinds.hpp"
#include "common/cluster/timings.hpp"
#include "exporter/observe/evidence/catch_up_words.hpp"
#include "exporter/observe/evidence/gauge_times.hpp"
#include "exporter/observe/nodes/membership.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"
#include "exporter/observe/readings/readings.hpp"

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

Observation observe_readiness(const NodeView& node, const Nodes& nodes, MachineOffset machine) {
  if (!is_up(node) || node.process.ready == false || has_lost_address(node, nodes)) return {};
  if (node.process.ready) return {YesNo::yes, machine.to_observer(node.process.read_at)};
  return Observation::assuming(
      machine.to_observer(node.liveness.read_at),
      "A drain may not be visible yet, because the readiness of {nodes} could not be read");
}

Observation observe_stores(const NodeView& node, const Contact& contact, const NodeHistory& history,
                           const Opinions& opinions, const Readings& readings) {
  const auto* placement = last_good(readings.placement);
  // A store that is known to be lost has no owner any more.
  const auto may_miss = [&](const auto& lost) {
    return node_of(lost.first, opinions.owners) == node.id;
  };
  if (may_have_just_restarted(node.id, contact, history, readings) ||
      lacks_store(node.id, placement, opinions.owners) ||
      std::ranges::any_of(opinions.kept.lost_stores, may_miss))
    return {};
  if (lists_stores(node.id, placement) ||
      (node.replication.valid && node.replication.ranges_counted))
    return {YesNo::yes, readings.machine.to_observer(node.replication.read_at)};
  return Observation::assuming(
      std::nullopt,
      "A missing store would go undetected, because the stores of {nodes} could not be read");
}

/// Returns the observation for evidence that could not be read for so long. No time replaces it,
/// unless the user has taken that risk on with `limit`, which is --catch-up.limit.
Observation observe_unread(const std::string& reason, milliseconds lasted, milliseconds limit) {
  if (limit.count() > 0 && lasted >= limit)
    return Observation::assuming(std::nullopt, rests_on_limit(limit, reason));
  Observation seen{YesNo::cannot_tell, std::nullopt, reason, ProblemCode::not_read};
  if (lasted < kCountArrives) return seen;
  seen.problems.clear();
  seen.wait_for =
      "Run `faultline doctor` to find out why. To go on without these metrics at your own risk, "
      "give --catch-up.limit to the exporter, or to a command with --url";
  seen.stays_unknown = limit.count() == 0;
  return seen;
}

/// Returns the observation for links that nothing counts. Waiting changes nothing about that, so
/// any limit counts at once.
Observation observe_uncounted(const std::string& why, milliseconds limit) {
  const auto reason = "it is not certain that {nodes} can reach the other nodes, because " + why;
  if (limit.count() > 0)
    return Observation::assuming(std::nullopt,
                                 "This answer relies on --catch-up.limit, although " + reason);
  Observation seen;
  seen.reason = reason;
  seen.wait_for =
      "To go on without that evidence at your own risk, check the DB Console's Network page, and "
      "give --catch-up.limit=10m to the exporter, or to a command with --url";
  seen.stays_unknown = true;
  return seen;
}

/// Returns one of the two findings of the Raft gauges, whose rule is in catch_up.cpp.
Observation observe_raft(ProblemCode problem, bool is_doubted, bool is_named,
                         const std::string& assumption, const DoubtedFollowers& followers,
                         milliseconds limit) {
  const auto& catch_up = followers.catch_up;
  if (is_doubted) {
    const bool is_behind = catch_up.state == CatchUpState::behind;
    Observation seen{is_behind ? YesNo::no : YesNo::cannot_tell, followers.counted_after,
                     catch_up.sentence, problem, !is_named};
    seen.wait_for = followers.wait_for;
    return seen;
  }
  if (!followers.unread.empty() && !followers.is_overruled) {
    auto seen = observe_unread(followers.unread, followers.unread_for, limit);
    seen.is_of_cluster = true;
    return seen;
  }
  if (!assumption.empty()) return Observation::assuming(followers.counted_after, assumption);
  if (followers.counted_after) return {YesNo::yes, followers.counted_after};
  return {YesNo::cannot_tell, std::nullopt, "the Raft metrics have not been read",
          ProblemCode::not_read};
}

Observation observe_writes(const NodeView& node, const Opinions& opinions,
                           const DoubtedFollowers& followers, const RangeService& service,
                           MachineOffset machine, milliseconds limit) {
  auto stuck = observe_raft(ProblemCode::writes_stuck, followers.stuck.contains(node.id), true,
                            followers.unstuck_rests_on, followers, limit);
  if (stuck.state == YesNo::no) return stuck;
  if (auto refusal = service.observation_of(node.id)) return *std::move(refusal);
  if (opinions.claim != GaugeClaim::unconfirmed || !node.replication.valid ||
      node.replication.ranges_unavailable <= 0)
    return stuck;
  return {YesNo::no, machine.to_observer(node.replication.read_at),
          "{nodes} reports ranges without quorum (ranges.unavailable)", ProblemCode::writes_stuck};
}

Observation observe_links(NodeId id, const Links& links, const Nodes& nodes, milliseconds limit,
                          ObserverTime now) {
  using State = LinkEvidence::State;
  const auto found = links.of_node.find(id);
  static const LinkEvidence kNone;
  const auto& evidence = found == links.of_node.end() ? kNone : found->second;
  const auto assume = [&](const std::string& why) {
    return Observation::assuming(evidence.counted_at,
                                 "The links of {nodes} are assumed to work, because " + why);
  };
  constexpr auto kExplained = "the nodes that are down explain their failed connections";
  constexpr auto kNoCount =
      "no recent count of connections shows that {nodes} can reach the other nodes";
  // The ends of several cuts catch up together, once the last cut has ended.
  switch (links.cut.contains(id) ? State::broken : evidence.state) {
    case State::whole: return {YesNo::yes, evidence.counted_at};
    case State::explained: return assume(kExplained);
    case State::may_be_explained:
      return assume(std::string{kExplained} +
                    ", although the counts could also mean that one more peer is unreachable (with "
                    "server.child_metrics.enabled, the nodes name their peers)");
    case State::not_counted:
      return observe_uncounted("v23.1 has no gauge of failed connections", limit);
    case State::out_of_reach:
      return observe_uncounted("their metrics are out of reach, and no status table is read",
                               limit);
    case State::unread:
      return observe_unread(kNoCount, now - evidence.unread_since.value_or(now), limit);
    case State::unanswered:
      return {YesNo::cannot_tell, evidence.counted_at, kNoCount, ProblemCode::links_unseen};
    case State::may_be_partial: {
      Observation seen{YesNo::cannot_tell, evidence.counted_at};
      seen.reason =
          "it is not certain that {nodes} can reach each other, because the failed connections fit "
          "both a complete and a partial partition";
      seen.wait_for =
          "Ask again when the partition has ended, or turn on server.child_metrics.enabled, so "
          "that the nodes name the peers that they have lost";
      return seen;
    }
    case State::broken: break;
  }
  Observation seen{YesNo::no, evidence.counted_at,
                   std::string{kind_of(ProblemCode::cut_off).sentence}, ProblemCode::cut_off};
  if (evidence.state == State::broken) seen.fails_since = evidence.since;
  seen.wait_for = "Ask again when the nodes can reach each other";
  if (std::ranges::any_of(nodes.views, awaits_removal))
    seen.wait_for +=
        " (nodes may keep trying to connect to dead nodes until they are decommissioned)";
  return seen;
}

/// Applies the rule that evidence from before a node's last disturbance allows no yes.
void discard_old_evidence(NodeRecord& record, const EvidenceMemory& memory, ObserverTime now) {
  const auto& look = memory.catch_up.first_look;
  const auto& returns = memory.disturbances.last_returns;
  const bool is_first_look = !look.is_over;
  const auto returned = returns.find(record.id);
  if (!is_first_look && returned == returns.end()) return;
  record.disturbed_at = is_first_look ? now : returned->second;
  for (auto* seen : {&record.caught_up, &record.writes, &record.links, &record.health}) {
    if (!seen->allows_yes() || (!is_first_look && seen->at.value_or(now) >= record.disturbed_at))
      continue;
    *seen = {YesNo::cannot_tell, seen->at,
             is_first_look
                 ? look.reason
                 : "the metrics of {nodes} are from before the last time that a node came back",
             ProblemCode::not_read, is_first_look};
  }
}

NodeRecord record_of(const NodeView& node, const Contact& contact, const NodeHistory& history,
                     const Opinions& opinions) {
  NodeRecord record{node.id, is_member(node)};
  // While the verdict holds a doubt back, no answer may be a no because of it.
  record.up = (opinions.on_hold ? may_be_up : is_up)(node) || opinions.moved.contains(node.id);
  record.leases = node.leader_ranges;
  record.alive_at = contact.alive_at;
  record.is_mute =
      node.process.state == ProcessState::unresponsive && !is_up(node) && is_member(node);
  record.renewed_at = contact.renewed_at;
  record.is_dead = node.liveness.state == Liveness::dead;
  record.is_out_of_reach = node.process.state != ProcessState::reachable && is_up(node);
  record.address = node.address;
  record.locality = node.locality;
  record.version = node.version;
  record.started_at = history.started_at;
  record.is_surely_down = contact.is_surely_down;
  record.lacks_a_store =
      std::ranges::count(opinions.missing_stores, std::optional{node.id}, &MissingStore::node) > 0;
  record.membership = node.membership;
  record.may_have_moved = !contact.has_joined_here;
  record.has_no_store = contact.without_store_since.has_value();
  record.is_banned = node.liveness.reason == kMarkedButNamed;
  return record;
}

std::vector<NodeRecord> make_records(const Nodes& nodes, const Opinions& opinions,
                                     const DoubtedFollowers& followers,
                                     const EvidenceMemory& memory, const Readings& readings,
                                     milliseconds limit, ObserverTime now) {
  const auto& named = followers.catch_up.nodes;
  std::vector<NodeRecord> records;
  records.reserve(nodes.views.size());
  for (const auto& node : nodes.views) {
    const auto& contact = nodes.kept.contacts.at(node.id);
    const auto& history = memory.disturbances.histories.at(node.id);
    auto& record = records.emplace_back(record_of(node, contact, history, opinions));
    record.health = memory.health.observation_of(node.id);
    if (auto loop = memory.crashes.observation_of(node.id, now); loop && record.health.allows_yes())
      record.health = *std::move(loop);
    if (!may_be_up(node) && !record.up) continue;
    record.gives_metrics = gauges_on_page(node.id, readings, now).has_value();
    record.ready = observe_readiness(node, nodes, readings.machine);
    record.stores = observe_stores(node, contact, history, opinions, readings);
    record.in_doubt = !(record.ready.allows_yes() && record.stores.allows_yes()) &&
                      !is_gone(node, opinions.on_hold);
    record.caught_up =
        observe_raft(ProblemCode::catching_up, followers.doubted.contains(node.id),
                     std::ranges::count(named, node.id) > 0, followers.rests_on, followers, limit);
    record.writes =
        observe_writes(node, opinions, followers, memory.service, readings.machine, limit);
    record.links = observe_links(node.id, memory.disturbances.links, nodes, limit, now);
    const auto& counts = memory.disturbances.links.of_node;
    record.counts_no_links =
        counts.contains(node.id) && counts.at(node.id).state == LinkEvidence::State::not_counted;
    if (!followers.is_overruled) discard_old_evidence(record, memory, now);
  }
  return records;
}

/// Returns `stalls` with the trouble in the records that has lasted long enough for the verdict.
Stalls with_lasting_trouble(Stalls stalls, const std::vector<NodeRecord>& records,
                            const RangeService& service) {
  std::vector<NodeId> stuck;
  for (const auto& record : records) {
    if (record.writes.has_failed_for(kHold) && !service.has_cuts()) stuck.push_back(record.id);
    if ((record.up || record.in_doubt) && record.health.has_failed_for(kHold))
      stalls.failing_nodes.push_back(record.id);
  }
  auto reasons = reasons_of(records, stuck, &NodeRecord::writes);
  for (auto& reason : reasons_of(records, stalls.failing_nodes, &NodeRecord::health))
    reasons.push_back(std::move(reason));
  for (const auto& reason : reasons) add_item(stalls.sentence, "; ", reason);
  stalls.stuck_nodes.insert(stalls.stuck_nodes.end(), stuck.begin(), stuck.end());
  std::ranges::sort(stalls.stuck_nodes);
  stalls.outage = service.outage();
  return stalls;
}

/// Applies --catch-up.limit: trouble that has lasted for `limit` is assumed away, and a yes says
/// so.
void overrule_lasting_trouble(std::vector<NodeRecord>& records, milliseconds limit) {
  if (limit.count() == 0) return;
  for (auto& record : records) {
    for (auto* seen : {&record.writes, &record.health}) {
      if (seen->has_failed_for(limit))
        *seen = Observation::assuming(seen->at, rests_on_limit(limit, seen->reason));
    }
  }
}

}  // namespace

Evidence gather_evidence(EvidenceMemory memory, const Nodes& nodes, const Opinions& opinions,
                         const Readings& readings, const std::vector<Reservation>& reservations,
                         milliseconds limit, ObserverTime now) {
  auto& seen = memory.disturbances;
  seen = follow_disturbances(std::move(seen), nodes, opinions, readings, now);
  auto [followers, stalls, backlog] =
      follow_catch_up(memory.catch_up, seen, nodes, opinions, readings, limit, now);
  const RangeService::Context context{
      .present = seen.present,
      .catching_up = followers.catch_up.nodes,
      .explained_until = std::max(seen.outage_at, seen.returned_at),
      .has_cuts = !seen.links.cut.empty() || !failing_links(nodes.connectivity).empty()};
  memory.service.follow(nodes.views, context, readings, now);
  memory.health.follow(nodes.views, readings, now);
  memory.crashes.follow(nodes, readings, reservations, now);

  auto records = make_records(nodes, opinions, followers, memory, readings, limit, now);
  stalls = with_lasting_trouble(std::move(stalls), records, memory.service);
  overrule_lasting_trouble(records, limit);
  const auto times = gauge_times(seen, backlog, followers.catch_up.is_awaited(),
                                 !memory.catch_up.first_look.is_over, nodes, readings);
  return {std::move(records), std::move(stalls), std::move(followers.catch_up), times,
          std::move(memory)};
}

}  // namespace faultline::observe
