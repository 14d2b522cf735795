#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/thread_pool.hpp>

#include "common/net/http_server.hpp"
#include "exporter/http/routes.hpp"
#include "exporter/http/web.hpp"
#include "exporter/websocket/hub.hpp"
#include "exporter/websocket/options_and_stats.hpp"

namespace faultline::stream {

/// Does on a thread of its own, which starts when it is first needed, what would hold up the
/// server's. One thread.
class Aside {
 public:
  /// `io` is the server's, and outlives this.
  explicit Aside(boost::asio::io_context& io) : io_(io) {}

  /// Runs `work` there, then `then` on the server's thread. False: too much is waiting.
  [[nodiscard]] bool run(std::function<void()> work, std::function<void()> then) {
    if (waiting_ >= kWaitingMax) return false;
    ++waiting_;
    if (!thread_) thread_.emplace(1);
    boost::asio::post(*thread_, [this, work = std::move(work), then = std::move(then)]() mutable {
      work();
      boost::asio::post(io_, [this, then = std::move(then)] {
        --waiting_;
        then();
      });
    });
    return true;
  }

 private:
  static constexpr std::size_t kWaitingMax = 16;

  boost::asio::io_context& io_;
  std::size_t waiting_ = 0;
  std::optional<boost::asio::thread_pool> thread_;
};

/// What every request works with; outlives them all.
struct HttpContext {
  boost::asio::io_context& io;
  const StreamOptions& options;
  Routes& routes;
  Hub& hub;
  const Renewed<Web>& web;
  Logger log;
  // Apart, because a report may take seconds, and a login of Prometheus must not wait for it.
  Aside logins;        ///< Some 50 ms each.
  Aside history;       ///< Recordings, also those that are uploaded.
  Aside reservations;  ///< Their changes, which wait for the disk.
  Aside overviews;     ///< Half a second each for 200 nodes.
  /// Each recording that is being sent or judged holds a copy.
  std::shared_ptr<const int> uploads = std::make_shared<const int>();
  /// The one recording that may be in memory holds a copy, until its reply has been sent.
  std::shared_ptr<const int> judged = std::make_shared<const int>();
  Aside reports{io};  ///< They do not wait for a day of recording.
};

/// Returns the limits and the handler of the exporter's main port.
[[nodiscard]] net::HttpServer::Options main_port_options(HttpContext& context);

}  // namespace faultline::stream
