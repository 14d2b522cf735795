#pragma once

#include <chrono>
#include <functional>

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>

#include "simulator/cluster/engine.hpp"

namespace faultline::sim::host {

/// Drains the node on SIGTERM, and then stops the event loop. A second signal stops it at once.
///
/// As recorded, /health?ready=1 returns 503 at once, and idle sessions end after 2 s. A running
/// statement or an open transaction gets the time of server.shutdown.query_wait, so that the
/// process ends after 13.7 s. The node also waits until its leases have moved. Only the loop's
/// thread uses this class.
class Shutdown {
 public:
  /// Ends idle sessions, or all of them. Returns whether a session stays.
  using EndSessions = std::function<bool(bool busy_too)>;

  /// `io` and `engine` outlive this.
  Shutdown(boost::asio::io_context& io, cluster::Engine& engine, EndSessions end_sessions);

 private:
  void await_signal();
  void look();
  [[nodiscard]] bool is_drained();

  boost::asio::io_context& io_;
  cluster::Engine& engine_;
  EndSessions end_sessions_;
  boost::asio::signal_set signals_;
  boost::asio::steady_timer timer_;
  std::chrono::steady_clock::time_point started_;
  bool is_draining_ = false;
  bool had_to_cancel_ = false;
};

}  // namespace faultline::sim::host
