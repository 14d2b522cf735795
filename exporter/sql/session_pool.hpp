#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/poll/wakeup.hpp"
#include "exporter/sql/sql_session.hpp"

namespace faultline::sql {

using AsyncFactory = std::function<std::unique_ptr<AsyncSession>(const std::string& address)>;

/// How a statement ended for the one who sent it.
struct Answer {
  Result<Rows> rows;
  bool was_sent = false;  ///< If not, nothing was done.
  std::chrono::microseconds took{};
};

/// Sessions to one address that do not wait for each other: a statement takes one that is idle, or
/// a new one, up to a limit. One thread.
class SessionPool {
 public:
  using Done = std::function<void(const Answer&)>;

  /// `clock` outlives this.
  SessionPool(std::string address, AsyncFactory dial, std::size_t limit, const Clock& clock);

  /// Calls `done` once: in here, in a later `poll`, or in `close`. It may send again.
  void send(const std::string& statement, milliseconds timeout, Done done);
  /// Takes the answers that have arrived, and closes what has been idle for long.
  void poll();
  /// Ends all statements as broken connections do.
  void close();

  [[nodiscard]] const std::string& address() const { return address_; }
  /// Statements that have not ended yet.
  [[nodiscard]] std::size_t open() const;
  /// Adds the sockets that answers may arrive on. Returns when to poll at the latest.
  SteadyTime add_waits(std::vector<AsyncSession::Wait>& waits) const;

 private:
  static constexpr milliseconds kIdleMax{30'000};

  struct Slot {
    std::unique_ptr<AsyncSession> session;
    Done done;  ///< Empty: idle.
    SteadyTime began;
    SteadyTime deadline;
  };
  void poll(std::size_t at);

  const std::string address_;
  const AsyncFactory dial_;
  const std::size_t limit_;
  const Clock& clock_;
  std::vector<Slot> slots_;  ///< The first idle one is used, so the last ones become superfluous.
};

/// Waits until a socket is ready, `wakeup` rings or `until` comes, and for a second at most.
/// Returns whether `wakeup` has rung, without taking that ring.
bool await_answers(const std::vector<AsyncSession::Wait>& waits, const poll::Wakeup& wakeup,
                   SteadyTime until, const Clock& clock);

}  // namespace faultline::sql
