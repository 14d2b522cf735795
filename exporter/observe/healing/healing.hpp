#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/basis/impact_basis.hpp"

namespace faultline::observe {

/// The ranges with the same remedy.
struct Remedied {
  std::int64_t ranges = 0;
  std::set<NodeId> nodes;      ///< Where the missing replicas are.
  std::optional<WallTime> at;  ///< When the last of these nodes returns, or counts as dead.
  std::int64_t in_doubt = 0;   ///< Of the ranges to copy: a hidden configuration may forbid it.
};

struct HealingPlan {
  std::map<FactCode, Remedied> remedies;  ///< By the way in which the ranges get their replicas.
  milliseconds per_range{0};              ///< The pace that is expected until one has been seen.
  std::int64_t copied_by_gauges = 0;      ///< The ranges that were taken off for `copies_made`.
  MachineOffset machine = {};  ///< The plan is by the machine's clock, as the ends of faults are.
};

/// Returns how long the replica scanner of the largest store takes to visit all its replicas. A
/// range gets a new replica only after such a visit. `basis` must have range descriptors. Pure.
[[nodiscard]] milliseconds scanner_pass(const ImpactBasis& basis);

/// Which range gets its missing replicas how. A node returns by itself only if a fault stopped it.
/// `copies_made` are those that the nodes' gauges show since the descriptors were read. One range
/// stays, because only the descriptors can show that none is left. Pure.
[[nodiscard]] HealingPlan plan_healing(const ClusterSnapshot& snapshot, const ImpactBasis& basis,
                                       milliseconds time_until_store_dead,
                                       std::int64_t copies_made = 0);

/// The pace at which new replicas are made, seen from one read of the descriptors to the next.
struct CopyPace {
  std::int64_t began_with = 0;  ///< Ranges to copy when it began; 0: none is copied.
  std::int64_t left = 0;        ///< Of these, at the last count.
  ObserverTime began_at;
  ObserverTime moved_at;                       ///< When `left` last became less.
  std::optional<milliseconds> per_range = {};  ///< As last seen; kept for the next time.
  ObserverTime read_at = {};                   ///< When the descriptors were last read.
  /// When `left` first became less, and its value then. Copying may begin later than `began_at`.
  std::optional<std::pair<ObserverTime, std::int64_t>> first_move = {};
  bool is_measured = false;  ///< `per_range` was measured between two moves of this copying.
  milliseconds scanner_pass{0};
};
/// One run later. Pure.
[[nodiscard]] CopyPace follow_pace(CopyPace pace, const HealingPlan& plan, const ImpactBasis& basis,
                                   WallTime wall);

/// Replicas are being made, and no read of the descriptors has shown that this has stopped.
[[nodiscard]] bool is_copying(const CopyPace& pace);

/// Returns the dead nodes whose replicas have a free node and are no longer being copied. Pure.
[[nodiscard]] std::set<NodeId> nodes_not_replaced(const HealingPlan& plan, const CopyPace& pace,
                                                  WallTime now);

/// When all ranges will have all their replicas again, and what that waits for. `snapshot` is
/// complete but for that. Its replacement gets a forecast once a rate was measured, and it is not
/// healed while a node has to catch up. Pure.
[[nodiscard]] Healing forecast_healing(const ClusterSnapshot& snapshot, HealingPlan plan,
                                       const CopyPace& pace);

}  // namespace faultline::observe
