#pragma once

#include <map>
#include <optional>
#include <vector>

#include "judge/clients/clients.hpp"
#include "judge/nodes/partition.hpp"

namespace faultline::judge {

// Returns `sides`, each with words for where it is, such as "in region us". A load balancer moves
// clients away from a node that is down, but not across a partition, so every side counts.

[[nodiscard]] std::vector<ClientSide> client_sides(const Sides& sides,
                                                   const ClusterSnapshot& snapshot);

/// Adds up how long clients failed, and on which side.
class AllClientsMeter {
 public:
  void add(const ClientRow& row);

  /// Returns the totals, or nothing without a partition: a load balancer then serves all clients.
  [[nodiscard]] std::optional<AllClients> result() const;

 private:
  void add_side(const ClientSide& side);

  std::map<double, milliseconds> by_share_;  ///< Shares have three digits, so this stays small.
  std::map<NodeId, milliseconds> by_node_;
  std::vector<SideAffected> sides_;
  std::vector<ClientSide> sides_before_;
};

}  // namespace faultline::judge
