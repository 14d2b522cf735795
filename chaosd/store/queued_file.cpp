#include "chaosd/store/queued_file.hpp"

#include <algorithm>

namespace faultline::chaos {

Status QueuedFile::append(std::string lines) {
  auto pending = queue_.post([this, lines = std::move(lines)] {
    auto written = write(lines);
    if (!written) refused_lines_ += lines;
    return written ? written : count_failure(written.error());
  });
  auto written = pending.await(patience_);
  if (written || written.error().code != ErrorCode::timeout) return written;
  log_.warn("the disk is slow, a record will follow", {{"path", file_.path()}});
  return kDone;
}

Status QueuedFile::append_first(std::string lines, std::unique_lock<std::mutex>& lock) {
  // The thread that sets this first decides whether the lines stay: the writer, or the caller.
  const auto is_decided = std::make_shared<std::atomic<bool>>(false);
  const auto work = [this, lines = std::move(lines), is_decided] {
    auto written = write(lines);
    if (written && is_decided->exchange(true)) file_.remove_last(lines.size());
    return written;
  };
  auto pending = queue_.is_late(kIoWaitMax) ? IoQueue::Pending{} : queue_.post(work);
  awaited_ += 1;
  lock.unlock();
  const auto written = pending.await(kIoWaitMax);
  const bool is_on_disk = is_decided->exchange(true);
  lock.lock();
  awaited_ -= 1;
  return is_on_disk ? kDone : count_failure(written.error());
}

void QueuedFile::replace(std::string lines) {
  is_long_ = false;
  auto pending = queue_.post([this, lines = std::move(lines)] {
    auto replaced = file_.replace(lines);
    is_long_ = false;
    if (replaced) refused_lines_.clear();
    if (!replaced) log_.warn("cannot compact a file", {{"error", replaced.error().message}});
    return replaced;
  });
  (void)pending.await(patience_);
}

/// The refused lines come first: a fault whose end is missing in the journal is reverted again
/// after a restart, which would also revert a newer fault on the same target.
Status QueuedFile::write(const std::string& lines) {
  const auto all = refused_lines_ + lines;
  auto written = file_.append(all);
  if (written) refused_lines_.clear();
  if (written && lines_written_ != nullptr)
    lines_written_->Increment(static_cast<double>(std::ranges::count(all, '\n')));
  is_long_ = file_.wants_compaction();
  problem_ = std::make_shared<const std::string>(written ? "" : written.error().message);
  return written;
}

Status QueuedFile::count_failure(const Error& error) {
  failures_.Increment();
  log_.error("cannot write a record", {{"path", file_.path()}, {"error", error.message}});
  return error;
}

}  // namespace faultline::chaos
