#include "exporter/observe/evidence/send_queues.hpp"

#include <utility>

#include "common/cluster/timings.hpp"

namespace faultline::observe {

namespace {

/// A leader has this many regular flow tokens for each store. See kvflowcontrol.go.
constexpr std::int64_t kStreamBytes = std::int64_t{16} << 20U;
/// Queues of this size in all are too long at once, wherever they are. The limit is ours.
constexpr std::int64_t kLargeQueueBytes = 16 * kStreamBytes;
/// Some readings come a little early.
constexpr milliseconds kQueueSamplesApart = timings::kGaugesCountedEvery * 9 / 10;

}  // namespace

void SendQueues::follow(const RaftBacklog& backlog, bool follows_return) {
  if (backlog.queues.empty()) {
    *this = {};
    return;
  }
  std::int64_t total = 0;
  for (const auto& queue : backlog.queues) total += queue.bytes;
  const bool is_too_much = keeps_growing(total, backlog.reported_at) ||
                           total >= (follows_return ? kStreamBytes : kLargeQueueBytes);
  const auto before = std::exchange(long_since_, {});
  holding_.clear();
  for (const auto& [id, stores, bytes, at] : backlog.queues) {
    if (is_too_much) holding_.insert(id);
    if (bytes < kStreamBytes * stores) continue;
    const auto since = long_since_[id] = before.contains(id) ? before.at(id) : at;
    if (at - since >= 2 * kQueueSamplesApart) holding_.insert(id);
  }
}

// Queues that only waver also rise a few times in a row, but they do not double meanwhile.
bool SendQueues::keeps_growing(std::int64_t total, ObserverTime at) {
  constexpr int kRisesLeast = 3;
  if (at - sampled_at_ >= kQueueSamplesApart) {
    rises_ = sampled_ > 0 && total > sampled_ ? rises_ + 1 : 0;
    if (rises_ == 0) before_rises_ = total;
    sampled_ = total;
    sampled_at_ = at;
  }
  return rises_ >= kRisesLeast && total >= (2 * before_rises_) + kStreamBytes;
}

}  // namespace faultline::observe
