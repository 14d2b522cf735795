#include "exporter/safety/conditions.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <ranges>
#include <utility>

#include "exporter/observe/healing/places.hpp"
#include "exporter/observe/problems/problems.hpp"
#include "exporter/tables/table_checker.hpp"
#include "judge/advice/steps.hpp"

namespace faultline::questions {

namespace {

using enum FactCode;
using enum YesNo;
using observe::NodeRecord;
using observe::Observation;

/// Holds the inputs of the checks, and the nodes that the checks so far have left to rely on.
struct Inquiry {
  const ImpactBasis& basis;
  const ImpactQuestion& question;
  const Reliance& reliance;
  const NodesByEvidence& nodes;
  const WallTime now;
  const std::optional<Fact> placement_doubt = doubt_of_all(basis, now);
  const std::optional<milliseconds> placement_age = basis.age_of(basis.placement_read_at, now);
  std::set<NodeId> trusted = nodes.possible;
  std::shared_ptr<ReplicaMoves> moves = reliance.moves;
  bool has_obstacle = false;

  [[nodiscard]] bool remains(NodeId id) const {
    return question.fault == ImpactFault::partition || !std::ranges::contains(question.nodes, id);
  }
  [[nodiscard]] bool counts_ranges() const { return reliance.ranges_lost && !placement_doubt; }

  /// Returns the first risk that moving replicas bring to a batch. Needs the range descriptors.
  [[nodiscard]] std::optional<Fact> risk_with(const std::set<NodeId>& up) {
    if (!moves) moves = std::make_shared<ReplicaMoves>(basis, question);
    for (const auto& batch : reliance.batches) {
      if (auto risk = moves->risk_of(batch, up)) return risk;
    }
    return std::nullopt;
  }
  /// Returns whether every range keeps quorum with these nodes, now and after replicas have moved.
  [[nodiscard]] bool suffice(const std::set<NodeId>& up) {
    return counts_ranges() && reliance.ranges_lost(up) == 0 && !risk_with(up);
  }

  /// Returns the records of the nodes that remain and are still relied on.
  [[nodiscard]] auto relied_on() const {
    return basis.nodes | std::views::filter([this](const NodeRecord& node) {
             return trusted.contains(node.id) && remains(node.id);
           });
  }
  [[nodiscard]] std::vector<NodeId> those(const std::function<bool(const NodeRecord&)>& fit) const {
    return relied_on() | std::views::filter(fit) | std::views::transform(&NodeRecord::id) |
           std::ranges::to<std::vector>();
  }

  /// Stops relying on `doubted`. Returns whether the answer needs them, and then says in `found`
  /// how many ranges are at stake.
  bool needs(const std::vector<NodeId>& doubted, Fact& found) {
    if (std::ranges::none_of(doubted, [&](NodeId id) { return remains(id); })) return false;
    for (const auto id : doubted) trusted.erase(id);
    if (!counts_ranges()) return true;
    auto stake = moves_at_stake;
    if (const auto lost = reliance.ranges_lost(trusted); lost > 0) {
      found.count = lost;
      stake = found.code == lags || found.code == may_lag ? writes_at_stake : quorum_at_stake;
    }
    found.parts.push_back(
        {.code = stake, .count = found.count, .parts = {without_asked(question)}});
    return found.count > 0 || risk_with(trusted).has_value();
  }

  /// Completes what a check has `found` to hold of the nodes that are still relied on. If it has
  /// parts, or one of the `observations` is only assumed, the result lists those assumptions.
  [[nodiscard]] Fact of_trusted(
      Fact found, std::initializer_list<Observation NodeRecord::*> observations) const {
    found.nodes = those([](const NodeRecord&) { return true; });
    if (found.nodes.empty()) return {none_left};
    for (const auto observation : observations) {
      const auto some = those([&](auto& node) { return (node.*observation).state == assumed; });
      found.parts.append_range(facts_of(basis.nodes, some, observation));
    }
    if (!found.parts.empty()) found.code = assumptions;
    return found;
  }
};

/// Returns whether a newer reading of the Raft gauges is on its way, and worth waiting for.
bool awaits_gauges(const Inquiry& in) {
  constexpr milliseconds kGaugesTake{5000};
  const auto& gauges = in.basis.gauges;
  const bool are_old = std::min(gauges.pages_until, gauges.status_until) < in.question.asked;
  return (are_old || gauges.first_pages_due) && in.question.waited < kGaugesTake;
}

Fact placement_is_known(Inquiry& in) {
  const auto& basis = in.basis;
  const auto age = in.placement_age;
  if (!in.placement_doubt)
    return {.code = ranges_listed, .count = basis.placement->groups.ranges(), .time = age};
  Fact found{.code = in_doubt, .parts = {*in.placement_doubt}, .time = age};
  found.is_lasting = basis.verdict.state == VerdictState::unavailable ||
                     basis.verdict.state == VerdictState::unreachable;
  if (basis.looks.ranges_refused) found.code = placement_refused;
  // If nodes hang and at most half would be left, the descriptors are not worth waiting for.
  const auto left = in.those([&](auto& node) { return in.nodes.awaited.contains(node.id); });
  if (in.nodes.hanging.empty() ||
      2 * std::ssize(left) > std::ranges::count_if(basis.nodes, &NodeRecord::is_member))
    return found;
  return {.code = placement_hangs, .nodes = in.nodes.hanging, .parts = found.parts, .time = age};
}

/// This counts on every node that may be up, so its failure is a no.
Fact quorum_remains(Inquiry& in) {
  if (!in.reliance.ranges_lost) return {};
  if (!in.counts_ranges()) return {needs_placement};
  const auto lost = in.reliance.ranges_lost(in.nodes.possible);
  auto code = lost == 0 ? none_lost : some_lost;
  // A node that runs may count as gone only as a precaution.
  if (lost > 0 && in.reliance.ranges_lost(observe::possible_nodes(in.basis.nodes)) < lost)
    code = may_be_lost;
  return {
      .code = code, .count = lost, .parts = {without_asked(in.question)}, .time = in.placement_age};
}

/// The next action asks to recommission once shrinking ranges have no voter to spare, so no stop
/// may lead there. This has no part otherwise.
Fact shrinking_is_safe(Inquiry& in) {
  if (in.placement_doubt || in.question.fault == ImpactFault::partition ||
      in.basis.absent_for(ReasonCode::decommissioning).empty())
    return {};
  const auto at_risk_without = [&](const std::vector<NodeId>& down) {
    const observe::ReplicaPlaces places{in.basis, {.down = {down.begin(), down.end()}}};
    return places.of_leaving().shrink_unsafely;
  };
  for (const auto& batch : in.reliance.batches) {
    const auto ranges = at_risk_without(batch);
    if (ranges > 0 && ranges > at_risk_without({}))
      return {.code = shrinks_unsafely, .nodes = batch, .count = ranges, .time = in.placement_age};
  }
  return {};
}

/// An approval is used for minutes, so it must not rest on where the replicas happen to be.
Fact quorum_lasts(Inquiry& in) {
  if (in.reliance.batches.empty()) return {};
  if (in.placement_doubt) return {needs_placement};
  if (in.counts_ranges() && in.reliance.ranges_lost(in.nodes.possible) > 0) return {not_awaited};
  auto risk = in.risk_with(in.nodes.possible);
  if (!risk) return {in.moves->assumes_single_voters_stay() ? single_voters_stay : moves_harmless};
  if (risk->code == may_gather)
    risk->steps = {when_back(in.nodes, {std::from_range, risk->nodes}, too_many_stop)};
  return *risk;
}

Fact voters_are_live(Inquiry& in) {
  const auto& nodes = in.nodes;
  const auto hangs = [&](const NodeRecord& node) { return !nodes.awaited.contains(node.id); };
  const bool is_worth_waiting =
      nodes.hanging.empty() ||
      (in.counts_ranges() ? in.suffice(nodes.awaited) : in.those(hangs).empty());
  auto found = is_worth_waiting ? Fact{.code = not_heard_yet, .nodes = nodes.unheard}
                                : Fact{.code = nodes_hang, .nodes = nodes.hanging};
  if (in.needs(nodes.unheard, found)) return found;

  const bool must_renew = needs_renewal(in.basis, in.question);
  const auto now = in.question.asked + in.question.waited;
  auto oldest = now;
  for (const auto& node : in.relied_on())
    oldest = std::min(oldest, must_renew ? node.renewed_at : node.alive_at);
  Fact live{.code = all_live, .time = std::chrono::ceil<milliseconds>(now - oldest)};
  if (!must_renew) live.parts.push_back({renewal_waived});
  return in.of_trusted(std::move(live), {&NodeRecord::ready, &NodeRecord::stores});
}

/// Returns whether the ranges can do without the objecting nodes, once all others have shown life.
bool others_may_suffice(Inquiry& in, Observation NodeRecord::*observation) {
  return in.suffice(in.basis.nodes_where([&](const NodeRecord& node) {
    return in.nodes.awaited.contains(node.id) && node.caught_up.allows_yes() &&
           (node.*observation).allows_yes();
  }));
}

/// Checks one observation of the nodes that are still relied on. It stops relying on those for
/// which the observation fails or is unknown, and objects if the ranges need them.
template <Observation NodeRecord::*observation, FactCode holds, FactCode fails, FactCode is_unknown>
Fact by_records(Inquiry& in) {
  Fact held{holds};
  for (const auto& node : in.relied_on())
    held.time = std::max(held.time, in.basis.age_of((node.*observation).at, in.now));
  for (const auto code : {fails, is_unknown}) {
    const auto state = kind_of(code).state;
    const auto nodes = in.those([&](auto& node) { return (node.*observation).state == state; });
    if (nodes.empty()) continue;
    const auto facts = facts_of(in.basis.nodes, nodes, observation);
    Fact found{.code = code,
               .nodes = nodes,
               .parts = {{.code = all_of, .parts = facts}},
               .time = held.time};
    // A yes also names the bad health of nodes that it can do without.
    if (observation == &NodeRecord::health && state == no)
      held.parts.push_back({.code = not_relied_on, .nodes = nodes, .parts = facts});
    if (!in.needs(nodes, found)) continue;
    std::erase_if(found.nodes, [&](NodeId id) {
      return std::ranges::none_of(
          facts, [&](auto& fact) { return std::ranges::contains(fact.nodes, id); });
    });
    found.steps = advice_on_records(in.basis, nodes, observation);
    // The counts of connections also fail for some seconds when a node comes or goes.
    const bool can_come = (state == cannot_tell || observation == &NodeRecord::links) &&
                          std::ranges::none_of(facts, observe::is_lasting);
    found.is_lasting = !can_come && !awaits_gauges(in) && !others_may_suffice(in, observation);
    return found;
  }
  return in.of_trusted(std::move(held), {observation});
}

/// Objects with the first problem whose kind forbids the answer, or makes nodes that it needs
/// unreliable. It has no part otherwise.
Fact by_kinds(Inquiry& in, const std::vector<Problem>& problems) {
  using enum ProblemKind::Stop;
  for (auto problem : problems) {
    const auto& kind = kind_of(problem.code);
    const bool bars_removal =
        in.reliance.removes && kind.removal == ProblemKind::Removal::forbidden;
    if (kind.stop == by_count && !bars_removal) continue;
    const auto has_it = [&](auto& node) { return std::ranges::contains(problem.nodes, node.id); };
    if (kind.stop != forbidden) problem.nodes = in.those(has_it);
    Fact found{.code = problem_objects,
               .nodes = problem.nodes,
               .quote = judge::with_marks_filled(kind.sentence, problem),
               .steps = {step_against(problem)}};
    if (kind.stop == forbidden || in.needs(problem.nodes, found)) return found;
  }
  return {};
}

Fact certificates_are_accepted(Inquiry& in) { return by_kinds(in, in.basis.closed_ports); }

/// Whatever `status` shows as a problem counts here too, as its kind declares.
Fact no_problem_objects(Inquiry& in) {
  if (in.has_obstacle) return {};
  if (in.reliance.problems != nullptr) return by_kinds(in, *in.reliance.problems);
  return by_kinds(in, observe::find_problems(in.basis));
}

/// An answer proves nothing about quorum, so this can only prevent a yes. It has no part while no
/// table is measured. During a fault leases move, so chaosd's plans do not wait for a pause to end.
Fact tables_answer(Inquiry& in) {
  using sources::TableChecker;
  const auto& tables = in.basis.tables;
  if (!tables.measured) return {};
  if (tables.silent) {
    const auto step = step_against({ProblemCode::ranges_do_not_serve});
    return {.code = problem_objects, .parts = {*tables.silent}, .steps = {step}};
  }
  if (!needs_renewal(in.basis, in.question)) return {};
  if (tables.paused) return *tables.paused;
  if (tables.checked_at >= in.question.asked - TableChecker::kFast) return *tables.measured;
  return {in.question.waited > TableChecker::kDeadline ? tables_late : tables_awaited};
}

Fact cluster_is_settled(Inquiry& in) {
  const auto state = in.basis.verdict.state;
  if (state == VerdictState::available || state == VerdictState::degraded)
    return {.code = state_known, .quote = std::string{to_string(state)}};
  return {.code = state == VerdictState::unavailable ? state_is_outage : state_in_doubt,
          .quote = in.basis.verdict.sentence};
}

Fact voters_are_not_reserved(Inquiry& in) {
  if (!in.basis.reservations_unknown.empty())
    return {.code = reservations_unread, .quote = in.basis.reservations_unknown};
  const auto reserved = in.nodes.gone.find(ReasonCode::reserved);
  if (reserved == in.nodes.gone.end())
    return {in.question.sees_reservations ? none_reserved : reservations_unseen};
  auto with_them = in.nodes.possible;
  with_them.insert_range(reserved->second.nodes);
  const bool are_needed = in.counts_ranges() && in.reliance.ranges_lost(with_them) <
                                                    in.reliance.ranges_lost(in.nodes.possible);
  return {.code = are_needed ? reserved_are_needed : only_reserved, .parts = {reserved->second}};
}

Fact faults_are_known(Inquiry& in) {
  const auto& read = in.basis.looks.chaosd;
  if (!read || in.question.ignores_chaosd) return {};
  const auto age = in.basis.age_of(read->read_at, in.now);
  if (read->ok || !read->took_ms)
    return {.code = age ? faults_listed : faults_awaited, .time = age};
  // A chaosd that answers with an error runs, and may begin a fault.
  const auto code = read->code == ErrorCode::upstream ? faults_refused : faults_unread;
  return {.code = code, .quote = read->error, .time = age};
}

Fact readings_are_current(Inquiry& in) {
  const auto& looks = in.basis.looks;
  const auto asked = in.question.asked;
  if (!in.placement_age || looks.ranges < asked ||
      (looks.ranges_stale && needs_renewal(in.basis, in.question)))
    return {.code = ranges_late, .time = in.placement_age};
  if (looks.gossip < asked) return {liveness_late};
  const bool are_old = looks.ranges == SteadyTime::max() && looks.ranges_if_needed < asked;
  return {.code = are_old ? ranges_not_reread : all_current, .time = in.placement_age};
}

/// One node beside healthy ones needs only the number of voters, for which old descriptors do. Any
/// other stop depends on where the voters are. This has no part unless it waits for a scan.
Fact placement_is_current(Inquiry& in) {
  const auto& looks = in.basis.looks;
  const auto& batches = in.reliance.batches;
  const bool stops_several = std::ranges::any_of(batches, [](auto& one) { return one.size() > 1; });
  const auto needed = in.question.only_proposes ? SteadyTime{} : in.question.asked;
  if (batches.empty() || (!stops_several && in.nodes.gone.empty()) ||
      looks.ranges != SteadyTime::max() || looks.ranges_if_needed >= needed || in.placement_doubt ||
      !needs_renewal(in.basis, in.question))
    return {};
  return {.code = looks.ranges_fail ? scan_fails : scan_awaited, .time = in.placement_age};
}

/// Says which answers of those that rely on all nodes need a condition.
enum class Needed : std::uint8_t {
  always,
  unless_outage,  ///< An outage that the descriptors explain is reason enough for a no.
  for_yes,        ///< A yes also mentions in its note what such a condition assumes.
};

struct Requirement {
  const char* name;
  const char* claim;
  Fact (*check)(Inquiry&);
  Needed needed = Needed::for_yes;
};

/// The conditions of a yes. The first that fails or is unknown gives the answer its reason.
constexpr auto kRequirements = std::to_array<Requirement>({
    {"placement_known", "the replica placement is known", placement_is_known, Needed::always},
    {"quorum_remains", "every range keeps a quorum of its voting replicas", quorum_remains,
     Needed::always},
    {"shrinking_safe", "ranges that shrink keep a live voter to spare", shrinking_is_safe},
    {"quorum_lasts", "every range keeps its quorum wherever its replicas move", quorum_lasts},
    {"voters_live", "the remaining nodes are live", voters_are_live, Needed::always},
    {"certificates_accepted", "new connections accept the nodes' certificates",
     certificates_are_accepted},
    {"voters_caught_up", "the remaining nodes have caught up",
     by_records<&NodeRecord::caught_up, all_caught_up, lags, may_lag>},
    {"no_stuck_writes", "the remaining nodes have no stuck writes",
     by_records<&NodeRecord::writes, none_stuck, lags, may_lag>},
    // A renewed liveness record does not show this: it needs only one path to one leaseholder.
    {"voters_connected", "the remaining nodes can reach each other",
     by_records<&NodeRecord::links, all_connected, in_trouble, in_doubt>},
    {"voters_healthy", "no remaining node is overloaded or about to fail",
     by_records<&NodeRecord::health, all_healthy, in_trouble, in_doubt>},
    {"no_other_problem", "no other problem of `status` speaks against it", no_problem_objects},
    {"tables_answer", "the checked tables respond", tables_answer},
    {kNotReserved, "nobody has reserved a remaining node for maintenance", voters_are_not_reserved,
     Needed::unless_outage},
    {"cluster_settled", "there is no sign of an outage", cluster_is_settled, Needed::unless_outage},
    {"faults_known", "chaosd's faults and scenarios are known", faults_are_known,
     Needed::unless_outage},
    {"readings_current", "the data behind this answer is current", readings_are_current,
     Needed::unless_outage},
    {kPlacementCurrent, "the range descriptors show where the replicas are now",
     placement_is_current},
});

bool is_explained_outage(const Inquiry& in) {
  const auto up = observe::possible_nodes(in.basis.nodes);
  return !in.placement_doubt && in.basis.verdict.state == VerdictState::unavailable &&
         observe::count_quorum(*in.basis.placement, in.basis.stores, up).without_quorum > 0;
}

}  // namespace

Checklist check_conditions(const ImpactBasis& basis, const ImpactQuestion& question,
                           const Reliance& reliance, WallTime now) {
  constexpr milliseconds kPagesTake{1000};
  Checklist list{witness_nodes(basis, question)};
  Inquiry in{basis, question, reliance, list.nodes, now};
  const bool is_outage = is_explained_outage(in);
  // Even a yes waits a moment for pages that are on their way, so that it has to assume less.
  list.pending = awaits_gauges(in) || (basis.looks.pages_missing && question.waited < kPagesTake);
  bool only_waits = false;
  bool awaits_moves = false;
  Fact advised;
  for (const auto& [name, claim, check, needed] : kRequirements) {
    const auto trusted = in.trusted;
    const auto found = check(in);
    if (found.code == no_part) continue;
    const auto& kind = kind_of(found.code);
    const auto words = words_of(found);
    const bool pending = !is_lasting(found);
    auto& shown = list.conditions.emplace_back(name, claim, kind.state, words, found.time);
    // Evidence that is on its way is no sign of trouble, if the answer does not wait for it.
    const bool is_skipped = kind.state == cannot_tell && pending && list.obstacle && !list.pending;
    if (is_skipped) shown = {name, claim, cannot_tell, words_of(Fact{not_awaited})};
    if (is_skipped || found.code == not_awaited || found.code == needs_placement)
      shown.checked = false;
    if (kind.state == assumed && (needed == Needed::for_yes || found.code == faults_unread)) {
      for (const auto& one : found.code == assumptions ? found.parts : std::vector{found}) {
        if (!std::ranges::contains(list.assumed, one)) list.assumed.push_back(one);
      }
    }
    if (kind.state == yes || kind.state == assumed) continue;
    // There is no yes now, and the later conditions speak of these nodes too.
    in.trusted = trusted;
    if (needed == Needed::always || (needed == Needed::unless_outage && !is_outage))
      list.allows_no = false;
    // Waiting for evidence does not help beside trouble that was seen, so the answer names that
    // too.
    const bool is_named_too = only_waits && kind.state == no && needed == Needed::for_yes;
    if (is_named_too) add_words(list.obstacle->sentence, ". ", found);
    if (is_named_too || !list.obstacle) {
      only_waits = kind.state == cannot_tell;
      advised = found;
    }
    if (std::exchange(in.has_obstacle, true)) continue;
    list.obstacle = {kind.reason, words, found.nodes};
    if (found.count > 0) list.obstacle->count = found.count;
    list.is_no = kind.reason == ReasonCode::quorum_lost || found.code == shrinks_unsafely;
    awaits_moves = check == quorum_lasts || check == shrinking_is_safe;
    list.pending = pending;
    list.remedy.is_lasting = found.code == placement_refused;
  }
  auto& remedy = list.remedy;
  if (list.obstacle)
    remedy.steps = {{.code = has_advice(advised) ? advice_on : ask_again, .parts = {advised}}};
  if (is_outage && list.allows_no) list.pending = false;
  if (!reliance.wants_steps) return list;
  const auto state =
      list.obstacle && !has_advice(advised) ? basis.verdict.state : VerdictState::unknown;
  // An outage hides evidence, such as node liveness, for as long as it lasts.
  if (const bool is_sure = is_outage && list.allows_no;
      is_sure || state == VerdictState::unavailable) {
    remedy.code = is_sure ? quorum_awaited : outage_end_awaited;
    remedy.steps = next_step(basis, question.nodes);
  } else if (state == VerdictState::unreachable) {
    remedy.steps = {{nodes_to_check}};
  } else if (awaits_moves && list.nodes.gone.contains(ReasonCode::decommissioning)) {
    // The step says whether the decommissioning can end.
    remedy.steps.append_range(
        next_step(basis, question.nodes, basis.absent_for(ReasonCode::decommissioning)));
  }
  return list;
}

std::optional<Checklist> begin_advice(Advice& advice, const ImpactBasis& basis,
                                      const ImpactQuestion& question, WallTime now,
                                      const Reliance& reliance) {
  if (basis.placement != nullptr) {
    advice.ranges_total = basis.placement->groups.ranges();
    advice.placement_age = basis.age_of(basis.placement_read_at, now).value_or(milliseconds{0});
  }
  auto list = check_conditions(basis, question, reliance, now);
  if (!list.allows_no) {
    confirm_advice(advice, list);
    return std::nullopt;
  }
  advice.conditions = list.conditions;
  for (const auto& [code, gone] : list.nodes.gone) add_words(advice.note, "; ", gone);
  return list;
}

bool confirm_advice(Advice& advice, const Checklist& list) {
  advice.conditions = list.conditions;
  advice.pending = list.pending;
  if (!list.obstacle) {
    for (const auto& one : list.assumed) add_words(advice.note, ". ", one);
    return true;
  }
  advice.answer = YesNo::cannot_tell;
  advice.reason = list.obstacle->sentence;
  advise(advice, list.remedy);
  return false;
}

}  // namespace faultline::questions
