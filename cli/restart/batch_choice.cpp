#include "cli/restart/batch_choice.hpp"

#include <algorithm>
#include <functional>
#include <string>

namespace faultline::cli {

namespace {

/// Takes the nodes of the plan's batches out of `left`, and returns them in batches, the largest
/// first. Any part of a planned batch can be down together.
std::vector<Batch> take_planned(const RestartPlan& plan, std::set<NodeId>& left,
                                std::size_t size_max) {
  std::vector<Batch> batches;
  for (const auto& planned : plan.batches) {
    std::size_t taken = 0;
    for (const auto id : planned.nodes) {
      if (left.erase(id) == 0) continue;
      if (taken++ % size_max == 0) batches.emplace_back();
      batches.back().push_back(id);
    }
  }
  std::ranges::stable_sort(batches, std::greater{}, [](const auto& batch) { return batch.size(); });
  return batches;
}

}  // namespace

std::vector<Batch> BatchChoice::propose(const RestartPlan& plan,
                                        const std::vector<NodeId>& candidates,
                                        const std::vector<NodeId>& doubted) const {
  std::vector<Batch> batches;
  std::set<NodeId> left;
  for (const auto id : candidates) {
    if (std::ranges::count(blamed_, id) > 0 || std::ranges::count(doubted, id) > 0) {
      batches.push_back({id});
    } else {
      left.insert(id);
    }
  }
  const auto in_doubt = std::ssize(batches);
  for (const auto& batch : take_planned(plan, left, size_max_)) {
    if (refusals_of(batch) == 0) {
      batches.push_back(batch);
      continue;
    }
    for (const auto id : batch) batches.push_back({id});
  }
  for (const auto id : left) batches.push_back({id});

  // Every second question is about a node in doubt. In a large cluster, a passing refusal would
  // otherwise put that node behind hundreds that depend on it.
  const bool is_turn_of_doubted = in_doubt > 0 && refusals_total_ % 2 == 0;
  std::ranges::stable_sort(batches.begin(),
                           is_turn_of_doubted ? batches.begin() + in_doubt : batches.end(), {},
                           [this](const Batch& batch) { return refusals_of(batch); });
  return batches;
}

void BatchChoice::note_refusal(const Batch& batch, const Impact& answer) {
  // To split a batch while the ranges are scanned would take a large cluster node by node.
  const auto& conditions = answer.conditions;
  if (answer.pending &&
      std::ranges::count(conditions, std::string{kPlacementCurrent}, &SafetyCondition::name) > 0)
    return;
  ++refusals_[batch];
  ++refusals_total_;
  blamed_ = nodes_blamed(answer, batch);
  for (const auto id : batch) refused_for_good_.erase(id);
  if (batch.size() == 1 && answer.waiting_is_useless) refused_for_good_.insert(batch.front());
}

bool BatchChoice::are_refused_for_good(const std::vector<NodeId>& nodes) const {
  return !nodes.empty() &&
         std::ranges::all_of(nodes, [this](NodeId id) { return refused_for_good_.contains(id); });
}

int BatchChoice::refusals_of(const Batch& batch) const {
  const auto found = refusals_.find(batch);
  return found == refusals_.end() ? 0 : found->second;
}

std::vector<NodeId> nodes_blamed(const Impact& refusal, const Batch& batch) {
  std::vector<NodeId> nodes;
  for (const auto& reason : refusal.reasons) {
    for (const auto id : reason.nodes) {
      if (std::ranges::count(batch, id) == 0) nodes.push_back(id);
    }
    // The further reasons name the nodes that count as gone, which explain only a no.
    if (refusal.answer != YesNo::no) break;
  }
  return nodes;
}

bool is_in_plan(const Batch& batch, const RestartPlan& plan) {
  return std::ranges::any_of(plan.batches, [&](const RestartBatch& planned) {
    return std::ranges::all_of(
        batch, [&](NodeId id) { return std::ranges::count(planned.nodes, id) > 0; });
  });
}

}  // namespace faultline::cli
