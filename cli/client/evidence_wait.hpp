#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/cluster/impact.hpp"

namespace faultline::cli {

/// A usual yes takes less than this, so a command prints nothing before.
inline constexpr milliseconds kSilentWait{5'000};

/// Decides how long a command that reads the cluster itself waits for the evidence of one answer,
/// and what it says meanwhile. It has no clock of its own.
///
/// A --timeout that the user gives is the limit. Without one, the wait goes on for as long as
/// evidence may take to arrive, unless a condition has failed: nobody knows when that will end.
class EvidenceWait {
 public:
  /// Describes an answer that is neither yes nor no, and that newer evidence may change.
  struct Pending {
    const std::vector<SafetyCondition>& conditions;
    bool awaits_raft_metrics = false;  ///< It is not known yet whether some node has caught up.
    milliseconds waited{0};
  };

  /// `may_extend` is false if the user has given the limit, or if the command asks repeatedly.
  explicit EvidenceWait(bool may_extend) : may_extend_(may_extend) {}

  /// Returns for how long the answer may wait in all, given that it may wait for `usual` anyway.
  [[nodiscard]] milliseconds limit(const Pending& pending, milliseconds usual) const;
  /// Returns a line that says what the answer waits for, or "" if that is no news.
  [[nodiscard]] std::string news(const Pending& pending);
  /// Returns the advice for an answer whose time is over, if more time would help. Otherwise the
  /// answer's own advice is the better one.
  [[nodiscard]] static std::optional<std::string> advice(const Pending& pending);

 private:
  bool may_extend_;
  std::set<std::string> said_;  ///< What has been waited for.
};

/// Returns a line such as "[5 s] Waiting for the range descriptors."
[[nodiscard]] std::string waiting_line(milliseconds waited, const std::string& what);

}  // namespace faultline::cli
