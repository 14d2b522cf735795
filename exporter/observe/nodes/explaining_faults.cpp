#include "exporter/observe/nodes/explaining_faults.hpp"

#include <algorithm>

#include "common/cluster/fault_kinds.hpp"
#include "common/cluster/membership.hpp"

namespace faultline::observe {

namespace {

bool lasting(const FaultView& fault, WallTime now) {
  constexpr milliseconds kEffectsLast{15'000};
  return is_open(fault.state) || (fault.ended_at && now - *fault.ended_at <= kEffectsLast);
}

}  // namespace

const FaultView* fault_behind(const ClusterSnapshot& snapshot, NodeId id, bool is_trouble) {
  const auto* node = is_trouble ? find_node(snapshot.nodes, id) : nullptr;
  const auto symptom = node == nullptr ? std::nullopt : symptom_of(*node, snapshot);
  const FaultView* found = nullptr;
  for (const auto& fault : snapshot.faults) {
    if (fault.node_id != id || spares_node(fault.kind) || !lasting(fault, snapshot.at)) continue;
    if (symptom && explains(fault, FaultRole::target, *symptom, snapshot.at) == Fit::no) continue;
    if (found == nullptr || found->created_at < fault.created_at) found = &fault;
  }
  return found;
}

const FaultView* only_fault(const ClusterSnapshot& snapshot, Severity severity) {
  const FaultView* found = nullptr;
  for (const auto& fault : snapshot.faults) {
    const bool may_explain =
        severity == Severity::info ? lasting(fault, snapshot.at) : is_open(fault.state);
    if (!may_explain || spares_node(fault.kind)) continue;
    // The cluster's trouble is the fault's only if it accounts for every node that is gone.
    const auto is_gone_by_itself = [&](const NodeView& node) {
      const auto symptom =
          is_member(node) && node.up == false ? symptom_of(node, snapshot) : std::nullopt;
      return symptom && explains(fault, role_in(fault, node), *symptom, snapshot.at) == Fit::no;
    };
    if (found != nullptr ||
        (severity != Severity::info && std::ranges::any_of(snapshot.nodes, is_gone_by_itself)))
      return nullptr;
    found = &fault;
  }
  return found;
}

}  // namespace faultline::observe
