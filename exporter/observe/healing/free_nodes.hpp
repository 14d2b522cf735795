#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "common/cluster/rebuild.hpp"
#include "exporter/observe/impact_basis.hpp"

namespace faultline::observe {

/// Returns the nodes to which CockroachDB may add replicas: they are up, are not leaving, and have
/// a store that is not full. Pure.
[[nodiscard]] std::set<NodeId> nodes_that_take_replicas(const ImpactBasis& basis);

/// Says how many nodes could take a new replica of a range.
///
/// A node holds at most one replica of a range. We do not read zone configurations, but CockroachDB
/// spreads a range over all localities unless a constraint forbids that. So a range whose replicas
/// are all in one locality counts as confined to it, and only the nodes there count as free.
class FreeNodes {
 public:
  /// `basis` must have range descriptors. `takers` are the nodes that may get new replicas.
  FreeNodes(const ImpactBasis& basis, const Seating& seating, const std::set<NodeId>& takers);

  /// Returns the number of takers in the group's locality that have none of its replicas.
  [[nodiscard]] std::int64_t count(const sources::VoterGroup& group) const;
  /// Returns the locality that the group is confined to, such as "region eu", or an empty string.
  [[nodiscard]] std::string confinement(const sources::VoterGroup& group) const;

 private:
  /// Describes the whole cluster, or the nodes whose localities begin with the same tiers.
  struct Locality {
    std::string name;
    std::int64_t nodes = 0;
    std::int64_t takers = 0;
  };

  [[nodiscard]] const Locality& locality_of(const sources::VoterGroup& group) const;

  std::vector<Locality> localities_;             ///< The first is the whole cluster.
  std::vector<std::vector<std::size_t>> paths_;  ///< By slot: its localities, the widest first.
  Attendance takes_;
};

/// Counts the replicas on the `lost` nodes as `total`, and those of them that could not be replaced
/// while these nodes are down. The other fields keep their defaults. `basis` must have range
/// descriptors. Pure.
[[nodiscard]] Replacement find_places(const ImpactBasis& basis, const std::set<NodeId>& lost);

}  // namespace faultline::observe
