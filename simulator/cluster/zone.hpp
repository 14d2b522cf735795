#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/cluster/types.hpp"

namespace faultline::sim::cluster {

/// The zone configuration of one range, stored as "zone/<range>" next to the settings. Without it,
/// users' ranges and the time series have the default zone, and all others their descriptor's
/// replication factor and no constraints.
struct Zone {
  std::int64_t replicas = 0;             ///< 0: the descriptor's factor.
  std::vector<std::string> constraints;  ///< Tiers that every replica's locality must have.
  /// Per-replica constraints: how many replicas must be on nodes with that tier.
  std::map<std::string, std::int64_t> shares = {};
  bool operator==(const Zone&) const = default;
};

/// In place of a range's number, for RANGE default.
constexpr RangeNumber kDefaultZone = 0;

[[nodiscard]] std::string encode_zone(const Zone& zone);
[[nodiscard]] std::optional<Zone> decode_zone(std::string_view text);
/// Whether a node with that locality ("region=eu,zone=a") may have a replica.
[[nodiscard]] bool allows(const Zone& zone, const std::string& locality);
[[nodiscard]] bool has_tier(std::string_view locality, std::string_view tier);

/// Divisible by any likely number of tiers, so that sums of scores compare exactly.
constexpr std::int64_t kDiversityMax = 5040;
/// How far apart two nodes with these localities are: the share of the tiers from the first one
/// whose values differ. As in CockroachDB, the node itself is a last tier.
[[nodiscard]] std::int64_t diversity_score(std::string_view one, std::string_view other);

}  // namespace faultline::sim::cluster
