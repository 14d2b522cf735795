#include "judge/upgrade.hpp"

#include <algorithm>
#include <ranges>

#include "common/cluster/links.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/node_status.hpp"

namespace faultline::judge {
namespace {

/// Returns whether faults may hinder more nodes than the ranges can lose, although no plan has
/// called that safe. A recording has no descriptors to count by.
bool may_be_hindered(const ClusterSnapshot& snapshot) {
  const bool has_sides = !sides_of(snapshot).empty();
  std::int64_t hindered = 0;
  bool are_all_planned = true;
  for (const auto& node : snapshot.nodes | std::views::filter(is_member)) {
    const auto& writes = node.clients;
    const auto succeed =
        snapshot.ledger ? std::optional{writes.rate > 0 && writes.errors <= 0} : std::nullopt;
    bool is_hindered = false;
    bool is_planned = false;
    for (const auto& fault : snapshot.faults) {
      const bool cuts = is_open(fault.state) && cuts_connections(fault);
      if (!is_on(fault, node) && !(cuts && names_as_peer(fault, node))) continue;
      const bool is_cut = has_sides ? node.status.code == NodeCode::cut_off : is_on(fault, node);
      is_hindered = is_hindered ||
                    (node.up != false && (may_hinder(fault, node, succeed) || (cuts && is_cut)));
      is_planned = is_planned || (fault.forecast && fault.forecast->quorum_lost == 0);
    }
    hindered += is_hindered ? 1 : 0;
    are_all_planned = are_all_planned && (is_planned || (!is_hindered && !node.status.gone));
  }
  return !are_all_planned && hindered > snapshot.verdict.can_lose_nodes.value_or(0);
}

Checking checking_in(const ClusterSnapshot& snapshot) {
  const auto& verdict = snapshot.verdict;
  const auto any = [&](const auto& fits) { return std::ranges::any_of(snapshot.nodes, fits); };
  if (may_be_hindered(snapshot)) return Checking::faults;
  const bool is_any_gone = any([](auto& node) { return is_member(node) && node.status.gone; });
  if (verdict.native.valid && !verdict.computed.valid && is_any_gone) return Checking::placement;
  if (verdict.state != VerdictState::settling && !verdict.at_least) return Checking::nothing;
  if (verdict.computed.valid && verdict.computed.ranges_unavailable == 0) return Checking::gauges;
  const bool is_any_silent = any([](const NodeView& node) {
    return !node.up && (node.status.ours || node.process.state != ProcessState::reachable);
  });
  return is_any_silent ? Checking::nodes : Checking::liveness;
}

}  // namespace

void upgrade(ClusterSnapshot& snapshot) {
  auto& links = snapshot.connectivity.links;
  if (!links)
    links = links_of(failing_links(snapshot.connectivity), snapshot.nodes, snapshot.faults, {},
                     snapshot.at);
  set_statuses(snapshot);
  auto& verdict = snapshot.verdict;
  verdict.has_remarks = verdict.sentence.contains(';');
  if (verdict.checking) return;
  verdict.checking = checking_in(snapshot);
  verdict.has_cuts = verdict.has_cuts || std::ranges::any_of(*links, is_broken) ||
                     std::ranges::any_of(snapshot.faults, [](const FaultView& fault) {
                       return is_open(fault.state) && cuts_connections(fault);
                     });
  if (verdict.has_cuts) verdict.state = std::max(verdict.state, VerdictState::degraded);
  if (verdict.checking == Checking::nothing || verdict.state > VerdictState::degraded) return;
  verdict.state = VerdictState::settling;
  verdict.sentence = "Settling: the recording does not show that every range had quorum";
  verdict.computed.valid = false;
}

}  // namespace faultline::judge
