#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "exporter/observe/quorum.hpp"

namespace faultline::questions {

/// Nodes that are down together.
using Batch = std::vector<NodeId>;

/// Packs nodes into batches, so that no range loses its quorum while one batch is down.
class BatchPacker {
 public:
  /// `up`: the nodes that may be relied on.
  BatchPacker(const sources::VoterGroups& groups, const observe::Seating& seating,
              const std::set<NodeId>& up, std::size_t batch_max);

  [[nodiscard]] bool can_stop_alone(NodeId node);
  /// Each node goes into the first batch that can take it. Each of them can stop alone.
  [[nodiscard]] std::vector<Batch> first_fit(std::vector<NodeId> nodes);
  /// The shortest `first_fit` of several orders, beginning with this one. The same input gives the
  /// same batches.
  [[nodiscard]] std::vector<Batch> search(std::vector<NodeId> nodes);

 private:
  /// False, and nothing has changed: a range would lose its quorum.
  bool take_down(NodeId node);
  void bring_back(NodeId node, std::size_t voters);

  std::size_t batch_max_;
  std::vector<std::int16_t> spare_;  ///< By group: how many more voters it can lose.
  std::map<NodeId, std::vector<std::uint32_t>> groups_of_;  ///< Once for each voter on the node.
  std::size_t steps_ = 0;                                   ///< Voters that were looked at.
};

}  // namespace faultline::questions
