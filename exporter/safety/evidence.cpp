#include "exporter/safety/evidence.hpp"

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"

namespace faultline::questions {

namespace {

std::string holders_of(const std::vector<NodeId>& nodes, const ImpactBasis& basis) {
  constexpr std::size_t kHoldersNamed = 3;
  std::vector<std::string> holders;
  for (const auto& one : basis.absences) {
    if (one.code != ReasonCode::reserved || std::ranges::count(nodes, one.node) == 0) continue;
    if (std::ranges::count(holders, one.holder) == 0) holders.push_back(one.holder);
  }
  if (holders.size() > kHoldersNamed) {
    holders.resize(kHoldersNamed);
    holders.back() = "others";
  }
  return listed(holders);
}

/// A node that has just been cut off still answers us, and is live until its record expires. But it
/// cannot renew that record, because that takes a majority of the liveness range. We learn of
/// renewals from gossip, which costs that range nothing.
bool has_shown_life(const observe::Footing& node, const ImpactQuestion& question, bool must_renew) {
  if (node.renewed_at >= question.asked) return true;
  const bool has_answered = node.alive_at >= question.asked;
  if (!must_renew) return has_answered;
  return node.renewed_at > std::max(SteadyTime{}, question.asked - question.renewed_within) &&
         (has_answered || node.is_out_of_reach);
}

}  // namespace

NodesByEvidence witness_nodes(const ImpactBasis& basis, const ImpactQuestion& question) {
  NodesByEvidence nodes;
  const bool must_renew = needs_renewal(basis, question);
  for (const auto& node : basis.nodes) {
    const bool is_asked = std::ranges::count(question.nodes, node.id) > 0;
    // Behind a proxy that is slow to connect, a session that is open still gets its answers.
    const bool hangs = node.is_mute && basis.looks.hangs >= question.asked &&
                       node.alive_at <= basis.looks.processes;
    if (hangs) nodes.hanging.push_back(node.id);
    const auto* absence = absence_of(basis, question, node.id);
    if (absence != nullptr || (!node.up && !node.in_doubt)) {
      const auto why = absence != nullptr ? absence->code : ReasonCode::down;
      if (node.expected && !is_asked) nodes.gone[why].push_back(node.id);
      continue;
    }
    nodes.possible.insert(node.id);
    if (!hangs) nodes.awaited.insert(node.id);
    if (!node.in_doubt && has_shown_life(node, question, must_renew)) {
      nodes.proven.insert(node.id);
    } else if (!is_asked || question.fault == ImpactFault::partition) {
      nodes.unheard.push_back(node.id);
    }
  }
  return nodes;
}

std::string gone_sentence(ReasonCode code, const std::vector<NodeId>& nodes,
                          const ImpactBasis& basis) {
  const auto are = nodes_with_verb(nodes, "is", "are");
  if (code == ReasonCode::down) return are + " down";
  const std::string gone = nodes.size() == 1 ? " and counts as gone" : " and count as gone";
  if (code == ReasonCode::draining) return are + " draining" + gone;
  if (code == ReasonCode::decommissioning) return are + " being decommissioned" + gone;
  if (code == ReasonCode::next_in_scenario) return are + " next in a running scenario" + gone;
  if (code == ReasonCode::reserved) return are + " reserved by " + holders_of(nodes, basis) + gone;
  return nodes_with_verb(nodes, "has an active fault", "have active faults") + gone;
}

std::string unheard_sentence(const std::vector<NodeId>& nodes) {
  return "it is not certain that " + nodes_with_verb(nodes, "is", "are") + " alive and well";
}

std::string chaosd_unknown(const observe::ReadingTimes& looks) {
  return "chaosd's faults and scenarios are not known (" + looks.chaosd_error + ")";
}

std::string doubt_of_all(const ImpactBasis& basis, WallTime now) {
  const auto* placement = basis.placement.get();
  return doubt(basis,
               placement == nullptr || observe::Seating{placement->groups, basis.stores}.is_known(),
               now);
}

bool awaits_descriptors(const ImpactBasis& basis) {
  const auto state = basis.verdict.state;
  return state != VerdictState::unavailable && state != VerdictState::unreachable &&
         !basis.looks.ranges_refused;
}

std::optional<ImpactReason> unsettled_or_old(const ImpactBasis& basis,
                                             const ImpactQuestion& question) {
  const auto state = basis.verdict.state;
  if (state != VerdictState::available && state != VerdictState::degraded) {
    return ImpactReason{ReasonCode::unsettled,
                        "the cluster's state is not certain (" + basis.verdict.sentence + ")"};
  }
  if (!basis.reservations_unknown.empty())
    return ImpactReason{ReasonCode::not_known, basis.reservations_unknown};
  const auto& looks = basis.looks;
  if (looks.chaosd_answers && !question.ignores_chaosd) {
    return ImpactReason{ReasonCode::not_known, chaosd_unknown(looks)};
  }
  const bool ranges_are_old =
      looks.ranges < question.asked || (looks.ranges_stale && needs_renewal(basis, question));
  if (!ranges_are_old && looks.gossip >= question.asked) return std::nullopt;
  const std::string what = ranges_are_old ? "range descriptors" : "liveness records";
  return ImpactReason{ReasonCode::not_known, "the " + what + " could not be read in time"};
}

bool awaits_catch_up(const ImpactBasis& basis, const ImpactQuestion& question) {
  return basis.followers.catch_up.state == CatchUpState::checking || awaits_gauges(basis, question);
}

void note_evidence(std::string& note, const ImpactBasis& basis) {
  const auto& rests_on = basis.followers.rests_on;
  if (!rests_on.empty()) note += (note.empty() ? "" : ". ") + rests_on;
}

bool awaits_gauges(const ImpactBasis& basis, const ImpactQuestion& question) {
  constexpr milliseconds kGaugesTake{5000};
  const auto& followers = basis.followers;
  const bool are_old = std::min(followers.pages_until, followers.status_until) < question.asked;
  return (are_old || followers.first_pages_due) && question.waited < kGaugesTake;
}

bool awaits_pages(const ImpactBasis& basis, const ImpactQuestion& question) {
  constexpr milliseconds kPagesTake{1000};
  return basis.looks.pages_missing && question.waited < kPagesTake;
}

std::optional<ImpactReason> may_get_voters(const ImpactBasis& basis, const std::set<NodeId>& up,
                                           const std::vector<NodeId>& stopped) {
  std::set<NodeId> replaced;
  for (const auto& absence : basis.absences) {
    if (absence.code == ReasonCode::decommissioning) replaced.insert(absence.node);
  }
  for (const auto& node : basis.nodes) {
    if (node.up && !node.in_doubt) replaced.erase(node.id);
  }
  if (replaced.empty()) return std::nullopt;
  const auto is_stopped = [&](NodeId id) { return std::ranges::count(stopped, id) > 0; };
  const auto& groups = basis.placement->groups;
  const observe::Seating seating{groups, basis.stores};
  const auto leaves = seating.attendance(replaced);
  const auto stops = seating.attendance([&](auto id) { return up.contains(id) && is_stopped(id); });
  const auto left = seating.attendance([&](auto id) { return up.contains(id) && !is_stopped(id); });
  const auto takers = std::ranges::count_if(up, is_stopped);
  std::int64_t ranges = 0;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const auto group = groups[i];
    if (observe::voters_up(group, leaves) > 0 && observe::voters_up(group, stops) < takers &&
        observe::voters_to_spare(group, left) == 0) {
      ranges += group.ranges;
    }
  }
  if (ranges == 0) return std::nullopt;
  return ImpactReason{ReasonCode::unsettled,
                      counted(ranges, "range") + " may get a voter on " + node_names(stopped) +
                          " at any moment, and need it",
                      stopped, ranges};
}

std::optional<NodesByEvidence> begin_advice(Advice& advice, const ImpactBasis& basis,
                                            const ImpactQuestion& question, WallTime now) {
  const auto cannot_tell = [&](std::string why, bool pending) {
    advice.reason = std::move(why);
    advice.wait_for = kAskAgainSoon;
    advice.pending = pending;
    return std::nullopt;
  };
  const auto* placement = basis.placement.get();
  if (placement != nullptr) {
    advice.ranges_total = placement->groups.ranges();
    advice.placement_age = std::max(milliseconds{0}, now - basis.placement_read_at.value_or(now));
  }
  if (auto why = doubt_of_all(basis, now); !why.empty()) {
    return cannot_tell(std::move(why), awaits_descriptors(basis));
  }
  auto nodes = witness_nodes(basis, question);
  if (!nodes.unheard.empty()) {
    const auto is_awaited = [&](NodeId id) { return nodes.awaited.contains(id); };
    return cannot_tell(unheard_sentence(nodes.unheard),
                       std::ranges::all_of(nodes.unheard, is_awaited));
  }
  // An outage that the descriptors explain is no doubt about a no.
  const auto is_up = [&, up = up_nodes(basis)](NodeId id) { return up.contains(id); };
  const bool is_outage =
      basis.verdict.state == VerdictState::unavailable &&
      observe::count_quorum(*basis.placement, basis.stores, is_up).without_quorum > 0;
  if (auto missing = unsettled_or_old(basis, question); missing && !is_outage) {
    return cannot_tell(std::move(missing->sentence), true);
  }
  advice.pending = awaits_pages(basis, question);
  for (const auto& [code, gone] : nodes.gone) {
    advice.note += (advice.note.empty() ? "" : "; ") + gone_sentence(code, gone, basis);
  }
  if (!basis.looks.chaosd_error.empty()) {
    advice.note += (advice.note.empty() ? "" : "; ") + chaosd_unknown(basis.looks);
  }
  return nodes;
}

void doubt_yes_in_outage(Advice& advice, const ImpactBasis& basis, const ImpactQuestion& question) {
  auto missing = unsettled_or_old(basis, question);
  if (advice.answer != AdviceAnswer::yes || !missing) return;
  advice.answer = AdviceAnswer::unknown;
  advice.reason = std::move(missing->sentence);
  advice.wait_for = "Ask again when all ranges have quorum";
}

}  // namespace faultline::questions
