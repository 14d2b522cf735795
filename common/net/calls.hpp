#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <vector>

#include "common/net/http_call.hpp"

namespace faultline::net {

/// A request, and the functions that get its answer. Both functions may add further calls.
struct Call {
  HttpRequest request;
  std::function<void(Result<HttpResponse>)> on_answer;  ///< Is called once, at the end.
  /// If set, the request asks for gzip, and this gets the text of a 200 as it arrives, instead of
  /// the response. `response_limit` holds for the bytes sent and for the text. The message of an
  /// error completes "the answer of ADDRESS is ".
  TextSink on_text = {};
};

/// How many requests run at the same time, and for how long.
struct Pace {
  std::size_t at_once = 16;
  /// A request that takes longer goes on, but no longer counts: silent peers do not delay others.
  milliseconds patience{500};
  /// Both limits count from the request's turn, so that waiting for others costs it nothing.
  milliseconds connect_max{2000};
  milliseconds answer_max{10'000};
};

/// Runs requests side by side, in the order in which they were added. They go on from one `run` to
/// the next, so the caller can do something else while a peer is slow. One thread.
class Calls {
 public:
  /// `client` outlives this.
  Calls(HttpClient& client, Pace pace);
  ~Calls();
  Calls(const Calls&) = delete;
  Calls& operator=(const Calls&) = delete;

  void add(Call call) { waiting_.push_back(std::move(call)); }
  [[nodiscard]] bool empty() const { return waiting_.empty() && running_.empty(); }

  /// Works until all requests are answered, `until` has come, `is_enough`, or the client stops.
  void run(Deadline until, const std::function<bool()>& is_enough = {});
  /// Answers all requests that are left with a timeout.
  void give_up();

 private:
  struct Running;

  /// Begins the requests whose turn it is. Returns when it may be the turn of another.
  SteadyTime begin_waiting(SteadyTime now, Deadline until);
  /// Returns when the request must be repeated or ended if its peer says nothing.
  [[nodiscard]] SteadyTime due_at(const Running& item) const;
  /// Repeats, ends or answers the request if that is due. Returns whether it has been answered.
  [[nodiscard]] bool settle(Running& item, SteadyTime now, Deadline until);

  HttpClient& client_;
  const Pace pace_;
  std::unique_ptr<ConnectionPool> pool_;
  std::deque<Call> waiting_;
  std::vector<std::unique_ptr<Running>> running_;
};

}  // namespace faultline::net
