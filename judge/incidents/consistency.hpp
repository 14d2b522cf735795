#pragma once

#include <optional>
#include <string>
#include <vector>

#include "judge/incidents/coverage.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

/// Counts the probe's writes and reads during an incident. It says that no write was lost only
/// after a read has looked for all of them.
class WriteCheck {
 public:
  /// Adds a sample. `before` is the previous sample, or null. Lost writes and stale reads count
  /// from `started` on, and also after the window has ended, because they are found late.
  void add(const Sample* before, const Sample& sample, WallTime started, bool in_window);
  /// Returns whether the writes until `to` have been read back, or it is no use to wait for that.
  [[nodiscard]] bool is_done(WallTime to, WallTime now) const;
  /// Decides whether all writes were read back, and adds any time that was not to `coverage`.
  void finish(WallTime started, WallTime to, Coverage& coverage);

  /// Returns the counts, or nothing if the probe was off.
  [[nodiscard]] const std::optional<report::Writes>& writes() const { return writes_; }
  [[nodiscard]] const report::Reads& reads() const { return reads_; }

 private:
  std::optional<report::Writes> writes_;
  report::Reads reads_;
  std::optional<LedgerCounts> ledger_;  ///< The probe's latest counts.
  /// This is needed for exporters of older releases, which only count what they have read back.
  std::int64_t acknowledged_while_wrong_ = 0;
  bool restarted_ = false;
  std::optional<std::string> cluster_id_;
  std::int64_t left_behind_ = 0;  ///< Writes acknowledged before the cluster's id changed.
};

/// Adds a sample to `partitions`, which are those of one incident.
void follow_partitions(std::vector<Partition>& partitions, const Sample& sample);

}  // namespace faultline::judge
