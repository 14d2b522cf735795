#include "exporter/observe/basis/ranges.hpp"

#include <algorithm>
#include <format>
#include <functional>
#include <limits>
#include <set>
#include <utility>
#include <vector>

#include "common/cluster/node_status.hpp"

namespace faultline::observe {

namespace {

constexpr std::int64_t kOthers = std::numeric_limits<std::int64_t>::max();

/// Collects the groups into tables, and into ranges if there are few.
class Listing {
 public:
  Listing(const ImpactBasis& basis, const sources::RangeLeases* leases)
      : basis_(basis),
        groups_(basis.placement->groups),
        leases_(groups_.ranges() <= kRangesListed ? leases : nullptr),
        up_(up_nodes(basis)),
        seating_(groups_, basis.stores),
        attendance_(seating_.attendance(up_)),
        possible_(seating_.attendance(possible_nodes(basis.nodes))) {
    for (const auto id : basis.placement->largest_tables()) {
      tables_[id].name = basis.placement->table_name(id);
    }
  }

  void write(Ranges& into) {
    for (const auto& [id, table] : groups_.tables()) count(table, entry_of(id));
    if (groups_.ranges() <= kRangesListed) {
      for (const auto& range : groups_.named()) {
        const auto& view = into.ranges.emplace_back(view_of(range));
        auto& counts = entry_of(range.table).leases;
        if (view.leaseholder && counts) ++(*counts)[*view.leaseholder];
      }
    }
    for (auto& [id, table] : tables_) {
      const auto* shared = id == kOthers ? nullptr : groups_.shared_range(id);
      if (shared != nullptr) table.shared_range = view_of(*shared);
    }
    for (auto& [id, table] : tables_) into.tables.push_back(std::move(table));
  }

 private:
  /// Whether the nodes of unknown stores are up is not known: no reason for an alarm. Otherwise as
  /// count_quorum: the sums are the headline's.
  [[nodiscard]] RangeState state_of(const sources::VoterGroup& group) const {
    if (voters_up(group, attendance_) == std::ssize(group.voters) || !seating_.is_known(group)) {
      return group.moving ? RangeState::moving : RangeState::healthy;
    }
    return basis_.lost_early || has_quorum(group, possible_) ? RangeState::underreplicated
                                                             : RangeState::unavailable;
  }

  void count(const sources::TableGroups& table, TableRanges& into) const {
    std::vector<std::int64_t> replicas(groups_.stores().size());
    for (const auto& share : table.shares) {
      const auto group = groups_[share.group];
      const auto state = state_of(group);
      if (state == RangeState::unavailable) into.unavailable += share.ranges;
      if (state == RangeState::unavailable || state == RangeState::underreplicated)
        into.underreplicated += share.ranges;
      for (const auto slot : group.replicas()) replicas[slot] += share.ranges;
    }
    into.ranges += table.ranges;
    for (std::size_t slot = 0; slot < replicas.size(); ++slot) {
      const auto& node = seating_.nodes()[slot];
      if (node && replicas[slot] > 0) into.replicas[*node] += replicas[slot];
    }
    if (leases_ != nullptr && leases_->read_at && !into.leases) into.leases.emplace();
  }

  RangeView view_of(const sources::KnownRange& range) {
    const auto group = groups_[range.group];
    RangeView view{range.id,
                   entry_of(range.table).name,
                   seating_.nodes_at(group.replicas()),
                   leaseholder_of(range.id),
                   state_of(group),
                   seating_.nodes_at(group.voters)};
    std::ranges::sort(view.replicas);
    std::ranges::sort(view.voters);
    if (basis_.rebuilt_on != nullptr && basis_.rebuilt_on->contains(range.id))
      view.rebuilt_on = basis_.rebuilt_on->at(range.id);
    return view;
  }

  /// A lease of a node that is not up is worth nothing: another node has it, or soon will.
  [[nodiscard]] std::optional<NodeId> leaseholder_of(std::int64_t range) const {
    if (leases_ == nullptr) return std::nullopt;
    const auto holder = leases_->holders.find(range);
    if (holder == leases_->holders.end()) return std::nullopt;
    const auto node = node_of(holder->second, basis_.stores);
    return node && up_.contains(*node) ? node : std::nullopt;
  }

  TableRanges& entry_of(std::int64_t table) {
    if (const auto listed = tables_.find(table); listed != tables_.end()) return listed->second;
    const bool is_system = table == sources::kSystemRanges;
    auto& entry = tables_[is_system ? table : kOthers];
    entry.name = is_system ? "system" : "other tables";
    return entry;
  }

  const ImpactBasis& basis_;
  const sources::VoterGroups& groups_;
  const sources::RangeLeases* leases_;
  const std::set<NodeId> up_;
  const Seating seating_;
  const Attendance attendance_;
  const Attendance possible_;
  std::map<std::int64_t, TableRanges> tables_;  ///< By id, which is key order.
};

}  // namespace

Ranges list_ranges(const ImpactBasis* basis, const sources::RangeLeases* leases, WallTime now) {
  Ranges ranges;
  ranges.reason =
      basis == nullptr ? "no node of the cluster is known yet" : doubt_of_all(*basis, now);
  if (basis == nullptr || basis->placement == nullptr) return ranges;
  ranges.total = basis->placement->groups.ranges();
  ranges.read_at = basis->machine.time_at(basis->placement_read_at);
  if (leases != nullptr && *ranges.total <= kRangesListed) ranges.leases_read_at = leases->read_at;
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
  return a.placement == b.placement && a.placement_on == b.placement_on &&
         a.liveness_known == b.liveness_known && a.departed == b.departed &&
         a.placement_outdated == b.placement_outdated && a.lost_early == b.lost_early &&
         a.not_serving == b.not_serving && a.stores == b.stores && a.rebuilt_on == b.rebuilt_on &&
         std::ranges::equal(a.nodes, b.nodes, same_node);
}

TableLeases table_leases(const sources::TableName& table,
                         const std::optional<sources::LeaseholderDesk::Answer>& answer,
                         const ImpactBasis* basis) {
  TableLeases leases{.table = sources::to_string(table)};
  if (!answer) return leases;
  leases.read_at = answer->at;
  leases.state = LeasesState::unknown;
  if (!answer->part) {
    leases.reason = answer->part.error().message;
    return leases;
  }
  const auto& part = *answer->part;
  if (const auto silent = part.ranges - std::ssize(part.holders); silent > 0) {
    // Of the rest one cannot say which node has the most.
    leases.reason =
        std::format("{} of {} ranges do not report their leaseholder", silent, part.ranges);
    return leases;
  }
  std::map<NodeId, std::int64_t> by_node;
  for (const auto& [range, store] : part.holders) {
    const auto owner = basis == nullptr ? std::nullopt : node_of(store, basis->stores);
    if (!owner) {
      leases.reason = std::format(
          "store {} has leases of it, but the node of that store is unknown", store.value);
      return leases;
    }
    ++by_node[*owner];
  }
  leases.state = LeasesState::known;
  leases.ranges = part.ranges;
  for (const auto& [node, count] : by_node) leases.nodes.push_back({node, count});
  std::ranges::stable_sort(leases.nodes, std::greater{}, &TableLeases::Holder::leases);
  return leases;
}

}  // namespace faultline::observe
