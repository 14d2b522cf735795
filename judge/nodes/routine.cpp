#include "judge/nodes/routine.hpp"

#include <algorithm>

#include "common/cluster/membership.hpp"
#include "common/cluster/node_status.hpp"

namespace faultline::judge {

void RoutineWork::follow(const ClusterSnapshot& snapshot) {
  const auto reserved = reserved_nodes(snapshot);
  for (const auto& node : snapshot.nodes) {
    const auto state = node.liveness.state;
    const bool is_at_work = reserved.contains(node.id) || state == Liveness::draining ||
                            state == Liveness::decommissioning;
    const bool has_other_trouble =
        !is_member(node) ||
        !maintenance_explains(symptom_of(node, snapshot).value_or(Symptom::drained));
    if (is_at_work && !has_other_trouble) {
      nodes_.insert(node.id);
    } else if (has_other_trouble || state == Liveness::dead || (node.up == true && is_live(node))) {
      nodes_.erase(node.id);
    }
  }
}

bool RoutineWork::sees_failure(const Sample& sample, const ClusterSnapshot& snapshot,
                               bool probe_fails) const {
  return sample.without_quorum > 0 || sample.quorum == Quorum::suspected ||
         !std::ranges::includes(nodes_, sample.missed) || sample.cuts ||
         !snapshot.cluster.missing_stores.empty() || !snapshot.verdict.stuck_nodes.empty() ||
         (probe_fails && nodes_.empty());
}

}  // namespace faultline::judge
