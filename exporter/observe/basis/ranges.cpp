#include "exporter/observe/basis/ranges.hpp"

#include <algorithm>
#include <functional>
#include <limits>
#include <set>
#include <string>
#include <vector>

#include "common/cluster/node_status.hpp"

namespace faultline::observe {

namespace {

constexpr std::int64_t kOthers = std::numeric_limits<std::int64_t>::max();

/// Collects the groups into tables, and into ranges if there are few.
struct Listing {
  const ImpactBasis& basis;
  const sources::RangeLeases* leases;  ///< Null if there are too many ranges to list.
  const sources::VoterGroups& groups = basis.placement->groups;
  const std::set<NodeId> up = up_nodes(basis);
  const Seating seating{groups, basis.stores};
  const Attendance attendance = seating.attendance(up);
  const Attendance possible = seating.attendance(possible_nodes(basis.nodes));
  std::map<std::int64_t, TableRanges> tables = {};  ///< By id, which is key order.

  void write(Ranges& into) {
    for (const auto id : basis.placement->largest_tables())
      tables[id].name = basis.placement->table_name(id);
    for (const auto& [id, table] : groups.tables()) count(table, entry_of(id));
    if (groups.ranges() <= kRangesListed) {
      for (const auto& range : groups.named()) {
        const auto& view = into.ranges.emplace_back(view_of(range));
        auto& counts = entry_of(range.table).leases;
        if (view.leaseholder && counts) ++(*counts)[*view.leaseholder];
      }
    }
    for (auto& [id, table] : tables) {
      const auto* shared = id == kOthers ? nullptr : groups.shared_range(id);
      if (shared != nullptr) table.shared_range = view_of(*shared);
      into.tables.push_back(table);  // A later shared range needs its name.
    }
  }

  /// Whether the nodes of unknown stores are up is not known: no reason for an alarm. Otherwise as
  /// count_quorum: the sums are the headline's.
  [[nodiscard]] RangeState state_of(const sources::VoterGroup& group) const {
    if (voters_up(group, attendance) == std::ssize(group.voters) || !seating.is_known(group)) {
      return group.moving ? RangeState::moving : RangeState::healthy;
    }
    return basis.lost_early || has_quorum(group, possible) ? RangeState::underreplicated
                                                           : RangeState::unavailable;
  }

  void count(const sources::TableGroups& table, TableRanges& into) const {
    std::vector<std::int64_t> replicas(groups.stores().size());
    for (const auto& share : table.shares) {
      const auto group = groups[share.group];
      const auto state = state_of(group);
      if (state == RangeState::unavailable) into.unavailable += share.ranges;
      if (state == RangeState::unavailable || state == RangeState::underreplicated)
        into.underreplicated += share.ranges;
      for (const auto slot : group.replicas()) replicas[slot] += share.ranges;
    }
    into.ranges += table.ranges;
    for (std::size_t slot = 0; slot < replicas.size(); ++slot) {
      const auto& node = seating.nodes()[slot];
      if (node && replicas[slot] > 0) into.replicas[*node] += replicas[slot];
    }
    if (leases != nullptr && leases->read_at && !into.leases) into.leases.emplace();
  }

  RangeView view_of(const sources::KnownRange& range) {
    const auto group = groups[range.group];
    RangeView view{range.id,
                   entry_of(range.table).name,
                   seating.nodes_at(group.replicas()),
                   leaseholder_of(range.id),
                   state_of(group),
                   seating.nodes_at(group.voters)};
    std::ranges::sort(view.replicas);
    std::ranges::sort(view.voters);
    if (basis.rebuilt_on != nullptr && basis.rebuilt_on->contains(range.id))
      view.rebuilt_on = basis.rebuilt_on->at(range.id);
    return view;
  }

  /// A lease of a node that is not up is worth nothing: another node has it, or soon will.
  [[nodiscard]] std::optional<NodeId> leaseholder_of(std::int64_t range) const {
    if (leases == nullptr || !leases->holders.contains(range)) return std::nullopt;
    const auto node = node_of(leases->holders.at(range), basis.stores);
    return node && up.contains(*node) ? node : std::nullopt;
  }

  TableRanges& entry_of(std::int64_t table) {
    if (const auto listed = tables.find(table); listed != tables.end()) return listed->second;
    const bool is_system = table == sources::kSystemRanges;
    auto& entry = tables[is_system ? table : kOthers];
    entry.name = is_system ? "system" : "other tables";
    return entry;
  }
};

}  // namespace

Ranges list_ranges(const ImpactBasis* basis, const sources::RangeLeases* leases, WallTime now) {
  Ranges ranges;
  ranges.reason = words_of(basis == nullptr ? Fact{FactCode::no_node_known}
                                            : doubt_of_all(*basis, now).value_or(Fact{}));
  if (basis == nullptr || basis->placement == nullptr) return ranges;
  ranges.total = basis->placement->groups.ranges();
  ranges.read_at = basis->machine.time_at(basis->placement_read_at);
  if (ranges.total > kRangesListed) leases = nullptr;
  if (leases != nullptr) ranges.leases_read_at = leases->read_at;
  Listing{*basis, leases}.write(ranges);
  return ranges;
}

sources::FollowedRanges followed_ranges(const sources::RangeIds& wanted,
                                        const std::vector<RangeView>& listed,
                                        const ClusterSnapshot& snapshot) {
  const auto away = nodes_out_of_reach(snapshot);
  const auto is_away = [&](NodeId node) { return away.contains(node); };
  sources::FollowedRanges followed;
  for (const auto& range : listed) {
    if (!wanted.contains(range.id) || range.state == RangeState::unavailable) continue;
    // A node that is cut off counts as up until its liveness record has expired.
    if (2 * std::ranges::count_if(range.voters, is_away) >= std::ssize(range.voters)) continue;
    followed.all.insert(range.id);
    if (!range.leaseholder || is_away(*range.leaseholder)) followed.unled.insert(range.id);
    if (followed.all.size() == sources::FollowedRanges::kMax) break;
  }
  return followed;
}

bool same_ranges(const ImpactBasis& a, const ImpactBasis& b) {
  const auto same_node = [](const NodeRecord& one, const NodeRecord& other) {
    return one.id == other.id && one.may_be_up() == other.may_be_up();
  };
  return a.placement == b.placement && a.lost_early == b.lost_early &&
         a.not_serving == b.not_serving && a.stores == b.stores && a.rebuilt_on == b.rebuilt_on &&
         std::ranges::equal(a.nodes, b.nodes, same_node);
}

TableLeases table_leases(const sources::TableName& table,
                         const std::optional<sources::LeaseholderDesk::Answer>& answer,
                         const ImpactBasis* basis) {
  TableLeases leases{.table = sources::to_string(table)};
  if (!answer) return leases;
  leases.read_at = answer->at;
  const auto unknown = [&](const Fact& why) {
    return TableLeases{leases.table, LeasesState::unknown, words_of(why), answer->at};
  };
  if (!answer->part)
    return unknown({.code = FactCode::quoted, .quote = answer->part.error().message});
  const auto& part = *answer->part;
  // Of the rest one cannot say which node has the most.
  if (const auto silent = part.ranges - std::ssize(part.holders); silent > 0)
    return unknown({FactCode::leases_unreported, {}, silent, part.ranges});
  std::map<NodeId, std::int64_t> by_node;
  for (const auto& [range, store] : part.holders) {
    const auto owner = basis == nullptr ? std::nullopt : node_of(store, basis->stores);
    if (!owner)
      return unknown({.code = FactCode::lease_store_unknown, .quote = std::to_string(store.value)});
    ++by_node[*owner];
  }
  leases.state = LeasesState::known;
  leases.ranges = part.ranges;
  for (const auto& [node, count] : by_node) leases.nodes.push_back({node, count});
  std::ranges::stable_sort(leases.nodes, std::greater{}, &TableLeases::Holder::leases);
  return leases;
}

}  // namespace faultline::observe
