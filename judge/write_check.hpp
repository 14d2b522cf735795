#pragma once

#include <optional>
#include <string>

#include "judge/coverage.hpp"

namespace faultline::judge {

/// What became of the probe's writes. "None was lost" needs a read that looked for all of them.
class WriteCheck {
 public:
  /// Without a fault, another cluster after a restart is the user's choice, and no loss.
  explicit WriteCheck(bool has_faults) : has_faults_(has_faults) {}

  /// `before`: the sample before, or null. Losses count from `started` on, and also after the
  /// window has ended: they are found later than they happen.
  void add(const Sample* before, const Sample& sample, WallTime started, bool in_window);
  /// Whether the writes until `to` have been looked for, or it is no use to wait for that.
  [[nodiscard]] bool is_done(WallTime to, WallTime now) const;
  void finish(WallTime started, WallTime to, Coverage& coverage);

  /// Empty: the probe was off.
  [[nodiscard]] const std::optional<report::Writes>& writes() const { return writes_; }

 private:
  bool has_faults_;
  std::optional<report::Writes> writes_;
  std::optional<LedgerCounts> ledger_;  ///< The last.
  /// For exporters of earlier releases, which only count what they have read back.
  std::int64_t acknowledged_while_wrong_ = 0;
  bool restarted_ = false;
  std::optional<std::string> cluster_id_;
  std::int64_t left_behind_ = 0;  ///< Writes that a cluster with another id has acknowledged.
};

}  // namespace faultline::judge
