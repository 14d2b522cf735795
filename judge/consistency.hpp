#pragma once

#include <optional>
#include <vector>

#include "judge/sample.hpp"

namespace faultline::judge {

/// What an incident shows of consistency: the probe's stale reads, and the partitions.
class Consistency {
 public:
  /// `before`: the sample before, or null. Reads count from `started` on, and also after the window
  /// has ended: it takes a second read to show that one was stale. Returns the news for the story.
  std::optional<StoryLine> add(const Sample* before, const Sample& sample, WallTime started,
                               bool in_window);
  void write_to(report::Report& report) const;

 private:
  void add_partition(const Sample& sample);

  report::Reads reads_;
  std::vector<Partition> partitions_;
};

}  // namespace faultline::judge
