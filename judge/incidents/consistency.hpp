#pragma once

#include <optional>
#include <string>
#include <vector>

#include "judge/incidents/coverage.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

/// Counts the probe's acknowledged and lost writes during an incident. It says that none was lost
/// only after a read has looked for all of them.
class WriteCheck {
 public:
  /// Without `has_faults`, a new cluster id after a restart is the user's choice and not a loss.
  explicit WriteCheck(bool has_faults) : has_faults_(has_faults) {}

  /// Adds a sample. `before` is the previous sample, or null. Losses count from `started` on, and
  /// also after the window has ended, because they are found later than they happen.
  void add(const Sample* before, const Sample& sample, WallTime started, bool in_window);
  /// Returns whether the writes until `to` have been read back, or it is no use to wait for that.
  [[nodiscard]] bool is_done(WallTime to, WallTime now) const;
  /// Decides whether all writes were read back, and adds any time that was not to `coverage`.
  void finish(WallTime started, WallTime to, Coverage& coverage);

  /// Returns the counts, or nothing if the probe was off.
  [[nodiscard]] const std::optional<report::Writes>& writes() const { return writes_; }

 private:
  bool has_faults_;
  std::optional<report::Writes> writes_;
  std::optional<LedgerCounts> ledger_;  ///< The probe's latest counts.
  /// This is needed for exporters of older releases, which only count what they have read back.
  std::int64_t acknowledged_while_wrong_ = 0;
  bool restarted_ = false;
  std::optional<std::string> cluster_id_;
  std::int64_t left_behind_ = 0;  ///< Writes acknowledged before the cluster's id changed.
};

/// Collects the probe's stale reads and the partitions of one incident.
class Consistency {
 public:
  /// Adds a sample, and returns a story line for the first stale read. `before` is the previous
  /// sample, or null. Reads count from `started` on, and also after the window has ended, because
  /// it takes a second read to show that the first was stale.
  std::optional<StoryLine> add(const Sample* before, const Sample& sample, WallTime started,
                               bool in_window);

  report::Reads reads;
  std::vector<Partition> partitions;

 private:
  void add_partition(const Sample& sample);
};

}  // namespace faultline::judge
