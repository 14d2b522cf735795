#include "exporter/safety/conditions.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include "common/base/text.hpp"
#include "exporter/observe/healing/places.hpp"
#include "exporter/observe/problems/problems.hpp"
#include "exporter/safety/remedy.hpp"
#include "exporter/tables/table_checker.hpp"
#include "judge/advice/steps.hpp"

namespace faultline::questions {

namespace {

using enum YesNo;
using observe::few_node_names;
using observe::NodeRecord;
using observe::Observation;

/// The advice of a check that knows of nothing to mend.
constexpr auto kAskAgain =
    "Ask again in a few seconds; if that does not help, run `faultline doctor`";

/// Holds what one check has found. The fields from `code` on matter only if it prevents a yes.
struct Checked {
  YesNo state = cannot_tell;
  std::string evidence;
  std::optional<milliseconds> age = {};
  ReasonCode code = ReasonCode::not_known;
  std::vector<NodeId> nodes = {};
  std::optional<std::int64_t> ranges = {};
  bool pending = true;
  std::optional<std::string> wait_for = {};  ///< Empty if the check knows of nothing to fix.
  bool is_checked = true;
};

constexpr auto kNotAwaited = "not checked, because the answer was decided without this evidence";
constexpr auto kNeedsPlacement = "not checked, because the replica placement is not known";

Checked not_checked(const char* why) { return {.evidence = why, .is_checked = false}; }

/// Holds the inputs of the checks, and the nodes that the checks so far have left to rely on.
struct Inquiry {
  const ImpactBasis& basis;
  const ImpactQuestion& question;
  const Reliance& reliance;
  const NodesByEvidence& nodes;
  const WallTime now;
  const std::string placement_doubt = doubt_of_all(basis, now);
  std::set<NodeId> trusted = nodes.possible;
  std::shared_ptr<ReplicaMoves> moves = reliance.moves;
  bool has_obstacle = false;

  [[nodiscard]] bool remains(NodeId id) const {
    return question.fault == ImpactFault::partition || std::ranges::count(question.nodes, id) == 0;
  }
  [[nodiscard]] bool counts_ranges() const {
    return reliance.ranges_lost && placement_doubt.empty();
  }
  [[nodiscard]] std::optional<milliseconds> age_of(std::optional<ObserverTime> at) const {
    return basis.age_of(at, now);
  }

  /// Returns the first risk that moving replicas bring to a batch. Needs the range descriptors.
  [[nodiscard]] std::optional<MoveRisk> risk_with(const std::set<NodeId>& relied_on) {
    if (!moves) moves = std::make_shared<ReplicaMoves>(basis, question);
    for (const auto& batch : reliance.batches) {
      if (auto risk = moves->risk_of(batch, relied_on)) return risk;
    }
    return std::nullopt;
  }
  /// Returns whether every range keeps quorum with these nodes, now and after replicas have moved.
  [[nodiscard]] bool suffice(const std::set<NodeId>& relied_on) {
    return counts_ranges() && reliance.ranges_lost(relied_on) == 0 && !risk_with(relied_on);
  }

  /// Returns the nodes that remain, are still relied on, and match.
  [[nodiscard]] std::vector<NodeId> those(
      const std::function<bool(const NodeRecord&)>& matches) const {
    std::vector<NodeId> found;
    for (const auto& node : basis.nodes) {
      if (trusted.contains(node.id) && remains(node.id) && matches(node)) found.push_back(node.id);
    }
    return found;
  }

  /// Stops relying on `doubted`. Returns whether the answer needs them, and then says in `found`
  /// how many ranges are at stake.
  bool needs(const std::vector<NodeId>& doubted, Checked& found) {
    if (std::ranges::none_of(doubted, [&](NodeId id) { return remains(id); })) return false;
    for (const auto id : doubted) trusted.erase(id);
    if (!counts_ranges()) return true;
    found.ranges = reliance.ranges_lost(trusted);
    if (found.ranges == 0 && risk_with(trusted)) {
      found.ranges.reset();
      found.evidence +=
          ", and replicas can move, so that a range may lose quorum" + reliance.without;
      return true;
    }
    const auto ranges = counted(*found.ranges, "range");
    found.evidence += found.code == ReasonCode::catching_up
                          ? "; writes to up to " + ranges + " may stall"
                          : ", and " + ranges + " may lose quorum";
    found.evidence += reliance.without;
    return found.ranges > 0;
  }

  /// Returns the result for the nodes that are still relied on: what was `seen` of them holds,
  /// unless something has to be `assumed`.
  [[nodiscard]] Checked of_trusted(const std::string& seen, const std::string& assumption,
                                   std::optional<milliseconds> age) const {
    const auto all = those([](const NodeRecord&) { return true; });
    if (all.empty()) return {yes, "no other node is left"};
    if (!assumption.empty()) return {assumed, assumption, age};
    return {yes, seen + few_node_names(all), age};
  }
};

void add_sentence(std::string& text, const std::string& more) {
  if (!text.contains(more)) add_item(text, ". ", more);
}

/// Adds what is assumed, in place of this observation, of the nodes that are still relied on.
void add_assumptions(std::string& text, const Inquiry& in, Observation NodeRecord::*observation) {
  const auto nodes =
      in.those([&](const NodeRecord& node) { return (node.*observation).state == assumed; });
  for (const auto& fact : facts_of(in.basis.nodes, nodes, observation))
    add_sentence(text, words_of(fact));
}

/// Returns whether a newer reading of the Raft gauges is on its way, and worth waiting for.
bool awaits_gauges(const Inquiry& in) {
  constexpr milliseconds kGaugesTake{5000};
  const auto& gauges = in.basis.gauges;
  const bool are_old = std::min(gauges.pages_until, gauges.status_until) < in.question.asked;
  return (are_old || gauges.first_pages_due) && in.question.waited < kGaugesTake;
}

std::optional<Checked> placement_is_known(Inquiry& in) {
  const auto& basis = in.basis;
  const auto& nodes = in.nodes;
  Checked found{cannot_tell, in.placement_doubt, in.age_of(basis.placement_read_at)};
  if (found.evidence.empty())
    return Checked{
        yes, "the range descriptors list " + counted(basis.placement->groups.ranges(), "range"),
        found.age};
  const auto state = basis.verdict.state;
  found.pending = state != VerdictState::unavailable && state != VerdictState::unreachable &&
                  !basis.looks.ranges_refused;
  if (basis.looks.ranges_refused) found.wait_for = "`faultline doctor` says what to change";
  // If nodes hang and at most half would be left, the descriptors are not worth waiting for.
  const auto left =
      in.those([&](const NodeRecord& node) { return nodes.awaited.contains(node.id); });
  if (nodes.hanging.empty() ||
      2 * std::ssize(left) > std::ranges::count_if(basis.nodes, &NodeRecord::is_member))
    return found;
  return Checked{
      cannot_tell,
      nodes_with_verb(nodes.hanging, "does", "do") + " not respond, and " + found.evidence,
      found.age,
      ReasonCode::not_heard,
      nodes.hanging,
      {},
      false};
}

/// This counts on every node that may be up, so its failure is a no.
std::optional<Checked> quorum_remains(Inquiry& in) {
  if (!in.reliance.ranges_lost) return std::nullopt;
  if (!in.counts_ranges()) return not_checked(kNeedsPlacement);
  const auto lost = in.reliance.ranges_lost(in.nodes.possible);
  return Checked{lost == 0 ? yes : no,
                 (lost == 0 ? "no range" : counted(lost, "range")) + " would lose quorum" +
                     in.reliance.without,
                 in.age_of(in.basis.placement_read_at),
                 ReasonCode::quorum_lost,
                 {},
                 lost,
                 false};
}

/// The next action asks to recommission once shrinking ranges have no voter to spare, so no stop
/// may lead there. This has no part otherwise.
std::optional<Checked> shrinking_is_safe(Inquiry& in) {
  if (!in.placement_doubt.empty() || in.question.fault == ImpactFault::partition ||
      std::ranges::count(in.basis.absences, ReasonCode::decommissioning, &observe::Absence::code) ==
          0)
    return std::nullopt;
  const auto at_risk_without = [&](const std::vector<NodeId>& down) {
    const observe::ReplicaPlaces places{in.basis, {.down = {down.begin(), down.end()}}};
    return places.of_nodes(places.roles().leaving).shrink_unsafely;
  };
  for (const auto& batch : in.reliance.batches) {
    const auto ranges = at_risk_without(batch);
    if (ranges == 0 || ranges <= at_risk_without({})) continue;
    return Checked{no,
                   "a decommissioning shrinks " + counted(ranges, "range") +
                       ", which would have no live voter to spare without " + node_names(batch),
                   in.age_of(in.basis.placement_read_at),
                   ReasonCode::unsettled,
                   batch,
                   ranges,
                   false,
                   "Ask again when the decommissioning has ended"};
  }
  return std::nullopt;
}

/// An approval is used for minutes, so it must not rest on where the replicas happen to be.
std::optional<Checked> quorum_lasts(Inquiry& in) {
  if (in.reliance.batches.empty()) return std::nullopt;
  if (!in.placement_doubt.empty()) return not_checked(kNeedsPlacement);
  if (in.counts_ranges() && in.reliance.ranges_lost(in.nodes.possible) > 0)
    return not_checked(kNotAwaited);
  const auto risk = in.risk_with(in.nodes.possible);
  if (!risk && in.moves->assumes_single_voters_stay())
    return Checked{assumed, "Ranges with only one replica are assumed to stay where they are"};
  if (!risk) return Checked{yes, "no move of a replica gives these nodes a range's majority"};
  const auto names = few_node_names(risk->nodes);
  Checked found{cannot_tell, "", {}, ReasonCode::unsettled, risk->nodes, {}, false};
  if (risk->why_not_apart.empty()) {
    found.evidence = "some ranges have no voter to spare, and their replicas can move to " + names;
    found.wait_for =
        "Raise their num_replicas to 3, or ask again when replicas have stopped moving";
    return found;
  }
  found.evidence = "replicas can move, so that a range may lose quorum without " + names + " (" +
                   risk->why_not_apart + ")";
  found.wait_for = advice_on_moves(in.nodes.gone, risk->nodes, in.basis, in.now);
  return found;
}

std::optional<Checked> voters_are_live(Inquiry& in) {
  const auto& nodes = in.nodes;
  Checked found{.evidence = {}, .code = ReasonCode::not_heard};
  if (!nodes.hanging.empty()) {
    const auto hangs = [&](const NodeRecord& node) { return !nodes.awaited.contains(node.id); };
    found.pending = in.counts_ranges() ? in.suffice(nodes.awaited) : in.those(hangs).empty();
  }
  found.nodes = found.pending ? nodes.unheard : nodes.hanging;
  found.evidence = found.pending
                       ? "it is not certain that " + nodes_with_verb(found.nodes, "is", "are") +
                             " live and healthy"
                       : nodes_with_verb(found.nodes, "does", "do") + " not respond";
  if (in.needs(nodes.unheard, found)) return found;

  std::string assumption;
  const bool must_renew = needs_renewal(in.basis, in.question);
  if (!must_renew) assumption = "During a fault, a node that responds counts as live";
  add_assumptions(assumption, in, &NodeRecord::ready);
  add_assumptions(assumption, in, &NodeRecord::stores);
  const auto now = in.question.asked + in.question.waited;
  auto oldest = now;
  for (const auto& node : in.basis.nodes) {
    if (in.trusted.contains(node.id) && in.remains(node.id))
      oldest = std::min(oldest, must_renew ? node.renewed_at : node.alive_at);
  }
  return in.of_trusted(
      "these nodes have renewed their liveness records, are ready, and have all their stores: ",
      assumption, std::chrono::ceil<milliseconds>(now - oldest));
}

/// Returns the objection of the nodes whose observation is in `state`.
Checked objection_of(const Inquiry& in, const std::vector<NodeId>& nodes, YesNo state,
                     Observation NodeRecord::*observation) {
  const auto facts = facts_of(in.basis.nodes, nodes, observation);
  Checked found{state, words_of(facts)};
  for (const auto id : nodes) {
    const auto names_it = [&](const auto& fact) { return std::ranges::contains(fact.nodes, id); };
    if (std::ranges::any_of(facts, names_it)) found.nodes.push_back(id);
  }
  if (auto advice = advice_on_records(in.basis, nodes, observation); !advice.empty())
    found.wait_for = std::move(advice);
  return found;
}

/// Returns whether the ranges can do without the objecting nodes, once all others have shown life.
bool others_may_suffice(Inquiry& in, Observation NodeRecord::*observation) {
  auto awaited = in.nodes.awaited;
  for (const auto& node : in.basis.nodes) {
    if (!node.caught_up.allows_yes() || !(node.*observation).allows_yes()) awaited.erase(node.id);
  }
  return in.suffice(awaited);
}

/// Checks one observation of the nodes that are still relied on. It stops relying on those for
/// which the observation fails or is unknown, and objects with `code` if the ranges need them.
Checked by_records(Inquiry& in, Observation NodeRecord::*observation, ReasonCode code,
                   const std::string& seen) {
  std::optional<milliseconds> age;
  for (const auto& node : in.basis.nodes) {
    if (in.trusted.contains(node.id) && in.remains(node.id))
      age = std::max(age, in.age_of((node.*observation).at));
  }
  std::string assumption;
  for (const auto state : {no, cannot_tell}) {
    const auto nodes =
        in.those([&](const NodeRecord& node) { return (node.*observation).state == state; });
    auto found = objection_of(in, nodes, state, observation);
    found.age = age;
    if (state == no || code == ReasonCode::catching_up) found.code = code;
    // A yes also names the bad health of nodes that it can do without.
    if (observation == &NodeRecord::health && state == no && !nodes.empty())
      assumption = "This answer does not rely on " + few_node_names(nodes) + ": " + found.evidence;
    if (!in.needs(nodes, found)) continue;
    // The counts of connections also fail for some seconds when a node comes or goes.
    const bool can_come = std::ranges::none_of(
        facts_of(in.basis.nodes, nodes, observation),
        [](const observe::Fact& fact) { return kind_of(fact.code).is_lasting; });
    found.pending = (can_come && (state == cannot_tell || observation == &NodeRecord::links)) ||
                    awaits_gauges(in) || others_may_suffice(in, observation);
    return found;
  }
  add_assumptions(assumption, in, observation);
  return in.of_trusted(seen, assumption, age);
}

std::optional<Checked> voters_have_caught_up(Inquiry& in) {
  return by_records(in, &NodeRecord::caught_up, ReasonCode::catching_up,
                    "the Raft metrics show no missing writes on ");
}

std::optional<Checked> no_writes_are_stuck(Inquiry& in) {
  return by_records(in, &NodeRecord::writes, ReasonCode::catching_up,
                    "no Raft request is slow and no circuit breaker is tripped on ");
}

/// A renewed liveness record does not show this: it needs only one path to one leaseholder.
std::optional<Checked> voters_are_connected(Inquiry& in) {
  return by_records(in, &NodeRecord::links, ReasonCode::not_heard,
                    "no connection that a quorum could need has failed on ");
}

std::optional<Checked> voters_are_healthy(Inquiry& in) {
  return by_records(in, &NodeRecord::health, ReasonCode::not_heard,
                    "no overload, full disk, clock offset or repeated failure was found on ");
}

/// Objects with the first problem whose kind forbids the answer, or makes nodes that it needs
/// unreliable. It has no part otherwise.
std::optional<Checked> by_kinds(Inquiry& in, const std::vector<Problem>& problems) {
  using enum ProblemKind::Stop;
  for (auto problem : problems) {
    const auto& kind = kind_of(problem.code);
    const bool bars_removal =
        in.reliance.removes && kind.removal == ProblemKind::Removal::forbidden;
    if (kind.stop == by_count && !bars_removal) continue;
    if (kind.stop != forbidden) {
      problem.nodes = in.those(
          [&](const NodeRecord& node) { return std::ranges::count(problem.nodes, node.id) > 0; });
    }
    Checked found{no,
                  judge::with_marks_filled(kind.sentence, problem),
                  {},
                  ReasonCode::unsettled,
                  problem.nodes,
                  {},
                  false,
                  judge::step_text(problem)};
    if (kind.stop == forbidden || in.needs(problem.nodes, found)) return found;
  }
  return std::nullopt;
}

std::optional<Checked> certificates_are_accepted(Inquiry& in) {
  return by_kinds(in, in.basis.closed_ports);
}

/// Whatever `status` shows as a problem counts here too, as its kind declares.
std::optional<Checked> no_problem_objects(Inquiry& in) {
  if (in.has_obstacle) return std::nullopt;
  if (in.reliance.problems != nullptr) return by_kinds(in, *in.reliance.problems);
  return by_kinds(in, observe::find_problems(in.basis));
}

std::optional<Checked> drained_nodes_stay(Inquiry& in) {
  const auto nodes = in.those(
      [&](const NodeRecord& node) { return votes_despite_drain(in.basis, in.question, node.id); });
  if (nodes.empty()) return std::nullopt;
  return Checked{assumed, "Drained nodes still vote, so make sure that nobody stops " +
                              few_node_names(nodes) + " meanwhile"};
}

/// An answer proves nothing about quorum, so this can only prevent a yes. It has no part while no
/// table is measured. During a fault leases move, so chaosd's plans do not wait for a pause to end.
std::optional<Checked> tables_answer(Inquiry& in) {
  using sources::TableChecker;
  const auto& tables = in.basis.tables;
  if (tables.measured.empty()) return std::nullopt;
  if (!tables.silent.empty())
    return Checked{no,    tables.silent,
                   {},    ReasonCode::unsettled,
                   {},    {},
                   false, judge::step_text({ProblemCode::ranges_do_not_serve})};
  if (!needs_renewal(in.basis, in.question)) return std::nullopt;
  if (!tables.paused.empty()) return Checked{cannot_tell, tables.paused, {}, ReasonCode::unsettled};
  if (tables.checked_at >= in.question.asked - TableChecker::kFast)
    return Checked{yes, tables.measured};
  const bool is_late = in.question.waited > TableChecker::kDeadline;
  return Checked{is_late ? assumed : cannot_tell, "not all tables could be checked again in time"};
}

std::optional<Checked> cluster_is_settled(Inquiry& in) {
  const auto& verdict = in.basis.verdict;
  if (verdict.state == VerdictState::available || verdict.state == VerdictState::degraded)
    return Checked{yes, "the cluster is " + std::string{to_string(verdict.state)}};
  Checked found{cannot_tell,
                "the cluster's state is not certain (" + verdict.sentence + ")",
                {},
                ReasonCode::unsettled};
  if (verdict.state == VerdictState::unavailable) found.state = no;
  return found;
}

std::optional<Checked> voters_are_not_reserved(Inquiry& in) {
  if (!in.basis.reservations_unknown.empty())
    return Checked{cannot_tell, in.basis.reservations_unknown};
  if (!in.question.sees_reservations)
    return Checked{assumed,
                   "not checked, because an exporter keeps the reservations that `can-i --reserve` "
                   "makes, and this command asked the cluster itself"};
  const auto reserved = in.nodes.gone.find(ReasonCode::reserved);
  if (reserved == in.nodes.gone.end()) return Checked{yes, "no remaining node has a reservation"};
  auto with_them = in.nodes.possible;
  with_them.insert(reserved->second.begin(), reserved->second.end());
  const bool are_needed = in.counts_ranges() && in.reliance.ranges_lost(with_them) <
                                                    in.reliance.ranges_lost(in.nodes.possible);
  return Checked{are_needed ? no : yes,
                 gone_sentence(ReasonCode::reserved, reserved->second, in.basis)};
}

std::optional<Checked> faults_are_known(Inquiry& in) {
  const auto& looks = in.basis.looks;
  if (!looks.has_chaosd || in.question.ignores_chaosd) return std::nullopt;
  const auto age = in.age_of(looks.chaosd_read_at);
  // A chaosd that answers with an error runs, and may begin a fault.
  if (!looks.chaosd_error.empty()) {
    return Checked{.state = looks.chaosd_answers ? cannot_tell : assumed,
                   .evidence = chaosd_unknown(looks),
                   .age = age,
                   .wait_for = "Check the exporter's address and token for chaosd"};
  }
  return age ? Checked{yes, "chaosd has listed its faults and scenarios", age}
             : Checked{cannot_tell, "chaosd has not responded yet"};
}

std::optional<Checked> readings_are_current(Inquiry& in) {
  const auto& looks = in.basis.looks;
  const auto age = in.age_of(in.basis.placement_read_at);
  if (!age || looks.ranges < in.question.asked ||
      (looks.ranges_stale && needs_renewal(in.basis, in.question)))
    return Checked{cannot_tell, "the range descriptors could not be read in time", age};
  if (looks.gossip < in.question.asked)
    return Checked{cannot_tell, "the liveness records could not be read in time"};
  if (looks.ranges == SteadyTime::max() && looks.ranges_if_needed < in.question.asked)
    return Checked{assumed,
                   "the range descriptors could not be read again, or are too many for that", age};
  return Checked{yes,
                 "the liveness records were read after the question, and the range descriptors "
                 "then or shortly before",
                 age};
}

/// One node beside healthy ones needs only the number of voters, for which old descriptors do. Any
/// other stop depends on where the voters are. This has no part unless it waits for a scan.
std::optional<Checked> placement_is_current(Inquiry& in) {
  const auto& looks = in.basis.looks;
  const auto& batches = in.reliance.batches;
  const bool stops_several = std::ranges::any_of(batches, [](auto& one) { return one.size() > 1; });
  const auto needed = in.question.only_proposes ? SteadyTime{} : in.question.asked;
  if (batches.empty() || (!stops_several && in.nodes.gone.empty()) ||
      looks.ranges != SteadyTime::max() || looks.ranges_if_needed >= needed ||
      !in.placement_doubt.empty() || !needs_renewal(in.basis, in.question))
    return std::nullopt;
  Checked found{cannot_tell,
                "the answer depends on where the replicas are, and the range descriptors ",
                in.age_of(in.basis.placement_read_at)};
  found.pending = !looks.ranges_fail;
  found.evidence += found.pending ? "must be read again first" : "cannot be read again";
  if (found.pending) found.wait_for = "Ask again in a minute, or with --wait";
  return found;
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
  std::optional<Checked> (*check)(Inquiry&);  ///< Returns nothing if the question has no such part.
  Needed needed;
};

/// The conditions of a yes. The first that fails or is unknown gives the answer its reason.
constexpr auto kRequirements = std::to_array<Requirement>({
    {"placement_known", "the replica placement is known", placement_is_known, Needed::always},
    {"quorum_remains", "every range keeps a quorum of its voting replicas", quorum_remains,
     Needed::always},
    {"shrinking_safe", "ranges that shrink keep a live voter to spare", shrinking_is_safe,
     Needed::for_yes},
    {"quorum_lasts", "every range keeps its quorum wherever its replicas move", quorum_lasts,
     Needed::for_yes},
    {"voters_live", "the remaining nodes are live", voters_are_live, Needed::always},
    {"certificates_accepted", "new connections accept the nodes' certificates",
     certificates_are_accepted, Needed::for_yes},
    {"voters_caught_up", "the remaining nodes have caught up", voters_have_caught_up,
     Needed::for_yes},
    {"no_stuck_writes", "the remaining nodes have no stuck writes", no_writes_are_stuck,
     Needed::for_yes},
    {"voters_connected", "the remaining nodes can reach each other", voters_are_connected,
     Needed::for_yes},
    {"voters_healthy", "no remaining node is overloaded or about to fail", voters_are_healthy,
     Needed::for_yes},
    {"no_other_problem", "no other problem of `status` speaks against it", no_problem_objects,
     Needed::for_yes},
    {"drained_stay", "the other drained nodes keep running", drained_nodes_stay, Needed::for_yes},
    {"tables_answer", "the checked tables respond", tables_answer, Needed::for_yes},
    {kNotReserved, "nobody has reserved a remaining node for maintenance", voters_are_not_reserved,
     Needed::unless_outage},
    {"cluster_settled", "there is no sign of an outage", cluster_is_settled, Needed::unless_outage},
    {"faults_known", "chaosd's faults and scenarios are known", faults_are_known,
     Needed::unless_outage},
    {"readings_current", "the data behind this answer is current", readings_are_current,
     Needed::unless_outage},
    {kPlacementCurrent, "the range descriptors show where the replicas are now",
     placement_is_current, Needed::for_yes},
});

bool is_explained_outage(const Inquiry& in) {
  const auto is_up = [up = observe::possible_nodes(in.basis.nodes)](NodeId id) {
    return up.contains(id);
  };
  return in.placement_doubt.empty() && in.basis.verdict.state == VerdictState::unavailable &&
         observe::count_quorum(*in.basis.placement, in.basis.stores, is_up).without_quorum > 0;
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
  std::optional<std::string> wait_for;
  for (const auto& [name, claim, check, needed] : kRequirements) {
    const auto trusted = in.trusted;
    const auto found = check(in);
    if (!found) continue;
    list.conditions.push_back({name, claim, found->state, found->evidence, found->age});
    // Evidence that is on its way is no sign of trouble, if the answer does not wait for it.
    auto& shown = list.conditions.back();
    const bool is_skipped =
        found->state == cannot_tell && found->pending && list.obstacle && !list.pending;
    if (is_skipped) shown = {name, claim, cannot_tell, kNotAwaited};
    if (is_skipped || !found->is_checked) shown.checked = false;
    if (found->state == assumed && needed == Needed::for_yes)
      add_sentence(list.note, found->evidence);
    if (found->state == yes || found->state == assumed) continue;
    in.trusted =
        trusted;  // There is no yes now, and the later conditions speak of these nodes too.
    if (needed == Needed::always || (needed == Needed::unless_outage && !is_outage))
      list.allows_no = false;
    // Waiting for evidence does not help beside trouble that was seen, so the answer names that
    // too.
    if (only_waits && found->state == no && needed == Needed::for_yes) {
      only_waits = false;
      add_sentence(list.obstacle->sentence, found->evidence);
      wait_for = found->wait_for;
    }
    if (std::exchange(in.has_obstacle, true)) continue;
    only_waits = found->state == cannot_tell;
    list.obstacle = {found->code, found->evidence, found->nodes, found->ranges};
    list.is_no = found->state == no && (check == quorum_remains || check == shrinking_is_safe);
    awaits_moves = check == quorum_lasts || check == shrinking_is_safe;
    list.pending = found->pending;
    wait_for = found->wait_for;
  }
  if (list.obstacle) list.wait_for = wait_for.value_or(kAskAgain);
  if (is_outage && list.allows_no) list.pending = false;
  if (!reliance.wants_steps) return list;
  if (is_outage && list.allows_no) {
    list.wait_for = with_step("Ask again when all ranges have quorum", basis, question.nodes);
  } else if (basis.verdict.state == VerdictState::unavailable && list.obstacle && !wait_for) {
    // An outage hides evidence, such as node liveness, for as long as it lasts.
    list.wait_for = with_step("Ask again when the cluster is available", basis, question.nodes);
  } else if (basis.verdict.state == VerdictState::unreachable && list.obstacle && !wait_for) {
    list.wait_for = "Check whether the nodes are running; if they are, run `faultline doctor`";
  } else if (const auto leaving = list.nodes.gone.find(ReasonCode::decommissioning);
             awaits_moves && leaving != list.nodes.gone.end()) {
    // The step says whether the decommissioning can end.
    list.wait_for = with_step(list.wait_for, basis, question.nodes,
                              {leaving->second.begin(), leaving->second.end()});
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
  for (const auto& [code, gone] : list.nodes.gone)
    add_item(advice.note, "; ", gone_sentence(code, gone, basis));
  if (!basis.looks.chaosd_error.empty()) add_item(advice.note, "; ", chaosd_unknown(basis.looks));
  return list;
}

bool confirm_advice(Advice& advice, const Checklist& list) {
  advice.conditions = list.conditions;
  advice.pending = list.pending;
  if (!list.obstacle) {
    add_sentence(advice.note, list.note);
    return true;
  }
  advice.answer = YesNo::cannot_tell;
  advice.reason = list.obstacle->sentence;
  advice.wait_for = list.wait_for;
  return false;
}

}  // namespace faultline::questions
