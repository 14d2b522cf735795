#include "exporter/observe/catch_up.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <iterator>
#include <limits>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/base/text.hpp"
#include "common/cluster/timings.hpp"
#include "common/report/sentences.hpp"
#include "exporter/observe/connectivity.hpp"
#include "exporter/observe/node_fields.hpp"
#include "exporter/observe/store_gauges.hpp"
#include "judge/node_status.hpp"

namespace faultline::observe {

// A node is live and ready long before it has the writes that it missed, and until then it
// acknowledges no new writes. This file has the only rule for that. Answers, plans and "healed" use
// its result: no answer relies on a "doubted" node.
//
// 1. A node is doubted when it returns, or gets a snapshot because it is behind. All are doubted
//    when a leader counts a large backlog that no return explains.
// 2. The doubt ends when gauges that were counted after the return show that the node is quiet,
//    that all followers replicate, and that they lack no more entries than usual.
// 3. What is usual is learnt while nobody is doubted. More entries become usual if they stay level,
//    because the followers then keep pace. Time excuses nothing else that the gauges show.
// 4. Where the gauges cannot tell, or one that the release has is absent, a doubt ends after a
//    minute, and a yes says so.
// 5. A node whose writes are stuck is doubted for as long as they are (stuck_writes.hpp).
// 6. The operator may limit every wait with --catch-up.limit, and a yes says so too.
//
// docs/MAINTENANCE.md and exporter/safety/README.md repeat the numbers.

namespace {

/// A node's return is remembered for this long while nothing shows that the node is behind.
constexpr milliseconds kReturnIsRecentFor{600'000};
/// A shorter absence is no reason to expect a backlog: a busy node may miss one of our probes.
constexpr milliseconds kBriefAbsence{2'000};
/// A backlog is blamed on a returned node for this long, so that a series of restarts cannot raise
/// the backlog that counts as usual.
constexpr std::chrono::minutes kReturnShowsFor{5};
/// Within this time the gauges are updated and reach us, even by way of the node's status record.
constexpr milliseconds kCountArrives = timings::kGaugesCountedEvery + timings::kStatusWrittenEvery;
constexpr milliseconds kFirstPageTakes{10'000};

/// Restarts the timers after a clock step or a gap in watching, when durations are unknown.
void restart_after_gap(CatchUpMemory& memory, bool sees_nodes, WallTime now) {
  constexpr milliseconds kBetweenLooksMax{15'000};
  const auto before = std::exchange(memory.looked_at, now);
  if (sees_nodes && before && *before <= now && now - *before <= kBetweenLooksMax) return;
  memory.watched_since = memory.all_read_at = memory.wait.since = memory.wait.stuck_at = now;
  for (auto* time : {&memory.returned_at, &memory.outage_at, &memory.wait.behind_at})
    *time += now - before.value_or(now);
  memory.counts = {};
  memory.progress.clear();
  memory.stuck.restart_waits(now);
  for (auto& [id, history] : memory.histories) {
    if (history.away) history.away->until = now;
  }
}

/// Returns the end of each broken link that has lost more peers, or both ends in a tie.
std::set<NodeId> cut_off_nodes(const Connectivity& connectivity) {
  std::map<NodeId, int> cuts;
  for (const auto& cut : connectivity.cuts) {
    ++cuts[cut.a];
    ++cuts[cut.b];
  }
  std::set<NodeId> nodes;
  for (const auto& cut : connectivity.cuts) {
    if (cuts[cut.a] >= cuts[cut.b]) nodes.insert(cut.a);
    if (cuts[cut.b] >= cuts[cut.a]) nodes.insert(cut.b);
  }
  return nodes;
}

bool is_blocked_by_fault(const NodeView& node, const Readings& readings, WallTime now) {
  const auto* chaos = fresh(readings.containers, now, kContainersAgeMax);
  return chaos != nullptr && std::ranges::any_of(chaos->faults, [&](const FaultView& fault) {
           const bool blocks =
               judge::cuts_connections(fault) || row_of(fault.kind).effect == NodeEffect::stalls;
           return blocks && is_open(fault.state) && judge::is_on(fault, node);
         });
}

bool is_gone_or_silent(const NodeView& node, const Nodes& nodes, const Opinions& opinions) {
  if (node.up) return !*node.up;
  if (is_silent(node.process) && nodes.kept.contacts.at(node.id).answered) return true;
  // When one node dies, the records of the others may expire for some seconds too.
  return is_lost(node.liveness) && nodes.counts.confirmed && !opinions.on_hold;
}

/// Returns how long ago the node restarted while others kept running; empty if not recently.
std::optional<milliseconds> age_of_restart(NodeId id, const Readings& readings) {
  for (const auto* reading : {&readings.gossip, &readings.second_gossip}) {
    const auto* view = last_good(*reading);
    const auto* row = view == nullptr ? nullptr : row_of(*view, id);
    // Each start but the first raises the epoch.
    if (row == nullptr || !row->started_at || row->epoch <= 1) continue;
    const auto started_at = *row->started_at;
    const auto ran_before = [&](const sources::GossipRow& other) {
      return other.started_at && *other.started_at + kBriefAbsence < started_at;
    };
    const auto age = std::max(milliseconds{0}, view->database_now - started_at);
    if (age < kReturnIsRecentFor && std::ranges::any_of(view->rows, ran_before)) return age;
  }
  return std::nullopt;
}

NodeHistory follow_gossip(NodeHistory history, NodeId id, const Readings& readings, WallTime now) {
  if (const auto age = history.started_at ? std::nullopt : age_of_restart(id, readings))
    history.away = TimeAway{.since = now - *age, .until = now - *age, .needs_proof = true};
  for (const auto* reading : {&readings.gossip, &readings.second_gossip}) {
    const auto* row = *reading && (*reading)->part ? row_of(*(*reading)->part, id) : nullptr;
    if (row == nullptr) continue;
    if (may_have_restarted(history, row->started_at, row->epoch))
      history.restart_suspected_at = (*reading)->health.began;
    history = follow_start(history, row->started_at, row->epoch, now);
  }
  return history;
}

/// Returns the histories, updated with the latest starts and absences of `nodes`. It also finds a
/// restart that happened before our first look. Pure.
NodeHistories follow_returns(NodeHistories histories, const Nodes& nodes, const Opinions& opinions,
                             const Readings& readings, WallTime now) {
  const auto cut_off = cut_off_nodes(nodes.connectivity);
  // Connections to a node that is back stay broken for some seconds, which looks like new cuts.
  const bool reconnects = std::ranges::any_of(histories, [&](const auto& each) {
    const auto& away = each.second.away;
    return away && now - away->until < kCutHold && !cut_off.contains(each.first);
  });
  for (const auto& node : nodes.views) {
    auto& history = histories[node.id];
    history = follow_gossip(history, node.id, readings, now);
    const bool is_cut_off = cut_off.contains(node.id) && (!reconnects || history.away);
    const bool is_away = is_gone_or_silent(node, nodes, opinions) || is_cut_off ||
                         is_blocked_by_fault(node, readings, now);
    auto time = history.away.value_or(TimeAway{});
    const bool was_away = std::exchange(time.goes_on, is_away);
    if (!is_away && !was_away) continue;
    if (!was_away) time.since = now;
    time.until = now;
    const bool was_down =
        node.up == false && (is_lost(node.liveness) || nodes.kept.contacts.at(node.id).refused);
    time.needs_proof = time.needs_proof || was_down || now - time.since >= kBriefAbsence;
    history.away = time;
  }
  for (auto& [id, history] : histories) {
    const auto* node = find_node(nodes.views, id);
    if (node == nullptr || !is_expected(*node)) history.away.reset();
  }
  return histories;
}

CatchUpFindings read_raft_gauges(CatchUpMemory& memory, const Nodes& nodes,
                                 const Opinions& opinions, const Readings& readings, WallTime now) {
  CatchUpFindings found;
  found.any_down = !opinions.kept.lost_stores.empty();
  for (const auto& node : nodes.views) {
    const auto& away = memory.histories.at(node.id).away;
    if (away && away->goes_on) {
      found.any_down = found.any_down || node.ranges != 0;
    } else if (is_expected(node)) {
      found.present.insert(node.id);
      if (away && away->needs_proof) memory.returned_at = std::max(memory.returned_at, away->until);
    }
  }
  memory.progress = update_follower_progress(memory.progress, found.present, readings, now);
  found.backlog = measure_backlog(nodes.views, found.present, memory.progress, readings, now);
  if (found.backlog.unread.empty()) memory.all_read_at = now;
  found.stays_unread = now - std::max(memory.all_read_at, memory.returned_at) >= kCountArrives;
  const bool is_only_claimed = opinions.claim == GaugeClaim::too_young && opinions.native.valid;
  if (worst_valid(opinions) > 0 && !is_only_claimed) memory.outage_at = now;
  return found;
}

/// Returns how many entries an average node applies in a second: if one node lacked them all,
/// writes would wait for less than a second. A node that catches up applies more than its share, so
/// it is left out. So is a node that was read only once, because its rate is unknown.
std::int64_t entries_in_flight(const CatchUpMemory& memory) {
  constexpr std::int64_t kOfIdleCluster = 200;  // Recorded: up to 42.
  const auto was_away = [&](const auto& each) {
    return memory.histories.at(each.first).away.has_value();
  };
  const bool all_were = std::ranges::all_of(memory.progress, was_away);
  double sum = 0;
  int nodes = 0;
  for (const auto& each : memory.progress) {
    if (each.second.is_first || (was_away(each) && !all_were)) continue;
    sum += each.second.applied_per_second;
    ++nodes;
  }
  return std::max<std::int64_t>(kOfIdleCluster, std::llround(sum / std::max(nodes, 1)));
}

/// Compares the backlog with the usual one. The fixed limits only begin a doubt. They are generous,
/// so that a first look at a healthy cluster gets its yes at once.
void compare_with_usual(CatchUpFindings& found, const CatchUpMemory& memory) {
  constexpr std::int64_t kHeldBytesMax = 16 << 20;  // The flow tokens of one stream.
  constexpr std::int64_t kManyEntries = 10'000;  // 25,000 a second, to two followers 200 ms away.
  constexpr std::int64_t kManySnapshots = 2;     // A store has two queues that move a range each.
  constexpr std::int64_t kManyStalled = 5;  // After a split, followers are probed for a round trip.
  const auto& sum = found.backlog.sum;
  const auto usual = memory.usual.value_or(BacklogCount{});
  found.in_flight = entries_in_flight(memory);
  found.lags = sum.entries > usual.entries + std::max(found.in_flight, usual.entries / 2);
  found.probes = sum.probed > usual.probed;
  found.holds_back = found.backlog.held_bytes >= kHeldBytesMax;
  for (const auto& [id, stores, leases, own] : found.backlog.leaders) {
    const bool is_far_behind = found.lags && sum.entries > 2 * usual.entries &&
                               own.entries > (kManyEntries * stores) + (2 * leases);
    const auto stalled = own.paused + (found.probes && !found.any_down ? own.probed : 0);
    if (is_far_behind && found.any_down) found.is_masked = true;
    if ((is_far_behind && !found.any_down) || stalled > (kManyStalled * stores) + (leases / 100) ||
        (own.snapshots > kManySnapshots * stores && sum.snapshots > kManySnapshots)) {
      found.alarmed.insert(id);
    }
  }
}

/// Applies step 1 of the rule above, for doubts that do not come from a return that we saw.
void begin_doubts(CatchUpMemory& memory, const CatchUpFindings& found, WallTime now) {
  const auto& backlog = found.backlog;
  // A leader reports about other nodes only. What it counted while it was away means nothing.
  const auto is_explained = [&](NodeId leader) {
    return std::ranges::any_of(memory.histories, [&](const auto& each) {
      const auto& away = each.second.away;
      return away && !away->goes_on &&
             (each.first != leader || backlog.counted_after < away->until);
    });
  };
  if (!std::ranges::all_of(found.alarmed, is_explained)) memory.wait.is_unnamed = true;
  const bool has_backlog = !found.alarmed.empty() || backlog.sum.snapshots > 0;
  const bool may_have_missed_return = now - memory.watched_since < kCatchUpWithoutEvidence;
  for (const auto id : found.present) {
    auto& away = memory.histories.at(id).away;
    const bool receives = backlog.receivers.contains(id);
    if (!away && receives && (has_backlog || may_have_missed_return)) away.emplace();
    if (away && (has_backlog || receives)) away->needs_proof = true;
  }
}

/// Returns whether a follower lacks writes, by the gauges that a down node does not distort.
bool is_held_up(const CatchUpFindings& found) {
  return found.backlog.sum.snapshots > 0 || found.backlog.sum.paused > 0 || found.holds_back;
}

/// Applies steps 2 and 4 to one node or, if `id` is empty, to a backlog that no return explains.
CatchUpState state_after(std::optional<NodeId> id, WallTime returned_at, CatchUpFindings& found,
                         CatchUpWait& wait, WallTime now) {
  using enum CatchUpState;
  const auto& backlog = found.backlog;
  if (backlog.counted_after < returned_at) return checking;
  const bool is_busy = id && (backlog.receivers.contains(*id) || backlog.queueing.contains(*id) ||
                              backlog.overloaded.contains(*id));
  if (is_busy || is_held_up(found)) {
    if (backlog.may_be_moves && !found.any_down) return checking;
    wait.behind_at = now;
    wait.is_in_logs = false;
    return behind;
  }
  const bool was_behind = !id || wait.behind.contains(*id);
  if (found.lags || found.probes) {
    if (!found.any_down) {
      // The first sample may date from the moment of the return, before any leader had connected.
      const bool is_early = backlog.counted_after < returned_at + timings::kGaugesCountedEvery;
      if (is_early || (backlog.lacks_rates && !wait.is_in_logs)) return checking;
      // An unexplained backlog may be the first sign of a node that is about to be found down.
      if (!id && now - wait.since < kCountArrives) return behind;
      wait.behind_at = now;
      wait.is_in_logs = true;
      return behind;
    }
    found.is_masked = true;
    // A node that was behind must not count as caught up just because another node went down.
    if (was_behind && wait.is_in_logs && now - wait.behind_at < kReturnShowsFor) return behind;
  } else if (backlog.unread.empty()) {
    return caught_up;
  }
  return now - std::max(returned_at, wait.behind_at) < kCatchUpWithoutEvidence ? checking : unknown;
}

DoubtedFollowers judge_followers(CatchUpMemory& memory, CatchUpFindings& found, WallTime now) {
  using enum CatchUpState;
  DoubtedFollowers followers;
  auto& wait = memory.wait;
  std::set<NodeId> are_behind;
  // At a first look the status may arrive before the pages, which are newer and have more gauges.
  const bool is_final = !found.backlog.uses_status || now - memory.watched_since >= kFirstPageTakes;
  if (wait.is_unnamed) {
    const auto state = state_after(std::nullopt, {}, found, wait, now);
    wait.is_unnamed = state == checking || state == behind;
    if (wait.is_unnamed) followers.doubted = found.present;
    if (state == behind) followers.catch_up.state = behind;
  }
  for (const auto id : found.present) {
    auto& away = memory.histories.at(id).away;
    if (!away) continue;
    auto state = found.backlog.counted_after < away->until ? unknown : caught_up;
    if (away->needs_proof) state = state_after(id, away->until, found, wait, now);
    if (state == behind) are_behind.insert(id);
    if (state == checking || state == behind) {
      followers.catch_up.nodes.push_back(id);
      followers.doubted.insert(id);
    } else if ((state == caught_up && is_final) || now - away->until > kReturnIsRecentFor) {
      away.reset();
    }
  }
  // A node that returned before our first look shows that by the snapshots which it receives. But
  // its status may be from before it left, or missing, and older counts have it as probed.
  const auto& backlog = found.backlog;
  const bool any_waits = backlog.sum.snapshots > 0 || (backlog.sum.probed > 0 && !found.any_down);
  if (followers.doubted.empty() && any_waits && (backlog.uses_status || !backlog.unread.empty()) &&
      now - memory.watched_since < kCatchUpWithoutEvidence) {
    followers.doubted = found.present;
  }
  wait.behind = std::move(are_behind);
  auto& state = followers.catch_up.state;
  if (state == behind || !wait.behind.empty()) {
    state = behind;
  } else if (!followers.doubted.empty()) {
    state = checking;
  } else if (!found.present.empty() && found.backlog.unread.empty() && !found.is_masked) {
    state = caught_up;
  }
  return followers;
}

/// Applies step 3. A backlog that is known to have come with a return takes longest to be usual.
void learn_usual(CatchUpMemory& memory, CatchUpFindings& found, bool is_doubted, WallTime now) {
  using std::chrono::minutes;
  const auto& backlog = found.backlog;
  const bool follows_return =
      (is_doubted ? memory.wait.since : now) - memory.returned_at < kReturnShowsFor;
  const bool lacks_more = is_held_up(found) || found.probes || !backlog.receivers.empty();
  const bool is_read = backlog.unread.empty() || (found.stays_unread && !backlog.leaders.empty());
  if (std::exchange(memory.counts_in_doubt, is_doubted) != is_doubted) memory.counts = {};
  if (found.any_down || found.present.empty() || !is_read ||
      backlog.counted_after < memory.returned_at ||
      (!is_doubted && follows_return && memory.usual)) {
    memory.counts = {};
    return;
  }
  minutes period{1};
  if (is_doubted && follows_return) period = memory.usual ? 3 * kReturnShowsFor : kReturnShowsFor;
  if (is_doubted && found.lags && !lacks_more) found.level_for = period;
  auto& counts = memory.counts;
  const bool got_first_pages = std::exchange(memory.counts_by_status, backlog.uses_status) &&
                               !backlog.uses_status && now - memory.watched_since < kFirstPageTakes;
  if (got_first_pages) counts = {};
  const auto leaders = backlog.leaders.size();
  if (!counts.add({backlog.counted_after, leaders, backlog.sum.entries, backlog.sum.probed},
                  period))
    return;
  if (!is_doubted) {
    const bool is_first = !memory.usual || memory.usual->leaders < leaders || got_first_pages;
    if (is_first || counts.is_level_for(period)) memory.usual = counts.median();
  } else if (found.level_for && counts.is_level_for(period)) {
    const auto probed = memory.usual.value_or(BacklogCount{}).probed;
    memory.usual.emplace(counts.median()).probed = probed;
  }
}

/// Counts the ranges whose writes may stall. While all nodes are up there are none, because a
/// range's last write is on a majority, whichever node is behind.
std::optional<std::int64_t> count_stalling(CatchUpMemory& memory, const CatchUpFindings& found,
                                           CatchUpState state, const Opinions& opinions,
                                           const Readings& readings) {
  if (!opinions.quorum || !readings.placement || !readings.placement->part) return std::nullopt;
  if (found.backlog.leaders.empty()) return std::nullopt;
  if (state != CatchUpState::behind || !found.any_down) return 0;
  const auto without = [&](const std::set<NodeId>& lost) {
    return memory.quorums.count(readings.placement->part, opinions.owners, [&](NodeId id) {
      return found.present.contains(id) && !lost.contains(id);
    });
  };
  if (memory.wait.behind.empty()) return without({}).at_risk;
  return without(memory.wait.behind).without_quorum - without({}).without_quorum;
}

/// Applies step 5: finds the nodes whose writes are stuck.
void follow_stuck_writes(CatchUpMemory& memory, const CatchUpFindings& found,
                         const Readings& readings, WallTime now) {
  BreakerContext context{found.present, std::nullopt, memory.outage_at, {}};
  // Any probed follower counts, not only more than usual: a replica that was cut off before our
  // first look is part of what is usual.
  if (!found.any_down)
    context.follower_lags = is_held_up(found) || found.lags || found.backlog.sum.probed > 0;
  for (const auto id : found.present) {
    const auto& away = memory.histories.at(id).away;
    if (away && away->needs_proof) context.returned_at[id] = away->until;
  }
  memory.stuck.follow(context, readings, now);
}

/// Applies step 6: returns a result that doubts no node, and says that the limit ended the wait.
DoubtedFollowers without_waiting(const CatchUp& awaited, milliseconds limit) {
  DoubtedFollowers followers;
  followers.rests_on = "This answer rests on --catch-up.limit, which ends the wait after " +
                       report::duration(limit) + ", although " + awaited.sentence;
  return followers;
}

/// Returns the time until which questions can be answered from a source's last reading. Questions
/// then cost the nodes no more than watching a fault does.
template <class Part>
SteadyTime serves_until(const std::optional<poll::Reading<Part>>& reading) {
  constexpr milliseconds kLeast{2'000};
  if (!reading || (reading->reads > 0 && !reading->health.ok)) return SteadyTime::max();
  const auto& health = reading->health;
  return health.began + kLeast + (5 * time_taken(health));
}

void date_gauges(DoubtedFollowers& followers, const RaftBacklog& backlog, const Nodes& nodes,
                 const Readings& readings, milliseconds watched, WallTime now) {
  followers.pages_until = serves_until(readings.metrics);
  if (backlog.uses_status || !backlog.unread.empty())
    followers.status_until = serves_until(readings.kv_status);
  followers.first_pages_due = readings.metrics && watched < kFirstPageTakes &&
                              std::ranges::any_of(nodes.views, [&](const NodeView& node) {
                                return is_up(node) &&
                                       node.process.state == ProcessState::reachable &&
                                       page_of(node.id, readings, now) == nullptr;
                              });
}

std::string few_node_names(const std::vector<NodeId>& nodes) {
  constexpr std::size_t kNamedMax = 5;
  return nodes.size() > kNamedMax ? counted(std::ssize(nodes), "node") : node_names(nodes);
}

std::string backlog_words(const CatchUp& catch_up, const CatchUpFindings& found,
                          const CatchUpWait& wait) {
  const auto& backlog = found.backlog;
  std::vector<std::string> parts;
  const auto add = [&](std::int64_t count, std::int64_t most, const char* one, const char* many) {
    if (count == 0) return;
    parts.push_back(report::count(count, one, many) +
                    (most > count ? " (down from " + report::with_commas(most) + ")" : ""));
  };
  add(catch_up.snapshots.value_or(0), wait.snapshots_most, "replica waits for a snapshot",
      "replicas wait for a snapshot");
  add(backlog.sum.paused + (found.any_down ? 0 : backlog.sum.probed), 0, "replica takes no writes",
      "replicas take no writes");
  add(found.lags ? catch_up.entries_behind.value_or(0) : 0, wait.entries_most,
      "Raft log entry is outstanding", "Raft log entries are outstanding");
  if (found.holds_back) parts.emplace_back("flow control holds writes back");
  if (const auto& nodes = backlog.overloaded; !nodes.empty())
    parts.push_back("the storage of " + few_node_names({nodes.begin(), nodes.end()}) +
                    " is overloaded");
  return parts.empty() ? "the Raft metrics showed that before another node went down"
                       : listed(parts);
}

/// Returns why the gauges cannot show whether the nodes have caught up; empty if they can.
std::string why_gauges_cannot_tell(const CatchUpFindings& found, bool names_unread) {
  constexpr std::size_t kGaugesNamedMax = 3;
  if (const auto& backlog = found.backlog; names_unread && !backlog.unread.empty()) {
    std::vector<std::string> names{backlog.missing.begin(), backlog.missing.end()};
    if (names.size() > kGaugesNamedMax) names = {counted(std::ssize(names), "metric")};
    const auto* const verb = backlog.missing.size() == 1 ? " is absent)" : " are absent)";
    return "the Raft metrics of " + few_node_names(backlog.unread) + " could not be read" +
           (names.empty() ? "" : " (" + listed(names) + verb);
  }
  return found.is_masked ? "the Raft metrics also count replicas that are down" : "";
}

std::string waiting_sentence(const CatchUp& catch_up, const CatchUpFindings& found,
                             const CatchUpWait& wait) {
  const auto& nodes = catch_up.nodes;
  if (catch_up.state == CatchUpState::behind) {
    return (nodes.empty() ? "some nodes are" : nodes_with_verb(nodes, "is", "are")) +
           " still catching up: " + backlog_words(catch_up, found, wait);
  }
  const auto why = why_gauges_cannot_tell(found, found.stays_unread);
  const auto who = nodes.empty() || found.backlog.may_be_moves
                       ? "some nodes"
                       : nodes_with_verb(nodes, "has", "have") + " just returned and";
  return who + " may still be catching up: " +
         (why.empty() ? "the Raft metrics take 10 s to show that"
                      : why + ", so Faultline waits for a minute");
}

std::string advice_while_waiting(const CatchUp& catch_up, const CatchUpFindings& found,
                                 const StuckWrites& stuck) {
  const std::string way_out = ". If that never happens, see --catch-up.limit";
  const auto or_level = [](const std::string& what, milliseconds time) {
    return ", or " + what + " has stayed level for " +
           counted(std::chrono::ceil<std::chrono::minutes>(time).count(), "minute") +
           ", which only an exporter or --wait can see";
  };
  if (!stuck.nodes().empty()) {
    const auto level = or_level("the count of tripped breakers", StuckWrites::kLevelFor);
    return "Ask again when no writes are stuck" + (stuck.are_only_breakers() ? level : "") +
           way_out;
  }
  const auto& nodes = catch_up.nodes;
  auto advice = "Ask again when " +
                (nodes.empty() ? "they have" : nodes_with_verb(nodes, "has", "have")) +
                " caught up";
  if (catch_up.state != CatchUpState::behind) return advice;
  if (!found.level_for) return advice + way_out;
  return advice + or_level("the backlog", *found.level_for) + way_out;
}

std::string leftovers_sentence(const StuckWrites& stuck) {
  std::vector<NodeId> nodes;
  std::int64_t count = 0;
  for (const auto& [id, tripped] : stuck.leftovers()) {
    nodes.push_back(id);
    count += std::min<std::int64_t>(tripped, std::numeric_limits<std::int32_t>::max());
  }
  return "This answer takes " + counted(count, "tripped circuit breaker") + " on " +
         few_node_names(nodes) + (count == 1 ? " for a leftover" : " for leftovers") +
         ", because the count has stayed level and nothing else shows stuck writes";
}

std::string what_a_yes_rests_on(const CatchUpFindings& found, const StuckWrites& stuck,
                                bool is_awaited) {
  const auto& backlog = found.backlog;
  std::string text;
  const auto add = [&](const std::string& more) { text += (text.empty() ? "" : ". ") + more; };
  if (const auto why = why_gauges_cannot_tell(found, found.stays_unread || !is_awaited);
      !why.empty()) {
    add("It is not certain that all replicas have caught up, because " + why +
        "; this answer rests on liveness, and on waiting for a minute after a node has returned");
  } else if (!backlog.has_flow_states) {
    add("That replicas have caught up rests on raftlog_behind and the snapshot queue, because "
        "this release has no raft_flows metrics");
  }
  if (!stuck.leftovers().empty()) add(leftovers_sentence(stuck));
  if (is_awaited) return text;
  if (backlog.sum.snapshots > 0)
    add("This answer takes " + counted(backlog.sum.snapshots, "pending snapshot") +
        " for rebalancing");
  if (!found.any_down && backlog.sum.entries > found.in_flight) {
    const auto most = std::ranges::max(
        backlog.leaders, {}, [](const LeaderGauges& leader) { return leader.followers.entries; });
    add("This answer takes a backlog of " + report::with_commas(backlog.sum.entries) +
        " Raft log entries for the cluster's usual load (raftlog_behind is highest on " +
        node_name(most.id) + ")");
  }
  return text;
}

/// Adds the sentences that say what an answer waits for, or what a yes rests on.
void describe_catch_up(DoubtedFollowers& followers, const CatchUpFindings& found,
                       const CatchUpWait& wait, const StuckWrites& stuck) {
  auto& catch_up = followers.catch_up;
  const auto& backlog = found.backlog;
  if (catch_up.is_awaited() && !backlog.leaders.empty()) {
    const auto receiving = std::ranges::count_if(catch_up.nodes, [&](NodeId id) {
      return backlog.receivers.contains(id) || backlog.queueing.contains(id);
    });
    catch_up.snapshots = std::max<std::int64_t>(backlog.sum.snapshots, receiving);
    if (!found.any_down && !backlog.missing.contains("raftlog.behind"))
      catch_up.entries_behind = backlog.sum.entries;
  }
  if (catch_up.is_awaited()) catch_up.sentence = waiting_sentence(catch_up, found, wait);
  followers.rests_on = what_a_yes_rests_on(found, stuck, catch_up.is_awaited());
  if (const auto& nodes = stuck.nodes(); !nodes.empty()) {
    catch_up.sentence += (catch_up.sentence.empty() ? "" : "; ") + few_node_names(nodes) +
                         (nodes.size() == 1 ? " reports" : " report") +
                         " stuck writes (slow Raft requests or tripped circuit breakers)";
  }
  if (!catch_up.sentence.empty()) followers.wait_for = advice_while_waiting(catch_up, found, stuck);
}

}  // namespace

CaughtUp follow_catch_up(CatchUpMemory memory, const Nodes& nodes, const Opinions& opinions,
                         const Readings& readings, milliseconds limit, WallTime now) {
  restart_after_gap(memory, !nodes.views.empty() && !nodes.counts.cut_off, now);
  memory.histories = follow_returns(std::move(memory.histories), nodes, opinions, readings, now);
  auto found = read_raft_gauges(memory, nodes, opinions, readings, now);
  compare_with_usual(found, memory);
  follow_stuck_writes(memory, found, readings, now);
  const auto& stuck = memory.stuck.nodes();
  begin_doubts(memory, found, now);
  auto followers = judge_followers(memory, found, now);
  auto& catch_up = followers.catch_up;
  // Pages may arrive before gossip shows that a node has just restarted.
  const bool knows_starts = std::ranges::all_of(
      found.present, [&](NodeId id) { return memory.histories.at(id).started_at.has_value(); });
  if (knows_starts) learn_usual(memory, found, catch_up.is_awaited(), now);
  Stalls stalls{count_stalling(memory, found, catch_up.state, opinions, readings), stuck};

  auto& wait = memory.wait;
  describe_catch_up(followers, found, wait, memory.stuck);
  if (!stuck.empty()) catch_up.state = CatchUpState::behind;
  followers.doubted.insert(stuck.begin(), stuck.end());
  if (catch_up.state == CatchUpState::behind) stalls.sentence = catch_up.sentence;
  wait.snapshots_most = std::max(wait.snapshots_most, catch_up.snapshots.value_or(0));
  wait.entries_most = std::max(wait.entries_most, catch_up.entries_behind.value_or(0));
  for (const auto id : stuck) {
    if (wait.stuck.insert(id).second) wait.stuck_at = now;
  }
  if (!catch_up.is_awaited()) {
    wait = {now};
  } else if (limit.count() > 0 &&
             now - std::max({wait.since, wait.stuck_at, memory.returned_at}) >= limit) {
    followers = without_waiting(catch_up, limit);
  }
  date_gauges(followers, found.backlog, nodes, readings, now - memory.watched_since, now);
  if (found.backlog.uses_status && found.backlog.counted_after < memory.returned_at)
    followers.status_due = memory.returned_at + kCountArrives + timings::kClockOffsetMax;
  return {std::move(followers), std::move(stalls), std::move(memory)};
}

}  // namespace faultline::observe
