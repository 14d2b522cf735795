#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "exporter/observe/evidence/raft_backlog.hpp"

namespace faultline::observe {

/// Decides whether the leaders' send queues show that a follower is held back.
///
/// From v25.1, a leader queues writes for a store whose flow tokens are used up (cockroach#133860).
/// Imports and index builds are paced that way, so short queues are normal on any number of nodes.
/// Long ones are a risk: if a quorum needs the follower, they are flushed at once (#154864).
///
/// It is a plain value, which the observer keeps between its runs.
class SendQueues {
 public:
  /// Takes the latest gauges. `follows_return` says that some node has yet to catch up, so all
  /// queues may be for that node.
  void follow(const RaftBacklog& backlog, bool follows_return);

  /// Returns the leaders that hold too much back.
  [[nodiscard]] const std::set<NodeId>& holding() const { return holding_; }
  /// Returns whether a queue is long, and only further readings can show whether it stays so.
  [[nodiscard]] bool is_undecided() const { return holding_.empty() && !long_since_.empty(); }

 private:
  [[nodiscard]] bool keeps_growing(std::int64_t total, ObserverTime at);

  std::set<NodeId> holding_;
  std::map<NodeId, ObserverTime> long_since_;
  ObserverTime sampled_at_;
  std::int64_t sampled_ = 0;
  std::int64_t before_rises_ = 0;  ///< The total before the latest unbroken run of rises.
  int rises_ = 0;
};

}  // namespace faultline::observe
