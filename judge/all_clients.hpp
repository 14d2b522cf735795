#pragma once

#include <map>
#include <optional>
#include <vector>

#include "judge/clients.hpp"
#include "judge/partition.hpp"

namespace faultline::judge {

// A load balancer moves clients away from a node that is down, but not across a partition. The
// figures of all clients therefore count every side.

[[nodiscard]] std::vector<ClientSide> client_sides(const Sides& sides,
                                                   const ClusterSnapshot& snapshot);

/// Needs `clients_now` of the nodes. Pure.
[[nodiscard]] AllClientsNow all_clients_now(const ClientRow& row, const ClusterSnapshot& snapshot);

/// Writes that succeeded before a cut, or before the probe's table lost quorum, say nothing of the
/// time since.
class OldSuccesses {
 public:
  /// Once for each snapshot. Returns the last period, with "none failed" turned into "not known"
  /// if the period began before such a moment. Its `figures` stay as they are.
  [[nodiscard]] ClientRow withhold(ClientRow row, const Sample& sample);

 private:
  std::optional<WallTime> trouble_since_;
};

/// Adds up how long clients failed, and on which side.
class AllClientsMeter {
 public:
  void add(const ClientRow& row);

  /// Empty: there was no partition, so the figures behind a load balancer are those of all clients.
  [[nodiscard]] std::optional<AllClients> result() const;
  /// The end of the last period in which some failed.
  [[nodiscard]] std::optional<WallTime> failing_until() const { return failing_until_; }

 private:
  void add_side(const ClientSide& side);

  std::map<double, milliseconds> by_share_;  ///< Shares have three digits, so this stays small.
  std::map<NodeId, milliseconds> by_node_;
  std::vector<SideAffected> sides_;
  std::vector<ClientSide> sides_before_;
  std::optional<WallTime> failing_until_;
};

}  // namespace faultline::judge
