#include "exporter/tables/table_checker.hpp"

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"

namespace faultline::sources {

namespace {

/// Returns whether the gateway has tried to reach the range, and reports that it could not: by its
/// timeout, or as an unavailable replica. The function can wrap either of them in 22023.
bool is_failure_of_range(const Error& error) {
  const auto& state = error.sqlstate;
  return error.cause == ErrorCause::other &&
         (state == "57014" || state == "58C00" || state == "22023" || state == "XXUUU");
}

/// Returns whether the session has ended or hangs, or its node is shutting down.
bool breaks_gateway(const Error& error) {
  return error.code == ErrorCode::timeout || error.code == ErrorCode::unavailable ||
         error.sqlstate.error_class() == "57";
}

/// Returns whether the error says that the node takes no check at all, whatever the key.
bool refuses_function(const Error& error) {
  return error.sqlstate == "42883" || error.cause != ErrorCause::other;
}

std::optional<NodeId> node_named_in(const Result<sql::Rows>& rows) {
  if (!rows || rows->empty() || rows->front().empty()) return std::nullopt;
  const auto id = parse_integer(rows->front().front().value_or(""));
  return id ? std::optional{NodeId{*id}} : std::nullopt;
}

}  // namespace

TableChecker::TableChecker(std::vector<std::string> named, Wiring wiring, Logger log)
    : named_(std::move(named)),
      wiring_(std::move(wiring)),
      log_(std::move(log)),
      gateways_(wiring_.roster, wiring_.dial, wiring_.clock.machine()) {
  reading_.health.off = "it is not known yet where the tables' ranges are";
}

void TableChecker::start() {
  thread_ = std::jthread([this](const std::stop_token& stop) {
    while (!stop.stop_requested()) {
      auto until = step();
      std::vector<sql::AsyncSession::Wait> waits;
      for (const auto& gateway : gateways_.all())
        until = std::min(until, gateway.session.add_waits(waits));
      // This wait also takes the ring, so that the next one does not end at once.
      if (sql::await_answers(waits, wakeup_, until, wiring_.clock.machine()))
        wakeup_.wait(stop, until);
    }
  });
}

void TableChecker::request_stop() {
  thread_.request_stop();
  wakeup_.ring();
}

void TableChecker::set_fast(bool fast) {
  if (fast_.exchange(fast) != fast) wakeup_.ring();
}

void TableChecker::hurry() {
  hurried_at_ = wiring_.clock.steady();
  wakeup_.ring();
}

void TableChecker::set_without_quorum(std::set<std::string> keys) {
  const std::scoped_lock lock{mutex_};
  without_quorum_ = std::move(keys);
}

SteadyTime TableChecker::step() {
  auto next = wiring_.clock.steady() + kFast;
  for (auto& gateway : gateways_.all()) gateway.session.poll();
  follow_placement();
  if (!choice_) return next;
  interval_ = wiring_.is_watched() ? kWatched : kRest;
  if (fast_) interval_ = kFast;
  gateways_.update();
  for (auto& gateway : gateways_.all()) next = std::min(next, send_due(gateway));
  publish();
  return next;
}

void TableChecker::follow_placement() {
  auto placement = wiring_.placement();
  if (!placement || (choice_ && choice_->placement == placement)) return;
  std::map<std::string, bool> current;
  for (const auto& [hex, key] : keys_) current[hex] = key.results.is_failing();
  choice_ = std::make_shared<const KeyChoice>(choose_keys(std::move(placement), named_, current));
  auto before = std::exchange(keys_, {});
  for (const auto& key : choice_->keys) keys_[key.hex] = std::move(before[key.hex]);
  for (auto& gateway : gateways_.all())
    std::erase_if(gateway.refused, [&](const auto& one) { return !keys_.contains(one.first); });
}

bool TableChecker::can_ask(const Gateway& gateway) const {
  return gateway.is_usable && !gateway.is_broken && wiring_.clock.steady() >= gateway.resting_until;
}

bool TableChecker::can_ask(const Gateway& gateway, const std::string& key) const {
  const auto refused = gateway.refused.find(key);
  return can_ask(gateway) &&
         (refused == gateway.refused.end() || wiring_.clock.steady() >= refused->second);
}

SteadyTime TableChecker::due_at(const Key& key) const {
  const bool is_urgent = key.results.is_failing() || key.sent_at < hurried_at_.load() ||
                         key.results.checked_at != key.sent_at;
  return key.sent_at + (is_urgent ? kFast : interval_);
}

// The key that has waited longest goes first, so keys that hang delay the others by one round at
// most. A key that has failed visits every gateway before it returns to the same one.
SteadyTime TableChecker::send_due(Gateway& gateway) {
  while (gateway.session.open() == 0 && can_ask(gateway)) {
    auto first = keys_.end();
    for (auto each = keys_.begin(); each != keys_.end(); ++each) {
      auto& key = each->second;
      const auto is_untried = [&](const Gateway& one) {
        return can_ask(one, each->first) && !key.failed_through.contains(one.serial);
      };
      if (std::ranges::none_of(gateways_.all(), is_untried)) key.failed_through.clear();
      if (key.is_open || !is_untried(gateway)) continue;
      if (first == keys_.end() || due_at(key) < due_at(first->second)) first = each;
    }
    if (first == keys_.end()) break;
    const auto now = wiring_.clock.steady();
    if (const auto due = due_at(first->second); now < due) return due;
    first->second.is_open = true;
    first->second.sent_at = now;
    send_check(gateway, first->first);
  }
  return SteadyTime::max();
}

void TableChecker::send_check(Gateway& gateway, const std::string& key) {
  std::unique_lock lock{mutex_};
  const bool is_brief = without_quorum_.contains(key);
  lock.unlock();
  if (is_brief == gateway.is_brief) {
    return gateway.session.send(
        "SELECT crdb_internal.lease_holder('\\x" + key + "'::BYTES)", kDeadline,
        [this, &gateway, check = Check{key, wiring_.clock.now()}](const sql::Answer& answer) {
          take(gateway, check, answer);
        });
  }
  const auto timeout = std::to_string((is_brief ? kBriefTimeout : kTimeout).count());
  gateway.session.send("SET statement_timeout = '" + timeout + "ms'", kDeadline,
                       [this, &gateway, key, is_brief](const sql::Answer& answer) {
                         if (!answer.rows) return note_obstacle(gateway, key, answer);
                         gateway.is_brief = is_brief;
                         send_check(gateway, key);
                       });
}

void TableChecker::take(Gateway& gateway, const Check& check, const sql::Answer& answer) {
  health_.took_ms = std::chrono::duration<double, std::milli>{answer.took}.count();
  if (answer.rows) return note_result(gateway, check, "");
  const auto& error = answer.rows.error();
  if (!answer.was_sent) return note_obstacle(gateway, check.key, answer);
  if (!is_failure_of_range(error)) return note_refusal(gateway, check.key, answer);
  // The session's own words would name the timeout that it began with.
  const auto message = gateway.is_brief && error.sqlstate == "57014"
                           ? "no response within " + std::to_string(kBriefTimeout.count()) + " ms"
                           : error.message;
  if (!gateway.is_balanced) return note_result(gateway, check, message);
  // A failure counts only through a node of the majority, so the node must name itself.
  gateway.session.send("SELECT crdb_internal.node_id()", kDeadline,
                       [this, &gateway, check, message](const sql::Answer& named) {
                         gateway.node = node_named_in(named.rows);
                         note_result(gateway, check, message);
                       });
}

void TableChecker::note_result(Gateway& gateway, const Check& check, const std::string& error) {
  const auto now = wiring_.clock.now();
  if (!health_.off.empty()) log_.info("source works again", {{"source", "tables"}});
  health_ = {.ok = true, .error = "", .gateway = {}, .read_at = now, .took_ms = health_.took_ms};
  const auto found = keys_.find(check.key);
  if (found == keys_.end()) return;
  auto& key = found->second;
  auto& results = key.results;
  has_news_ = has_news_ || !error.empty() || !results.error.empty() || !results.answered_at;
  key.is_open = false;
  results.checked_at = key.sent_at;
  results.error = error;
  results.refusal.clear();
  gateway.refused.erase(check.key);
  if (error.empty()) {
    if (results.is_failing()) results.silence->back_at = now;
    results.answered_at = check.sent_at;
    return key.failed_through.clear();
  }
  key.failed_through.insert(gateway.serial);
  // A key that has never answered may be one that we have built wrongly.
  if (!results.answered_at) return;
  if (!results.is_failing()) {
    results.silence = {*results.answered_at, check.sent_at, check.sent_at};
    hurried_at_ = wiring_.clock.steady();  // Other tables may have stopped answering too.
  }
  results.silence->failed_at = check.sent_at;
  auto& nodes = results.silence->gateways;
  if (gateway.node && !std::ranges::binary_search(nodes, *gateway.node))
    nodes.insert(std::ranges::lower_bound(nodes, *gateway.node), *gateway.node);
}

// An error that we do not know may be that of one range, or of one node. So only this key rests,
// and only on this gateway. The whole gateway rests once it has refused every key.
void TableChecker::note_refusal(Gateway& gateway, const std::string& key,
                                const sql::Answer& answer) {
  const auto& error = answer.rows.error();
  if (breaks_gateway(error) || refuses_function(error)) return note_obstacle(gateway, key, answer);
  const auto found = keys_.find(key);
  if (found == keys_.end()) return;
  found->second.is_open = false;
  gateway.refused[key] = wiring_.clock.steady() + kRest;
  const auto may_take_it = [&](const Gateway& one) {
    return can_ask(one) && !one.refused.contains(key);
  };
  if (std::ranges::none_of(gateways_.all(), may_take_it)) {
    found->second.results.refusal = error.message;
    has_news_ = true;
  }
  if (gateway.refused.size() == keys_.size()) note_obstacle(gateway, key, answer);
}

// A node that takes no check is left alone for a while, and one that says nothing is replaced.
void TableChecker::note_obstacle(Gateway& gateway, const std::string& key,
                                 const sql::Answer& answer) {
  const auto& error = answer.rows.error();
  if (const auto found = keys_.find(key); found != keys_.end()) found->second.is_open = false;
  gateway.is_broken = breaks_gateway(error);
  if (!gateway.is_broken) gateway.resting_until = wiring_.clock.steady() + kRest;
  health_.error = error.message;
  if (std::ranges::any_of(gateways_.all(), [&](const Gateway& one) { return can_ask(one); }))
    return;
  has_news_ = true;
  health_.ok = false;
  if (gateway.is_broken || !answer.was_sent) return;
  if (health_.off.empty())
    log_.warn("source is refused", {{"source", "tables"}, {"error", error.message}});
  health_.off = "the server refuses crdb_internal.lease_holder (" + error.message + ")";
}

void TableChecker::publish() {
  auto part = std::make_shared<TablesPart>(TablesPart{choice_, {}});
  for (const auto& key : choice_->keys) part->results.push_back(keys_.at(key.hex).results);
  auto health = health_;
  if (keys_.empty()) {
    health = {true, "", {}, wiring_.clock.now(), 0.0};
  } else if (health.ok && gateways_.all().empty()) {
    health.ok = false;
    health.error = "no node responds";
  } else if (health.ok) {
    health.error.clear();
  }
  {
    const std::scoped_lock lock{mutex_};
    reading_ = {std::move(part), std::move(health), reading_.reads + 1};
  }
  if (std::exchange(has_news_, false)) wiring_.on_news();
}

poll::Reading<TablesPart> TableChecker::latest() const {
  const std::scoped_lock lock{mutex_};
  return reading_;
}

}  // namespace faultline::sources
