#include "exporter/probe/counter.hpp"

#include <algorithm>
#include <array>
#include <ctime>
#include <utility>

#include "common/base/text.hpp"
#include "exporter/probe/probe_table.hpp"
#include "exporter/sql/dialect.hpp"

namespace faultline::sources {

namespace {

constexpr milliseconds kCounterReadEvery{5'000};
/// A follower answers only for times that its leaseholder has closed, which trail by about 4 s.
constexpr milliseconds kOldDataAge{6'000};
constexpr std::size_t kCounterResultsMax = 200;

std::string counter_statement(CounterAction action, WallTime old) {
  // With its database, so that a reader can send the same statement from any session.
  const auto table = ProbeTable::kDatabase + "." + std::string{sql::kCounterTable};
  if (action == CounterAction::add) return "UPDATE " + table + " SET n = n + 1 RETURNING n";
  if (action == CounterAction::read) return "SELECT n FROM " + table;
  const std::time_t since_epoch = to_ms(old) / 1'000;
  std::tm utc{};
  ::gmtime_r(&since_epoch, &utc);
  std::array<char, 32> time{};
  (void)std::strftime(time.data(), time.size(), "%Y-%m-%d %H:%M:%S+00", &utc);
  return "SELECT n FROM " + table + " AS OF SYSTEM TIME '" + time.data() + "'";
}

std::optional<std::int64_t> counter_value(const Result<sql::Rows>& rows) {
  if (!rows || rows->size() != 1 || rows->front().size() != 1) return std::nullopt;
  return parse_integer(rows->front().front().value_or(""));
}

CounterOutcome counter_outcome(const sql::Answer& answer) {
  if (answer.rows)
    return counter_value(answer.rows) ? CounterOutcome::answered : CounterOutcome::failed;
  if (!answer.was_sent) return CounterOutcome::not_sent;
  return hindrance_of(answer.rows.error()).empty() ? CounterOutcome::no_answer
                                                   : CounterOutcome::failed;
}

}  // namespace

void Counter::start() {
  thread_ = std::jthread([this](const std::stop_token& stop) {
    while (!stop.stop_requested()) {
      auto until = step();
      std::vector<sql::AsyncSession::Wait> waits;
      if (creating_) until = std::min(until, creating_->add_waits(waits));
      for (const auto& [id, session] : sessions_) until = std::min(until, session.add_waits(waits));
      if (sql::await_answers(waits, wakeup_, until, wiring_.clock)) wakeup_.wait(stop, {});
    }
  });
}

void Counter::request_stop() {
  thread_.request_stop();
  wakeup_.ring();
}

Result<std::shared_future<CounterResult>> Counter::send(NodeId node, CounterAction action,
                                                        const std::optional<Partition>& cut) {
  const auto name = "n" + std::to_string(node.value);
  if (std::ranges::count(wiring_.roster.members(), std::optional{node}, &Member::id) == 0)
    return Error{ErrorCode::not_found, "the cluster has no node " + name};
  const auto now = wiring_.clock.steady();
  const std::lock_guard lock(mutex_);
  if (!state_.problem.empty())
    return Error{ErrorCode::unavailable, "the counter cannot be used: " + state_.problem};
  if (orders_.contains(node))
    return Error{ErrorCode::conflict, "another statement waits for " + name + "; try again"};
  std::erase_if(accepted_at_, [&](SteadyTime at) { return now - at >= milliseconds{1'000}; });
  if (accepted_at_.size() >= kPerSecondMax) {
    return Error{ErrorCode::conflict, "the counter takes " + std::to_string(kPerSecondMax) +
                                          " statements a second; try again"};
  }
  accepted_at_.push_back(now);
  CounterResult result{node, action, counter_statement(action, old_time(cut)),
                       wiring_.clock.wall()};
  if (cut) result.cut_since = cut->since;
  auto& order = orders_.emplace(node, Order{std::move(result)}).first->second;
  wakeup_.ring();
  return order.promise.get_future().share();
}

CounterState Counter::state(const std::optional<Partition>& cut) const {
  const std::lock_guard lock(mutex_);
  auto now = state_;
  for (const auto action : {CounterAction::add, CounterAction::read, CounterAction::read_old})
    now.statements.push_back(counter_statement(action, old_time(cut)));
  return now;
}

/// A cut can be older than the judge knows, but hardly older than the last current value that its
/// smaller sides have read. Neither time changes while the cut lasts.
WallTime Counter::old_time(const std::optional<Partition>& cut) const {
  if (!cut) return wiring_.clock.wall() - kOldDataAge;
  auto connected_at = cut->since;
  for (const auto& [node, at] : read_at_) {
    const bool is_cut_off = std::ranges::any_of(cut->sides, [id = node](const Side& side) {
      return !side.majority && std::ranges::count(side.nodes, id) > 0;
    });
    if (is_cut_off) connected_at = std::min(connected_at, at);
  }
  return connected_at - kOldDataAge;
}

SteadyTime Counter::step() {
  if (creating_) creating_->poll();
  if (creating_ && creating_->open() == 0) creating_.reset();
  for (auto& [id, session] : sessions_) session.poll();
  follow_roster();
  send_orders();
  const auto now = wiring_.clock.steady();
  if (!has_table_ && !wiring_.has_database()) return now + milliseconds{200};
  if (now < due_) return due_;
  due_ = now + kCounterReadEvery;
  if (!has_table_) {
    if (!creating_) create_table();
    return due_;
  }
  // A read through a node that is cut off would hang, and make a user's statement wait.
  for (const auto& member : wiring_.roster.majority()) {
    const auto found = sessions_.find(member.id.value_or(NodeId{}));
    if (found != sessions_.end() && found->second.open() == 0)
      keep_warm(found->first, found->second);
  }
  return due_;
}

void Counter::follow_roster() {
  std::map<NodeId, std::string> addresses;
  for (const auto& member : wiring_.roster.members()) {
    const bool is_ours = wiring_.roster.belonging(member.sql) != Belonging::foreign;
    if (member.id && !member.sql.empty() && is_ours) addresses.emplace(*member.id, member.sql);
  }
  for (auto one = sessions_.begin(); one != sessions_.end();) {
    const auto address = addresses.find(one->first);
    const bool stays = address != addresses.end() && address->second == one->second.address();
    if (!stays) one->second.close();
    one = stays ? std::next(one) : sessions_.erase(one);
  }
  for (const auto& [id, address] : addresses) {
    if (sessions_.try_emplace(id, address, wiring_.dial, 1U, wiring_.clock).second) due_ = {};
  }
}

/// Creates the table and its row where they are missing. Each try goes through the next node.
void Counter::create_table() {
  static constexpr milliseconds kCreateTime{10'000};
  if (sessions_.empty()) return;
  const auto turn = static_cast<std::ptrdiff_t>(creations_count_++ % sessions_.size());
  creating_.emplace(std::next(sessions_.begin(), turn)->second.address(), wiring_.patient, 1U,
                    wiring_.clock);
  const auto table = ProbeTable::kDatabase + ".public." + std::string{sql::kCounterTable};
  const auto ended = [this, table](const sql::Answer& answer) {
    has_table_ = answer.rows || answer.rows.error().sqlstate == "23505";  // The row exists.
    set_problem(has_table_ ? "" : "cannot create " + table + ": " + answer.rows.error().message);
    if (has_table_) due_ = {};
  };
  creating_->send("CREATE TABLE IF NOT EXISTS " + table + " (id INT8 PRIMARY KEY, n INT8 NOT NULL)",
                  kCreateTime, [this, table, ended](const sql::Answer& answer) {
                    if (!answer.rows) return ended(answer);
                    // It does not begin at 0, which could be mistaken for no answer.
                    creating_->send("INSERT INTO " + table + " VALUES (1, 41)", kCreateTime, ended);
                  });
}

/// Sends both reads, so that the node has cached what they need when it is cut off.
void Counter::keep_warm(NodeId node, sql::SessionPool& session) {
  const auto now = wiring_.clock.wall();
  const auto ended = [this, node, &session, now](const sql::Answer& answer) {
    if (answer.rows ? answer.rows->empty() : is_gone(answer.rows.error())) has_table_ = false;
    const auto value = counter_value(answer.rows);
    if (!value) return;
    session.send(counter_statement(CounterAction::read_old, now - kOldDataAge), kDeadline,
                 [](const sql::Answer&) {});
    const std::lock_guard lock(mutex_);
    read_at_[node] = now;
    note_value(*value, answer.took);
  };
  session.send(counter_statement(CounterAction::read, now), kDeadline, ended);
}

/// Sends each order whose session is idle. An order that was sent keeps its session busy.
void Counter::send_orders() {
  std::map<NodeId, std::string> statements;
  {
    const std::lock_guard lock(mutex_);
    for (const auto& [node, order] : orders_) statements.emplace(node, order.result.statement);
  }
  for (const auto& [node, statement] : statements) {
    const auto found = sessions_.find(node);
    if (found == sessions_.end()) {
      finish(node, {Error{ErrorCode::unavailable, "the node's SQL address is not known"}});
    } else if (found->second.open() == 0) {
      found->second.send(statement, kDeadline, std::bind_front(&Counter::finish, this, node));
    }
  }
}

void Counter::finish(NodeId node, const sql::Answer& answer) {
  const std::lock_guard lock(mutex_);
  auto order = std::move(orders_.at(node));
  orders_.erase(node);
  CounterResult& result = order.result;
  result.took = std::chrono::ceil<milliseconds>(answer.took);
  result.outcome = counter_outcome(answer);
  result.value = counter_value(answer.rows);
  if (!result.value)
    result.error = answer.rows ? "the table must have one row" : answer.rows.error().message;
  if (result.value && result.action != CounterAction::read_old)
    note_value(*result.value, answer.took);
  if (state_.results.size() >= kCounterResultsMax) state_.results.erase(state_.results.begin());
  state_.results.push_back(result);
  order.promise.set_value(std::move(result));
}

// The answers of statements that overlap can arrive in any order, and the counter only rises. A
// statement that was sent after the last answer is newer, even if the table was created anew.
void Counter::note_value(std::int64_t value, std::chrono::microseconds took) {
  const auto now = wiring_.clock.steady();
  const bool is_newer = now - took > std::exchange(value_at_, now);
  if (is_newer || state_.value < value) state_.value = value;
}

void Counter::set_problem(std::string problem) {
  const std::lock_guard lock(mutex_);
  state_.problem = std::move(problem);
}

}  // namespace faultline::sources
