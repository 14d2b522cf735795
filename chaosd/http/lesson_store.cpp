#include "chaosd/http/lesson_store.hpp"

#include <algorithm>

namespace faultline::chaos {

Lesson LessonStore::get(const Now& now) const {
  const std::lock_guard lock(mutex_);
  return now.steady < expires_at_ ? lesson_ : Lesson{.revision = lesson_.revision};
}

Result<Lesson> LessonStore::change(const LessonOrder& order, const Now& now) {
  const std::lock_guard lock(mutex_);
  if (order.revision != lesson_.revision) {
    return Error{ErrorCode::conflict, "the lesson has changed meanwhile; read it again",
                 "/revision"};
  }
  // With the time in it, a revision from before a restart of chaosd does not occur again.
  const auto revision = std::max<std::int64_t>(lesson_.revision + 1, to_ms(now.wall));
  lesson_ = {revision, order.step, order.table, order.nodes, now.wall};
  expires_at_ = now.steady + order.duration;
  return lesson_;
}

}  // namespace faultline::chaos
