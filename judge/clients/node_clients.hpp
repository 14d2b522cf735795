#pragma once

#include <optional>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "judge/clients/clients.hpp"

namespace faultline::judge {

/// Judges how the clients of each node are doing: in the last period, and over the last few
/// seconds, which is steadier. The figure of all clients covers the same seconds.
class ClientsOfNodes {
 public:
  /// Writes `clients` and `clients_now` in each node's status, and the judgement's `clients` and
  /// `all_clients`. `last` is the last period. Call it once for each snapshot, after the statuses
  /// are set.
  void judge(ClusterSnapshot& snapshot, const Sample& sample, ClientRow last);

  /// Returns the figure of all clients. Call it after `judge`, once the headline is set.
  [[nodiscard]] RecentClients recent(const ClusterSnapshot& snapshot) const;

 private:
  void remember(ClientRow row, const Sample& sample);
  /// Returns the share of all clients that failed in the last period, and where clients have failed
  /// lately. Unless every range `has_quorum`, no side counts as spared.
  [[nodiscard]] AllClientsNow all_now(bool has_quorum) const;

  std::vector<ClientRow> recent_;          ///< The periods of the last seconds, oldest first.
  std::optional<WallTime> trouble_since_;  ///< Since when earlier successes are out of date.
};

}  // namespace faultline::judge
