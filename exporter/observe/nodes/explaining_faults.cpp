#include "exporter/observe/nodes/explaining_faults.hpp"

#include "common/cluster/fault_kinds.hpp"

namespace faultline::observe {

namespace {

bool lasting(const FaultView& fault, WallTime now) {
  constexpr milliseconds kEffectsLast{15'000};
  return is_open(fault.state) || (fault.ended_at && now - *fault.ended_at <= kEffectsLast);
}

}  // namespace

const FaultView* fault_behind(const ClusterSnapshot& snapshot, NodeId id) {
  const FaultView* found = nullptr;
  for (const auto& fault : snapshot.faults) {
    if (fault.node_id != id || spares_node(fault.kind) || !lasting(fault, snapshot.at)) continue;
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
    if (found != nullptr) return nullptr;
    found = &fault;
  }
  return found;
}

}  // namespace faultline::observe
