#pragma once

#include <optional>
#include <vector>

#include "judge/sample.hpp"

namespace faultline::judge {

/// Collects the probe's stale reads and the partitions of one incident.
class Consistency {
 public:
  /// Adds a sample, and returns a story line for the first stale read. `before` is the previous
  /// sample, or null. Reads count from `started` on, and also after the window has ended, because
  /// it takes a second read to show that the first was stale.
  std::optional<StoryLine> add(const Sample* before, const Sample& sample, WallTime started,
                               bool in_window);
  void write_to(report::Report& report) const;

 private:
  void add_partition(const Sample& sample);

  report::Reads reads_;
  std::vector<Partition> partitions_;
};

}  // namespace faultline::judge
