#include "exporter/safety/evidence.hpp"

#include <algorithm>

#include "common/base/text.hpp"
#include "exporter/observe/healing/intent.hpp"

namespace faultline::questions {

namespace {

std::string holders_of(const std::vector<NodeId>& nodes, const ImpactBasis& basis) {
  std::set<std::string> holders;
  for (const auto& one : basis.absences) {
    if (one.code == ReasonCode::reserved && std::ranges::contains(nodes, one.node))
      holders.insert(one.holder);
  }
  return observe::few_names(holders);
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
      if (node.is_member() && !is_asked) nodes.gone[why].push_back(node.id);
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
  return nodes;
}

std::string gone_sentence(ReasonCode code, const std::vector<NodeId>& nodes,
                          const ImpactBasis& basis) {
  const auto are = nodes_with_verb(nodes, "is", "are");
  if (code == ReasonCode::down) return are + " down";
  const std::string gone =
      nodes.size() == 1 ? " and counts as unavailable" : " and count as unavailable";
  if (code == ReasonCode::draining) return are + " draining" + gone;
  if (code == ReasonCode::decommissioning) return are + " being decommissioned" + gone;
  if (code == ReasonCode::next_in_scenario) return are + " next in a running scenario" + gone;
  if (code == ReasonCode::pod_may_stop) return node_names(nodes) + " may still be stopped";
  if (code == ReasonCode::reserved) return are + " reserved by " + holders_of(nodes, basis) + gone;
  return nodes_with_verb(nodes, "has an active fault", "have active faults") + gone;
}

}  // namespace faultline::questions
