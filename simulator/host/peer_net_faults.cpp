// The part of PeerNet that holds messages back while the node has a network or disk fault.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <utility>
#include <variant>

#include <unistd.h>

#include "simulator/host/peer_net.hpp"

namespace faultline::sim::host {
namespace {

/// Returns whether a message waits for the disk. RPC heartbeats and gossip go on while it hangs.
bool needs_the_disk(const cluster::Message& message) {
  return !std::holds_alternative<cluster::Hello>(message) &&
         !std::holds_alternative<cluster::Ping>(message) &&
         !std::holds_alternative<cluster::GossipInfos>(message);
}

/// Exits as CockroachDB does after storage.max_sync_duration. chaosd reads the exit code from the
/// printed line, because it is not the parent of this process.
[[noreturn]] void end_for_stalled_disk() {
  constexpr int kFatalError = 7;
  std::fprintf(stderr,
               "disk stall detected: unable to sync the store; process %d exits with code %d\n",
               ::getpid(), kFatalError);
  std::_Exit(kFatalError);
}

}  // namespace

Time PeerNet::steady_now() {
  return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count();
}

std::vector<cluster::Outgoing> PeerNet::take_sendable() {
  constexpr std::size_t kUnsyncedMax = 100'000;
  const Time now = steady_now();
  std::vector<cluster::Outgoing> sendable;
  engine_.with([&](cluster::Node& node) {
    const std::uint64_t written = written_();
    const std::uint64_t synced = faults_.sync(written, now);
    if (faults_.sync_age(now) >= node.timing().max_sync_duration()) end_for_stalled_disk();
    node.set_disk_stalled(faults_.sync_age(now) >= node.timing().slow_sync());
    for (; !unsynced_.empty() && unsynced_.front().first <= synced; unsynced_.pop_front()) {
      sendable.push_back(std::move(unsynced_.front().second));
    }
    for (cluster::Outgoing& out : node.take_outbox()) {
      if (written == synced || !needs_the_disk(out.message)) {
        sendable.push_back(std::move(out));
      } else if (unsynced_.size() < kUnsyncedMax) {
        unsynced_.emplace_back(written, std::move(out));
      }
    }
  });
  // Look again soon only while the sync is recent. A disk that hangs is checked at the next tick.
  if (!unsynced_.empty() && faults_.sync_age(now) < cluster::kSecond / 4) {
    look_again(now + cluster::kMillisecond);
  }
  return sendable;
}

bool PeerNet::may_pass(const std::string& peer, Way way, Time due) {
  if (!faults_.touches(peer, way)) return true;
  if (faults_.cuts(peer, way)) return false;
  if (due <= steady_now()) return true;
  look_again(due);
  return false;
}

void PeerNet::look_again(Time at) {
  if (look_at_ != 0 && look_at_ <= at) return;
  look_at_ = at;
  look_timer_.expires_after(std::chrono::nanoseconds(at - steady_now()));
  look_timer_.async_wait([this](const boost::system::error_code& cancelled) {
    if (cancelled || stopped_) return;
    look_at_ = 0;
    pass_waiting();
  });
}

}  // namespace faultline::sim::host
