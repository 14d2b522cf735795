#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "simulator/cluster/profile.hpp"
#include "simulator/cluster/types.hpp"

namespace faultline::sim::cluster {

enum class MetricKind : std::uint8_t { gauge, counter, histogram };

struct MetricName {
  const char* name;
  bool per_store;
  MetricKind kind;
};
/// All metrics of the recorded server by name, and some that later releases added or removed. Most
/// are always 0.
[[nodiscard]] const std::vector<MetricName>& metric_names(const Profile& profile);

/// Those of them that show followers which are behind, or writes that are stuck.
[[nodiscard]] const std::vector<MetricName>& raft_gauges(const Profile& profile);
/// The release's gauges of good and of failed RPC connections.
[[nodiscard]] std::vector<const char*> connection_gauges(const Profile& profile);

/// The metrics of a node (store 0) and of each of its stores. As on a real node, store gauges are
/// updated every 10 s, counters and liveness at once.
class Gauges {
 public:
  void set(const std::string& name, StoreNumber store, double value) {
    values_[name][store] = value;
  }
  void add(const std::string& name, StoreNumber store, double amount = 1) {
    values_[name][store] += amount;
  }
  [[nodiscard]] double value(const std::string& name, StoreNumber store) const;
  /// The sum over the node's stores.
  [[nodiscard]] double sum(const std::string& name) const;

 private:
  std::map<std::string, std::map<StoreNumber, double>> values_;
};

/// The range metrics of a store.
struct StoreCount {
  std::int64_t replicas = 0, leaders = 0, leaseholders = 0, epoch_leases = 0, expiration_leases = 0;
  std::int64_t ranges = 0, unavailable = 0, underreplicated = 0, overreplicated = 0;
  std::int64_t bytes = 0;
};

}  // namespace faultline::sim::cluster
