#include "common/base/io_queue.hpp"

namespace faultline {

Status IoQueue::Pending::await(milliseconds patience) {
  const bool is_queued = result.valid();
  if (is_queued && result.wait_until(since + patience) == std::future_status::ready)
    return result.get();
  return Error{is_queued ? ErrorCode::timeout : ErrorCode::unavailable,
               "the disk does not respond"};
}

IoQueue::Pending IoQueue::post(Work work, std::size_t bytes) {
  const std::lock_guard lock(mutex_);
  if (bytes > 0 && bytes_ >= bytes_max_) return {};
  if (!thread_.joinable()) thread_ = std::jthread{std::bind_front(&IoQueue::work_until, this)};
  jobs_.push_back({std::packaged_task<Status()>{std::move(work)}, SystemClock{}.steady(), bytes});
  bytes_ += bytes;
  changed_.notify_all();
  return {jobs_.back().task.get_future(), jobs_.front().posted_at};
}

Status IoQueue::run(Work work, milliseconds patience) {
  return (is_late(patience) ? Pending{} : post(std::move(work))).await(patience);
}

bool IoQueue::is_late(milliseconds patience) const {
  const std::lock_guard lock(mutex_);
  return !jobs_.empty() && SystemClock{}.steady() - jobs_.front().posted_at > patience;
}

bool IoQueue::drain(milliseconds patience) {
  std::unique_lock lock(mutex_);
  // A new job also signals, but only a finished one is progress.
  for (auto seen = finished_count_; !jobs_.empty(); seen = finished_count_) {
    if (!changed_.wait_for(lock, patience, [&] { return finished_count_ != seen; })) break;
  }
  return jobs_.empty();
}

void IoQueue::work_until(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  while (changed_.wait(lock, stop, [this] { return !jobs_.empty(); })) {
    Job& job = jobs_.front();
    lock.unlock();
    job.task();
    lock.lock();
    bytes_ -= job.bytes;
    jobs_.pop_front();
    ++finished_count_;
    changed_.notify_all();
  }
}

}  // namespace faultline
