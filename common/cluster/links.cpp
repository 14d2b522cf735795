#include "common/cluster/links.hpp"

#include <algorithm>

#include "common/cluster/node_status.hpp"
#include "common/cluster/timings.hpp"

namespace faultline {

// A return excuses no failure that has lasted, so a node in a crash loop cannot hide a cut between
// two others.
std::vector<LinkRecord> links_of(const std::vector<Cut>& counted,
                                 const std::vector<NodeView>& nodes,
                                 std::span<const FaultView> faults, const RecentChanges& recent,
                                 WallTime now) {
  if (counted.empty()) return {};
  std::set<LinkPair> injected;
  std::set<LinkPair> healed;
  for (const auto& fault : faults) {
    if (!fault.active_at || now - fault.ended_at.value_or(now) >= kReconnectsWithin) continue;
    const bool has_ended = fault.ended_at || fault.state == FaultState::reverting;
    (has_ended ? healed : injected).merge(links_cut_by(fault, nodes));
  }
  const auto state_of = [&](const Cut& cut) {
    const bool has_fault = injected.contains({cut.a, cut.b});
    if (!has_fault && healed.contains({cut.a, cut.b})) return LinkPhase::reconnecting;
    if (now - cut.since >= kCutHold) return LinkPhase::cut;
    if (has_fault) return LinkPhase::suspected;
    if (recent.returned.contains(cut.a) || recent.returned.contains(cut.b))
      return LinkPhase::reconnecting;
    // Two nodes that each still miss a third one look as if they missed each other.
    const auto is_third = [&](NodeId id) { return id != cut.a && id != cut.b; };
    return std::ranges::any_of(recent.changed, is_third) ? LinkPhase::unknown
                                                         : LinkPhase::suspected;
  };
  std::vector<LinkRecord> links;
  links.reserve(counted.size());
  for (const auto& cut : counted)
    links.push_back({cut.a, cut.b, state_of(cut), cut.since, true, now - cut.since >= kCutHold});
  return links;
}

std::vector<Cut> real_cuts(const ClusterSnapshot& snapshot) {
  std::vector<Cut> cuts;
  for (const auto& link : snapshot.connectivity.links.value_or(std::vector<LinkRecord>{})) {
    if (link.state == LinkPhase::cut) cuts.push_back({link.a, link.b, link.since});
  }
  return cuts;
}

std::set<LinkPair> links_cut_by(const FaultView& fault, const std::vector<NodeView>& nodes) {
  if (!cuts_connections(fault)) return {};
  const auto target =
      std::ranges::find_if(nodes, [&](const NodeView& node) { return is_on(fault, node); });
  if (target == nodes.end()) return {};
  std::set<LinkPair> pairs;
  for (const auto& node : nodes) {
    const bool is_cut = row_of(fault.kind).share == Share::isolation || names_as_peer(fault, node);
    if (is_cut && node.id != target->id) pairs.insert(std::minmax(node.id, target->id));
  }
  return pairs;
}

bool names_as_peer(const FaultView& fault, const NodeView& node) {
  return fault.peers && std::ranges::count(*fault.peers, node.container.name.value_or("")) > 0;
}

}  // namespace faultline
