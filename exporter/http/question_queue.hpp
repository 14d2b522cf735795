#pragma once

#include <cstddef>
#include <functional>
#include <list>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/steady_timer.hpp>

#include "exporter/http/aside.hpp"
#include "exporter/http/routes.hpp"

namespace faultline::stream {

/// Evaluates questions on a thread of its own, until each has its answer. Equal questions that
/// arrive close together share each evaluation. That is made for the latest of them, so its
/// evidence is newer than all of them. Only the server's thread calls this.
class QuestionQueue {
 public:
  static constexpr std::size_t kGroupsMax = 256;
  /// How long after its first question a group takes more, and so the most that sharing delays one.
  static constexpr milliseconds kOpenFor{500};
  /// Waiting questions are evaluated again so rarely that they take a fifth of the thread's time,
  /// but at least this often, and when their wait ends.
  static constexpr milliseconds kPauseMax{1000};

  /// `io` is the server's, and outlives this.
  QuestionQueue(boost::asio::io_context& io, std::function<Reply(const Request&)> evaluate)
      : io_(io), evaluate_(std::move(evaluate)) {}

  /// Calls `then` with the answer. `then` must keep alive what `page` looks at. Returns false if
  /// too many different questions are waiting.
  [[nodiscard]] bool add(const Request& page, std::function<void(Reply)> then);

 private:
  struct Group {
    SteadyTime began;
    boost::asio::steady_timer timer;
    std::vector<Request> pages = {};  ///< The oldest first.
    std::vector<std::function<void(Reply)>> answers = {};
    SteadyTime::duration took = {};  ///< Of its last evaluation.
  };
  using Groups = std::list<Group>;

  void attempt(Groups::iterator group);
  /// Gives `reply` to the first `count` questions, unless it is pending, and goes on with the rest.
  void deliver(Groups::iterator group, std::ptrdiff_t count, const Reply& reply);

  boost::asio::io_context& io_;
  std::function<Reply(const Request&)> evaluate_;
  Groups groups_;
  Aside aside_{io_, kGroupsMax};  // Last: its thread ends before the questions do.
};

}  // namespace faultline::stream
