#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "exporter/observe/basis/impact_basis.hpp"
#include "exporter/sources/zones.hpp"

namespace faultline::observe {

/// CockroachDB does not reduce a range to fewer voters by itself.
inline constexpr std::int64_t kVotersLeast = 3;

/// Returns how many of its voters a range keeps among so many nodes, as GetNeededVoters does.
[[nodiscard]] std::int64_t voters_wanted(std::int64_t voters, std::int64_t nodes);

/// Stands in for a configuration that is not seen. A range then wants the replicas that it has.
inline const sources::ZoneConfig kUnconstrained{};

/// Says which zone configurations may apply to a range.
struct RangeZones {
  const sources::ZoneConfig* config = &kUnconstrained;
  /// Those of its table's indexes and partitions. A range's key does not name its partition.
  std::span<const sources::ZonesPart::Config> subzones = {};
  bool is_hidden = false;  ///< Any other may apply. `config` is what the table would inherit.
};

/// Counts the ranges of one table that have their replicas on the same stores.
struct ZonedRanges {
  std::int64_t table = sources::kSystemRanges;
  std::size_t group = 0;
  std::int64_t ranges = 0;
  RangeZones zones;
};

/// Describes the stores that no constraint can tell apart.
struct StoreKind {
  std::string locality;
  std::vector<std::string> labels;  ///< The tiers of the locality and the attributes, sorted.
  std::string region = {};
  std::string zone = {};
};

/// Says which zone configuration applies to which range, and which stores match its constraints.
/// The system database, whose configuration only an admin sees, counts as unconstrained.
class ZoneRules {
 public:
  /// Has a bit for each constraint of a configuration, in their order.
  using Matches = std::uint64_t;
  /// The index in `kinds()` of the stores whose locality is not known. They match nothing.
  static constexpr std::size_t kUnknownKind = 0;

  /// `basis` must have range descriptors, and must outlive this object.
  explicit ZoneRules(const ImpactBasis& basis);

  [[nodiscard]] RangeZones of_table(std::int64_t table) const;
  [[nodiscard]] RangeZones of_system_range(const std::string& key) const;
  /// Visits all ranges of the wanted groups.
  void visit(const std::function<bool(std::size_t group)>& is_wanted,
             const std::function<void(const ZonedRanges&)>& on_ranges) const;
  /// Names the table if it has a configuration of its own, and otherwise its database.
  [[nodiscard]] std::string owner_of(std::int64_t table) const;

  [[nodiscard]] const std::vector<StoreKind>& kinds() const { return kinds_; }
  [[nodiscard]] std::size_t kind_at(sources::Slot slot) const { return kind_at_[slot]; }
  [[nodiscard]] const std::set<std::size_t>& kinds_on(NodeId node) const {
    return kinds_on_.at(node);
  }
  /// Returns what each kind of store matches. `config` must outlive this object.
  [[nodiscard]] const std::vector<Matches>& matches(const sources::ZoneConfig& config) const;
  [[nodiscard]] bool meets_constraints(const sources::VoterGroup& group,
                                       const sources::ZoneConfig& config) const;

  /// Says which constraint `nodes` are too few for, and how many of them match it.
  [[nodiscard]] std::optional<Fact> shortage(const sources::ZoneConfig& config,
                                             const std::set<NodeId>& nodes) const;

 private:
  [[nodiscard]] RangeZones with_own(RangeZones inherited, std::int64_t table) const;
  std::size_t add_kind(const NodeRecord& node, std::vector<std::string> labels);

  const sources::PlacementPart& placement_;
  const sources::ZonesPart& zones_;
  std::vector<StoreKind> kinds_{1};
  std::vector<std::size_t> kind_at_;
  std::map<NodeId, std::set<std::size_t>> kinds_on_;
  mutable std::map<const sources::ZoneConfig*, std::vector<Matches>> matches_;
};

/// Returns the terms as NodesNeeded::locality has them.
[[nodiscard]] std::string locality_of(const std::vector<std::string>& terms);

}  // namespace faultline::observe
