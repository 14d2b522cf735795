#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/cluster/types.hpp"

namespace faultline::sim::cluster {

/// A zone configuration, stored next to the settings. A field that is not set is inherited.
struct Zone {
  std::int64_t replicas = 0;  ///< 0: not set.
  /// What every replica's locality must have, as "zone=a", or must not have, as "-zone=a".
  std::vector<std::string> constraints = {};
  /// Per-replica constraints: how many replicas must match these terms, as "region=eu,zone=a".
  std::map<std::string, std::int64_t> shares = {};
  bool is_unconstrained = false;  ///< The constraints are set, to an empty list.
  std::int64_t gc_seconds = 0;    ///< 0: not set. It is only shown.
  bool is_discarded = false;      ///< It takes the place of a row, because gossip cannot delete.

  [[nodiscard]] bool sets_constraints() const {
    return is_unconstrained || !constraints.empty() || !shares.empty();
  }
  void take_constraints(const Zone& other);
  bool operator==(const Zone&) const = default;
};

/// In place of a range's number, for RANGE default.
constexpr RangeNumber kDefaultZone = 0;

/// Returns the zone configuration that is stored under a key.
using ZoneLookup = std::function<std::optional<Zone>(const std::string& key)>;

/// Returns the keys of the zone configurations that apply to a range, the nearest first. That of a
/// table is stored for each of its ranges. With range 0, they are those of the database.
[[nodiscard]] std::vector<std::string> zone_keys(RangeNumber range, const std::string& database);
/// Returns what a new cluster has under that key.
[[nodiscard]] std::optional<Zone> initial_zone(const std::string& key);
[[nodiscard]] std::optional<Zone> own_zone(const ZoneLookup& stored, const std::string& key);
/// Takes each field from the first of the keys that sets it. `factor`, if it is given, replaces the
/// number of replicas that a new cluster has.
[[nodiscard]] Zone full_zone(const ZoneLookup& stored, const std::vector<std::string>& keys,
                             std::int64_t factor = 0);

[[nodiscard]] std::string encode_zone(const Zone& zone);
[[nodiscard]] std::optional<Zone> decode_zone(std::string_view text);
/// Whether a node with that locality ("region=eu,zone=a") may have a replica.
[[nodiscard]] bool allows(const Zone& zone, const std::string& locality);
/// Whether the locality meets all terms of "region=eu,-zone=a".
[[nodiscard]] bool matches(std::string_view locality, std::string_view terms);

/// Divisible by any likely number of tiers, so that sums of scores compare exactly.
constexpr std::int64_t kDiversityMax = 5040;
/// How far apart two nodes with these localities are: the share of the tiers from the first one
/// whose values differ. As in CockroachDB, the node itself is a last tier.
[[nodiscard]] std::int64_t diversity_score(std::string_view one, std::string_view other);

}  // namespace faultline::sim::cluster
