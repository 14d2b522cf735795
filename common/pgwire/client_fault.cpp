#include "common/pgwire/client_fault.hpp"

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "common/pgwire/messages.hpp"

namespace faultline {

namespace {

std::uint64_t next_fault_id() {
  static std::atomic<std::uint64_t> last{0};
  return ++last;
}

bool has_text(const pg::Statement& statement, const std::string& text) {
  return lower(statement.text).contains(lower(text)) ||
         lower(statement.label).contains(lower(text));
}

}  // namespace

ClientFault::ClientFault(Order asked)
    : order(std::move(asked)), id(next_fault_id()), left_(order.count), random_(order.seed) {
  draw();
}

void ClientFault::draw() {
  // A distribution of the standard library would give each library other hits for one seed.
  is_chosen_ = std::cmp_less(random_() % 100, order.percent);
}

bool ClientFault::is_due() const {
  const auto reserved = reservations_.use_count() - 1;
  return left_ > reserved && seen_ >= order.skip && is_chosen_ &&
         (reserved == 0 || order.percent == 100);
}

bool ClientFault::is_near(std::size_t candidates) const {
  return is_armed() && order.percent > 0 && std::cmp_less(order.skip - seen_, candidates);
}

void ClientFault::disarm() {
  const std::lock_guard lock(mutex_);
  left_ = 0;
  is_disarmed_ = true;
  rolled_back_.notify_all();
}

bool ClientFault::may_hit(const pg::OpenTransaction& open, const pg::Statement* next,
                          std::uint32_t bound) const {
  if (next != nullptr && order.transaction) {
    const auto place = open.seen.place_of(*next, bound);
    return order.transaction->names(place.id) && place.repeat == order.repeat;
  }
  if (next != nullptr) {
    const bool counts = !order.hits_transactions() || next->writes >= pg::Statement::Writes::maybe;
    return (order.match.empty() ? counts : matches(*next)) && open.excluded_by != id &&
           !excludes(*next);
  }
  return is_candidate(open) && is_named(open);
}

/// Returns whether a commit writes, is selected, and has not had its chance yet.
bool ClientFault::is_candidate(const pg::OpenTransaction& open) const {
  if (!order.hits_transactions() || order.targets_one_statement()) return false;
  if (open.was_offered || !is_selected(open)) return false;
  // With at=statement, a write that shows only once it has run is hit at its commit.
  const bool is_hit_at_commit = open.has_hidden_write && order.match.empty();
  if (order.at_statement && open.seen.is_block && !is_hit_at_commit) return false;
  return open.write.has_value() || (counts_all_writes() && !open.seen.writes.empty());
}

/// Returns whether a transaction has, or may still get, the id and the outcome that are asked for.
bool ClientFault::is_named(const pg::OpenTransaction& open) const {
  if (order.outcome && !open.is_forecast && *order.outcome != open.seen.outcome()) return false;
  if (!order.transaction || order.transaction->names(open.seen.id)) return true;
  return std::ranges::contains(open.possible_last_writes, order.transaction->write);
}

bool ClientFault::is_selected(const pg::OpenTransaction& open) const {
  return (order.match.empty() || open.matched_by == id) && open.excluded_by != id;
}

bool ClientFault::matches(const pg::Statement& statement) const {
  return !order.match.empty() && has_text(statement, order.match);
}

bool ClientFault::excludes(const pg::Statement& statement) const {
  return std::ranges::any_of(order.exclude,
                             [&](const auto& text) { return has_text(statement, text); });
}

bool ClientFault::offer(const std::string& label, bool can_be_hit) {
  const std::lock_guard lock(mutex_);
  const bool is_hit = can_be_hit && is_due();
  if (is_hit || (seen_ >= order.skip && !is_chosen_)) draw();
  seen_ += 1;
  if (!is_hit) return false;
  const auto now = std::chrono::steady_clock::now();
  if (!first_hit_at_) std::tie(first_hit_, first_hit_at_) = std::pair{label, now};
  left_ = order.within.count() > 0 && now - *first_hit_at_ >= order.within ? 0 : left_ - 1;
  if (order.hits_transactions()) note_commit();
  return true;
}

bool ClientFault::offer_commit(const pg::OpenTransaction& open, bool can_be_hit) {
  return may_hit(open) && offer(open.write ? *open.write : open.seen.label(), can_be_hit);
}

std::string ClientFault::error_message() const {
  // Applications match the message too, so it has the phrases of both servers.
  constexpr std::string_view kRetry =
      "restart transaction: TransactionRetryWithProtoRefreshError: injected by Faultline "
      "(RETRY_SERIALIZABLE; could not serialize access due to concurrent update; "
      "could not serialize access due to read/write dependencies among transactions)";
  if (order.effect == Effect::retry) return pg::error("ERROR", "40001", kRetry);
  if (!order.as_error) return {};
  return pg::error("ERROR", "40003", "result is ambiguous: Faultline lost the reply");
}

void ClientFault::note_end(const pg::OpenTransaction& open, bool is_committed) {
  if (open.seen.id.statements == 0) return;
  auto ended = open.seen;
  ended.matches = is_selected(open);
  ended.is_committed = is_committed;
  const std::lock_guard lock(mutex_);
  ended.is_late = is_disarmed_;
  // Reads only help to find a statement again, so they must not use up the room for writes.
  if (record_.log.size() < (ended.writes.empty() ? kLogMax / 2 : kLogMax))
    record_.log.push_back(std::move(ended));
}

void ClientFault::note_writes(const pg::OpenTransaction& open, const pg::WriteCounts& writes) {
  using enum pg::WriteGroup;
  const std::lock_guard lock(mutex_);
  for (const auto& [one, count] : writes) {
    // What was not read may contain the text of `match`.
    const bool is_left_out = one.shape == 0 ? open.excluded_by == id : !is_selected(open);
    // No test case reaches a commit after the command's end, and the log shows those.
    if (!is_disarmed_ || one.group != committed)
      record_.writes[one.in(is_left_out ? left_out : one.group)] += count;
  }
}

void ClientFault::note_names(const pg::Statement& statement) {
  const std::lock_guard lock(mutex_);
  if (statement.touches_data() && record_.names.size() < kLogMax)
    record_.names.insert(statement.names.begin(), statement.names.end());
}

void ClientFault::note_refusal(std::string_view message) {
  const std::lock_guard lock(mutex_);
  if (refusal_.empty()) refusal_ = message;
}

ClientFault::Additions ClientFault::additions() const {
  const std::lock_guard lock(mutex_);
  return {.questions = questions_, .blocks_without_hit = blocks_without_hit_, .refusal = refusal_};
}

std::int64_t ClientFault::note_rollback() {
  const std::lock_guard lock(mutex_);
  rolled_back_.notify_all();
  return ++rollbacks_;
}

bool ClientFault::await_rollback(std::int64_t number) {
  std::unique_lock lock(mutex_);
  rolled_back_.wait(lock, [&] { return is_disarmed_ || rollbacks_ >= number; });
  return !is_disarmed_;
}

ClientFault::Record ClientFault::record() const {
  const std::lock_guard lock(mutex_);
  return record_;
}

std::string ClientFault::first_hit() const {
  const std::lock_guard lock(mutex_);
  return first_hit_;
}

}  // namespace faultline
