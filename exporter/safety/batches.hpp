#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "exporter/observe/quorum.hpp"

namespace faultline::questions {

/// A set of nodes that are stopped at the same time.
using Batch = std::vector<NodeId>;

/// Packs nodes into batches, so that no range loses its quorum while one batch is down.
class BatchPacker {
 public:
  /// `up` holds the nodes that may be relied on.
  BatchPacker(const sources::VoterGroups& groups, const observe::Seating& seating,
              const std::set<NodeId>& up, std::size_t batch_max);

  /// Returns whether no range loses its quorum if only this node stops.
  [[nodiscard]] bool can_stop_alone(NodeId node);
  /// Puts each node into the first batch that can take it. Each node must be able to stop alone.
  [[nodiscard]] std::vector<Batch> first_fit(std::vector<NodeId> nodes);
  /// Tries `first_fit` on several orders of the nodes, beginning with the given order, and returns
  /// the result with the fewest batches. The same input gives the same batches.
  [[nodiscard]] std::vector<Batch> search(std::vector<NodeId> nodes);

 private:
  /// Counts the node as down. Returns false and changes nothing if a range would lose its quorum.
  bool take_down(NodeId node);
  void bring_back(NodeId node, std::size_t voters);

  std::size_t batch_max_;
  std::vector<std::int16_t> spare_;  ///< By group: how many more voters it can lose.
  std::map<NodeId, std::vector<std::uint32_t>> groups_of_;  ///< One entry for each of its voters.
  std::size_t steps_ = 0;                                   ///< How many voters were looked at.
};

}  // namespace faultline::questions
