#include "exporter/observe/evidence/catch_up.hpp"

#include <algorithm>
#include <cmath>
#include <ranges>

#include "exporter/observe/nodes/store_gauges.hpp"

namespace faultline::observe {
namespace {

/// Returns how many entries the followers of a healthy cluster may lack: a fixed number, two for
/// each range that may be idle, and two seconds of the cluster's writes. A node that catches up
/// applies more than its share, so the median stands for each node.
std::int64_t entries_allowed(const ProgressByFollower& progress, const RaftBacklog& backlog,
                             const CatchUpLimits& limits) {
  constexpr double kSecondsInFlight = 2;
  auto rates = progress | std::views::values |
               std::views::transform(&FollowerProgress::applied_per_second) |
               std::ranges::to<std::vector>();
  std::ranges::sort(rates);
  const auto rate = rates.empty() ? 0 : rates[(rates.size() - 1) / 2];
  return limits.backlog + (2 * backlog.leases) +
         std::llround(kSecondsInFlight * rate * static_cast<double>(rates.size()));
}

/// Returns whether the backlog alone is a reason to wait. The margins let a healthy cluster get its
/// yes at once: a store has two queues that each move a range, and after a split, followers are
/// probed for a round trip.
bool is_alarming(const RaftBacklog& backlog, std::int64_t allowed, const CatchUpLimits& limits,
                 bool any_down) {
  const auto stalled = backlog.paused + (any_down ? 0 : backlog.probed);
  return (!any_down && backlog.entries > allowed + (10 * limits.backlog)) ||
         stalled > 5 + backlog.stores + (backlog.leases / 100) || backlog.snapshots > 2 ||
         !backlog.holding.empty();
}

Fact unread_gauges(const RaftBacklog& backlog) {
  Fact unread{FactCode::gauges_unread, backlog.unread};
  if (!backlog.missing.empty())
    unread.parts = {{.code = FactCode::gauges_absent,
                     .names = {backlog.missing.begin(), backlog.missing.end()}}};
  return unread;
}

}  // namespace

std::vector<Fact> CatchUpWatch::find_backlog(std::int64_t allowed, bool any_down) const {
  using enum FactCode;
  std::vector<Fact> found{
      {.code = snapshots_awaited, .count = backlog_.snapshots},
      {.code = replicas_stalled, .count = backlog_.paused + (any_down ? 0 : backlog_.probed)},
      {.code = entries_outstanding,
       .count = !any_down && backlog_.entries > allowed ? backlog_.entries : 0}};
  std::erase_if(found, [](const Fact& fact) { return fact.count == 0; });
  if (!backlog_.holding.empty()) found.push_back({writes_held_back, backlog_.holding});
  return found;
}

CatchUpState CatchUpWatch::state_of(NodeId id, Wait& wait, bool is_hidden, ObserverTime now) const {
  using enum CatchUpState;
  // A node that was behind must not count as caught up just because another node went down.
  constexpr std::chrono::minutes kBacklogShowsFor{5};
  if (backlog_.counted_after < wait.since) return checking;
  const auto names_it = [&](const auto& nodes) { return std::ranges::contains(nodes, id); };
  if (!found_.empty() || names_it(backlog_.receivers) || names_it(backlog_.waiting) ||
      names_it(backlog_.overloaded)) {
    wait.behind_at = now;
    // The first gauges may date from the moment of the return, before any leader had connected.
    return backlog_.counted_after < wait.since + timings::kGaugesCountedEvery ? checking : behind;
  }
  if (!is_hidden && backlog_.unread.empty()) return caught_up;
  const bool stays_behind = is_hidden && wait.state == behind;
  const auto waited = now - std::max(wait.since, wait.behind_at);
  if (stays_behind && waited < kBacklogShowsFor) return behind;
  return waited < kCatchUpWithoutEvidence ? checking : unknown;
}

// The first look is over at once if every node's own metrics are clean, and otherwise when all
// gauges were counted after we began.
void CatchUpWatch::follow_first_look(const Presence& presence, ObserverTime now) {
  // The first pages may arrive before gossip has named the nodes.
  constexpr milliseconds kPagesComeEarlier{2'000};
  const auto since = presence.watched_since;
  if (std::exchange(watched_since_, since) != since) {
    is_first_look_ = true;
    saw_signs_ = false;
    all_read_at_ = now;
    for (auto& wait : waits_ | std::views::values) wait.since = now;
  }
  if (!is_first_look_ || presence.nodes.empty()) return;
  const bool has_signs = backlog_.snapshots + backlog_.paused > 0 ||
                         (!presence.any_down && backlog_.probed + backlog_.underreplicated > 0);
  saw_signs_ = saw_signs_ || (has_signs && backlog_.uses_status);
  const bool is_own =
      !backlog_.uses_status && backlog_.unread.empty() &&
      backlog_.counted_after >= since - timings::kGaugesCountedEvery - kPagesComeEarlier;
  const bool is_newer =
      backlog_.counted_after >= since &&
      (presence.gauges.size() == presence.nodes.size() || now - since >= kCountArrives);
  // A status may not show who receives a snapshot, so nobody would be awaited for it.
  const bool awaits_receiver =
      backlog_.uses_status && backlog_.snapshots > 0 && now - since < kCatchUpWithoutEvidence;
  is_first_look_ = !(is_own && !has_signs) && !(is_newer && !awaits_receiver);
}

void CatchUpWatch::follow(const Nodes& nodes, const Presence& presence, const Readings& readings,
                          const CatchUpLimits& limits, ObserverTime now) {
  backlog_ = measure_backlog(nodes, presence.nodes, progress_, readings, now);
  if (backlog_.unread.empty()) all_read_at_ = now;
  follow_first_look(presence, now);
  const auto allowed = entries_allowed(progress_, backlog_, limits);
  const bool is_hidden = presence.any_down && (backlog_.entries > allowed || backlog_.probed > 0);
  found_ = find_backlog(allowed, presence.any_down);

  std::erase_if(waits_, [&](auto& one) {
    return one.first != kAnyNode && !presence.nodes.contains(one.first);
  });
  // What the gauges show already needs no newer ones.
  const Wait seen_behind{.since = std::min(backlog_.counted_after, now)};
  for (const auto id : presence.nodes) {
    const auto& proof = nodes.kept.proofs.at(id);
    if (proof.returned_at() > proven_[id]) {
      const bool is_lapse =
          proof.disturbances.back().is_lapse() && (!waits_.contains(id) || waits_.at(id).is_lapse);
      waits_[id] = {.since = proven_[id] = *proof.returned_at(), .is_lapse = is_lapse};
    }
    const bool may_have_returned = now - presence.watched_since < kCatchUpWithoutEvidence;
    if (std::ranges::contains(backlog_.receivers, id) &&
        (backlog_.snapshots > 0 || may_have_returned))
      waits_.try_emplace(id, seen_behind);
  }
  if (waits_.empty() && is_alarming(backlog_, allowed, limits, presence.any_down))
    waits_.emplace(kAnyNode, seen_behind);
  for (auto& [id, wait] : waits_) wait.state = state_of(id, wait, is_hidden, now);
  std::erase_if(waits_, [](const auto& one) {
    return one.second.state == CatchUpState::caught_up || one.second.state == CatchUpState::unknown;
  });
  describe(presence, limits, is_hidden, now);
}

void CatchUpWatch::describe(const Presence& presence, const CatchUpLimits& limits, bool is_hidden,
                            ObserverTime now) {
  using enum FactCode;
  const bool is_read = backlog_.counted_after != ObserverTime::max();
  const auto at = is_read ? std::optional{backlog_.counted_after} : std::nullopt;
  std::vector<Fact> assumed;
  if (is_hidden || !backlog_.has_flow_states)
    assumed.push_back({is_hidden ? hidden_assumed : no_flow_gauges});
  if (waits_.empty() && backlog_.snapshots > 0)
    assumed.push_back({.code = snapshots_assumed, .count = backlog_.snapshots});
  if (waits_.empty() && !presence.any_down && backlog_.entries > limits.backlog)
    assumed.push_back({.code = backlog_assumed, .count = backlog_.entries});
  of_others_ = {assumed.empty() ? YesNo::yes : YesNo::assumed, at, std::move(assumed)};
  if (is_first_look_) of_others_ = {YesNo::cannot_tell, at, {{first_look}}};
  if (!backlog_.unread.empty())
    of_others_ = observe_unread(unread_gauges(backlog_), now - all_read_at_, limits.wait);
  const bool is_known = is_read && backlog_.unread.empty() && !is_hidden;
  shown_ = {};
  shown_.state = is_known ? CatchUpState::caught_up : CatchUpState::unknown;
  if (is_first_look_ && saw_signs_)
    shown_ = {CatchUpState::checking, {}, words_of({first_look}), {}, {}};
  if (waits_.empty()) return;

  ObserverTime since;
  bool is_behind = false;
  Fact fact{just_returned, {}, 0, 0, {{is_hidden ? backlog_hidden : gauges_take_time}}};
  for (const auto& [id, wait] : waits_) {
    if (id != kAnyNode) fact.nodes.push_back(id);
    since = std::max(since, wait.since);
    is_behind = is_behind || wait.state == CatchUpState::behind;
  }
  const auto receives = [&](NodeId id) {
    return std::ranges::contains(backlog_.receivers, id) ||
           std::ranges::contains(backlog_.waiting, id);
  };
  const auto receiving = std::ranges::count_if(fact.nodes, receives);
  if (is_behind || fact.nodes.empty()) {
    fact.code = fact.nodes.empty() ? backlog_unnamed : FactCode::behind;
    fact.parts = found_;
    if (backlog_.snapshots == 0 && receiving > 0)
      fact.parts.push_back({.code = snapshots_awaited, .count = receiving});
    if (!backlog_.overloaded.empty()) fact.parts.push_back({overloaded, backlog_.overloaded});
    if (fact.parts.empty()) fact.parts = {{behind_before_loss}};
  } else if (!backlog_.unread.empty() && now - std::max(all_read_at_, since) >= kCountArrives) {
    fact.parts = {unread_gauges(backlog_)};
  }
  of_awaited_ = unless_overruled({is_behind ? YesNo::no : YesNo::cannot_tell, at, {fact}},
                                 now - since, limits.wait);
  if (of_awaited_.allows_yes()) shown_.state = CatchUpState::unknown;
  if (of_awaited_.allows_yes() || (fact.nodes.empty() && !is_behind)) return;
  std::erase_if(fact.nodes, [&](NodeId id) { return waits_.at(id).is_lapse && !receives(id); });
  if (fact.nodes.empty()) fact.code = is_behind ? backlog_unnamed : lapsed;
  shown_ = {.state = is_behind ? CatchUpState::behind : CatchUpState::checking,
            .nodes = fact.nodes,
            .sentence = words_of(fact),
            .snapshots = std::max<std::int64_t>(backlog_.snapshots, receiving),
            .entries_behind = backlog_.entries};
  if (!is_read) shown_.snapshots.reset();
  if (!is_read || presence.any_down || backlog_.missing.contains("raftlog.behind"))
    shown_.entries_behind.reset();
}

Observation CatchUpWatch::observation_of(NodeId id) const {
  return waits_.contains(id) || waits_.contains(kAnyNode) ? of_awaited_ : of_others_;
}

std::set<NodeId> CatchUpWatch::behind() const {
  return ids_where<std::set>(waits_, [](auto& wait) { return wait.state == CatchUpState::behind; });
}

Observation unless_overruled(Observation seen, milliseconds lasted, milliseconds limit) {
  if (limit.count() == 0 || lasted < limit || seen.allows_yes()) return seen;
  return {YesNo::assumed,
          seen.at,
          {{.code = FactCode::overruled, .parts = std::move(seen.facts), .time = limit}}};
}

Observation observe_unread(Fact unread, milliseconds lasted, milliseconds limit) {
  if (lasted >= kCountArrives && limit.count() == 0)
    unread = {.code = FactCode::gauges_overdue, .parts = {unread}};
  return unless_overruled({.facts = {std::move(unread)}}, lasted, limit);
}

}  // namespace faultline::observe
