#include "exporter/safety/restart_plan.hpp"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <random>
#include <set>
#include <utility>

#include "common/base/result.hpp"
#include "common/base/text.hpp"
#include "common/cluster/identity.hpp"
#include "common/cluster/node_names.hpp"
#include "exporter/safety/conditions.hpp"
#include "exporter/safety/remedy.hpp"

namespace faultline::questions {

namespace {

/// A set of nodes that are stopped at the same time.
using Batch = std::vector<NodeId>;

/// Packs nodes into batches, so that no range loses its quorum while one batch is down.
class BatchPacker {
 public:
  /// `up` holds the nodes that may be relied on.
  BatchPacker(const sources::VoterGroups& groups, const observe::Seating& seating,
              const std::set<NodeId>& up, std::size_t batch_max);

  /// Returns whether no range loses its quorum if only this node stops.
  [[nodiscard]] bool can_stop_alone(NodeId node);
  /// Puts each node into the first batch that can take it. Each node must be able to stop alone.
  [[nodiscard]] std::vector<Batch> first_fit(std::vector<NodeId> nodes);
  /// Tries `first_fit` on several orders of the nodes, beginning with the given order, and returns
  /// the result with the fewest batches. The same input gives the same batches.
  [[nodiscard]] std::vector<Batch> search(std::vector<NodeId> nodes);

 private:
  /// Counts the node as down. Returns false and changes nothing if a range would lose its quorum.
  bool take_down(NodeId node);
  void bring_back(NodeId node, std::size_t voters);

  std::size_t batch_max_;
  std::vector<std::int16_t> spare_;  ///< By group: how many more voters it can lose.
  std::map<NodeId, std::vector<std::uint32_t>> groups_of_;  ///< One entry for each of its voters.
  std::size_t steps_ = 0;                                   ///< How many voters were looked at.
};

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

/// Groups nodes by their zone, or by their whole locality if it names no zone.
using NodesByZone = std::map<std::string, std::vector<NodeId>>;

std::vector<Batch> fewest_batches(BatchPacker& packer, const NodesByZone& zones) {
  std::vector<Batch> by_zone;
  std::vector<NodeId> all;
  for (const auto& [zone, nodes] : zones) {
    std::ranges::move(packer.first_fit(nodes), std::back_inserter(by_zone));
    all.insert(all.end(), nodes.begin(), nodes.end());
  }
  auto mixed = packer.search(std::move(all));
  if (by_zone.size() <= mixed.size()) return by_zone;
  std::ranges::sort(mixed);
  return mixed;
}

RestartBatch described(const Batch& batch, const ImpactBasis& basis) {
  RestartBatch found;
  std::set<std::string> zones;
  for (const auto& node : basis.nodes) {
    if (!std::ranges::binary_search(batch, node.id)) continue;
    found.nodes.push_back(node.id);
    found.addresses.push_back(node.address);
    found.hosts.emplace_back(host_in(node.address));
    zones.insert(zone_of(node.locality));
  }
  if (zones.size() == 1 && !zones.begin()->empty()) found.zone = *zones.begin();
  return found;
}

void conclude_plan(RestartPlan& plan, std::int64_t without_quorum) {
  plan.answer = plan.blocked.empty() && without_quorum == 0 ? AdviceAnswer::yes : AdviceAnswer::no;
  if (plan.answer == AdviceAnswer::yes) {
    const auto batches = plan.batches.size();
    plan.reason = "all " + counted(plan.ranges_total.value_or(0), "range") + " keep quorum in " +
                  std::to_string(batches) + (batches == 1 ? " batch" : " batches");
    return;
  }
  plan.reason = without_quorum > 0
                    ? counted(without_quorum, "range") + (without_quorum == 1 ? " has" : " have") +
                          " no quorum without the nodes that are unavailable"
                    : nodes_with_verb(plan.blocked, "is", "are") +
                          " in no batch: even stopping one alone would cause a loss of quorum";
}

/// Returns the test for ranges that cannot lose any one node, if only the nodes in `up` are there.
GroupTest lacks_a_spare_node(const ImpactBasis& basis, const std::set<NodeId>& up) {
  const observe::Seating seating{basis.placement->groups, basis.stores};
  return [nodes = seating.nodes(), present = seating.attendance(up)](const auto& group) {
    const auto spare = observe::voters_to_spare(group, present);
    return std::ranges::any_of(group.voters, [&](sources::Slot slot) {
      return observe::voters_beside(group, present, nodes, slot) > spare;
    });
  };
}

}  // namespace

RestartPlan restart_plan(const ImpactBasis& basis, const ImpactQuestion& question,
                         std::size_t max_parallel, WallTime now) {
  RestartPlan plan;
  const auto list = begin_advice(plan, basis, question, now);
  if (!list) return plan;
  const auto is_proven = [&](NodeId id) { return list->nodes.proven.contains(id); };
  const auto lost = observe::count_quorum(*basis.placement, basis.stores, is_proven).without_quorum;
  if (lost == 0 && list->obstacle) {
    confirm_advice(plan, *list);
    return plan;
  }
  // A node that was recommissioned is getting its replicas back, so it may soon share a range with
  // any other.
  const auto is_refilled = [&](const auto& node) { return node.was_leaving && is_proven(node.id); };
  if (std::ranges::any_of(basis.nodes, is_refilled)) max_parallel = 1;
  const auto& groups = basis.placement->groups;
  BatchPacker packer{groups, observe::Seating{groups, basis.stores}, list->nodes.proven,
                     max_parallel};
  NodesByZone zones;
  for (const auto& node : basis.nodes) {
    if (!node.is_member) continue;
    if (!is_proven(node.id)) {
      plan.left_out.push_back(node.id);
    } else if (lost > 0 || !packer.can_stop_alone(node.id)) {
      plan.blocked.push_back(node.id);
    } else {
      const auto zone = zone_of(node.locality);
      zones[zone.empty() ? node.locality : zone].push_back(node.id);
    }
  }
  // Some ranges have lost the voter that they could spare. Their other voters may move to any node,
  // even a new one, which must then stay up too.
  if (!plan.blocked.empty() && !plan.left_out.empty()) zones.clear();
  const auto batches = fewest_batches(packer, zones);
  if (!plan.left_out.empty()) plan.note = "Left out: " + plan.note;
  if (!batches.empty() &&
      !confirm_advice(plan, check_conditions(basis, question, {.batches = batches}, now)))
    return plan;
  for (const auto& batch : batches) plan.batches.push_back(described(batch, basis));
  conclude_plan(plan, lost);
  if (plan.answer == AdviceAnswer::no) {
    const auto test_with = [&](const auto& up) { return lacks_a_spare_node(basis, up); };
    plan.wait_for =
        remedy_for({{}, list->nodes.proven, list->nodes.gone, test_with}, basis, now).advice;
  }
  return plan;
}

}  // namespace faultline::questions
