#include "exporter/observe/snapshot_board.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace faultline::observe {

void SnapshotBoard::subscribe(Subscriber subscriber) {
  subscribers_.push_back(std::move(subscriber));
}

void SnapshotBoard::publish(SnapshotPtr snapshot, const std::vector<ClusterEvent>& events) {
  {
    const std::lock_guard lock(mutex_);
    latest_ = snapshot;
    published_at_ = std::chrono::steady_clock::now();
    events_.insert(events_.end(), events.begin(), events.end());
    while (events_.size() > kEventsMax) events_.pop_front();
  }
  for (const auto& subscriber : subscribers_) subscriber(snapshot, events);
}

bool SnapshotBoard::is_frozen() const {
  const std::lock_guard lock(mutex_);
  return std::chrono::steady_clock::now() - published_at_ > std::chrono::seconds{20};
}

TimelinePage SnapshotBoard::timeline(std::int64_t since, std::size_t limit) const {
  const std::lock_guard lock(mutex_);
  TimelinePage page;
  const std::int64_t newest = events_.empty() ? 0 : events_.back().id;
  const bool foreign = since > newest;
  if (foreign) since = 0;
  page.next = since;
  if (!events_.empty()) page.oldest = events_.front().id;
  page.gap = foreign || since + 1 < page.oldest;
  const auto first = std::ranges::upper_bound(events_, since, {}, &ClusterEvent::id);
  const auto count =
      std::min<std::size_t>(limit, static_cast<std::size_t>(std::distance(first, events_.end())));
  page.events.assign(first, first + static_cast<std::ptrdiff_t>(count));
  if (!page.events.empty()) page.next = page.events.back().id;
  return page;
}

}  // namespace faultline::observe
