#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "simulator/cluster/profile.hpp"
#include "simulator/cluster/types.hpp"
#include "simulator/http/vars_page.hpp"

namespace faultline::sim::fleet {

struct FleetOptions {
  std::int64_t nodes = 200;
  std::int64_t ranges = 1'000'000;  ///< Including 44 system ranges.
  std::int64_t dead = 0;            ///< The last nodes are dead from the start.
  std::int64_t stores_per_node = 1;
  std::int64_t factor = 3;  ///< Replicas per range. System ranges have 5.
  std::int64_t localities = 3;
  std::string host = "127.0.0.1";
  std::uint16_t sql_port = 26257;   ///< Of the first node; the next ones follow.
  std::uint16_t http_port = 28080;  ///< The same for HTTP.
  const cluster::Profile* profile = &cluster::profile(cluster::kDefaultRelease);
};

/// The arguments of `crdbsim fleet`. An Error names the flag and the valid values.
[[nodiscard]] Result<FleetOptions> parse_fleet(const std::vector<std::string>& arguments);
[[nodiscard]] std::string fleet_usage();

/// The address of a node; `first` is the first node's port.
[[nodiscard]] std::string address_of(const FleetOptions& options, std::uint16_t first,
                                     std::int64_t node);

/// The stores of a range's replicas. The first is the preferred leaseholder.
struct Placement {
  std::array<std::int64_t, 5> stores{};
  std::size_t count = 0;
};

/// The range metrics of a store.
struct StoreTotals {
  std::int64_t replicas = 0, leaseholders = 0;
  std::int64_t ranges = 0, unavailable = 0, underreplicated = 0;
};

/// A cluster whose state never changes. A range's replicas and leaseholder are computed from its
/// number, so that a million ranges need no memory. Only totals per store are stored. Const after
/// construction: any thread.
class FleetPlan {
 public:
  explicit FleetPlan(const FleetOptions& options);

  [[nodiscard]] const FleetOptions& options() const { return options_; }
  [[nodiscard]] bool dead(std::int64_t node) const;
  /// A node's first store has the node's id, the second one that plus the number of nodes. So
  /// store ids are not node ids, as in a real multi-store cluster.
  [[nodiscard]] std::int64_t node_of(std::int64_t store) const {
    return (store - 1) % options_.nodes + 1;
  }
  [[nodiscard]] std::int64_t stores() const { return options_.nodes * options_.stores_per_node; }
  [[nodiscard]] std::string locality(std::int64_t node) const;

  [[nodiscard]] Placement placement(cluster::RangeNumber range) const;
  /// The store that holds the lease; 0: no store can.
  [[nodiscard]] std::int64_t leaseholder(const Placement& placement) const;
  [[nodiscard]] std::int64_t live_replicas(const Placement& placement) const;
  /// Keys, table and replicas of a range.
  [[nodiscard]] cluster::Descriptor descriptor(cluster::RangeNumber range) const;

  [[nodiscard]] const StoreTotals& totals(std::int64_t store) const {
    return totals_[static_cast<std::size_t>(store)];
  }
  /// The meta or the liveness range has no quorum: no node is live, all range metrics are 0, and KV
  /// reads hang.
  [[nodiscard]] bool lost() const { return lost_; }
  [[nodiscard]] std::int64_t live_nodes() const {
    return lost_ ? 0 : options_.nodes - options_.dead;
  }

  [[nodiscard]] http::VarsOwner vars_owner(std::int64_t node) const;
  /// The families without simulated values. All nodes serve those of n1, with its labels.
  [[nodiscard]] std::shared_ptr<const http::FixedText> fixed_vars() const { return fixed_vars_; }

 private:
  void count(cluster::RangeNumber range);

  FleetOptions options_;
  std::vector<cluster::Descriptor> system_;
  std::vector<StoreTotals> totals_;  ///< By store id; the first is unused.
  bool lost_ = false;
  std::shared_ptr<const http::FixedText> fixed_vars_ = http::fixed_families(vars_owner(1));
};

}  // namespace faultline::sim::fleet
