#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "common/cluster/node_status.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

/// Returns what becomes of a write on each side, or in the whole cluster if it is not split. Needs
/// node statuses, and the judgement's `partition`, `ranges_without_quorum` and `at_least`.
[[nodiscard]] std::vector<WriteOutcomes> write_outcomes(const ClusterSnapshot& snapshot);

/// Returns the availability of a table whose ranges all have quorum.
[[nodiscard]] Availability availability_by(const std::vector<WriteOutcomes>& sides);

/// Tracks the writes and reads of the clients on each side of a partition.
class PartitionMeter {
 public:
  /// Returns the current partition, if any. When the sides change, a new partition begins. Call it
  /// once for each snapshot.
  std::optional<Partition> next(const ClusterSnapshot& snapshot, const Sample& sample,
                                const Sides& sides);

 private:
  /// Counts the probe's writes and reads through the nodes of one side.
  struct Counts {
    double succeeded = 0;
    double failed = 0;
    std::int64_t reads = 0;
    std::int64_t stale = 0;
  };
  struct Track {
    Counts all;
    std::deque<Counts> recent;  ///< One entry for each of the last periods.
    Counts pending;             ///< Reads since the last period.
    ClientsNow clients;
  };

  void count_reads(const ClusterSnapshot& snapshot);
  void count_writes(const LoadRow& row);
  [[nodiscard]] Side side_at(std::size_t index, const ClusterSnapshot& snapshot,
                             bool has_quorum) const;

  Sides sides_;
  WallTime since_;
  std::vector<Track> tracks_;
  std::map<NodeId, Counts> reads_before_;  ///< Each node's counts in the previous snapshot.
};

}  // namespace faultline::judge
