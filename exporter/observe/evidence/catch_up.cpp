#include "exporter/observe/evidence/catch_up.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <string>
#include <utility>
#include <vector>

#include "common/cluster/timings.hpp"
#include "exporter/observe/evidence/catch_up_words.hpp"
#include "exporter/observe/nodes/store_gauges.hpp"

namespace faultline::observe {

// A node is live and ready long before it has the writes that it missed, and until then it
// acknowledges no new writes. This file has the only rule for that. Answers, plans and "healed" use
// its result: no answer relies on a "doubted" node.
//
// 1. A node is doubted when it returns, or gets a snapshot because it is behind. All are doubted
//    when a leader counts a large backlog, or holds many writes back, and no return explains that.
// 2. The doubt ends when gauges that were counted after the return show that the node is quiet,
//    that all followers replicate, and that they lack no more entries than usual.
// 3. Entries that stay level become usual (usual_backlog.hpp). Time excuses nothing else that the
//    gauges show.
// 4. Where replicas that are down hide the backlog, a doubt ends after a minute, and a yes says so.
//    It also ends if a gauge cannot be read, but no yes is given without that gauge (records.cpp).
// 5. A node whose writes are stuck is doubted for as long as they are (stuck_writes.hpp).
// 6. The operator may limit every wait with --catch-up.limit, and a yes says so too.
//
// docs/reference/can-i.md repeats the numbers.

namespace {

/// A backlog is blamed on a returned node for this long, so that a series of restarts cannot raise
/// the backlog that counts as usual.
constexpr std::chrono::minutes kReturnShowsFor{5};

/// Restarts the timers after a gap in our watching.
void begin_anew(CatchUpMemory& memory, ObserverTime now) {
  memory.first_look = {};
  memory.all_read_at = memory.wait.since = memory.wait.stuck_at = now;
  if (memory.wait.behind_at != ObserverTime{}) memory.wait.behind_at = now;
  memory.usual.interrupt();
  memory.progress.clear();
  memory.queues = {};
  memory.stuck.restart_waits(now);
}

CatchUpFindings read_raft_gauges(CatchUpMemory& memory, const Disturbances& seen,
                                 const Nodes& nodes, const Readings& readings, ObserverTime now) {
  memory.progress = update_follower_progress(memory.progress, seen.present, readings, now);
  CatchUpFindings found{measure_backlog(nodes.views, seen.present, memory.progress, readings, now),
                        seen.any_down};
  if (found.backlog.unread.empty()) memory.all_read_at = now;
  found.stays_unread = now - std::max(memory.all_read_at, seen.returned_at) >= kCountArrives;
  const bool follows_return = std::ranges::any_of(seen.present, [&](NodeId id) {
    const auto& away = seen.histories.at(id).away;
    return away && away->needs_proof;
  });
  memory.queues.follow(found.backlog, follows_return);
  return found;
}

/// Returns how many entries an average node applies in a second: if one node lacked them all,
/// writes would wait for less than a second. A node that catches up applies more than its share, so
/// it is left out. So is a node that was read only once, because its rate is unknown.
std::int64_t entries_in_flight(const CatchUpMemory& memory, const Disturbances& seen) {
  constexpr std::int64_t kOfIdleCluster = 200;  // Recorded: up to 42.
  const auto was_away = [&](const auto& each) {
    return seen.histories.at(each.first).away.has_value();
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
void compare_with_usual(CatchUpFindings& found, const CatchUpMemory& memory,
                        const Disturbances& seen) {
  constexpr std::int64_t kManyEntries = 10'000;  // 25,000 a second, to two followers 200 ms away.
  constexpr std::int64_t kManySnapshots = 2;     // A store has two queues that move a range each.
  constexpr std::int64_t kManyStalled = 5;  // After a split, followers are probed for a round trip.
  const auto& sum = found.backlog.sum;
  const auto usual = memory.usual.value();
  found.in_flight = entries_in_flight(memory, seen);
  found.lags = sum.entries > usual.entries + std::max(found.in_flight, usual.entries / 2);
  found.probes = sum.probed > usual.probed;
  found.alarmed = found.holding = memory.queues.holding();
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
void begin_doubts(CatchUpMemory& memory, Disturbances& seen, const CatchUpFindings& found,
                  ObserverTime now) {
  const auto& backlog = found.backlog;
  // A leader reports about other nodes only. What it counted while it was away means nothing.
  const auto is_explained = [&](NodeId leader) {
    return std::ranges::any_of(seen.histories, [&](const auto& each) {
      const auto& away = each.second.away;
      return away && !away->goes_on &&
             (each.first != leader || backlog.counted_after < away->until);
    });
  };
  if (!std::ranges::all_of(found.alarmed, is_explained)) memory.wait.is_unnamed = true;
  const bool has_backlog = !found.alarmed.empty() || backlog.sum.snapshots > 0;
  const bool may_have_missed_return = now - seen.watched_since < kCatchUpWithoutEvidence;
  for (const auto id : seen.present) {
    auto& away = seen.histories.at(id).away;
    const bool receives = backlog.receivers.contains(id);
    if (!away && receives && (has_backlog || may_have_missed_return)) away.emplace();
    if (away && (has_backlog || receives)) away->needs_proof = true;
  }
}

/// Returns whether a follower lacks writes, by the gauges that a down node does not distort.
bool is_held_up(const CatchUpFindings& found) {
  return found.backlog.sum.snapshots > 0 || found.backlog.sum.paused > 0 || !found.holding.empty();
}

/// Applies steps 2 and 4 to one node or, if `id` is empty, to a backlog that no return explains.
CatchUpState state_after(std::optional<NodeId> id, ObserverTime returned_at, CatchUpFindings& found,
                         CatchUpWait& wait, ObserverTime now) {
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

DoubtedFollowers judge_followers(CatchUpMemory& memory, Disturbances& seen, CatchUpFindings& found,
                                 const Opinions& opinions, ObserverTime now) {
  using enum CatchUpState;
  DoubtedFollowers followers;
  auto& wait = memory.wait;
  std::set<NodeId> are_behind;
  // At a first look the status may arrive before the pages, which are newer and have more gauges.
  const bool is_final = !found.backlog.uses_status || !seen.is_young();
  if (wait.is_unnamed) {
    const auto state = state_after(std::nullopt, {}, found, wait, now);
    wait.is_unnamed = state == checking || state == behind;
    if (wait.is_unnamed) followers.doubted = seen.present;
    if (state == behind) followers.catch_up.state = behind;
  }
  for (const auto id : seen.present) {
    auto& away = seen.histories.at(id).away;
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
  // Old signs in a status may have given way to new ones that have yet to arrive. So a first look
  // that has seen any does not call the cluster healed.
  const auto& look = memory.first_look;
  if (followers.doubted.empty() && !look.is_over && look.saw_signs && found.backlog.uses_status &&
      opinions.underreplicated <= 0)
    followers.doubted = seen.present;
  wait.behind = std::move(are_behind);
  auto& state = followers.catch_up.state;
  if (state == behind || !wait.behind.empty()) {
    state = behind;
  } else if (!followers.doubted.empty()) {
    state = checking;
  } else if (!seen.present.empty() && found.backlog.unread.empty() && !found.is_masked) {
    state = caught_up;
  }
  return followers;
}

/// Applies step 3.
void learn_usual(CatchUpMemory& memory, const Disturbances& seen, CatchUpFindings& found,
                 bool is_doubted, const Opinions& opinions, ObserverTime now) {
  // Pages may arrive before gossip shows that a node has just restarted.
  if (!std::ranges::all_of(seen.present,
                           [&](NodeId id) { return seen.histories.at(id).started_at.has_value(); }))
    return;
  const auto& backlog = found.backlog;
  const bool is_read = backlog.unread.empty() || (found.stays_unread && !backlog.leaders.empty());
  const UsualBacklog::Context context{
      .is_usable = !seen.any_down && !seen.present.empty() && is_read &&
                   backlog.counted_after >= seen.returned_at,
      .is_doubted = is_doubted,
      .follows_return = (is_doubted ? memory.wait.since : now) - seen.returned_at < kReturnShowsFor,
      .only_lags = found.lags && !is_held_up(found) && !found.probes && backlog.receivers.empty(),
      .is_young = seen.is_young(),
      .underreplicated = opinions.underreplicated};
  found.level_for = memory.usual.learn(backlog, context, now);
}

/// Counts the ranges whose writes may stall. While all nodes are up there are none, because a
/// range's last write is on a majority, whichever node is behind.
std::optional<std::int64_t> count_stalling(CatchUpMemory& memory, const Disturbances& seen,
                                           const CatchUpFindings& found, CatchUpState state,
                                           const Opinions& opinions, const Readings& readings) {
  if (!opinions.quorum || !readings.placement || !readings.placement->part) return std::nullopt;
  if (found.backlog.leaders.empty()) return std::nullopt;
  if (state != CatchUpState::behind || !found.any_down) return 0;
  const auto without = [&](const std::set<NodeId>& lost) {
    return memory.quorums.count(readings.placement->part, opinions.owners, [&](NodeId id) {
      return seen.present.contains(id) && !lost.contains(id);
    });
  };
  if (memory.wait.behind.empty()) return without({}).at_risk;
  return without(memory.wait.behind).without_quorum - without({}).without_quorum;
}

/// Applies step 5: finds the nodes whose writes are stuck.
void follow_stuck_writes(CatchUpMemory& memory, const Disturbances& seen,
                         const CatchUpFindings& found, const Readings& readings, ObserverTime now) {
  BreakerContext context{seen.present, std::nullopt, seen.outage_at, {}};
  // Any probed follower counts, not only more than usual: a replica that was cut off before our
  // first look is part of what is usual.
  if (!found.any_down)
    context.follower_lags = is_held_up(found) || found.lags || found.backlog.sum.probed > 0;
  for (const auto id : seen.present) {
    const auto& away = seen.histories.at(id).away;
    if (away && away->needs_proof) context.returned_at[id] = away->until;
  }
  memory.stuck.follow(context, readings, now);
}

/// Applies step 6: returns a result that doubts no node, and says that the limit ended the wait.
DoubtedFollowers without_waiting(const CatchUp& awaited, milliseconds limit) {
  DoubtedFollowers followers;
  followers.is_overruled = true;
  followers.rests_on = rests_on_limit(limit, awaited.sentence);
  followers.unstuck_rests_on = followers.rests_on;
  return followers;
}

}  // namespace

CaughtUp follow_catch_up(CatchUpMemory& memory, Disturbances& seen, const Nodes& nodes,
                         const Opinions& opinions, const Readings& readings, milliseconds limit,
                         ObserverTime now) {
  if (seen.watched_since == now) begin_anew(memory, now);
  auto found = read_raft_gauges(memory, seen, nodes, readings, now);
  compare_with_usual(found, memory, seen);
  // Only the descriptors show whether a node that is down explains anything.
  if (!seen.present.empty()) {
    memory.first_look =
        follow_first_look(memory.first_look, found.backlog, seen.any_down && opinions.quorum,
                          memory.queues.is_undecided(), seen.watched_since, now);
  }
  follow_stuck_writes(memory, seen, found, readings, now);
  const auto& stuck = memory.stuck.nodes();
  begin_doubts(memory, seen, found, now);
  auto followers = judge_followers(memory, seen, found, opinions, now);
  auto& catch_up = followers.catch_up;
  learn_usual(memory, seen, found, catch_up.is_awaited(), opinions, now);
  Stalls stalls{count_stalling(memory, seen, found, catch_up.state, opinions, readings), stuck};

  auto& wait = memory.wait;
  describe_catch_up(followers, found, wait, memory.stuck);
  if (!stuck.empty()) catch_up.state = CatchUpState::behind;
  followers.stuck = {stuck.begin(), stuck.end()};
  if (catch_up.state == CatchUpState::behind) stalls.sentence = catch_up.sentence;
  wait.snapshots_most = std::max(wait.snapshots_most, catch_up.snapshots.value_or(0));
  wait.entries_most = std::max(wait.entries_most, catch_up.entries_behind.value_or(0));
  for (const auto id : stuck) {
    if (wait.stuck.insert(id).second) wait.stuck_at = now;
  }
  if (!catch_up.is_awaited()) {
    wait = {now};
  } else if (limit.count() > 0 &&
             now - std::max({wait.since, wait.stuck_at, seen.returned_at}) >= limit) {
    followers = without_waiting(catch_up, limit);
  }
  followers.unread = unread_sentence(found.backlog);
  followers.unread_for = now - memory.all_read_at;
  if (const auto at = found.backlog.counted_after; at != ObserverTime::max())
    followers.counted_after = at;
  return {std::move(followers), std::move(stalls), std::move(found.backlog)};
}

}  // namespace faultline::observe
