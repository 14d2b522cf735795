#include "exporter/safety/impact.hpp"

#include <algorithm>
#include <optional>
#include <ranges>
#include <set>
#include <tuple>

#include "common/base/result.hpp"
#include "common/base/text.hpp"
#include "common/cluster/upgrade.hpp"
#include "common/report/bounds.hpp"
#include "common/report/impact_sentence.hpp"
#include "exporter/observe/problems/problems.hpp"
#include "exporter/safety/conditions.hpp"
#include "exporter/safety/rebuild_forecast.hpp"

namespace faultline::questions {

namespace {

using enum FactCode;
using NodeSet = std::set<NodeId>;

NodeSet minus(NodeSet nodes, const NodeSet& without) {
  for (const auto id : without) nodes.erase(id);
  return nodes;
}

/// Works out which nodes still serve after the fault, and which of them see each other.
class Aftermath {
 public:
  /// `present` holds the nodes of `up` that do not count as gone.
  Aftermath(const ImpactBasis& basis, const ImpactQuestion& question, const NodeSet& up,
            NodeSet present)
      : groups_(basis.placement->groups),
        seating_(groups_, basis.stores),
        before_(seating_.attendance(up)),
        left_(std::move(present)) {
    const NodeSet rest = minus(left_, {question.nodes.begin(), question.nodes.end()});
    const NodeSet here = minus(left_, rest);
    const NodeSet from{question.from.begin(), question.from.end()};
    const NodeSet there = from.empty() ? rest : minus(rest, minus(rest, from));
    if (question.fault != ImpactFault::partition) {
      left_ = rest;
    } else if (there.size() == rest.size()) {
      left_ = surviving_side(here, there);
    } else if (!here.empty() && !there.empty()) {
      sides_ = {seating_.attendance(minus(left_, there)), seating_.attendance(minus(left_, here))};
    }
    after_ = seating_.attendance(left_);
  }

  [[nodiscard]] bool stores_known() const { return seating_.is_known(); }
  [[nodiscard]] const observe::Attendance& before() const { return before_; }
  [[nodiscard]] const NodeSet& left() const { return left_; }
  /// Returns whether some nodes are cut off from each other while other nodes see both sides.
  [[nodiscard]] bool is_partial() const { return !sides_.empty(); }

  /// Returns the most voters that any voter of the group can reach.
  [[nodiscard]] std::int64_t voters_left(const sources::VoterGroup& group) const {
    if (!is_partial()) return observe::voters_up(group, after_);
    std::int64_t most = 0;
    for (const auto leader : group.voters) {
      if (after_[leader] != 0) most = std::max(most, observe::voters_up(group, seen_by(leader)));
    }
    return most;
  }

  [[nodiscard]] bool keeps_quorum(const sources::VoterGroup& group) const {
    return 2 * voters_left(group) > std::ssize(group.voters);
  }

  /// Counts the ranges without quorum. A question that waits needs the same count many times.
  [[nodiscard]] std::int64_t ranges_lost(const ImpactBasis& basis) const {
    return basis.caches->ranges_lost.get(basis.placement, basis.stores, {after_, sides_}, [&] {
      return sum_of(each_of(groups_),
                    [&](const auto& one) { return keeps_quorum(one) ? 0 : one.ranges; });
    });
  }

  /// Returns whether every voter that may hold the lease of a serving range still sees a quorum.
  [[nodiscard]] bool any_keeps(const sources::VoterGroup& group) const {
    return !observe::has_quorum(group, before_) ||
           std::ranges::all_of(group.voters, [&](sources::Slot leader) {
             return after_[leader] == 0 || observe::has_quorum(group, seen_by(leader));
           });
  }

  /// Returns the worst that happens to a group that has its quorum now; empty if nothing happens.
  [[nodiscard]] std::optional<RangeLoss> loss_of(const sources::VoterGroup& group) const {
    if (!observe::has_quorum(group, before_)) return std::nullopt;
    if (!keeps_quorum(group)) return RangeLoss::quorum;
    if (voters_left(group) < observe::voters_up(group, before_)) return RangeLoss::replica;
    return std::nullopt;
  }

 private:
  /// Returns whether `nodes` lack a quorum of some known liveness range.
  [[nodiscard]] bool lack_liveness(const NodeSet& nodes) const {
    const auto up = seating_.attendance(nodes);
    const auto is_lost = [&](std::size_t i) { return !observe::has_quorum(groups_[i], up); };
    return observe::system_ranges_in(groups_, is_lost).contains("liveness");
  }

  [[nodiscard]] NodeSet surviving_side(const NodeSet& here, const NodeSet& there) const {
    if (lack_liveness(here) != lack_liveness(there)) return lack_liveness(here) ? there : here;
    return here.size() > there.size() ? here : there;
  }

  [[nodiscard]] const observe::Attendance& seen_by(sources::Slot leader) const {
    if (sides_[0][leader] == sides_[1][leader]) return after_;
    return sides_[0][leader] != 0 ? sides_[0] : sides_[1];
  }

  const sources::VoterGroups& groups_;
  observe::Seating seating_;
  observe::Attendance before_;
  NodeSet left_;
  observe::Attendance after_;
  /// In a partial partition: the nodes that each of the two sides sees.
  std::vector<observe::Attendance> sides_;
};

/// Counts and names the ranges that are hit, the worst first and system ranges before others.
void list_losses(Impact& answer, const ImpactBasis& basis, const Aftermath& after) {
  const auto& placement = *basis.placement;
  const auto& groups = placement.groups;
  answer.quorum_lost = answer.under_replicated = answer.quorum_lost_already = 0;
  for (const auto group : each_of(groups)) {
    if (!observe::has_quorum(group, after.before())) *answer.quorum_lost_already += group.ranges;
    if (const auto loss = after.loss_of(group))
      *(loss == RangeLoss::quorum ? answer.quorum_lost : answer.under_replicated) += group.ranges;
  }
  const auto list = [&](const sources::KnownRange& range) {
    const auto group = groups[range.group];
    const auto loss = after.loss_of(group);
    if (!loss) return;
    answer.ranges.push_back(
        {range.id, range.name, *loss, std::ssize(group.voters), after.voters_left(group),
         range.table == sources::kSystemRanges ? "" : placement.table_name(range.table)});
  };
  const auto is_lost = [&](std::int64_t /*table*/, std::size_t group) {
    return after.loss_of(groups[group]) == RangeLoss::quorum;
  };
  std::ranges::for_each(groups.named(), list);
  if (answer.quorum_lost > 0)
    std::ranges::for_each(groups.examples(is_lost, kImpactRangesMax), list);
  answer.system_ranges.assign_range(observe::system_ranges_in(groups, std::bind_front(is_lost, 0)));
  std::ranges::sort(answer.ranges, {}, [](const RangeImpact& range) {
    const bool is_users = !range.table.empty() || observe::system_range(range.name).empty();
    return std::tuple{range.loses, is_users, range.range_id};
  });
  if (answer.ranges.size() > kImpactRangesMax) answer.ranges.resize(kImpactRangesMax);
  answer.truncated = *answer.quorum_lost + *answer.under_replicated > std::ssize(answer.ranges);
  if (answer.quorum_lost == 0) return;
  auto hit = placement.tables_in(std::bind_front(is_lost, 0));
  answer.tables = std::move(hit.names);
  if (constexpr auto kMost = sources::PlacementPart::kTablesMax; answer.tables.size() > kMost) {
    answer.note = words_of({some_tables_named, {}, kMost, std::ssize(answer.tables)});
    answer.tables.resize(kMost);
  } else if (!hit.total) {
    answer.note = words_of({tables_unnamed});
  }
}

/// Counts the leases of the nodes that are up now and do not serve after the fault. Returns nothing
/// if the count of one of these nodes is not known, or a node that sees no quorum may hold a lease.
std::optional<std::int64_t> leases_of_lost(const ImpactBasis& basis, const Aftermath& after) {
  const auto may_move = [&](const auto& group) { return !after.any_keeps(group); };
  if (after.is_partial() && std::ranges::any_of(each_of(basis.placement->groups), may_move))
    return std::nullopt;
  std::int64_t sum = 0;
  for (const auto& node : basis.nodes) {
    if (!node.may_be_up() || after.left().contains(node.id)) continue;
    // A database may report any number: a sum that overflows is unknown, too.
    if (!node.leases || __builtin_add_overflow(sum, *node.leases, &sum)) return std::nullopt;
  }
  return sum;
}

Status check(const ImpactBasis& basis, const ImpactQuestion& question) {
  if (auto known = check_nodes(basis, question); !known) return known;
  const auto is_asked = [&](NodeId id) { return std::ranges::contains(question.nodes, id); };
  for (const auto id : question.from) {
    if (is_asked(id)) {
      return Error{ErrorCode::invalid,
                   "names " + node_name(id) +
                       ", which is also in nodes; a node cannot be partitioned from itself",
                   "from"};
    }
  }
  const bool cut =
      question.fault == ImpactFault::partition || question.fault == ImpactFault::isolate;
  const bool no_other_node = std::ranges::none_of(
      basis.nodes, [&](const auto& node) { return node.is_member() && !is_asked(node.id); });
  if (cut && no_other_node) {
    return Error{ErrorCode::invalid,
                 "names every node; leave at least one out to form the other side of the partition",
                 "nodes"};
  }
  return kDone;
}

/// How long any answer waits for readings that are newer than the question.
constexpr milliseconds kFirstLook{300};

Fact reason_for_no(const Impact& impact, const Fact& without) {
  const auto [least, most] = report::quorum_loss_of(impact);
  if (most == 0) return {outage_lasts, {}, *impact.quorum_lost_already, 0, {without}};
  return {.code = stop_is_unsafe,
          .count = most,
          .total = *impact.ranges_total,
          .parts = {{.code = lose_quorum, .count = least, .parts = {without}}},
          .names = impact.system_ranges};
}

Checklist check_fault(const ImpactBasis& basis, const ImpactQuestion& question, WallTime now,
                      bool wants_steps) {
  const auto lost = [&](auto& up) { return Aftermath{basis, question, up, up}.ranges_lost(basis); };
  const Reliance reliance{
      .ranges_lost = lost, .batches = {question.nodes}, .wants_steps = wants_steps};
  return check_conditions(basis, question, reliance, now);
}

/// Adds the answer to whether the fault is safe. It is no if some range has no quorum even with all
/// nodes in doubt up, and yes if no condition fails or is unknown. Otherwise it is `cannot_tell`.
Impact with_answer(Impact impact, const Checklist& list, const ImpactBasis& basis,
                   const ImpactQuestion& question) {
  advise(impact, list.remedy);
  if (!list.obstacle) {
    impact.answer = YesNo::yes;
    const Fact safe{stop_is_safe, {}, *impact.ranges_total, 0, {without_asked(question)}};
    impact.reasons = {{ReasonCode::quorum_kept, words_of(safe), impact.nodes, safe.count}};
    const auto older = observe::older_nodes(basis);
    if (!older.empty() && std::ranges::includes(impact.nodes, older))
      impact.note = finalization_warning(observe::upgrade_in(basis));
    if (impact.can_lose_nodes_after == 0)
      add_words(impact.note, ". ", {no_spare_left, impact.nodes});
    for (const auto& one : list.assumed) add_words(impact.note, ". ", one);
  } else if (list.obstacle->code == ReasonCode::quorum_lost &&
             *impact.quorum_lost + *impact.quorum_lost_already > 0) {
    impact.answer = YesNo::no;
    const auto why = reason_for_no(impact, without_asked(question));
    impact.reasons = {{kind_of(why.code).reason, words_of(why), impact.nodes, why.count}};
    advise(impact, remedy_for(basis, question, list.nodes));
  } else {
    if (list.is_no && list.obstacle->code != ReasonCode::quorum_lost) impact.answer = YesNo::no;
    impact.reasons = {*list.obstacle};
  }
  // Several nodes may be unable to stop together even in a healthy cluster.
  if (list.obstacle && impact.valid && !impact.waiting_is_useless && impact.nodes.size() > 1) {
    const auto members = basis.nodes_where(&observe::NodeRecord::is_member);
    const auto risk = ReplicaMoves{basis, question}.risk_of(impact.nodes, members);
    const auto more = what_it_takes(basis, SurvivalLevel::node, std::ssize(impact.nodes));
    if (risk && risk->is_lasting)
      advise(impact, {.code = never_together, .parts = {{too_many_stop}}, .steps = {more}});
  }
  impact.answer_sentence = impact.reasons.front().sentence;
  for (const auto& [code, gone] : list.nodes.gone) {
    impact.reasons.push_back({code, words_of(gone), gone.nodes});
    add_words(impact.answer_sentence, "; ", gone);
  }
  return impact;
}

}  // namespace

Status check_nodes(const ImpactBasis& basis, const ImpactQuestion& question) {
  if (!basis.anything_read || basis.nodes.empty()) {
    return Error{ErrorCode::unavailable, words_of({no_node_known})};
  }
  const auto known = basis.nodes | std::views::transform(&observe::NodeRecord::id);
  for (const auto* list : {&question.nodes, &question.from}) {
    for (const auto id : *list) {
      if (std::ranges::contains(known, id)) continue;
      return Error{ErrorCode::invalid,
                   "names " + node_name(id) + ", which the cluster does not have; it has " +
                       words_of({nodes_named, {std::from_range, known}}),
                   list == &question.nodes ? "nodes" : "from"};
    }
  }
  return kDone;
}

Result<Impact> impact(const ImpactBasis& basis, const ImpactQuestion& question, WallTime now) {
  if (auto status = check(basis, question); !status) return status.error();
  Impact answer;
  answer.boot = basis.boot;
  answer.at = now;
  answer.nodes = question.nodes;
  answer.fault = question.fault;
  answer.from = question.from;
  const auto list = check_fault(basis, question, now, true);
  const auto& looks = basis.looks;
  const bool is_old = std::min({looks.processes, looks.gossip, looks.ranges}) < question.asked;
  answer.conditions = list.conditions;
  answer.pending = list.pending || (is_old && list.obstacle && question.waited < kFirstLook);
  if (answer.pending && question.may_wait) return answer;
  const auto up = observe::possible_nodes(basis.nodes);
  const auto doubt = doubt_of_all(basis, now);
  answer.valid = !doubt;
  if (doubt) answer.reason = words_of(*doubt);
  if (basis.placement == nullptr) {
    answer.sentence = report::impact_sentence(answer, up);
    return with_answer(with_rebuild_forecast(std::move(answer), basis), list, basis, question);
  }
  answer.placement_age = basis.age_of(basis.placement_read_at, now);
  answer.ranges_total = basis.placement->groups.ranges();
  auto present = up;
  std::erase_if(present, [&](NodeId id) { return absence_of(basis, question, id) != nullptr; });
  const Aftermath after{basis, question, up, present};
  list_losses(answer, basis, after);
  if (question.fault != ImpactFault::partition) present.insert_range(question.nodes);
  if (!std::ranges::includes(present, up)) {
    const auto lost = Aftermath{basis, question, up, up}.ranges_lost(basis);
    answer.quorum_lost_min = std::min(lost - *answer.quorum_lost_already, *answer.quorum_lost);
  }
  answer.lease_lost = leases_of_lost(basis, after);
  if (basis.liveness_known && after.stores_known() && !after.is_partial()) {
    answer.can_lose_nodes_after =
        observe::count_quorum(*basis.placement, basis.stores, after.left()).can_lose_nodes;
  }
  answer.sentence = report::impact_sentence(answer, up);
  const auto& groups = basis.placement->groups;
  const auto is_lost = [&](std::size_t i) { return after.loss_of(groups[i]) == RangeLoss::quorum; };
  if (answer.quorum_lost > 0 && basis.placement->hits_only_own_tables(is_lost)) {
    answer.note = words_of({own_tables_at_stake});
    add_words(answer.sentence, ". ", {own_tables_at_stake});
  }
  return with_answer(with_rebuild_forecast(std::move(answer), basis), list, basis, question);
}

GroupTest loses_quorum(const ImpactBasis& basis, const ImpactQuestion& question,
                       const NodeSet& up) {
  return std::not_fn(std::bind_front(&Aftermath::keeps_quorum, Aftermath{basis, question, up, up}));
}

Checklist check_stop(const ImpactBasis& basis, const std::vector<NodeId>& nodes, WallTime now) {
  return check_fault(basis, {nodes, ImpactFault::stop, {}}, now, false);
}

bool needs_renewal(const ImpactBasis& basis, const ImpactQuestion& question) {
  return !question.ignores_chaosd || basis.absent_for(ReasonCode::fault_open).empty();
}

const observe::Absence* absence_of(const ImpactBasis& basis, const ImpactQuestion& question,
                                   NodeId id) {
  const auto found = std::ranges::find_if(basis.absences, [&](const observe::Absence& one) {
    const bool of_chaosd =
        one.code == ReasonCode::fault_open || one.code == ReasonCode::next_in_scenario;
    return one.node == id && !(of_chaosd && question.ignores_chaosd);
  });
  return found == basis.absences.end() ? nullptr : &*found;
}

}  // namespace faultline::questions
