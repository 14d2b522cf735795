#include "chaosd/planning/plan_desk.hpp"

#include <exception>
#include <utility>

namespace faultline::chaos {

void PlanDesk::submit(std::function<void()> work, std::function<void(const Error&)> refuse) {
  std::unique_lock lock(mutex_);
  if (waiting_.size() >= kWaitingMax) {
    lock.unlock();
    return refuse({ErrorCode::unavailable,
                   std::to_string(kWaitingMax) + " plans already wait; try again in a second"});
  }
  waiting_.push_back({clock_.now().steady, std::move(work), std::move(refuse)});
  changed_.notify_one();
}

bool PlanDesk::step() {
  std::unique_lock lock(mutex_);
  if (waiting_.empty()) return false;
  const Waiting next = std::move(waiting_.front());
  waiting_.pop_front();
  lock.unlock();
  try {
    if (clock_.now().steady - next.since <= kWaitMost) {
      next.work();
    } else {
      next.refuse({ErrorCode::unavailable,
                   "nothing was done: the request waited too long for other plans; try again"});
    }
  } catch (const std::exception& exception) {
    log_.error("plan failed", {{"error", exception.what()}});
    next.refuse({ErrorCode::internal, exception.what()});
  }
  return true;
}

void PlanDesk::run(const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    if (step()) continue;
    std::unique_lock lock(mutex_);
    changed_.wait(lock, stop, [&] { return !waiting_.empty(); });
  }
}

}  // namespace faultline::chaos
