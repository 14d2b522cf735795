#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <future>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "common/cluster/judgement.hpp"
#include "common/poll/wakeup.hpp"
#include "exporter/sources/roster.hpp"
#include "exporter/sql/session_pool.hpp"

namespace faultline::sources {

FAULTLINE_ENUM(CounterAction, add, read, read_old);
/// Says how a statement ended. After `no_answer`, an `add` may still commit.
FAULTLINE_ENUM(CounterOutcome, answered, no_answer, failed, not_sent);

/// Describes one statement that a user has sent to the counter, and its result.
struct CounterResult {
  NodeId node_id;
  CounterAction action = CounterAction::read;
  std::string statement = {};
  WallTime sent_at = {};
  milliseconds took{0};
  CounterOutcome outcome = CounterOutcome::not_sent;
  std::optional<std::int64_t> value = {};
  std::string error = {};
  std::optional<WallTime> cut_since = {};  ///< The start of the partition in which it was sent.
  FAULTLINE_FIELDS(node_id, action, statement, sent_at, took, outcome, value, error, cut_since);
};

/// Holds what is known of the counter.
struct CounterState {
  std::string problem;                  ///< Why the counter cannot be used; empty if it can.
  std::optional<std::int64_t> value;    ///< The newest current value that a node has answered.
  std::vector<std::string> statements;  ///< What each action would send now, in their order.
  std::vector<CounterResult> results;   ///< The latest, in the order in which they ended.
  FAULTLINE_FIELDS(problem, value, statements, results);
};

/// A table with one number, which users increase and read through a node of their choice to see
/// what a partition does. A node that is cut off accepts no login and cannot look a table up, so
/// each node has one session that is opened beforehand and reads now and then. One thread serves
/// all sessions; any thread may call `send` and `state`.
class Counter {
 public:
  static constexpr milliseconds kDeadline{3'000};
  /// The server gives up before we do, because our deadline costs the session.
  static constexpr milliseconds kStatementTimeout{2'600};
  static constexpr std::size_t kPerSecondMax = 10;

  struct Wiring {
    Roster& roster;             ///< Outlives this, as does the clock.
    sql::AsyncFactory dial;     ///< Makes sessions in the probe's database.
    sql::AsyncFactory patient;  ///< Makes sessions for CREATE, which takes longer.
    const Clock& clock;
    std::function<bool()> has_database;  ///< Returns whether the probe has made its database.
  };
  explicit Counter(Wiring wiring) : wiring_(std::move(wiring)) {}

  void start();  ///< At most once.
  void request_stop();
  /// Takes answers and sends what is due. Returns when to come again if no answer arrives earlier.
  SteadyTime step();

  /// Has the action's statement sent through `node`, once. `cut` is the present partition. Fails
  /// with `conflict` while that node has another user's statement, or above the limit on the rate.
  [[nodiscard]] Result<std::shared_future<CounterResult>> send(NodeId node, CounterAction action,
                                                               const std::optional<Partition>& cut);
  [[nodiscard]] CounterState state(const std::optional<Partition>& cut) const;

 private:
  /// Holds a user's statement until it has ended.
  struct Order {
    CounterResult result;
    std::promise<CounterResult> promise = {};
  };

  void follow_roster();
  void create_table();
  void keep_warm(NodeId node, sql::SessionPool& session);
  void send_orders();
  void finish(NodeId node, const sql::Answer& answer);
  /// Keeps the current value that a statement has returned after `took`. Needs `mutex_`.
  void note_value(std::int64_t value, std::chrono::microseconds took);
  void set_problem(std::string problem);
  /// Returns the time at which old data is read. Needs `mutex_`.
  [[nodiscard]] WallTime old_time(const std::optional<Partition>& cut) const;

  const Wiring wiring_;
  // Only the thread uses these.
  std::map<NodeId, sql::SessionPool> sessions_;
  std::optional<sql::SessionPool> creating_;
  std::size_t creations_count_ = 0;
  bool has_table_ = false;
  SteadyTime due_;
  SteadyTime value_at_ = SteadyTime::min();  ///< When the last current value arrived.

  mutable std::mutex mutex_;  // Guards the members down to accepted_at_.
  CounterState state_{"its table has not been created yet", {}, {}, {}};
  std::map<NodeId, Order> orders_;
  std::map<NodeId, WallTime> read_at_;  ///< When each session last read the current value.
  std::deque<SteadyTime> accepted_at_;  ///< The orders of the last second.
  poll::Wakeup wakeup_;
  std::jthread thread_;  // Last: it ends before the rest goes.
};

}  // namespace faultline::sources
