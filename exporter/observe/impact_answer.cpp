#include <algorithm>
#include <map>

#include "common/base/text.hpp"
#include "exporter/observe/impact.hpp"

namespace faultline::observe {

namespace {

/// How long any answer waits for readings that are newer than the question.
constexpr milliseconds kFirstLook{300};
/// How long a yes waits for the nodes' pages, which alone show a missing store, a cut, or the first
/// phase of a drain.
constexpr milliseconds kPagesTake{1000};

/// The nodes that do not count as gone, by how much is known of them. Each set is part of the next.
struct Witnessed {
  std::set<NodeId> proven;    ///< Up, and alive since the question.
  std::set<NodeId> awaited;   ///< Or they may still turn out to be.
  std::set<NodeId> possible;  ///< Or they hang, and the cluster has not noticed yet.
  std::map<ReasonCode, std::vector<NodeId>> gone;  ///< The others, without those asked about.
  std::vector<NodeId> unheard;                     ///< Possible and not proven; the same.
  std::vector<NodeId> hanging;                     ///< Gone or not.
};

Witnessed witness_nodes(const ImpactBasis& basis, const ImpactQuestion& question) {
  Witnessed nodes;
  const auto shown = needs_roll_call(basis, question) ? &Footing::in_touch_at : &Footing::alive_at;
  for (const auto& node : basis.nodes) {
    const bool is_asked = std::ranges::count(question.nodes, node.id) > 0;
    const bool hangs = node.is_mute && basis.looks.hangs >= question.asked;
    if (hangs) nodes.hanging.push_back(node.id);
    const auto* absence = absence_of(basis, question, node.id);
    if (absence != nullptr || (!node.up && !node.in_doubt)) {
      const auto why = absence != nullptr ? absence->code : ReasonCode::down;
      if (node.expected && !is_asked) nodes.gone[why].push_back(node.id);
      continue;
    }
    nodes.possible.insert(node.id);
    if (!hangs) nodes.awaited.insert(node.id);
    if (!node.in_doubt && node.*shown >= question.asked) {
      nodes.proven.insert(node.id);
    } else if (!is_asked || question.fault == ImpactFault::partition) {
      nodes.unheard.push_back(node.id);
    }
  }
  return nodes;
}

/// Nodes hang, and at most half of all would be left: where the ranges are hardly matters then.
bool are_too_few(const Witnessed& nodes, const ImpactBasis& basis, const Impact& impact) {
  auto left = nodes.awaited;
  if (impact.fault != ImpactFault::partition) {
    for (const auto id : impact.nodes) left.erase(id);
  }
  return !nodes.hanging.empty() &&
         2 * std::ssize(left) <= std::ranges::count(basis.nodes, true, &Footing::expected);
}

/// "n2 is", "n2 and n3 are".
std::string nodes_with_verb(const std::vector<NodeId>& nodes, const char* one, const char* many) {
  return node_names(nodes) + " " + (nodes.size() == 1 ? one : many);
}

std::string gone_sentence(ReasonCode code, const std::vector<NodeId>& nodes) {
  const auto are = nodes_with_verb(nodes, "is", "are");
  if (code == ReasonCode::down) return are + " down";
  const std::string gone = nodes.size() == 1 ? " and counts as gone" : " and count as gone";
  if (code == ReasonCode::draining) return are + " draining" + gone;
  if (code == ReasonCode::decommissioning) return are + " being decommissioned" + gone;
  if (code == ReasonCode::next_in_scenario) return are + " next in a running scenario" + gone;
  return nodes_with_verb(nodes, "has an open fault", "have open faults") + gone;
}

std::string advice_after_no(const Witnessed& nodes, const ImpactBasis& basis,
                            const Impact& impact) {
  std::vector<std::string> events;
  for (const auto& [code, gone] : nodes.gone) {
    if (code == ReasonCode::next_in_scenario) {
      events.emplace_back("the scenario has ended");
    } else if (code == ReasonCode::decommissioning) {
      events.push_back(nodes_with_verb(gone, "has", "have") + " no replicas left");
    } else {
      events.push_back(nodes_with_verb(gone, "is", "are") + " up again");
    }
    for (const auto& fault : basis.absences) {
      if (code != ReasonCode::fault_open || fault.code != code || gone != std::vector{fault.node}) {
        continue;
      }
      const auto left = std::chrono::ceil<std::chrono::seconds>(fault.until - impact.at).count();
      events.back() += " (the " + std::string{to_string(fault.kind)} +
                       (left > 0 ? " ends in " + std::to_string(left) + " s)" : " is overdue)");
    }
  }
  if (!events.empty()) return "Ask again when " + listed(events);
  if (impact.nodes.size() > 1) return "Stop them one after another, and ask before each one";
  if (const auto under = basis.underreplicated; under > 0) {
    return "Ask again when " + counted(under, "under-replicated range") +
           (under == 1 ? " has" : " have") + " all replicas again";
  }
  // CockroachDB keeps one replica or an odd number of them, except while it copies a range.
  const bool is_copying = std::ranges::any_of(impact.ranges, [](const RangeImpact& range) {
    return range.loses == RangeLoss::quorum && range.voters % 2 == 0;
  });
  return is_copying
             ? "Ask again in a minute: some of these ranges are being copied"
             : "This does not change by waiting: these ranges need more replicas on other nodes";
}

std::string without_asked(const Impact& impact) {
  const auto names = node_names(impact.nodes);
  return impact.fault == ImpactFault::partition ? " with " + names + " cut off"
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
  auto sentence = std::to_string(*impact.quorum_lost) + " of " +
                  counted(*impact.ranges_total, "range") + " would lose quorum" +
                  without_asked(impact);
  if (!impact.system_ranges.empty()) {
    sentence += ", among them system ranges (" + listed(impact.system_ranges) + ")";
  }
  return {ReasonCode::quorum_lost, sentence, impact.nodes, impact.quorum_lost};
}

/// Sets the answer and its first reason.
void weigh_evidence(Impact& impact, const ImpactBasis& basis, const ImpactQuestion& question,
                    const Witnessed& nodes) {
  const auto cannot_tell = [&](ImpactReason reason, bool pending) {
    impact.reasons = {std::move(reason)};
    impact.pending = pending;
    impact.wait_for = "Ask again in some seconds; if that does not help, run `faultline doctor`";
  };
  const auto lost_with = [&](const auto& up) { return ranges_lost(basis, question, up); };
  const auto& looks = basis.looks;
  const auto state = basis.verdict.state;
  const auto hang = nodes_with_verb(nodes.hanging, "does", "do") + " not answer, and ";
  if (!impact.valid) {
    if (are_too_few(nodes, basis, impact)) {
      return cannot_tell({ReasonCode::not_heard, hang + impact.reason, nodes.hanging}, false);
    }
    const bool is_outage = state == VerdictState::unavailable || state == VerdictState::unreachable;
    return cannot_tell({ReasonCode::not_known, impact.reason}, !is_outage && !looks.ranges_refused);
  }
  if (*impact.quorum_lost + *impact.quorum_lost_already > 0 && lost_with(nodes.possible) > 0) {
    impact.answer = ImpactAnswer::no;
    impact.reasons = {reason_for_no(impact)};
    impact.wait_for = advice_after_no(nodes, basis, impact);
  } else if (const auto at_stake = lost_with(nodes.proven); at_stake > 0) {
    const bool may_be_yes = lost_with(nodes.awaited) == 0;
    const auto& named = may_be_yes ? nodes.unheard : nodes.hanging;
    const auto why = may_be_yes ? "it is not certain that " + nodes_with_verb(named, "is", "are") +
                                      " alive and well, and "
                                : hang;
    cannot_tell({ReasonCode::not_heard,
                 why + counted(at_stake, "range") + " may lose quorum" + without_asked(impact),
                 named, at_stake},
                may_be_yes);
  } else if (state != VerdictState::available && state != VerdictState::degraded) {
    const auto why = "the cluster's state is not certain (" + basis.verdict.sentence + ")";
    cannot_tell({ReasonCode::unsettled, why}, true);
  } else if (std::min(looks.gossip, looks.ranges) < question.asked) {
    const std::string what =
        looks.ranges < question.asked ? "range descriptors" : "liveness records";
    cannot_tell({ReasonCode::not_known, "the " + what + " could not be read in time"}, true);
  } else {
    impact.answer = ImpactAnswer::yes;
    const auto all = "all " + counted(*impact.ranges_total, "range") + " keep their quorum";
    impact.reasons = {
        {ReasonCode::quorum_kept, all + without_asked(impact), impact.nodes, impact.ranges_total}};
    impact.pending = looks.pages_missing && question.waited < kPagesTake;
    if (impact.can_lose_nodes_after != 0) return;
    impact.note =
        "Stop no other node until " + nodes_with_verb(impact.nodes, "is", "are") + " back";
  }
}

}  // namespace

bool needs_roll_call(const ImpactBasis& basis, const ImpactQuestion& question) {
  return !question.ignores_chaosd ||
         std::ranges::count(basis.absences, ReasonCode::fault_open, &Absence::code) == 0;
}

const Absence* absence_of(const ImpactBasis& basis, const ImpactQuestion& question, NodeId id) {
  const auto found = std::ranges::find_if(basis.absences, [&](const Absence& one) {
    const bool of_chaosd =
        one.code == ReasonCode::fault_open || one.code == ReasonCode::next_in_scenario;
    return one.node == id && !(of_chaosd && question.ignores_chaosd);
  });
  return found == basis.absences.end() ? nullptr : &*found;
}

Impact with_answer(Impact impact, const ImpactBasis& basis, const ImpactQuestion& question) {
  const auto nodes = witness_nodes(basis, question);
  weigh_evidence(impact, basis, question, nodes);
  const auto& looks = basis.looks;
  const bool is_old = std::min({looks.processes, looks.gossip, looks.ranges}) < question.asked;
  if (is_old && impact.answer != ImpactAnswer::yes && question.waited < kFirstLook) {
    impact.pending = true;
  }
  impact.answer_sentence = impact.reasons.front().sentence;
  for (const auto& [code, gone] : nodes.gone) {
    impact.reasons.push_back({code, gone_sentence(code, gone), gone});
    impact.answer_sentence += "; " + impact.reasons.back().sentence;
  }
  return impact;
}

}  // namespace faultline::observe
