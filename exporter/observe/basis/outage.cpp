#include "exporter/observe/basis/outage.hpp"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <utility>

#include "common/cluster/explanations.hpp"
#include "common/cluster/node_status.hpp"
#include "exporter/probe/probe_table.hpp"

namespace faultline::observe {

namespace {

/// Returns what stops working when a system range of this kind is unavailable.
std::string stopped_by(const std::string& system) {
  if (system == "liveness") return "node liveness (which can stop every table)";
  if (system == "meta") return "range lookups (which can stop every table)";
  if (system == "timeseries") return "DB Console metrics";
  if (system == "system") return "node joins";
  return "some logins, jobs or schema changes";
}

/// Returns whether a range that the probe writes to has no quorum. Once the probe has split its
/// table, it writes neither to the range at the table's start nor to the last range.
bool stops_probe(const sources::VoterGroups& groups, const sources::UsersTable& ledger,
                 const Attendance& up) {
  const auto is_lost = [&](const auto& some) { return !has_quorum(groups[some.group], up); };
  if (ledger.own == nullptr) return is_lost(*ledger.shared);
  const auto& table = *ledger.own;
  auto lost = sum_of(table.shares, [&](auto& share) { return is_lost(share) ? share.ranges : 0; });
  const bool has_own_start = ledger.shared == nullptr;
  const auto inner = table.ranges - (has_own_start ? 2 : 1);
  if (std::cmp_less(inner, sources::ProbeTable::kParts))
    return lost > 0 || (!has_own_start && is_lost(*ledger.shared));
  if (has_own_start && is_lost(table.shares.front())) --lost;
  if (is_lost(groups.last_range(ledger.id))) --lost;
  return lost > 0;
}

/// Returns what the ranges without quorum belong to, with the names of all those tables.
Outage computed_outage(const ClusterSnapshot& snapshot, const ImpactBasis& basis) {
  const auto& computed = snapshot.verdict.computed;
  if (!basis.placement || !computed.valid || computed.ranges_unavailable == 0) return {};
  const auto& placement = *basis.placement;
  const auto& groups = placement.groups;
  const auto up = Seating{groups, basis.stores}.attendance(possible_nodes(basis.nodes));
  const auto is_lost = [&](std::size_t group) { return !has_quorum(groups[group], up); };
  auto kinds = system_ranges_in(groups, is_lost);
  // If the liveness range is lost, the other system ranges do not matter.
  if (kinds.contains("liveness")) kinds = {"liveness"};
  auto system = kinds | std::views::transform(stopped_by) | std::ranges::to<std::vector>();
  std::ranges::sort(system);
  const auto lost = placement.tables_in(is_lost);
  Outage outage{lost.total, std::ssize(lost.names), lost.names, std::move(system)};
  for (const auto& table : placement.probes_tables()) {
    if (placement.is_of_probe(table.id)) outage.probe_table |= stops_probe(groups, table, up);
  }
  return outage;
}

}  // namespace

Outage outage_of(const ClusterSnapshot& snapshot, const ImpactBasis& basis,
                 const std::vector<std::string>& silent) {
  constexpr std::size_t kNamedMax = 20;
  auto outage = computed_outage(snapshot, basis);
  const auto computed = std::exchange(outage.tables, {});
  if (computed.empty() && !silent.empty()) outage.tables_total = snapshot.cluster.contents.tables;
  std::ranges::set_union(computed, silent, std::back_inserter(outage.tables));
  outage.tables_unavailable = std::ssize(outage.tables);
  outage.tables.resize(std::min(outage.tables.size(), kNamedMax));
  return outage;
}

std::vector<Outlook> outlook_of(const ClusterSnapshot& snapshot, const ImpactBasis& basis) {
  constexpr std::size_t kStepsMax = 8;
  constexpr milliseconds kEndTogether{1'000};
  std::vector<FaultView> open;
  for (const auto& fault : snapshot.faults) {
    if (is_open(fault.state) && ends_as_planned(fault, snapshot)) open.push_back(fault);
  }
  if (open.empty() || !basis.placement || !snapshot.verdict.computed.valid) return {};
  std::ranges::stable_sort(open, {}, &FaultView::expires_at);
  std::vector<Outlook> steps;
  for (const auto& fault : open) {
    if (steps.empty() || fault.expires_at - steps.back().at >= kEndTogether) steps.emplace_back();
    steps.back().at = fault.expires_at;
    steps.back().faults.push_back(fault.id);
  }
  steps.resize(std::min(steps.size(), kStepsMax));
  const auto up_now = up_nodes(basis);
  for (auto& step : steps) {
    auto up = up_now;
    for (const auto& node : snapshot.nodes) {
      bool ends = false;
      bool stays = false;
      for (const auto& fault : snapshot.faults) {
        if (!accounts_for(fault, node, snapshot)) continue;
        (fault.expires_at <= step.at && ends_as_planned(fault, snapshot) ? ends : stays) = true;
      }
      // Without a majority, the surviving nodes are not live either. They return with the others.
      const bool runs = node.process.state == ProcessState::reachable ||
                        node.container.state == ContainerState::running;
      if (!stays && (ends || runs)) up.insert(node.id);
    }
    const auto quorum = count_quorum(*basis.placement, basis.stores, up);
    step.ranges_unavailable = quorum.without_quorum;
    step.ranges_underreplicated = quorum.underreplicated;
  }
  return steps;
}

}  // namespace faultline::observe
