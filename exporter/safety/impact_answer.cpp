#include <algorithm>
#include <optional>

#include "common/base/text.hpp"
#include "exporter/safety/evidence.hpp"
#include "exporter/safety/impact.hpp"

namespace faultline::questions {

namespace {

/// How long any answer waits for readings that are newer than the question.
constexpr milliseconds kFirstLook{300};

/// Returns whether nodes hang and at most half would be left. Placement hardly matters then.
bool are_too_few(const NodesByEvidence& nodes, const ImpactBasis& basis, const Impact& impact) {
  auto left = nodes.awaited;
  if (impact.fault != ImpactFault::partition) {
    for (const auto id : impact.nodes) left.erase(id);
  }
  return !nodes.hanging.empty() &&
         2 * std::ssize(left) <= std::ranges::count(basis.nodes, true, &observe::Footing::expected);
}

std::string advice_after_no(const NodesByEvidence& nodes, const ImpactBasis& basis,
                            const Impact& impact) {
  std::vector<std::string> events;
  for (const auto& [code, gone] : nodes.gone) {
    if (code == ReasonCode::next_in_scenario) {
      events.emplace_back("the scenario has ended");
    } else if (code == ReasonCode::reserved) {
      events.push_back("the reservation of " + node_names(gone) + " has ended");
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
  return is_copying ? "Ask again in a minute: some of these ranges are being copied"
                    : kWaitingDoesNotHelp;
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

/// Returns a reason to wait if some range needs a node that may be behind for its quorum.
std::optional<ImpactReason> needs_catching_up(const Impact& impact, const ImpactBasis& basis,
                                              const ImpactQuestion& question, std::set<NodeId> up) {
  const auto& followers = basis.followers;
  if (std::erase_if(up, [&](NodeId id) { return followers.doubted.contains(id); }) == 0)
    return std::nullopt;
  const auto at_stake = ranges_lost(basis, question, up);
  if (at_stake == 0) return std::nullopt;
  return ImpactReason{ReasonCode::catching_up,
                      followers.catch_up.sentence + "; writes to up to " +
                          counted(at_stake, "range") + " may stall" + without_asked(impact),
                      followers.catch_up.nodes, at_stake};
}

/// Sets the answer and its first reason.
void weigh_evidence(Impact& impact, const ImpactBasis& basis, const ImpactQuestion& question,
                    const NodesByEvidence& nodes) {
  const auto cannot_tell = [&](ImpactReason reason, bool pending) {
    impact.reasons = {std::move(reason)};
    impact.pending = pending;
    impact.wait_for = kAskAgainSoon;
  };
  const auto lost_with = [&](const auto& up) { return ranges_lost(basis, question, up); };
  const auto hang = nodes_with_verb(nodes.hanging, "does", "do") + " not answer, and ";
  if (!impact.valid) {
    if (are_too_few(nodes, basis, impact)) {
      return cannot_tell({ReasonCode::not_heard, hang + impact.reason, nodes.hanging}, false);
    }
    return cannot_tell({ReasonCode::not_known, impact.reason}, awaits_descriptors(basis));
  }
  if (*impact.quorum_lost + *impact.quorum_lost_already > 0 && lost_with(nodes.possible) > 0) {
    impact.answer = ImpactAnswer::no;
    impact.reasons = {reason_for_no(impact)};
    impact.wait_for = advice_after_no(nodes, basis, impact);
  } else if (const auto at_stake = lost_with(nodes.proven); at_stake > 0) {
    const bool may_be_yes = lost_with(nodes.awaited) == 0;
    const auto& named = may_be_yes ? nodes.unheard : nodes.hanging;
    const auto why = may_be_yes ? unheard_sentence(named) + ", and " : hang;
    cannot_tell({ReasonCode::not_heard,
                 why + counted(at_stake, "range") + " may lose quorum" + without_asked(impact),
                 named, at_stake},
                may_be_yes);
  } else if (auto behind = needs_catching_up(impact, basis, question, nodes.proven)) {
    // Once more nodes have shown life, the ranges may not need the nodes that are behind.
    const bool may_be_yes = !needs_catching_up(impact, basis, question, nodes.awaited);
    cannot_tell(std::move(*behind), may_be_yes || awaits_catch_up(basis, question));
    impact.wait_for = basis.followers.wait_for;
  } else if (auto missing = unsettled_or_old(basis, question)) {
    cannot_tell(std::move(*missing), true);
  } else if (auto moving = may_get_voters(basis, nodes.possible, question.nodes)) {
    cannot_tell(std::move(*moving), false);
    impact.wait_for = kAskWhenMoved;
  } else {
    impact.answer = ImpactAnswer::yes;
    const auto all = "all " + counted(*impact.ranges_total, "range") + " keep their quorum";
    impact.reasons = {
        {ReasonCode::quorum_kept, all + without_asked(impact), impact.nodes, impact.ranges_total}};
    impact.pending = awaits_pages(basis, question) || awaits_gauges(basis, question);
    if (impact.can_lose_nodes_after != 0) return;
    impact.note =
        "Stop no other node until " + nodes_with_verb(impact.nodes, "is", "are") + " back";
  }
}

}  // namespace

bool needs_renewal(const ImpactBasis& basis, const ImpactQuestion& question) {
  return !question.ignores_chaosd ||
         std::ranges::count(basis.absences, ReasonCode::fault_open, &observe::Absence::code) == 0;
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

Impact with_answer(Impact impact, const ImpactBasis& basis, const ImpactQuestion& question) {
  const auto nodes = witness_nodes(basis, question);
  weigh_evidence(impact, basis, question, nodes);
  if (impact.answer == ImpactAnswer::yes) note_evidence(impact.note, basis);
  const auto& looks = basis.looks;
  const bool is_old = std::min({looks.processes, looks.gossip, looks.ranges}) < question.asked;
  if (is_old && impact.answer != ImpactAnswer::yes && question.waited < kFirstLook) {
    impact.pending = true;
  }
  impact.answer_sentence = impact.reasons.front().sentence;
  for (const auto& [code, gone] : nodes.gone) {
    impact.reasons.push_back({code, gone_sentence(code, gone, basis), gone});
    impact.answer_sentence += "; " + impact.reasons.back().sentence;
  }
  if (impact.answer == ImpactAnswer::yes && !looks.chaosd_error.empty() &&
      !question.ignores_chaosd) {
    impact.answer_sentence += "; " + chaosd_unknown(looks);
  }
  return impact;
}

}  // namespace faultline::questions
