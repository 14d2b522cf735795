#include "exporter/safety/batches.hpp"

#include <algorithm>
#include <random>
#include <utility>

#include "common/base/result.hpp"

namespace faultline::questions {

BatchPacker::BatchPacker(const sources::VoterGroups& groups, const observe::Seating& seating,
                         const std::set<NodeId>& up, std::size_t batch_max)
    : batch_max_(batch_max) {
  const auto present = seating.attendance(up);
  std::vector<std::vector<std::uint32_t>*> list_of(present.size());
  for (std::size_t slot = 0; slot < present.size(); ++slot) {
    const auto& node = seating.nodes()[slot];
    if (node && present[slot] != 0) list_of[slot] = &groups_of_[*node];
  }
  spare_.reserve(groups.size());
  for (std::uint32_t i = 0; i < groups.size(); ++i) {
    const auto group = groups[i];
    spare_.push_back(static_cast<std::int16_t>(observe::voters_to_spare(group, present)));
    for (const auto slot : group.voters) {
      if (list_of[slot] != nullptr) list_of[slot]->push_back(i);
    }
  }
}

bool BatchPacker::take_down(NodeId node) {
  std::size_t taken = 0;
  bool keeps_quorum = true;
  for (const auto group : groups_of_[node]) {
    keeps_quorum = spare_[group] > 0;
    if (!keeps_quorum) break;
    --spare_[group];
    ++taken;
  }
  steps_ += taken + 1;
  if (!keeps_quorum) bring_back(node, taken);
  return keeps_quorum;
}

void BatchPacker::bring_back(NodeId node, std::size_t voters) {
  const auto& groups = groups_of_[node];
  for (std::size_t i = 0; i < std::min(voters, groups.size()); ++i) ++spare_[groups[i]];
}

bool BatchPacker::can_stop_alone(NodeId node) {
  const bool can = take_down(node);
  if (can) bring_back(node, SIZE_MAX);
  return can;
}

std::vector<Batch> BatchPacker::first_fit(std::vector<NodeId> nodes) {
  std::vector<Batch> batches;
  while (!nodes.empty()) {
    Batch batch;
    std::vector<NodeId> later;
    for (const auto node : nodes) {
      (batch.size() < batch_max_ && take_down(node) ? batch : later).push_back(node);
    }
    for (const auto node : batch) bring_back(node, SIZE_MAX);
    FAULTLINE_ENSURE(!batch.empty(), "each node can stop alone");
    std::ranges::sort(batch);
    batches.push_back(std::move(batch));
    nodes = std::move(later);
  }
  return batches;
}

std::vector<Batch> BatchPacker::search(std::vector<NodeId> nodes) {
  constexpr int kRoundsMax = 200;
  constexpr int kAnewEvery = 5;
  constexpr std::size_t kStepsMax = 8'000'000;  // Some tens of milliseconds.
  std::minstd_rand dice{static_cast<std::uint32_t>(nodes.size())};
  steps_ = 0;
  auto best = first_fit(nodes);
  auto last = best;
  for (int round = 1; round <= kRoundsMax && steps_ < kStepsMax; ++round) {
    // If the nodes are listed batch by batch, in any order of the batches, first fit needs no more
    // batches than before, and often fewer.
    std::ranges::shuffle(last, dice);
    nodes.clear();
    for (const auto& batch : last) nodes.insert(nodes.end(), batch.begin(), batch.end());
    if (round % kAnewEvery == 0) std::ranges::shuffle(nodes, dice);
    last = first_fit(nodes);
    if (last.size() < best.size()) best = last;
  }
  return best;
}

}  // namespace faultline::questions
