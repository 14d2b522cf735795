#include "tests/oracle/blame_check.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/text.hpp"

namespace faultline::oracle {

namespace {

/// The headline names a node that falls silent at once. A step waits until the cluster agrees.
constexpr std::chrono::seconds kStepComesWithin{15};

bool has_step(NodeId id, const ClusterSnapshot& state, const World& world) {
  if (!state.judgement.action) return false;
  const bool is_called_cut_off =
      std::ranges::find(state.nodes, id, &NodeView::id)->status.code == NodeCode::cut_off;
  const auto is_isolated = [&](const auto& host) {
    return host.second.isolated && world.node_on(host.first) == id.value;
  };
  const bool is_truly_isolated = std::ranges::any_of(world.hosts(), is_isolated);
  const auto& partition = state.judgement.partition;
  const bool has_majority = !partition || partition->sides.front().majority;
  const auto is_hit = [&](const Happening& each) {
    // An isolation may leave the other nodes without a majority.
    const bool is_left =
        each.what == Mishap::isolate && is_called_cut_off && (!is_truly_isolated || !has_majority);
    return each.by_chaosd && each.what != Mishap::latency &&
           (is_left || world.node_on(each.host) == id.value ||
            (each.peer != 0 && world.node_on(each.peer) == id.value));
  };
  return std::ranges::any_of(*state.judgement.action->steps, [&](const ActionStep& step) {
    if (step.step.title.contains("the fault"))
      return std::ranges::any_of(world.history().happenings, is_hit);
    return std::ranges::count(step.nodes, id) > 0;
  });
}

}  // namespace

void BlameCheck::look(const Stage& stage, Findings& findings) {
  const auto before = std::exchange(without_step_since_, {});
  if (stage.published().empty() || stage.moments().back().blind) return;
  const auto& state = *stage.published().back().snapshot;
  const auto& headline = state.judgement.headline;
  for (const auto id : headline.nodes) {
    // A node that holds no replicas any more is named in the good news about that.
    const auto node = std::ranges::find(state.nodes, id, &NodeView::id);
    if (node == state.nodes.end() || node->membership != NodeMembership::member) continue;
    findings.counts["blame compared"] = 1;
    if (has_step(id, state, stage.world())) continue;
    const auto since = without_step_since_[id] = before.contains(id) ? before.at(id) : stage.now();
    if (stage.now() - since < kStepComesWithin || findings.counts.contains(kBlamedWithoutStep))
      continue;
    findings.counts[kBlamedWithoutStep] = 1;
    const auto& action = state.judgement.action;
    findings.broken.push_back("at " + time_text(stage.now()) + " no step names " + node_name(id) +
                              ", which the headline blames: " + headline.title +
                              "; the next action is " + (action ? action->step.title : "none"));
  }
}

}  // namespace faultline::oracle
