// The half of CommitWatch that decides what a fault hits, and carries that out.

#include <algorithm>
#include <utility>

#include "common/pgwire/commit_watch.hpp"
#include "common/pgwire/messages.hpp"

namespace faultline {

using pg::Statement;

// What happens to a request while a fault is armed.

/// Decides about a request that binds or runs statements. `message` is empty if it was not read
/// whole. If only the first statements of a Query may go, `first_part` becomes their message.
CommitWatch::Fate CommitWatch::steer(Request& request, std::string_view message,
                                     std::string& first_part) {
  if (is_stopped(request)) return Fate::waits;
  if (!is_hunting() || skips_to_sync_) return Fate::passes;
  const auto statements = request.work.statements;
  if (request.type != 'B' && !statements->empty()) {
    const bool is_end = is_preventing() && (request.next().is_commit() || is_lone_command(request));
    const bool may_be_hit = is_end || (is_in_block_ && may_fail(request.next()) &&
                                       (fault_->order.transaction || fault_->is_due()));
    if (may_be_hit && !pending_.empty()) return Fate::waits;  // For the results before it.
    const bool can_be_cut = request.type == 'Q' && !message.empty();
    const auto count = statements_before_error(
        request, can_be_cut ? statements_to_send(request) : statements->size());
    if (count == 0) return Fate::is_dropped;
    if (count < statements->size() && can_be_cut) {
      const auto sql = message.substr(pg::kHeaderBytes);
      const auto cut = statements->begin() + static_cast<std::ptrdiff_t>(count);
      const auto end = std::prev(cut)->end;
      request.work.statements =
          std::make_shared<const std::vector<Statement>>(statements->begin(), cut);
      rest_of_query_ = pg::message('Q', sql.substr(end));
      first_part = pg::message('Q', pg::text(sql.substr(0, end)));
    }
    if (is_end && (prevents_commit(request) || prevents_command(request))) return Fate::is_dropped;
  }
  wrap(request);
  return Fate::passes;
}

/// Returns whether a fault of connections takes the place of this request.
bool CommitWatch::is_stopped(const Request& request) {
  if (is_struck()) return true;
  if (fault_ == nullptr || !fault_->order.at_statement || fault_->order.hits_transactions() ||
      request.type == 'B')
    return false;
  for (const Statement& one : *request.work.statements) {
    if (!fault_->matches(one.text) || !fault_->takes(one.label)) continue;
    fault_->note_hit({application_});
    struck_by_ = fault_->id;
    is_ending_ = fault_->order.effect == ClientFault::Effect::drain;
    return true;
  }
  return false;
}

/// Returns how many statements of a Query go to the server at once. Where a commit may be hit, the
/// Query is cut after the end of its first transaction, or before it if that may be prevented.
std::size_t CommitWatch::statements_to_send(const Request& request) const {
  const auto& all = *request.work.statements;
  auto cut = std::ranges::find_if(all, &Statement::ends_transaction);
  if (cut == all.end() || !fault_->is_near(all.size())) return all.size();
  const bool matches =
      transaction_.matched_by == fault_->id ||
      std::ranges::any_of(all, [&](const Statement& one) { return fault_->matches(one.text); });
  if (!(has_write() && matches) && !aims_at(request)) return all.size();
  if (cut == all.begin() || !is_preventing()) ++cut;
  return static_cast<std::size_t>(cut - all.begin());
}

/// Returns how many of the first `most` statements come before one that may get error 40001, and 0
/// if the first of them has got it. Only a statement in a transaction block can.
std::size_t CommitWatch::statements_before_error(const Request& request, std::size_t most) {
  if (!fails_statements() || transaction_.has_failed) return most;
  const auto& wanted = fault_->order.transaction;
  bool is_in_block = is_in_block_ && !is_wrapped_;
  for (std::size_t i = 0; i < most; ++i) {
    const Statement& one = (*request.work.statements)[i];
    is_in_block = one.leaves_in_block(is_in_block);
    if (!is_in_block || !may_fail(one)) continue;
    if (i > 0 && (wanted || fault_->is_due())) return i;
    auto after = transaction_.seen;
    after.add(one, request.work.bound, false);
    const bool is_new = after.writes.size() > transaction_.seen.writes.size();
    if (wanted && !(is_new && wanted->names(after.id))) continue;
    if (!fault_->takes(one.label, i == 0 && pending_.empty())) continue;
    transaction_.seen = std::move(after);
    hit(false);
    roll_back(true, request.ends_cycle());
    return 0;
  }
  return most;
}

/// Decides about a statement that commits. If it is hit, a rollback takes its place.
bool CommitWatch::prevents_commit(const Request& request) {
  const Statement& commit = request.next();
  if (!commit.is_commit() || transaction_.has_failed) return false;
  // COMMIT PREPARED takes up its transaction again when its reply comes.
  std::optional<std::pair<Open, Open>> before;
  if (commit.role == Statement::Role::commits_prepared)
    before.emplace(transaction_, prepared_transaction_);
  note_result(commit, 0, false);
  if (!hits_commit(false)) {
    if (before) {
      std::tie(transaction_, prepared_transaction_) = std::move(*before);
      prepared_transaction_.is_decided = true;
    }
    return false;
  }
  is_wrapped_ = false;
  // After RELEASE SAVEPOINT or COMMIT AND CHAIN, the client has a block to end.
  roll_back(commit.keeps_block, request.ends_cycle());
  return true;
}

/// Decides about a schema change outside a block. No block of ours would hold it, because
/// CockroachDB commits before it. If it is hit, the server therefore never gets it.
bool CommitWatch::prevents_command(const Request& request) {
  if (!is_lone_command(request)) return false;
  auto before = transaction_;
  for (const Statement& one : *request.work.statements) note_result(one, request.work.bound, false);
  if (!hits_commit(false)) {
    transaction_ = std::move(before);
    return false;
  }
  if (restart_) {
    restart_->has_begun = true;
    restart_->ends_cycle = request.ends_cycle();
  } else if (request.ends_cycle()) {
    send_own('S', {});
  }
  return true;
}

/// Opens a block before a write that would commit by itself. take_ready() ends it.
void CommitWatch::wrap(const Request& request) {
  const auto& all = *request.work.statements;
  if (!is_preventing() || is_in_block_ || !aims_at(request) || is_lone_command(request) ||
      std::ranges::count(all, Statement::Role::begins, &Statement::role) > 0)
    return;
  send_own("BEGIN");
  is_wrapped_ = is_in_block_ = true;
}

// What the fault is after.

bool CommitWatch::is_hunting() const {
  return fault_ != nullptr && fault_->order.hits_transactions() && fault_->is_armed();
}

bool CommitWatch::is_preventing() const {
  return is_hunting() && !fault_->order.committed && fault_->is_due();
}

bool CommitWatch::fails_statements() const { return is_hunting() && fault_->order.at_statement; }

/// Returns whether the statement can make its transaction one that the fault counts.
bool CommitWatch::aims_at(const Statement& statement) const {
  using enum Statement::Writes;
  const auto& order = fault_->order;
  if (order.transaction) return statement.shape == order.transaction->write;
  if (!order.match.empty()) return statement.writes >= if_matched;
  return statement.writes >= (order.counts_possible_writes() ? maybe : by_tag);
}

bool CommitWatch::aims_at(const Request& request) const {
  const auto& all = *request.work.statements;
  const auto matches = [&](const Statement& one) { return fault_->matches(one.text); };
  return std::ranges::any_of(all, [&](const Statement& one) { return aims_at(one); }) &&
         (fault_->order.transaction || std::ranges::any_of(all, matches));
}

/// Returns whether the fault counts this statement as a place for error 40001.
bool CommitWatch::may_fail(const Statement& statement) const {
  if (!fails_statements() || statement.role != Statement::Role::other) return false;
  const auto& order = fault_->order;
  return order.match.empty() || order.transaction ? aims_at(statement)
                                                  : fault_->matches(statement.text);
}

bool CommitWatch::has_write() const {
  return transaction_.write ||
         (fault_->order.counts_possible_writes() && !transaction_.seen.writes.empty());
}

/// Returns whether the request is a transaction of its own, with a schema change or the like.
bool CommitWatch::is_lone_command(const Request& request) const {
  const auto& all = *request.work.statements;
  const auto is_plain = [](const Statement& one) { return one.role == Statement::Role::other; };
  return !is_in_block_ && transaction_.seen.writes.empty() && aims_at(request) &&
         std::ranges::any_of(all, &Statement::is_command) && std::ranges::all_of(all, is_plain);
}

// The hit.

bool CommitWatch::hits_commit(bool has_taken_effect) {
  const auto is_hit = [&] {
    if (std::exchange(transaction_.is_decided, true) || !is_hunting() || is_lost_ || !has_write())
      return false;
    const auto& order = fault_->order;
    const auto& seen = transaction_.seen;
    if ((!order.match.empty() && transaction_.matched_by != fault_->id) ||
        (order.transaction && !order.transaction->names(seen.id)) ||
        (order.at_statement && seen.is_block))
      return false;
    // Statements that passed before the fault was due may follow, and would commit unseen.
    const auto* const all = pending_.empty() ? nullptr : pending_.front().work.statements.get();
    const bool is_last =
        (pending_.size() <= 1 || (pending_.size() == 2 && pending_.back().type == 'S')) &&
        (all == nullptr || pending_.front().answered + 1 >= all->size());
    return fault_->takes(transaction_.write.value_or(seen.label()),
                         order.committed ? has_taken_effect && is_last : !has_taken_effect);
  };
  if (is_hit()) {
    hit(has_taken_effect);
    return true;
  }
  if (has_taken_effect) end_transaction(true);
  return false;
}

/// Ends the transaction, and keeps the server's replies from the client. Error 40001 comes later.
void CommitWatch::hit(bool has_taken_effect) {
  if (std::exchange(hit_by_, fault_->id) != fault_->id) fault_->note_hit({application_});
  if (fault_->order.effect == ClientFault::Effect::retry) restart_ = Restart{transaction_.set_up};
  transaction_.seen.was_hit = true;
  end_transaction(has_taken_effect);
  tag_.clear();
  rest_of_query_.clear();
  is_lost_ = true;
  if (restart_) return;
  has_ended_ = !fault_->order.as_error;
  if (has_ended_) return;
  after_tag_ += pg::error("ERROR", "40003", "result is ambiguous: Faultline lost the reply");
  if (reply_left_ == 0) out_.to_client += std::exchange(after_tag_, {});
}

/// While a portal is suspended, CockroachDB takes no statement but the client's own COMMIT.
void CommitWatch::close_suspended_portal() {
  if (const auto name = std::exchange(suspended_, std::nullopt))
    send_own('C', 'P' + pg::text(*name));
}

/// Rolls the open transaction back. With `keeps_block`, the client is left in a new block.
void CommitWatch::roll_back(bool keeps_block, bool ends_cycle) {
  close_suspended_portal();
  if (restart_) {
    *restart_ = {std::move(restart_->set_up), keeps_block, ends_cycle, true};
    send_own("ROLLBACK");
    if (!is_flushed_) send({'H'}, pg::message('H'));
    return;
  }
  if (keeps_block) send_own("ROLLBACK");
  send_own(keeps_block ? "BEGIN" : "ROLLBACK", ends_cycle);
}

std::string CommitWatch::retry_error() {
  return pg::error(
      "ERROR", "40001",
      "restart transaction: TransactionRetryWithProtoRefreshError: injected by Faultline");
}

/// Sends error 40001 or 57P01 once nothing else is on its way, and the rival has run.
void CommitWatch::go_on_with_hit() {
  if (has_ended_ || !pending_.empty() || !reply_.empty() || reply_left_ > 0) return;
  if (is_ending_ && (is_struck() || !is_in_block_)) {
    out_.to_client += rest() + pg::error("FATAL", "57P01", "server is shutting down");
    has_ended_ = true;
  }
  if (!restart_ || !restart_->has_begun) return;
  if (fault_ != nullptr && fault_->id == hit_by_ && fault_->order.awaits_rival) {
    if (restart_->number == 0) restart_->number = fault_->note_rollback();
    if (!fault_->has_released(restart_->number)) return;
  }
  Restart restart = std::move(*restart_);
  restart_.reset();
  out_.to_client += std::exchange(after_tag_, {}) + retry_error();
  if (restart.keeps_block) {
    // The new block has the savepoint cockroach_restart, and no snapshot yet. A syntax error
    // aborts it without taking one.
    const auto& set_up = restart.set_up;
    const auto first = pg::read_statements(set_up.empty() ? "" : set_up.front(), 0);
    if (first.empty() || first.front().role != Statement::Role::begins) send_own("BEGIN");
    for (const auto& statement : set_up) send_own(statement);
    send_own("Faultline has rolled this transaction back", restart.ends_cycle);
    transaction_.set_up = std::move(restart.set_up);
    transaction_.is_restarted = true;
  } else if (restart.ends_cycle) {
    send_own('S', {});
  }
}

CommitWatch::Output CommitWatch::end_in_order() {
  is_ending_ = true;
  go_on_with_hit();
  return std::exchange(out_, {});
}

}  // namespace faultline
