#include "tests/oracle/answers_agree.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "common/base/text.hpp"
#include "exporter/observe/problems/problems.hpp"
#include "exporter/safety/impact.hpp"

namespace faultline::oracle {

namespace {

bool names(const ActionStep& step, NodeId id) { return std::ranges::count(step.nodes, id) > 0; }

bool has_unsafe_shrink(const observe::ImpactBasis& basis) {
  return std::ranges::count(observe::find_problems(basis), ProblemCode::shrinks_unsafely,
                            &Problem::code) > 0;
}

/// Returns what `status` holds against the stop of the node, now or afterwards.
std::string warning_against(NodeId id, const std::vector<ActionStep>& steps,
                            const observe::ImpactBasis& basis) {
  for (const auto& step : steps) {
    const auto& title = step.step.title;
    if (title.contains("do not stop any node") ||
        (names(step, id) && title.starts_with("Do not stop")))
      return title;
  }
  auto after = basis;
  std::ranges::find(after.nodes, id, &observe::NodeRecord::id)->state = observe::NodeState::down;
  if (has_unsafe_shrink(after) && !has_unsafe_shrink(basis)) return "it then says to recommission";
  const auto up = observe::up_nodes(after);
  return observe::count_quorum(*after.placement, after.stores, up).without_quorum > 0
             ? "it then reports ranges without quorum"
             : "";
}

std::string contradiction_in(const Impact& answer, const ClusterSnapshot& state,
                             const observe::ImpactBasis& basis) {
  const auto id = answer.nodes.front();
  const auto& action = state.judgement.action.value();
  const auto& steps = action.steps.value();
  if (answer.answer == YesNo::yes) {
    if (action.survivors && std::ranges::count(*action.survivors, id) > 0)
      return "status says to leave it running";
    return warning_against(id, steps, basis);
  }
  for (const auto* order : {"Restart ", "exists, stop "}) {
    if (answer.wait_for.contains(order + node_name(id) + " ")) return answer.wait_for;
  }
  const auto restart = std::ranges::find(steps, ActionCode::restart_node, &ActionStep::code);
  const bool is_outage = basis.verdict.state == VerdictState::unavailable ||
                         basis.verdict.state == VerdictState::unreachable;
  return !is_outage && restart != steps.end() && names(*restart, id) ? restart->step.title : "";
}

}  // namespace

void check_answers_agree(const Stage& stage, Findings& findings) {
  if (stage.exporter() == nullptr || stage.published().empty() ||
      stage.published().back().at != stage.now() || findings.counts.contains(kContradictions))
    return;
  const auto& state = *stage.published().back().snapshot;
  if (!state.judgement.action) return;
  auto basis = *stage.exporter()->board().basis();
  for (const auto& one : state.reservations) {
    for (const auto id : one.nodes) basis.absences.push_back({id, ReasonCode::reserved});
  }
  for (const auto& node : basis.nodes) {
    if (!node.is_member()) continue;
    const auto answer = questions::impact(basis, {{node.id}, ImpactFault::stop, {}}, basis.made_at);
    if (!answer) continue;
    const std::string word = answer->answer == YesNo::yes ? "approval" : "refusal";
    findings.counts[word + " compared with status"] = 1;
    const auto against = contradiction_in(*answer, state, basis);
    if (against.empty()) continue;
    findings.counts[kContradictions] = 1;
    findings.broken.push_back(fmt::format("at {} the {} for {} ({}) goes against this: {}",
                                          time_text(stage.now()), word, node_name(node.id),
                                          answer->answer_sentence, against));
  }
}

}  // namespace faultline::oracle
