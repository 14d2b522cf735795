#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/cluster/timings.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

using Sides = std::vector<std::vector<NodeId>>;

/// After its end, at most.
inline constexpr milliseconds kGaugesShowCutFor = 2 * timings::kGaugesCountedEvery;

/// More than half of the cluster's nodes.
[[nodiscard]] bool is_majority(const std::vector<NodeId>& side, const ClusterSnapshot& snapshot);

/// The sides into which the nodes that run are split, the largest first. Empty: they are not split,
/// or some nodes of one side do not reach each other either. Needs the status of the nodes. Pure.
[[nodiscard]] Sides sides_of(const ClusterSnapshot& snapshot);

[[nodiscard]] bool names_as_peer(const FaultView& fault, const NodeView& node);

void mark_cut_off(NodeView& node);
/// Sets the status of the nodes on a side without a majority.
void mark_cut_off(ClusterSnapshot& snapshot, const Sides& sides);

/// One for each side, or else one. Needs the status of the nodes, and of the judgement its
/// partition and its count of ranges without quorum. Pure.
[[nodiscard]] std::vector<WriteOutcomes> write_outcomes(const ClusterSnapshot& snapshot);

/// Of a table whose ranges all have quorum.
[[nodiscard]] Availability availability_by(const std::vector<WriteOutcomes>& sides);

/// "0 of 1,204 reads were stale".
[[nodiscard]] std::string stale_words(std::int64_t stale, std::int64_t checked);

/// Follows what the clients of each side go through.
class PartitionMeter {
 public:
  /// Once for each snapshot. Other sides than before are a new partition.
  std::optional<Partition> next(const ClusterSnapshot& snapshot, const Sample& sample,
                                const Sides& sides);

 private:
  /// Of the probe through the nodes of one side.
  struct Counts {
    double succeeded = 0;
    double failed = 0;
    std::int64_t reads = 0;
    std::int64_t stale = 0;
  };
  struct Track {
    Counts all;
    std::deque<Counts> recent;  ///< Of the last periods.
    Counts pending;             ///< Reads since the last period.
    ClientsNow clients;
  };

  void count_reads(const ClusterSnapshot& snapshot);
  void count_writes(const LoadRow& row);
  [[nodiscard]] Side side_at(std::size_t index, const ClusterSnapshot& snapshot) const;

  Sides sides_;
  WallTime since_;
  std::vector<Track> tracks_;
  std::map<NodeId, Counts> reads_before_;  ///< As in the last snapshot.
};

}  // namespace faultline::judge
