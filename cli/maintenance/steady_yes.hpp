#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/maintenance/stop_answer.hpp"
#include "common/base/clock.hpp"
#include "common/cluster/snapshot.hpp"
#include "common/cluster/timings.hpp"

namespace faultline::cli {

/// A wait ends when the answer has said for this long that waiting is useless. A new cluster may
/// take that time to count its ranges with too few replicas as under-replicated.
inline constexpr milliseconds kRefusalIsSureAfter = 3 * timings::kGaugesCountedEvery;

/// Tracks the answers during a command's --wait. The wait is over when the answer has been yes for
/// `stable`, or when `limit` has passed. The class has no clock of its own.
class StableYesWait {
 public:
  StableYesWait(milliseconds limit, milliseconds stable, SteadyTime now)
      : limit_(limit), stable_(stable), began_(now) {}

  /// Records the answer to the question sent at `asked`. Returns a progress line, or "" if no news.
  std::string hear(CanIAnswer answer, SteadyTime asked, SteadyTime now);
  [[nodiscard]] bool is_over() const { return is_over_; }
  /// Returns the result once the wait is over. A yes that has not held long enough is `unknown`.
  [[nodiscard]] const CanIAnswer& answer() const { return *answer_; }

  /// Returns whether a yes to a question sent at `asked` would end the wait.
  [[nodiscard]] bool is_decisive(SteadyTime asked) const;
  /// Returns how long a question that is sent now may wait for evidence.
  [[nodiscard]] milliseconds patience(SteadyTime now) const;
  /// Returns how long to pause before the next question.
  [[nodiscard]] milliseconds pause(SteadyTime now) const;

 private:
  [[nodiscard]] milliseconds waited(SteadyTime now) const;
  void end_at_limit(SteadyTime asked);

  milliseconds limit_;
  milliseconds stable_;
  SteadyTime began_;
  std::optional<CanIAnswer> answer_;
  std::optional<SteadyTime> yes_since_;
  std::optional<SteadyTime> useless_since_;
  std::string said_;
  SteadyTime said_at_ = {};
  bool is_over_ = false;
};

/// Returns whether an unknown name or locality may belong to a node that is still joining, and so
/// is worth a `wait` of that length. No cluster says how many nodes are to come, so this allows a
/// time after the last node's start: five minutes if nodes are evidently missing, else seconds.
[[nodiscard]] bool may_still_join(const ClusterSnapshot& state,
                                  const std::vector<std::string>& names,
                                  const std::vector<std::string>& locality, milliseconds wait);

}  // namespace faultline::cli
