// The half of CommitWatch that decides what a fault hits, and carries that out.

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "common/pgwire/commit_watch.hpp"
#include "common/pgwire/messages.hpp"

namespace faultline {

using pg::Statement;

// What happens to a request while a fault is armed.

/// Decides about a request. `message` is empty if it was not read whole.
/// If only the first statements of a Query may go, `first_part` becomes their message.
CommitWatch::Fate CommitWatch::steer(Request& request, std::string_view message,
                                     std::string& first_part) {
  if (request.type == 'S') return steer_sync();
  const auto statements = request.work.statements;
  if (!statements) return Fate::passes;
  restart_at_savepoint(request);
  if (request.type == 'P') return Fate::passes;
  if (is_stopped(request)) return Fate::waits;
  // After an error the server would skip this statement, so the block would not begin or end.
  if ((is_wrapped() || is_preventing()) && request.next().role != Statement::Role::other &&
      !pending_.empty())
    return Fate::waits;
  if (!is_hunting() || state_.server == State::Server::skips) return Fate::passes;
  if (request.type != 'B' && !statements->empty()) {
    const bool is_end = is_preventing() && (request.next().is_commit() || is_lone_command(request));
    const bool may_be_hit = is_end || (is_in_block() && may_fail(request.next()) &&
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

/// Decides about a Sync, which commits what the extended protocol has run outside a block. It waits
/// for their results, so nothing changes for a transaction that is not hit.
CommitWatch::Fate CommitWatch::steer_sync() {
  if (!is_preventing() || is_in_block() || state_.server == State::Server::takes_rows)
    return Fate::passes;
  if (!pending_.empty()) return Fate::waits;
  // A schema change may have committed already.
  if (transaction_.has_failed() ||
      (!transaction_.write &&
       std::ranges::all_of(transaction_.seen.writes, &pg::Transaction::Write::is_command)) ||
      !hits_commit(false))
    return Fate::passes;
  close_suspended_portal();
  send_own("BEGIN");  // The block takes in the statements before it.
  end_on_server("ROLLBACK", true);
  return Fate::is_dropped;
}

/// CockroachDB restarts an aborted transaction whose client sets the retry savepoint again.
/// After a hit, PostgreSQL is made to do the same.
void CommitWatch::restart_at_savepoint(const Request& request) {
  const auto& name = request.next().retry_savepoint;
  if (name.empty() || transaction_.stage != Open::Stage::aborted ||
      std::ranges::none_of(transaction_.set_up,
                           [&](const auto& sql) { return contains(sql, name); }))
    return;
  transaction_.stage = Open::Stage::working;
  send_own("ROLLBACK TO SAVEPOINT " + name);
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
    if (fault_->order.effect == ClientFault::Effect::drain) note(Event::drain_begun);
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
  const bool has_block =
      is_in_block() ||
      std::ranges::count(all.begin(), cut, Statement::Role::begins, &Statement::role) > 0;
  if (cut == all.begin() || !is_preventing() || !cut->is_commit() ||
      (cut->keeps_block && !has_block))
    ++cut;
  return static_cast<std::size_t>(cut - all.begin());
}

/// Returns how many of the first `most` statements come before one that may get error 40001, and 0
/// if the first of them has got it. Only a statement in a transaction block can.
std::size_t CommitWatch::statements_before_error(const Request& request, std::size_t most) {
  if (!fails_statements() || transaction_.has_failed()) return most;
  const auto& wanted = fault_->order.transaction;
  bool has_block = state_.block == State::Block::clients;
  for (std::size_t i = 0; i < most; ++i) {
    const Statement& one = (*request.work.statements)[i];
    has_block = one.leaves_in_block(has_block);
    if (!has_block || !may_fail(one)) continue;
    if (i > 0 && (wanted || fault_->is_due())) return i;
    const auto place = transaction_.seen.place_of(one, request.work.bound);
    if (wanted ? !wanted->names(place.id) || place.repeat != fault_->order.repeat
               : transaction_.excluded_by == fault_->id || fault_->excludes(one))
      continue;
    if (!fault_->takes(one.label, i == 0 && pending_.empty())) continue;
    note_statement(one, request.work.bound, pg::Yield::unchanged);
    transaction_.seen.is_cut_short = true;
    hit(false, true);
    end_on_server("ROLLBACK", request.ends_cycle());
    return 0;
  }
  return most;
}

/// Decides about a statement that commits. If it is hit, a rollback takes its place.
bool CommitWatch::prevents_commit(const Request& request) {
  const Statement& commit = request.next();
  if (!commit.is_commit() || transaction_.has_failed()) return false;
  // COMMIT PREPARED takes up its transaction again when its reply comes.
  std::optional<std::pair<Open, Open>> before;
  if (commit.role == Statement::Role::commits_prepared)
    before.emplace(transaction_, prepared_transaction_);
  note_result(commit, 0, false);
  // After RELEASE SAVEPOINT or COMMIT AND CHAIN, the client has a block to end.
  if (!hits_commit(false, commit.keeps_block)) {
    if (before) {
      std::tie(transaction_, prepared_transaction_) = std::move(*before);
      prepared_transaction_.stage = Open::Stage::decided;
    }
    return false;
  }
  note(Event::block_closed);
  end_on_server("ROLLBACK", request.ends_cycle());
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
  if (state_.hit == State::Hit::chosen) {
    note(Event::transaction_ending);
    ending_.ends_cycle = request.ends_cycle();
  } else if (request.ends_cycle()) {
    send_own('S', {});
  }
  return true;
}

/// Opens a block before a write that would commit without a Sync. take_ready() ends it.
void CommitWatch::wrap(const Request& request) {
  const auto minds_block = [](const Statement& one) {
    return one.role != Statement::Role::other || one.needs_block;
  };
  if (!is_preventing() || is_in_block() || !aims_at(request) || is_lone_command(request) ||
      !(request.ends_cycle() || request.next().is_procedure()) ||
      std::ranges::any_of(*request.work.statements, minds_block))
    return;
  send_own("BEGIN");
  note(Event::write_wrapped);
}

// What the fault is after.

bool CommitWatch::is_hunting() const {
  return fault_ != nullptr && fault_->order.hits_transactions() && fault_->is_armed();
}

bool CommitWatch::is_preventing() const {
  return is_hunting() && !fault_->order.committed && !fault_->order.names_place() &&
         fault_->is_due();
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
  return !is_in_block() && transaction_.seen.writes.empty() && aims_at(request) &&
         std::ranges::any_of(all, &Statement::is_command) && std::ranges::all_of(all, is_plain);
}

// The hit.

bool CommitWatch::hits_commit(bool has_taken_effect, bool keeps_block) {
  if (std::exchange(transaction_.stage, Open::Stage::decided) == Open::Stage::decided ||
      !is_hunting() || is_hit() || !has_write() || !is_chosen())
    return false;
  const auto& order = fault_->order;
  const auto& seen = transaction_.seen;
  if ((order.transaction && !order.transaction->names(seen.id)) ||
      (order.outcome && *order.outcome != seen.outcome()) || order.names_place() ||
      (order.at_statement && seen.is_block))
    return false;
  // Statements that passed before the fault was due may follow, and would commit unseen.
  const auto* const all = pending_.empty() ? nullptr : pending_.front().work.statements.get();
  const bool is_last =
      (pending_.size() <= 1 || (pending_.size() == 2 && pending_.back().type == 'S')) &&
      (all == nullptr || pending_.front().answered + 1 >= all->size());
  if (!fault_->takes(transaction_.write.value_or(seen.label()),
                     order.committed ? has_taken_effect && is_last : !has_taken_effect))
    return false;
  hit(has_taken_effect, keeps_block);
  return true;
}

/// Ends the transaction, and keeps the server's replies from the client. Error 40001, and any error
/// that leaves a block, comes later from go_on_with_hit().
void CommitWatch::hit(bool has_taken_effect, bool keeps_block) {
  // Applications match the message too, so it has the phrases of both servers.
  constexpr std::string_view kRetry =
      "restart transaction: TransactionRetryWithProtoRefreshError: injected by Faultline "
      "(RETRY_SERIALIZABLE; could not serialize access due to concurrent update; "
      "could not serialize access due to read/write dependencies among transactions)";
  if (std::exchange(hit_by_, fault_->id) != fault_->id) fault_->note_hit({application_});
  const bool is_retry = fault_->order.effect == ClientFault::Effect::retry;
  ending_ = {"", transaction_.set_up, keeps_block};
  if (is_retry) {
    ending_.error = pg::error("ERROR", "40001", kRetry);
  } else if (fault_->order.as_error) {
    ending_.error = pg::error("ERROR", "40003", "result is ambiguous: Faultline lost the reply");
  }
  transaction_.seen.was_hit = true;
  end_transaction(has_taken_effect);
  tag_.clear();
  rest_of_query_.clear();
  note(Event::hit_chosen);
  if (!is_retry && !keeps_block) tell_client();
}

void CommitWatch::tell_client() {
  note(Event::error_sent);
  if (ending_.error.empty()) return note(Event::closed);
  after_tag_ += ending_.error;
  if (reply_tail_.bytes == 0) out_.to_client += std::exchange(after_tag_, {});
}

/// While a portal is suspended, CockroachDB takes no statement but the client's own COMMIT.
void CommitWatch::close_suspended_portal() {
  if (const auto name = std::exchange(suspended_, std::nullopt))
    send_own('C', 'P' + pg::text(*name));
}

/// Ends the open block with our own COMMIT or ROLLBACK. With `ends_cycle`, the client waits for
/// ReadyForQuery, which has to follow its error.
void CommitWatch::end_on_server(std::string_view sql, bool ends_cycle) {
  close_suspended_portal();
  if (state_.hit != State::Hit::chosen) return send_own(sql, ends_cycle);
  note(Event::transaction_ending);
  ending_.ends_cycle = ends_cycle;
  send_own(sql);
  flush();
}

/// Sends an error that has waited, once nothing else is on its way and the rival has run.
void CommitWatch::go_on_with_hit() {
  if (has_ended() || !pending_.empty() || !reply_.empty() || reply_tail_.bytes > 0) return;
  if (state_.life == State::Life::overdue ||
      (state_.life == State::Life::draining && (is_struck() || !is_in_block()))) {
    out_.to_client += rest() + pg::error("ERROR", "57P01", "server is shutting down");
    return note(Event::closed);
  }
  if (state_.hit != State::Hit::ending) return;
  if (fault_ != nullptr && fault_->id == hit_by_ && fault_->order.awaits_rival) {
    if (ending_.number == 0) ending_.number = fault_->note_rollback();
    if (!fault_->has_released(ending_.number)) return;
  }
  tell_client();
  if (has_ended()) return;
  if (ending_.keeps_block) {
    // The new block has the savepoint cockroach_restart, and no snapshot yet. A syntax error
    // aborts it without taking one.
    const auto& set_up = ending_.set_up;
    const auto first = pg::read_statements(set_up.empty() ? "" : set_up.front(), 0);
    if (first.empty() || first.front().role != Statement::Role::begins) send_own("BEGIN");
    for (const auto& statement : set_up) send_own(statement);
    send_own("Faultline has aborted this transaction", ending_.ends_cycle);
    transaction_.set_up = set_up;
    transaction_.stage = Open::Stage::aborted;
  } else if (ending_.ends_cycle) {
    send_own('S', {});
  }
}

CommitWatch::Output CommitWatch::drain(bool is_overdue, ClientFault* fault) {
  fault_ = fault;
  note(is_overdue ? Event::drain_expired : Event::drain_begun);
  go_on_with_hit();
  return std::exchange(out_, {});
}

}  // namespace faultline
