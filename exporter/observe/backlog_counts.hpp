#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "common/base/clock.hpp"

namespace faultline::observe {

/// Holds one sample of the Raft backlog, summed over all leaders.
struct BacklogCount {
  WallTime at;
  std::size_t leaders = 0;
  std::int64_t entries = 0;
  std::int64_t probed = 0;
};

/// Tracks successive backlog samples of the same leaders. The observer keeps it between runs.
class BacklogCounts {
 public:
  /// Adds a sample, and keeps enough samples to cover `period`. Returns false if the stores have
  /// not updated their gauges since the last sample.
  bool add(const BacklogCount& count, milliseconds period);
  /// Returns the median, or the lower of the two middle values. Needs at least one sample.
  [[nodiscard]] BacklogCount median() const;
  /// Returns whether the entries have neither grown nor shrunk over `period`, apart from noise.
  [[nodiscard]] bool is_level_for(milliseconds period) const;

 private:
  std::vector<BacklogCount> counts_;
};

}  // namespace faultline::observe
