#include "exporter/safety/evidence.hpp"

#include <algorithm>
#include <utility>

namespace faultline::questions {

namespace {

/// Returns the code of nodes that count as gone for this reason.
FactCode code_of_absence(ReasonCode reason) {
  auto code = FactCode::gone_down;
  while (kind_of(code).reason != reason) code = FactCode(std::to_underlying(code) + 1);
  return code;
}

/// A node that has just been cut off still answers us, and is live until its record expires. But it
/// cannot renew that record, because that takes a majority of the liveness range. We learn of
/// renewals from gossip, which costs that range nothing.
bool has_shown_life(const observe::NodeRecord& node, const ImpactQuestion& question,
                    bool must_renew) {
  if (node.renewed_at >= question.asked) return true;
  const bool has_answered = node.alive_at >= question.asked;
  if (!must_renew) return has_answered;
  return node.renewed_at > std::max(SteadyTime{}, question.asked - question.renewed_within) &&
         (has_answered || node.process != ProcessState::reachable);
}

}  // namespace

NodesByEvidence witness_nodes(const ImpactBasis& basis, const ImpactQuestion& question) {
  NodesByEvidence nodes;
  const bool must_renew = needs_renewal(basis, question);
  for (const auto& node : basis.nodes) {
    const bool is_asked = std::ranges::contains(question.nodes, node.id);
    // Behind a proxy that is slow to connect, a session that is open still gets its answers.
    const bool hangs = node.process == ProcessState::unresponsive && !is_live(node.state) &&
                       node.is_member() && basis.looks.hangs >= question.asked &&
                       node.alive_at <= basis.looks.processes;
    if (hangs) nodes.hanging.push_back(node.id);
    const auto* absence = absence_of(basis, question, node.id);
    if (absence != nullptr || !node.may_be_up()) {
      const auto why = absence != nullptr ? absence->code : ReasonCode::down;
      if (node.is_member() && !is_asked)
        nodes.gone.try_emplace(why, code_of_absence(why)).first->second.nodes.push_back(node.id);
      continue;
    }
    nodes.possible.insert(node.id);
    if (!hangs) nodes.awaited.insert(node.id);
    if (node.is_sound() && has_shown_life(node, question, must_renew)) {
      nodes.proven.insert(node.id);
    } else if (!is_asked || question.fault == ImpactFault::partition) {
      nodes.unheard.push_back(node.id);
    }
  }
  if (const auto held = nodes.gone.find(ReasonCode::reserved); held != nodes.gone.end()) {
    std::set<std::string> holders;
    for (const auto& one : basis.absences) {
      if (one.code == held->first && std::ranges::contains(held->second.nodes, one.node))
        holders.insert(one.holder);
    }
    holders.erase("");
    held->second.parts = {{.code = FactCode::things_named, .names = {std::from_range, holders}}};
  }
  return nodes;
}

}  // namespace faultline::questions
