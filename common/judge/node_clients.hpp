#pragma once

#include <map>
#include <optional>
#include <vector>

#include "common/cluster/snapshot.hpp"

namespace faultline::judge {

/// Says what the clients of each node go through. One period has too few of their statements, so
/// that the share that fails would flicker: it is that of the last seconds.
class ClientsOfNodes {
 public:
  /// Once for each snapshot. Needs the status of the nodes and the judgement's clients, and writes
  /// the `clients` of each status.
  void judge(ClusterSnapshot& snapshot);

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
