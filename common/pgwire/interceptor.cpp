#include "common/pgwire/interceptor.hpp"

#include <algorithm>
#include <utility>

#include "common/base/text.hpp"
#include "common/pgwire/messages.hpp"

namespace faultline::pg {

namespace {

constexpr std::size_t kSqlReadMax = 1U << 20U;
constexpr std::size_t kScriptMax = 16U << 20U;  // The proxy reads such a query whole for a fault.
constexpr std::size_t kOtherReadMax = 4'096;

/// Cuts a Query after `count` statements. The rest is cut into short parts too, wherever that
/// changes no transaction, so that no statement is read again and again.
std::vector<std::string> parts_of(std::string_view sql, const std::vector<Statement>& all,
                                  std::size_t count, bool is_in_block) {
  constexpr std::size_t kPartMax = 16;
  std::vector<std::string> parts;
  std::size_t begin = 0;
  for (std::size_t seen = 0; const Statement& one : all) {
    is_in_block = one.leaves_in_block(is_in_block);
    const bool may_end = (++seen % kPartMax == 0 && is_in_block) || one.ends_transaction();
    if (seen != count && seen != all.size() && (seen < count || !may_end)) continue;
    parts.push_back(message('Q', text(sql.substr(begin, one.end - begin))));
    begin = one.end;
  }
  return parts;
}

}  // namespace

Interceptor::Output Interceptor::from_client(std::string_view bytes, ClientFault* fault) {
  fault_ = fault;
  read_requests(has_ended() ? "" : bytes);
  return std::exchange(out_, {});
}

Interceptor::Output Interceptor::from_server(std::string_view bytes, ClientFault* fault) {
  fault_ = fault;
  const bool passes_all = is_passive(fault);
  if (!is_forwarded_) out_.to_client.reserve(bytes.size());  // It grows message by message.
  replies_.add(has_ended() ? "" : bytes);
  while (!replies_.unread().empty() && !has_ended() && read_reply()) {
    if (holds_request_ && !replies_.has_tail()) read_requests({});
    continue_hit();
  }
  if (passes_all) emit(out_.to_client, replies_.forward());
  replies_.keep_unread();
  return std::exchange(out_, {});
}

bool Interceptor::is_passive(const ClientFault* fault) const {
  return (fault == nullptr || !(fault->is_armed() || fault->counts_all_writes())) &&
         !is_intervening() && drain_ == Drain::none && held_tag_.empty() &&
         !requests_.withholds_bytes() && !replies_.withholds_bytes();
}

void Interceptor::follow(std::string_view bytes, bool is_from_client, ClientFault* fault) {
  is_forwarded_ = true;
  (void)(is_from_client ? from_client(bytes, fault) : from_server(bytes, fault));
  is_forwarded_ = false;
}

std::string Interceptor::server_closed(ClientFault* fault) {
  fault_ = fault;
  if (std::exchange(has_server_closed_, true)) return {};
  for (const Request& request : tracker_.pending()) {
    if (keeps_log() && is_one_of(request.type, "QEF") && !request.is_ours())
      account_.add(request.next(), request.next().may_write(), false);
  }
  close_accounts(fault);
  end_transaction(false);
  release_tag();
  return has_ended() ? "" : std::exchange(out_, {}).to_client.append(replies_.forward());
}

void Interceptor::close_accounts(ClientFault* fault) {
  fault_ = fault;
  add_uncounted();
  if (!keeps_log()) return;
  if (tracker_.state() == SessionState::unreadable) account_.add(Request{}.next(), false, false);
  fault_->note_writes(open_, account_.close(tracker_.awaits_commit() ? WriteGroup::not_understood
                                                                     : WriteGroup::rolled_back));
  fault_->note_writes(prepared_, prepared_account_.close(WriteGroup::not_understood));
}

Interceptor::Output Interceptor::drain(bool is_overdue, ClientFault* fault) {
  fault_ = fault;
  drain_ = std::max(drain_, is_overdue ? Drain::after_statement : Drain::after_transaction);
  continue_hit();
  return std::exchange(out_, {});
}

/// Returns whether the session differs from what the client has asked for.
bool Interceptor::is_intervening() const {
  return is_hit() || is_connection_hit() || has_injected_block_ || has_aborted_block_ ||
         !rest_of_query_.empty() || tracker_.awaits_injected();
}

void Interceptor::emit(std::string& out, std::string_view bytes) const {
  if (!is_forwarded_) out += bytes;
}

/// Passes the next bytes if the tracker does not read them, and returns whether it did. An
/// intervention cannot end without the tracker, so the connection closes and the server rolls back.
bool Interceptor::pass_unread(MessageStream& stream, std::string& out) {
  if (tracker_.is_following() && !stream.has_tail()) {
    if (size_of(stream.unread()) >= kHeaderBytes) return false;
    tracker_.note_malformed();
  }
  if (!tracker_.is_following() && !std::exchange(has_given_up_, true)) {
    if (tracker_.state() == SessionState::unreadable && is_armed()) fault_->note_unread();
    if (is_intervening()) hit_.stage = Hit::Stage::closed;
    release_tag();
  }
  if (!has_ended()) emit(out, stream.skip());
  return true;
}

void Interceptor::read_requests(std::string_view bytes) {
  continue_hit();
  holds_request_ = false;
  if (fault_ == nullptr || fault_->id != connection_hit_by_) connection_hit_by_ = 0;
  requests_.add(bytes);
  while (!requests_.unread().empty() && !has_ended() && read_request()) continue_hit();
  if (holds_request_ && !tracker_.is_flushed()) inject('H', {});
  requests_.keep_unread();
  continue_hit();
}

/// Deals with the next request, or returns false if that is incomplete or has to wait.
bool Interceptor::read_request() {
  const auto bytes = requests_.unread();
  if (tracker_.state() == SessionState::starting) {
    const auto size = tracker_.read_startup(bytes);
    emit(out_.to_server, requests_.forward(size > 0 ? size : bytes.size()));
    requests_.consume(size);
    if (fault_ != nullptr && tracker_.is_following()) fault_->note_login(tracker_.application());
    return size > 0 || tracker_.state() != SessionState::starting;
  }
  const auto size = size_of(bytes);
  if (pass_unread(requests_, out_.to_server)) return true;
  const char type = bytes.front();
  const bool decides =
      !requests_.is_inside_message() && (is_armed() || counts_rows() || is_intervening());
  const bool is_read_whole = decides && tracker_.keeps_text() && size <= kScriptMax;
  const auto sql_max = is_read_whole ? size : kSqlReadMax;
  const auto read = std::min(size, is_one_of(type, "QP") ? sql_max : kOtherReadMax);
  if (bytes.size() < read && !decides) emit(out_.to_server, requests_.forward());
  holds_request_ = bytes.size() >= read && decides && must_wait(type);
  if (bytes.size() < read || holds_request_) return false;
  const bool has_ids = fault_ != nullptr && fault_->order.identifies_transactions();
  auto request =
      tracker_.describe(bytes.substr(0, read), has_ids ? &fault_->order.generated : nullptr);
  if (request.statements) is_extended_ = !request.ends_cycle();
  auto decision = decides ? decide(request) : Decision{};
  holds_request_ = decision.action == Action::hold || decision.hits_connection;
  if (holds_request_) return false;
  if (decision.action == Action::pass)
    pass(std::move(request), requests_.forward(read), decision, decides && read == size);
  else if (decision.hit)
    replace(request, std::move(*decision.hit));
  requests_.consume(read, size - read, decision.action != Action::pass);
  return true;
}

/// Nothing follows a request that may commit until that is answered, so a hit concerns one commit.
/// What the server needs for its answer passes: a password, the rows of COPY, Flush, and a Sync.
bool Interceptor::must_wait(char type) const {
  if (hit_.stage == Hit::Stage::ending) return true;
  if (is_one_of(type, "pdcfH") || tracker_.state() == SessionState::copying) return false;
  // The error of a hit must not land inside a long notice.
  if (!tracker_.awaits_reply()) return replies_.is_inside_message();
  return tracker_.awaits_commit() && (type != 'S' || tracker_.awaits_ready());
}

Decision Interceptor::decide(const Request& request) {
  // After an error in the extended protocol, a server would ignore all requests until Sync.
  if (is_hit()) return {is_one_of(request.type, "SX") ? Action::pass : Action::replace};
  if (request.type != 'S' && !request.statements) return {};
  // CockroachDB restarts an aborted transaction whose client sets the retry savepoint again.
  // After a hit, PostgreSQL is made to do the same.
  const auto& savepoint = request.next().savepoint;
  if (has_aborted_block_ && request.next().sets_retry_savepoint &&
      std::ranges::any_of(open_.set_up,
                          [&](const auto& sql) { return lower(sql).contains(lower(savepoint)); })) {
    has_aborted_block_ = false;
    inject("ROLLBACK TO SAVEPOINT \"" + savepoint + '"');
    if (tracker_.awaits_reply()) return {Action::hold};
  }
  if (request.type == 'P') return {};
  // After an error the server would skip a BEGIN or a COMMIT, so the injected block would stay.
  if (is_connection_hit() ||
      (has_injected_block_ && !request.next().is_ordinary() && tracker_.awaits_reply()))
    return {Action::hold};
  // The results before a Query decide whether it needs a block for the count of its rows.
  if (counts_rows() && is_one_of(request.type, "QF") && tracker_.awaits_reply())
    return {Action::hold};
  if (!is_armed()) return {};
  auto decision = decide_by_policy(
      {*fault_, tracker_, open_, prepared_, tracker_.is_in_block() && !has_injected_block_},
      request);
  if (decision.hits_connection) {
    fault_->note_hit({tracker_.application()});
    connection_hit_by_ = fault_->id;
    if (decision.action == Action::replace) drain_ = std::max(drain_, Drain::after_transaction);
  }
  return decision;
}

void Interceptor::pass(Request request, std::string_view message, const Decision& decision,
                       bool may_ask) {
  std::vector<std::string> parts;
  if (request.can_be_split && decision.statements < request.statements->size()) {
    const auto first = std::span{*request.statements}.first(decision.statements);
    parts = parts_of(message.substr(kHeaderBytes), *request.statements, first.size(),
                     tracker_.is_in_block());
    message = parts.front();
    rest_of_query_.insert(rest_of_query_.begin(), parts.begin() + 1, parts.end());
    request.statements = std::make_shared<const std::vector<Statement>>(first.begin(), first.end());
  }
  // With standard_conforming_strings off, \' ends no string, and a question could land inside one.
  const bool asks =
      may_ask && counts_rows() &&
      !(request.type == 'Q' && request.statements->size() > 1 && message.contains("\\'")) &&
      counter_.choose(request, tracker_, tracker_.is_in_block() && !has_injected_block_,
                      fault_->order.identifies_transactions());
  // A single statement reaches the server as it is, with a question before and after it.
  const bool surrounds = asks && request.statements->size() == 1;
  const bool hides_ready = request.hides_ready = surrounds && request.ends_cycle();
  if (decision.needs_block || (hides_ready && !tracker_.is_in_block())) {
    inject("BEGIN");
    has_injected_block_ = true;
    if (request.next().is_procedure()) reservation_ = fault_->reserve_hit();
  } else if (request.type == 'E' && !request.next().is_ordinary() && !request.next().shows_commit &&
             tracker_.state() != SessionState::skipping) {
    has_injected_block_ = false;  // The client takes the block over, or ends it.
  }
  if (surrounds) inject(kRowCount);
  emit(out_.to_server, asks && !surrounds ? with_questions(message, request) : message);
  tracker_.note_sent(std::move(request));
  if (surrounds) inject(kRowCount, hides_ready);
}

/// Rolls a transaction back in place of a Sync, a commit, a statement or a lone schema change.
void Interceptor::replace(const Request& request, OpenTransaction hit) {
  const Statement& statement = request.next();
  const bool is_in_block = tracker_.is_in_block();
  const bool is_in_clients_block = is_in_block && !has_injected_block_;
  open_ = std::move(hit);
  if (statement.role == Statement::Role::commits_prepared) prepared_ = {};
  has_injected_block_ = false;
  // After RELEASE SAVEPOINT or COMMIT AND CHAIN, the client still has a block to end.
  begin_hit(false,
            statement.is_commit() ? statement.leaves_in_block(is_in_clients_block) : is_in_block);
  const bool has_run = request.type == 'S' || statement.is_commit() || is_in_block;
  // A block that begins before the Sync takes in the statements that have run.
  if (request.type == 'S') {
    close_suspended_portal();
    inject("BEGIN");
  }
  end_on_server(has_run ? "ROLLBACK" : "", request.ends_cycle());
}

/// Runs a statement in the protocol that the client uses. The client's unnamed statement stays, and
/// no other is left behind. With `ends_cycle`, the client gets the ReadyForQuery that follows.
void Interceptor::inject(std::string_view sql, bool ends_cycle) {
  if (!is_extended_) return inject('Q', text(sql), !ends_cycle);
  const auto name = text("faultline");
  inject('C', 'S' + name);
  inject('P', name + text(sql) + std::string(2, '\0'));
  inject('B', name + name + std::string(6, '\0'));
  inject('E', name + number(0));
  inject('C', 'P' + name);
  inject('C', 'S' + name);
  if (ends_cycle) inject('S', {});
}

void Interceptor::inject(char type, const std::string& body, bool hides_ready) {
  const auto bytes = message(type, body);
  auto request = tracker_.describe(bytes, nullptr);
  request.is_injected = true;
  request.hides_ready = hides_ready;
  out_.to_server += bytes;
  tracker_.note_sent(std::move(request));
}

/// Deals with the next reply, or returns false if that is incomplete.
bool Interceptor::read_reply() {
  const auto bytes = replies_.unread();
  const char type = bytes.front();
  if (tracker_.is_negotiating()) {
    tracker_.read_negotiation(type);
    if (tracker_.state() > SessionState::starting) return true;
    emit(out_.to_client, replies_.forward(1));
    replies_.consume(1);
    return true;
  }
  const auto size = size_of(bytes);
  if (pass_unread(replies_, out_.to_client)) return true;
  // A parameter, notice, notification or CloseComplete may lie between a tag and ReadyForQuery.
  const bool follows_tag =
      !held_tag_.empty() && is_one_of(type, "SNA3") && held_notices_.size() + size <= kOtherReadMax;
  const bool is_read = tracker_.needs_body(type) && (size <= kOtherReadMax || type == 'E');
  const auto read = follows_tag || is_read ? std::min(size, kOtherReadMax) : kHeaderBytes;
  if (bytes.size() < read) return false;
  const auto report = tracker_.read_reply(bytes.substr(0, read));
  if (!tracker_.is_following()) return true;
  const bool has_begun = replies_.is_inside_message();
  const auto stage =
      report.is_last && !has_begun ? CommitStage::reply_pending : CommitStage::too_late;
  // A deferred trigger may raise a notice in the COMMIT of an injected block.
  const bool is_for_client =
      report.request == nullptr || (type == 'N' && report.statement->is_commit() && !is_hit());
  const bool passes =
      (type == 'Z' ? handle_ready(report, stage) : is_for_client || handle_result(report, stage)) ||
      has_begun;
  const auto message = replies_.forward(read);
  replies_.consume(read, size - read, !passes);
  if (!passes) return true;
  if (!follows_tag) release_tag();
  // The last tag of an implicit transaction waits for ReadyForQuery, as a hit would replace it.
  const bool is_held =
      type == 'C' && message.size() == size &&
      (uncounted_ || (is_armed() && fault_->may_hit(open_))) &&
      (tracker_.awaits_ready() || (holds_request_ && requests_.unread().starts_with('S')));
  if (!report.error.empty() && !report.request->questions.empty() && message.size() == size)
    out_.to_client += with_clients_position(report.error, *report.request);
  else
    emit(is_held ? held_tag_ : follows_tag ? held_notices_ : out_.to_client, message);
  return true;
}

/// Acts on a reply other than ReadyForQuery, and returns whether the client gets it.
bool Interceptor::handle_result(const Report& report, CommitStage stage) {
  using enum Report::End;
  const Statement& statement = *report.statement;
  if (!report.answer.empty()) add_uncounted(counter_.has_changed(report.answer));
  if (report.result != Report::Result::none && !report.is_ours) {
    reservation_.reset();
    if (observer_) observer_(report);
    if (keeps_log()) fault_->note_names(statement);
  }
  if (report.result >= Report::Result::failed) return handle_error(report);
  if (report.result == Report::Result::succeeded && !report.is_ours) {
    if (statement.role == Statement::Role::commits_prepared) {
      open_ = std::exchange(prepared_, {});
      account_ = std::exchange(prepared_account_, {});
    }
    if (statement.count == Statement::Count::asked) {
      uncounted_ = {statement, report.request->bound, report.has_written, report.yield};
    } else {
      if (keeps_log() && report.end != prepared)
        account_.add(statement, report.has_written, open_.seen.has_room_for(statement));
      open_.add(statement, report.request->bound, fault_, report.has_written, report.yield);
    }
    has_aborted_block_ = false;
  }
  if (report.end == prepared) {
    // Another session may commit the earlier one, or nobody.
    if (keeps_log())
      fault_->note_writes(prepared_, prepared_account_.close(WriteGroup::not_understood));
    prepared_ = std::exchange(open_, {});
    prepared_account_ = std::exchange(account_, {});
  }
  // CockroachDB commits at the release of its retry savepoint, so its clients ignore the COMMIT
  // that follows. On PostgreSQL, a release that is hit therefore commits too.
  if ((report.end == committed || report.end == released) && !(report.is_ours && is_hit())) {
    open_.seen.is_released |= report.end == released;
    if (!report.is_ours) release_tag();
    const bool keeps_block =
        statement.is_commit() && statement.leaves_in_block(open_.seen.is_block);
    if (offer_commit(stage, keeps_block) && keeps_block)
      end_on_server("COMMIT", tracker_.awaits_reply());
  }
  if (report.end == committed || report.end == rolled_back)
    end_transaction(report.end == committed);
  return !report.is_ours && !is_hit();
}

void Interceptor::add_uncounted(std::optional<bool> has_changed_rows) {
  if (!uncounted_) return;
  auto [statement, bound, has_written, yield] = *std::exchange(uncounted_, {});
  has_written |= has_changed_rows == true;
  if (!has_written && has_changed_rows.has_value())
    statement = without_write(std::move(statement));
  else if (keeps_log())
    account_.add(statement, has_written, open_.seen.has_room_for(statement));
  open_.add(statement, bound, fault_, has_written, yield);
}

bool Interceptor::handle_error(const Report& report) {
  const auto code = error_field(report.error, 'C');
  rest_of_query_.clear();
  add_uncounted();
  // The client has got the error that has aborted the block, and expects no other.
  if (code == "25P02" && report.request->type == 'Q' &&
      (report.request->is_injected || report.request->hides_ready))
    return false;
  // If the commit of a Query fails, a server sends the error in place of the last tag.
  if (report.is_ours && report.request->type == 'Q') held_tag_.clear();
  // The statement cannot run in the injected block, as a procedure that commits cannot.
  const bool is_opaque =
      report.statement->is_procedure() || report.statement->label.starts_with("EXECUTE");
  if (has_injected_block_ && report.statement->count != Statement::Count::asked &&
      (code == "25001" || code == "2D000" || (code == "0A000" && is_opaque))) {
    open_ = open_.with({report.statement, 1}, report.request->bound, fault_, true);
    offer_commit(CommitStage::preventable);
  } else if (report.result == Report::Result::failed && !report.is_ours) {
    open_.record(without_write(*report.statement), report.request->bound, fault_);
  }
  // The savepoint has gone with the injected rollback. CockroachDB repeats error 40001 then.
  const bool repeats_hit = has_aborted_block_ && code == "3B001" && !replies_.is_inside_message();
  if (repeats_hit) out_.to_client += hit_.error;
  return !is_hit() && !repeats_hit;
}

/// Ends a cycle of requests, and returns whether it is over for the client too.
bool Interceptor::handle_ready(const Report& report, CommitStage stage) {
  if (hit_.stage == Hit::Stage::ending ||
      (report.request != nullptr && report.request->hides_ready))
    return false;
  reservation_.reset();
  if (std::exchange(has_injected_block_, false) && tracker_.is_in_block()) {
    const bool commits = !tracker_.has_failed() && !offer_commit(CommitStage::preventable);
    end_on_server(commits ? "COMMIT" : "ROLLBACK", true);
    return false;
  }
  if (report.end == Report::End::committed) offer_commit(stage);
  if (report.end != Report::End::none) end_transaction(report.end == Report::End::committed);
  open_.seen.is_block = tracker_.is_in_block();
  if (hit_.stage == Hit::Stage::reported) hit_.stage = Hit::Stage::over;
  if (rest_of_query_.empty()) return !has_ended();
  requests_.put_back(rest_of_query_.front());
  rest_of_query_.pop_front();
  holds_request_ = true;
  return false;
}

void Interceptor::release_tag() {
  if (!held_tag_.empty()) out_.to_client += std::exchange(held_tag_, {});
  if (!held_notices_.empty()) out_.to_client += std::exchange(held_notices_, {});
}

bool Interceptor::offer_commit(CommitStage stage, bool keeps_block) {
  using enum CommitStage;
  // A fault that only loses the reply has its turn after the commit.
  if (stage == preventable && is_armed() && fault_->order.committed) return false;
  const bool is_replaced =
      is_armed() && !is_hit() &&
      fault_->offer_commit(open_, stage == (fault_->order.committed ? reply_pending : preventable));
  open_.was_offered = true;
  if (is_replaced) begin_hit(stage != preventable, keeps_block);
  return is_replaced;
}

void Interceptor::end_transaction(bool is_committed) {
  const auto writes =
      account_.close(is_committed ? WriteGroup::committed : WriteGroup::rolled_back);
  if (keeps_log()) fault_->note_writes(open_, writes);
  if (keeps_log()) fault_->note_end(open_, is_committed);
  open_ = {};
  has_aborted_block_ = false;
}

/// Error 40001, and any error that leaves a block, comes later from continue_hit().
void Interceptor::begin_hit(bool is_committed, bool keeps_block) {
  if (std::exchange(last_hit_by_, fault_->id) != fault_->id)
    fault_->note_hit({tracker_.application()});
  hit_ = {Hit::Stage::chosen, fault_->error_message(), open_.set_up, keeps_block};
  open_.seen.was_hit = true;
  end_transaction(is_committed);
  held_tag_.clear();
  release_tag();
  rest_of_query_.clear();
  if (fault_->order.effect != ClientFault::Effect::retry && !keeps_block) report_hit();
}

/// While a portal is suspended, CockroachDB takes no statement but the client's own COMMIT.
void Interceptor::close_suspended_portal() {
  if (const auto& portal = tracker_.suspended_portal()) inject('C', 'P' + text(*portal));
}

/// Ends the transaction with `sql`, which is empty if the server has none. With `ends_cycle`, the
/// client waits for ReadyForQuery, which has to follow its error.
void Interceptor::end_on_server(std::string_view sql, bool ends_cycle) {
  const bool has_error_waiting = hit_.stage == Hit::Stage::chosen;
  if (!sql.empty()) {
    close_suspended_portal();
    inject(sql, ends_cycle && !has_error_waiting);
  } else if (ends_cycle && !has_error_waiting) {
    inject('S', {});
  }
  if (!has_error_waiting) return;
  hit_.stage = Hit::Stage::ending;
  hit_.ends_cycle = ends_cycle;
  if (!tracker_.is_flushed()) inject('H', {});
}

/// Sends an error that has waited, once no reply is on its way and the concurrent writer has run.
void Interceptor::continue_hit() {
  if (has_ended() || tracker_.awaits_reply() || replies_.is_inside_message()) return;
  if (drain_ == Drain::after_statement ||
      (drain_ == Drain::after_transaction && (is_connection_hit() || !tracker_.is_in_block()))) {
    release_tag();
    hit_.error = error("ERROR", "57P01", "server is shutting down");
    report_hit();
    hit_.stage = Hit::Stage::closed;
  }
  if (hit_.stage != Hit::Stage::ending) return;
  if (fault_ != nullptr && fault_->id == last_hit_by_ && fault_->order.awaits_writer) {
    if (hit_.rollback == 0) hit_.rollback = fault_->note_rollback();
    if (!fault_->has_released(hit_.rollback)) return;
  }
  report_hit();
  if (has_ended()) return;
  if (!hit_.keeps_block) return end_on_server("", hit_.ends_cycle);
  // The new block has the savepoint cockroach_restart, and no snapshot yet. A syntax error aborts
  // it without taking one.
  const auto first = read_statements(hit_.set_up.empty() ? "" : hit_.set_up.front(), 0);
  if (first.empty() || first.front().role != Statement::Role::begins) inject("BEGIN");
  for (const auto& statement : hit_.set_up) inject(statement);
  inject("Faultline has aborted this transaction", hit_.ends_cycle);
  open_.set_up = hit_.set_up;
  has_aborted_block_ = true;
}

void Interceptor::report_hit() {
  hit_.stage = hit_.error.empty() ? Hit::Stage::closed : Hit::Stage::reported;
  out_.to_client += hit_.error;
}

}  // namespace faultline::pg
