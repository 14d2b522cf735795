#pragma once

#include <map>
#include <optional>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "judge/clients.hpp"

namespace faultline::judge {

/// Judges how the clients of each node are doing: in the last period, and over the last few
/// seconds, which is steadier.
class ClientsOfNodes {
 public:
  /// Writes `clients` and `clients_now` in each node's status. `row` is the last period. Call it
  /// once for each snapshot, after the statuses and the judgement's `clients` are set.
  void judge(ClusterSnapshot& snapshot, const ClientRow& row);

 private:
  struct Period {
    WallTime at;
    double rate = 0;
    double errors = 0;
  };

  /// Returns the node's failed share over the last seconds, or nothing if no statement has ended.
  [[nodiscard]] std::optional<double> failed_share(NodeId node, const ClientLoad& load);

  std::map<NodeId, std::vector<Period>> recent_;
};

}  // namespace faultline::judge
