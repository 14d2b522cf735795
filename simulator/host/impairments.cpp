#include "simulator/host/impairments.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace faultline::sim::host {
namespace {

using cluster::kSecond;

constexpr std::int64_t kAllLost = 100;

bool applies(const Impairment& what, const std::string& peer, Way way) {
  return (way == Way::in ? what.in : what.out) &&
         (what.peers.empty() || std::ranges::find(what.peers, peer) != what.peers.end());
}

Time time_for(double amount, std::int64_t per_second) {
  constexpr double kLongest = 1e6;  // In seconds. The limit keeps sums of times from overflowing.
  if (per_second <= 0) return 0;
  return static_cast<Time>(std::min(amount / static_cast<double>(per_second), kLongest) * 1e9);
}

}  // namespace

bool Impairments::hold(const std::string& id, Impairment what, Time lasts, Time lease, Time now) {
  constexpr std::size_t kHeldMax = 256;
  expire(now);
  if (held_.contains(id)) return true;
  if (held_.size() >= kHeldMax) return false;
  if (what.clients) {
    latest_id_ = id;
    latest_clients_ = what.clients;
  }
  held_.emplace(id, Held{std::move(what), now + lasts, lease, lease});
  return true;
}

std::optional<std::int64_t> Impairments::renew(const std::string& id) {
  const auto found = held_.find(id);
  if (found == held_.end()) return std::nullopt;
  found->second.lease_left = found->second.lease;
  return found->second.met;
}

// chaosd cannot renew the faults of a paused node, so a pause uses up at most a second of a lease.
void Impairments::expire(Time now) {
  const Time passed = std::min(now - std::exchange(looked_at_, now), kSecond);
  for (auto& [id, held] : held_) held.lease_left -= passed;
  std::erase_if(held_, [now](const auto& one) {
    return now >= one.second.until || one.second.lease_left <= 0;
  });
}

std::vector<std::string> Impairments::ids() const {
  std::vector<std::string> all;
  all.reserve(held_.size());
  for (const auto& [id, held] : held_) all.push_back(id);
  return all;
}

std::shared_ptr<ClientFault> Impairments::client_fault() const {
  return held_.contains(latest_id_) ? latest_clients_ : nullptr;
}

bool Impairments::touches(const std::string& peer, Way way) const {
  return std::ranges::any_of(held_,
                             [&](const auto& one) { return applies(one.second.what, peer, way); });
}

bool Impairments::cuts(const std::string& peer, Way way) const {
  return std::ranges::any_of(held_, [&](const auto& one) {
    return one.second.what.loss_percent >= kAllLost && applies(one.second.what, peer, way);
  });
}

void Impairments::refuse(const std::string& peer) {
  for (auto& [id, held] : held_) {
    const bool named = applies(held.what, peer, Way::in) || applies(held.what, peer, Way::out);
    if (named && held.what.loss_percent >= kAllLost) ++held.met;
  }
}

// Returns the delay that packet loss adds. As in Linux, a lost packet is sent again within some
// milliseconds. If that is lost too, the sender waits for 200 ms, and twice as long each time.
Time Impairments::retransmission_time(std::int64_t loss_percent) {
  constexpr int kTriesMax = 10;
  std::bernoulli_distribution is_lost{static_cast<double>(loss_percent) / kAllLost};
  if (loss_percent >= kAllLost || !is_lost(random_)) return 0;
  double seconds = 0.01;
  for (int i = 0; i < kTriesMax && is_lost(random_); ++i) seconds += std::ldexp(0.2, i);
  return timing_.of(seconds);
}

Time Impairments::arrival(const std::string& peer, Way way, Time previous, Time now) {
  Time sent = now;
  Time lost = 0;
  for (auto& [id, held] : held_) {
    const Impairment& what = held.what;
    if (!applies(what, peer, way)) continue;
    ++held.met;
    const Time jitter = std::uniform_int_distribution<Time>{-what.jitter, what.jitter}(random_);
    sent += std::max<Time>(0, what.delay + jitter);
    lost += retransmission_time(what.loss_percent);
  }
  // Messages that queue up behind a lost packet arrive together with it.
  return previous > sent ? previous : sent + lost;
}

Time Impairments::transmit(const std::string& peer, std::size_t bytes, Time now) {
  constexpr double kBytesPerKbit = 125;
  Time done = now;
  for (auto& [id, held] : held_) {
    if (held.what.rate_kbit == 0 || !applies(held.what, peer, Way::out)) continue;
    // A millisecond's worth of bytes may leave at once, or the timer would limit the rate.
    held.sending_until = std::max(held.sending_until, now - cluster::kMillisecond) +
                         time_for(static_cast<double>(bytes) / kBytesPerKbit, held.what.rate_kbit);
    done = std::max(done, held.sending_until);
  }
  return done;
}

std::uint64_t Impairments::sync(std::uint64_t written, Time now) {
  constexpr std::uint64_t kPageBytes = 4096;
  const auto slow =
      std::ranges::find_if(held_, [](const auto& one) { return one.second.what.is_of_disk(); });
  if (slow == held_.end()) {
    sync_.reset();
    return synced_ = written;
  }
  Held& held = slow->second;
  if (sync_) {
    const auto bytes = static_cast<double>(std::max(sync_->up_to - synced_, kPageBytes));
    const Time takes = std::max(time_for(bytes, held.what.disk_bytes_per_second),
                                time_for(1, held.what.disk_syncs_per_second));
    if (now - sync_->began < takes) return synced_;
    synced_ = sync_->up_to;
    sync_.reset();
  }
  // A real node never stops writing, so the first sync does not wait for a write.
  if (written > synced_ || held.met == 0) {
    sync_ = Sync{now, written};
    ++held.met;
  }
  return synced_;
}

}  // namespace faultline::sim::host
