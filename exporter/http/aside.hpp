#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/thread_pool.hpp>

namespace faultline::stream {

/// Does on a thread of its own, which starts when it is first needed, what would hold up the
/// server's. One thread.
class Aside {
 public:
  /// `io` is the server's, and outlives this.
  explicit Aside(boost::asio::io_context& io, std::size_t waiting_max = 16)
      : io_(io), waiting_max_(waiting_max) {}

  /// Runs `work` there, then `then` on the server's thread. False: too much is waiting.
  [[nodiscard]] bool run(std::function<void()> work, std::function<void()> then) {
    if (waiting_ >= waiting_max_) return false;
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
  boost::asio::io_context& io_;
  std::size_t waiting_max_;
  std::size_t waiting_ = 0;
  std::optional<boost::asio::thread_pool> thread_;
};

}  // namespace faultline::stream
