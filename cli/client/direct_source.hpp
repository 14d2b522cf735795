#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "cli/client/cluster_source.hpp"
#include "common/cluster/snapshot.hpp"
#include "common/poll/wakeup.hpp"
#include "exporter/watched_cluster.hpp"

namespace faultline::cli {

/// Watches the cluster itself for a moment, as an exporter would.
class DirectSource final : public ClusterSource {
 public:
  /// How long `state` may take, and what it waits for.
  struct Patience {
    milliseconds longest;
    std::function<bool(const ClusterSnapshot&)> enough;
  };

  DirectSource(exporter::ClusterConfig cluster, Patience patience);

  /// Reads the cluster at the first call.
  [[nodiscard]] Result<nlohmann::json> state() override;
  [[nodiscard]] Result<nlohmann::json> impact_of_stop(
      const std::vector<std::int64_t>& nodes) override;
  /// As sql::refusals, from the first address that answers.
  [[nodiscard]] Result<std::vector<std::string>> refusals();
  [[nodiscard]] const sql::Login& login() const { return cluster_.config().login; }

 private:
  const Patience patience_;
  const SystemClock clock_;
  net::AddressBook book_;
  const exporter::CollectorConfig collect_;
  poll::Wakeup published_;
  exporter::WatchedCluster cluster_;
  bool started_ = false;
};

/// The verdict is certain, and where the ranges are is known.
[[nodiscard]] bool is_judged(const ClusterSnapshot& snapshot);
/// Every source has been read, or failed, and every node was asked. Once nodes are known, gossip
/// must have been read.
[[nodiscard]] bool is_read(const ClusterSnapshot& snapshot);

}  // namespace faultline::cli
