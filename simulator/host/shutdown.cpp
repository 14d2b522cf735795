#include "simulator/host/shutdown.hpp"

#include <csignal>
#include <cstdlib>
#include <utility>

namespace faultline::sim::host {

Shutdown::Shutdown(boost::asio::io_context& io, cluster::Engine& engine, EndSessions end_sessions)
    : io_(io),
      engine_(engine),
      end_sessions_(std::move(end_sessions)),
      signals_(io, SIGINT, SIGTERM),
      timer_(io) {
  await_signal();
}

void Shutdown::await_signal() {
  signals_.async_wait([this](const boost::system::error_code& failed, int /*signal*/) {
    if (failed) return;
    if (std::exchange(is_draining_, true)) return io_.stop();
    started_ = std::chrono::steady_clock::now();
    engine_.with([](cluster::Node& node) { node.start_draining(cluster::wall_now()); });
    await_signal();
    look();
  });
}

void Shutdown::look() {
  if (is_drained()) return io_.stop();
  timer_.expires_after(std::chrono::milliseconds(20));
  timer_.async_wait([this](const boost::system::error_code& failed) {
    if (!failed) look();
  });
}

bool Shutdown::is_drained() {
  constexpr double kIdleSeconds = 2, kAfterCancelSeconds = 3.7, kLeasesSeconds = 15;
  const std::chrono::duration<double> passed = std::chrono::steady_clock::now() - started_;
  double waited = 0, query_wait = 0;
  const bool waits_for_leases = engine_.with([&](cluster::Node& node) {
    const auto seconds = [&](const char* name, const char* initial) {
      return std::strtod(node.setting(name, initial).c_str(), nullptr);
    };
    waited =
        passed.count() * node.timing().scale() - seconds("server.shutdown.drain_wait.seconds", "0");
    query_wait = seconds("server.shutdown.query_wait.seconds", "10");
    // The only nodes that could take a lease may be suspect.
    const bool has_time = node.timing().of(waited - kLeasesSeconds) < node.suspect_time();
    return has_time && node.phase() == cluster::Phase::draining && node.live_now() &&
           node.allocator().must_give_leases();
  });
  if (waited < kIdleSeconds) return false;
  if (end_sessions_(false)) {
    if (waited < query_wait) return false;
    had_to_cancel_ = true;
    end_sessions_(true);
  }
  return !waits_for_leases && (!had_to_cancel_ || waited >= query_wait + kAfterCancelSeconds);
}

}  // namespace faultline::sim::host
