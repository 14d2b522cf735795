#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "common/report/report.hpp"

namespace faultline::judge {

/// Holds what one snapshot shows of a rebuilding: its counts, and what the judge makes of them.
struct RebuildSample {
  Replacement counts;
  Rebuild rebuild;
  std::set<NodeId> dead;  ///< Those of the lost nodes that the cluster has declared dead.
  WallTime began_at;      ///< When the first of the lost nodes went down.
  std::optional<report::Writes> writes = {};  ///< The test writes meanwhile, once checked.
  std::optional<milliseconds> took = {};      ///< How long the copying took, if it is done.

  /// Returns the nodes whose replicas are being replaced. One that is leaving need not be dead.
  [[nodiscard]] std::vector<NodeId> begun() const;
};

/// Decides how far the replicas of nodes that are down have been rebuilt. The judge owns it.
class Rebuilds {
 public:
  /// Judges the next snapshot, whose nodes have their status. `is_partitioned` says whether the
  /// nodes form sides. Returns nothing while no node that held replicas is down.
  [[nodiscard]] std::optional<RebuildSample> next(const ClusterSnapshot& snapshot,
                                                  bool is_partitioned);

 private:
  /// Holds what is remembered of one count, from the loss of a node on.
  struct Progress {
    std::string boot;
    WallTime began_at;
    std::optional<LedgerCounts> ledger_before = {};
    std::optional<WallTime> copying_since = {};
    std::optional<WallTime> done_at = {};  ///< When the last replica with a place was rebuilt.
    std::optional<LedgerCounts> ledger_when_done = {};
    std::optional<report::Writes> writes = {};
  };

  void follow(const RebuildSample& sample, const ClusterSnapshot& snapshot);

  std::optional<Progress> progress_;
};

/// Gives the status `dead` to the nodes that are gone, and that the cluster treats as dead.
void mark_dead_nodes(ClusterSnapshot& snapshot, const std::optional<RebuildSample>& rebuild);

/// Writes `outlook`, `advice` and `evidence`. headline_words.cpp has this and the next three.
void write_words(RebuildSample& sample);

/// Returns "1 replica is re-replicated" or "53 replicas are re-replicated".
[[nodiscard]] std::string are_rebuilt_words(std::int64_t number);

/// Returns "1 replica has no node to move to" or "43 replicas have no node to move to".
[[nodiscard]] std::string no_free_node_words(std::int64_t number);

/// Says in full sentences which replicas cannot be rebuilt and what would help, or returns an empty
/// string if all can. What to do about the nodes that are down is left to the next action.
[[nodiscard]] std::string advice_on_places(const Replacement& counts);

}  // namespace faultline::judge
