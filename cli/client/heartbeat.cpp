#include "cli/client/heartbeat.hpp"

#include <chrono>
#include <utility>

namespace faultline::cli {

api::Heartbeat heartbeat_of(const std::vector<report::Check>& checks) {
  constexpr std::size_t kSpansMax = 500;  // More would exceed the size of a request.
  api::Heartbeat heartbeat;
  if (checks.empty()) return heartbeat;
  auto& all = heartbeat.checks.emplace();
  for (const auto& one : checks) {
    all.push_back({one.name, one.kind, one.state, one.spans, one.longest_gap});
    if (one.spans.size() * checks.size() > kSpansMax) all.back().spans.clear();
  }
  return heartbeat;
}

Heartbeats::Heartbeats(const client::Connection& to_chaosd, std::string experiment)
    : connection_(to_chaosd), experiment_(std::move(experiment)) {
  thread_ = std::jthread{[this](const std::stop_token& stop) {
    constexpr milliseconds kEvery{400};
    while (!stop.stop_requested()) {
      beat(cancel_.descriptor());
      wakeup_.wait(stop, std::chrono::steady_clock::now() + kEvery);
    }
  }};
}

Heartbeats::~Heartbeats() {
  thread_.request_stop();
  cancel_.ring();
  thread_.join();
  if (next_.checks) beat(-1);
}

void Heartbeats::report(const std::vector<report::Check>& checks) {
  const std::lock_guard lock(mutex_);
  if (!std::exchange(has_reported_, true)) next_ = heartbeat_of(checks);
  wakeup_.ring();
}

void Heartbeats::beat(int stop) {
  std::unique_lock lock(mutex_);
  const auto heartbeat = next_;
  lock.unlock();
  // A failure needs no message of its own: chaosd then ends the run, and says why.
  const auto sent = client::ChaosClient{connection_}.send_heartbeat(experiment_, heartbeat, stop);
  lock.lock();
  if (sent && heartbeat.checks) next_.checks.reset();
}

}  // namespace faultline::cli
