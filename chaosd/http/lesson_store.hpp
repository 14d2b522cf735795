#pragma once

#include <chrono>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "chaosd/runtime/chaos_clock.hpp"
#include "common/base/result.hpp"
#include "common/cluster/fault.hpp"
#include "common/cluster/fields.hpp"

namespace faultline::chaos {

/// The step of the web UI's lesson that all browsers show. Only the web UI interprets it.
struct Lesson {
  std::int64_t revision = 0;  ///< It grows with each change, also across restarts of chaosd.
  std::int64_t step = 1;
  std::string table = {};          ///< The table that the lesson follows; empty if it has none.
  std::vector<NodeId> nodes = {};  ///< The nodes whose faults belong to this step.
  std::optional<WallTime> changed_at = {};
  FAULTLINE_FIELDS(revision, step, table, nodes, changed_at);
};

/// The request to change the lesson.
struct LessonOrder {
  std::int64_t revision = 0;  ///< The revision that the caller has seen.
  std::int64_t step = 1;
  std::string table = {};
  std::vector<NodeId> nodes = {};
  std::chrono::seconds duration{0};  ///< After this time the lesson is at its first step again.
  FAULTLINE_FIELDS(revision, step, table, nodes, duration);
};

/// Keeps the lesson in memory. It is not written to disk, because a restart of chaosd reverts the
/// faults that a step explains. Any thread.
class LessonStore {
 public:
  [[nodiscard]] Lesson get(const Now& now) const;
  /// Refuses an order for any revision but the current one, so that of two browsers that click at
  /// once, or of one click that is sent twice, only one moves the lesson.
  [[nodiscard]] Result<Lesson> change(const LessonOrder& order, const Now& now);

 private:
  mutable std::mutex mutex_;  // Guards what follows.
  Lesson lesson_;
  SteadyTime expires_at_;
};

}  // namespace faultline::chaos
