#pragma once

#include <map>
#include <optional>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "judge/clients.hpp"

namespace faultline::judge {

/// Says what the clients of each node go through: in the period of the cluster's figures, and
/// in the last seconds, which is steadier.
class ClientsOfNodes {
 public:
  /// Once for each snapshot. Needs the status of the nodes and the judgement's clients, and writes
  /// the `clients` and `clients_now` of each status. `row`: the last period.
  void judge(ClusterSnapshot& snapshot, const ClientRow& row);

 private:
  struct Period {
    WallTime at;
    double rate = 0;
    double errors = 0;
  };

  /// Empty: no statement has ended.
  [[nodiscard]] std::optional<double> failed_share(NodeId node, const ClientLoad& load);

  std::map<NodeId, std::vector<Period>> recent_;
};

}  // namespace faultline::judge
