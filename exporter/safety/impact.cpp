#include "exporter/safety/impact.hpp"

#include <algorithm>
#include <optional>
#include <ranges>
#include <set>
#include <tuple>

#include "common/base/result.hpp"
#include "common/base/text.hpp"
#include "common/cluster/system_ranges.hpp"
#include "common/report/bounds.hpp"
#include "common/report/impact_sentence.hpp"
#include "exporter/observe/problems/problems.hpp"
#include "exporter/safety/conditions.hpp"
#include "exporter/safety/rebuild_forecast.hpp"
#include "exporter/safety/remedy.hpp"

namespace faultline::questions {

namespace {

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

  /// Returns whether every voter that may hold the lease of such a range still sees a quorum.
  [[nodiscard]] bool any_keeps(const sources::VoterGroup& group) const {
    return std::ranges::all_of(group.voters, [&](sources::Slot leader) {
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
  /// Returns whether `nodes` have a quorum of every known liveness range; false if none is known.
  [[nodiscard]] bool hold_liveness(const NodeSet& nodes) const {
    const auto up = seating_.attendance(nodes);
    bool found = false;
    for (const auto& range : groups_.named()) {
      if (observe::system_range(range.name) != "liveness") continue;
      if (!observe::has_quorum(groups_[range.group], up)) return false;
      found = true;
    }
    return found;
  }

  [[nodiscard]] NodeSet surviving_side(const NodeSet& here, const NodeSet& there) const {
    if (hold_liveness(here)) return here;
    if (hold_liveness(there)) return there;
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

/// Returns how many ranges have no quorum after the fault, if only the nodes in `up` are up before
/// it. Needs descriptors.
std::int64_t ranges_lost(const ImpactBasis& basis, const ImpactQuestion& question,
                         const std::set<NodeId>& up) {
  const Aftermath after{basis, question, up, up};
  std::int64_t lost = 0;
  const auto& groups = basis.placement->groups;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const auto group = groups[i];
    lost += after.keeps_quorum(group) ? 0 : group.ranges;
  }
  return lost;
}

/// Sets the answer's counts. Returns false if a node that sees no quorum may hold some lease.
bool count_losses(Impact& answer, const sources::VoterGroups& groups, const Aftermath& after) {
  answer.quorum_lost = answer.quorum_lost_already = answer.under_replicated = 0;
  bool leases_stay = true;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const auto group = groups[i];
    if (!observe::has_quorum(group, after.before())) {
      *answer.quorum_lost_already += group.ranges;
      continue;
    }
    if (after.is_partial() && !after.any_keeps(group)) leases_stay = false;
    if (const auto loss = after.loss_of(group)) {
      *(loss == RangeLoss::quorum ? answer.quorum_lost : answer.under_replicated) += group.ranges;
    }
  }
  return leases_stay;
}

/// Names the ranges that are hit, and the tables that lose a quorum.
void name_losses(Impact& answer, const sources::PlacementPart& placement, const Aftermath& after) {
  const auto& groups = placement.groups;
  const auto list = [&](const sources::KnownRange& range) {
    const auto group = groups[range.group];
    const auto loss = after.loss_of(group);
    if (!loss) return;
    answer.ranges.push_back(
        {range.id, range.name, *loss, std::ssize(group.voters), after.voters_left(group),
         range.table == sources::kSystemRanges ? "" : placement.table_name(range.table)});
  };
  std::ranges::for_each(groups.named(), list);
  if (answer.quorum_lost == 0) return;
  const auto is_lost = [&](std::int64_t /*table*/, std::size_t group) {
    return after.loss_of(groups[group]) == RangeLoss::quorum;
  };
  std::ranges::for_each(groups.examples(is_lost, kImpactRangesMax), list);
  auto hit = placement.tables_in([&](std::size_t group) { return is_lost(0, group); });
  answer.tables = std::move(hit.names);
  if (constexpr auto kMost = sources::PlacementPart::kTablesMax; answer.tables.size() > kMost) {
    answer.note = "Only " + std::to_string(kMost) + " of these " +
                  counted(std::ssize(answer.tables), "table") + " are named";
    answer.tables.resize(kMost);
  } else if (!hit.total) {
    answer.note = "Tables whose names could not be read may share these ranges";
  }
}

std::string system_part(const RangeImpact& range) {
  return range.table.empty() ? observe::system_range(range.name) : "";
}

/// Sorts the ranges, the worst first and system ranges before others, and limits their number.
void tidy(Impact& answer) {
  std::set<std::string> system;
  for (const auto& range : answer.ranges) {
    if (range.loses == RangeLoss::quorum) system.insert(system_part(range));
  }
  system.erase("");
  answer.system_ranges.assign(system.begin(), system.end());
  std::ranges::sort(answer.ranges, {}, [](const RangeImpact& range) {
    return std::tuple{range.loses, system_part(range).empty(), range.range_id};
  });
  if (answer.ranges.size() > kImpactRangesMax) answer.ranges.resize(kImpactRangesMax);
  const auto hit = *answer.quorum_lost + *answer.under_replicated;
  answer.truncated = hit > static_cast<std::int64_t>(answer.ranges.size());
}

/// Counts the leases of the nodes that are up now and do not serve after the fault. Returns nothing
/// if the count of one of these nodes is not known.
std::optional<std::int64_t> leases_of_lost(const ImpactBasis& basis, const Aftermath& after) {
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

std::string without_asked(const auto& asked) {
  const auto names = node_names(asked.nodes);
  return asked.fault == ImpactFault::partition ? " with " + names + " partitioned"
                                               : " without " + names;
}

ImpactReason reason_for_no(const Impact& impact) {
  if (*impact.quorum_lost == 0) {
    const auto already = *impact.quorum_lost_already;
    return {ReasonCode::outage,
            counted(already, "range") + (already == 1 ? " has" : " have") +
                " no quorum now, and the outage can last longer" + without_asked(impact),
            impact.nodes, already};
  }
  const auto sentence =
      report::ranges_would(report::quorum_loss_of(impact), "lose quorum" + without_asked(impact),
                           impact.ranges_total) +
      including_system_ranges(impact.system_ranges);
  return {ReasonCode::quorum_lost, sentence, impact.nodes, impact.quorum_lost};
}

Checklist check_fault(const ImpactBasis& basis, const ImpactQuestion& question, WallTime now,
                      bool wants_steps) {
  const Reliance reliance{.ranges_lost = [&](auto& up) { return ranges_lost(basis, question, up); },
                          .without = without_asked(question),
                          .batches = {question.nodes},
                          .wants_steps = wants_steps};
  return check_conditions(basis, question, reliance, now);
}

/// Adds the answer to whether the fault is safe. It is no if some range has no quorum even with all
/// nodes in doubt up, and yes if no condition fails or is unknown. Otherwise it is `cannot_tell`.
Impact with_answer(Impact impact, const Checklist& list, const ImpactBasis& basis,
                   const ImpactQuestion& question) {
  const auto& nodes = list.nodes;
  Remedy remedy = list.remedy;
  if (!list.obstacle) {
    impact.answer = YesNo::yes;
    const auto all = "all " + counted(*impact.ranges_total, "range") + " keep quorum";
    impact.reasons = {
        {ReasonCode::quorum_kept, all + without_asked(impact), impact.nodes, impact.ranges_total}};
    const auto older = observe::older_nodes(basis);
    if (!older.empty() && std::ranges::includes(impact.nodes, older))
      impact.note = observe::upgrade_warning(basis);
    if (impact.can_lose_nodes_after == 0)
      add_item(
          impact.note, ". ",
          "Do not stop another node until " + nodes_with_verb(impact.nodes, "is", "are") + " back");
    if (!list.note.empty()) add_item(impact.note, ". ", list.note);
  } else if (list.obstacle->code == ReasonCode::quorum_lost &&
             *impact.quorum_lost + *impact.quorum_lost_already > 0) {
    impact.answer = YesNo::no;
    impact.reasons = {reason_for_no(impact)};
    remedy = remedy_for(basis, question, nodes);
  } else {
    if (list.is_no && list.obstacle->code != ReasonCode::quorum_lost) impact.answer = YesNo::no;
    impact.reasons = {*list.obstacle};
  }
  if (list.obstacle && impact.valid && !remedy.waiting_is_useless)
    remedy = remedy_for_batch(basis, question).value_or(remedy);
  impact.wait_for = std::move(remedy.advice);
  impact.waiting_is_useless = remedy.waiting_is_useless;
  impact.answer_sentence = impact.reasons.front().sentence;
  for (const auto& [code, gone] : nodes.gone) {
    impact.reasons.push_back({code, gone_sentence(code, gone, basis), gone});
    impact.answer_sentence += "; " + impact.reasons.back().sentence;
  }
  return impact;
}

}  // namespace

Status check_nodes(const ImpactBasis& basis, const ImpactQuestion& question) {
  if (!basis.anything_read || basis.nodes.empty()) {
    return Error{ErrorCode::unavailable, "no node of the cluster is known yet"};
  }
  const auto known = basis.nodes | std::views::transform(&observe::NodeRecord::id);
  for (const auto* list : {&question.nodes, &question.from}) {
    for (const auto id : *list) {
      if (std::ranges::contains(known, id)) continue;
      return Error{ErrorCode::invalid,
                   "names " + node_name(id) + ", which the cluster does not have; it has " +
                       observe::few_node_names({std::from_range, known}),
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
  answer.reason = doubt_of_all(basis, now);
  if (basis.placement == nullptr) {
    answer.sentence = report::impact_sentence(answer, up);
    return with_answer(with_rebuild_forecast(std::move(answer), basis), list, basis, question);
  }
  answer.valid = answer.reason.empty();
  answer.placement_age = basis.age_of(basis.placement_read_at, now);
  answer.ranges_total = basis.placement->groups.ranges();
  auto present = up;
  std::erase_if(present, [&](NodeId id) { return absence_of(basis, question, id) != nullptr; });
  const Aftermath after{basis, question, up, present};
  const bool leases_stay = count_losses(answer, basis.placement->groups, after);
  if (question.fault != ImpactFault::partition) present.insert_range(question.nodes);
  if (!std::ranges::includes(present, up)) {
    const auto lost = ranges_lost(basis, question, up) - *answer.quorum_lost_already;
    answer.quorum_lost_min = std::min(lost, *answer.quorum_lost);
  }
  name_losses(answer, *basis.placement, after);
  tidy(answer);
  if (leases_stay) answer.lease_lost = leases_of_lost(basis, after);
  if (basis.liveness_known && after.stores_known() && !after.is_partial()) {
    answer.can_lose_nodes_after =
        observe::count_quorum(*basis.placement, basis.stores, [&](NodeId id) {
          return after.left().contains(id);
        }).can_lose_nodes;
  }
  answer.sentence = report::impact_sentence(answer, up);
  const auto& groups = basis.placement->groups;
  const auto is_lost = [&](std::size_t i) { return after.loss_of(groups[i]) == RangeLoss::quorum; };
  if (answer.quorum_lost > 0 && basis.placement->hits_only_own_tables(is_lost)) {
    answer.note = "Only Faultline's own tables would lose quorum";
    answer.sentence += ". " + answer.note;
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
