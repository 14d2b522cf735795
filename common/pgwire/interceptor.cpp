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

/// Returns whether an error says that a statement cannot run in a transaction block, as a procedure
/// that commits cannot. CockroachDB calls some of those "not supported".
bool refuses_block(const Statement& statement, std::string_view code) {
  if (statement.count == Statement::Count::asked) return false;
  if (code == "25001" || code == "2D000") return true;
  return code == "0A000" && (statement.is_procedure() || statement.label.starts_with("EXECUTE"));
}

}  // namespace

Interceptor::Output Interceptor::from_client(std::string_view bytes, ClientFault* fault) {
  call_.fault = fault;
  read_requests(has_ended() ? "" : bytes);
  return std::exchange(call_.out, {});
}

Interceptor::Output Interceptor::from_server(std::string_view bytes, ClientFault* fault) {
  call_.fault = fault;
  const bool passes_all = is_passive(fault);
  // The output grows message by message.
  if (!call_.is_forwarded) call_.out.to_client.reserve(bytes.size());
  replies_.add(has_ended() ? "" : bytes);
  while (!replies_.unread().empty() && !has_ended() && read_reply()) {
    if (holds_request() && !replies_.has_tail()) read_requests({});
    continue_hit();
  }
  if (passes_all) emit(call_.out.to_client, replies_.forward());
  replies_.keep_unread();
  return std::exchange(call_.out, {});
}

bool Interceptor::is_passive(const ClientFault* fault) const {
  if (fault != nullptr && (fault->is_armed() || fault->counts_all_writes())) return false;
  if (is_intervening() || drain_ != Drain::none) return false;
  return !tag_.is_held() && !requests_.withholds_bytes() && !replies_.withholds_bytes();
}

void Interceptor::follow(std::string_view bytes, bool is_from_client, ClientFault* fault) {
  call_.is_forwarded = true;
  (void)(is_from_client ? from_client(bytes, fault) : from_server(bytes, fault));
  call_.is_forwarded = false;
}

std::string Interceptor::server_closed(ClientFault* fault) {
  call_.fault = fault;
  if (std::exchange(sight_, Sight::ended) == Sight::ended) return {};
  for (const Request& request : tracker_.pending()) {
    const Statement* const next = request.next_of_client();
    if (is_one_of(request.type, "QEF") && next != nullptr) ledger_.add_unanswered(*next, fault);
  }
  close_accounts(fault);
  end_transaction(false);
  release_tag();
  auto held = std::exchange(call_.out, {}).to_client;
  if (has_ended()) return {};
  return held.append(replies_.forward());
}

void Interceptor::close_accounts(ClientFault* fault) {
  if (tracker_.state() == SessionState::unreadable) ledger_.add_unanswered(Request{}.next(), fault);
  const bool may_commit = tracker_.awaits_commit();
  ledger_.close_accounts(may_commit ? WriteGroup::not_understood : WriteGroup::rolled_back, fault);
}

Interceptor::Output Interceptor::drain(bool is_overdue, ClientFault* fault) {
  call_.fault = fault;
  drain_ = std::max(drain_, is_overdue ? Drain::after_statement : Drain::after_transaction);
  continue_hit();
  return std::exchange(call_.out, {});
}

/// Returns whether the session differs from what the client has asked for.
bool Interceptor::is_intervening() const {
  if (is_hit() || is_connection_hit()) return true;
  return block_ != Block::as_asked || query_.has_rest() || tracker_.awaits_injected();
}

void Interceptor::leave(Block block) {
  if (block_ == block) block_ = Block::as_asked;
}

void Interceptor::emit(std::string& out, std::string_view bytes) const {
  if (!call_.is_forwarded) out += bytes;
}

/// Passes the next bytes if the tracker does not read them, and returns whether it did.
bool Interceptor::pass_unread(MessageStream& stream, std::string& out) {
  if (tracker_.is_following() && !stream.has_tail()) {
    if (size_of(stream.unread()) >= kHeaderBytes) return false;
    tracker_.note_malformed();
  }
  if (!tracker_.is_following() && sight_ == Sight::following) lose_sight();
  if (!has_ended()) emit(out, stream.skip());
  return true;
}

/// An intervention cannot end without the tracker, so the connection closes and the server rolls
/// back.
void Interceptor::lose_sight() {
  sight_ = Sight::lost;
  if (tracker_.state() == SessionState::unreadable && is_armed()) call_.fault->note_unread();
  if (is_intervening()) hit_.stage = Hit::Stage::closed;
  release_tag();
}

void Interceptor::read_requests(std::string_view bytes) {
  continue_hit();
  intake_ = Intake::open;
  if (call_.fault == nullptr || call_.fault->id != connection_hit_by_) connection_hit_by_.reset();
  requests_.add(bytes);
  while (!requests_.unread().empty() && !has_ended() && read_request()) continue_hit();
  if (holds_request() && !tracker_.is_flushed()) inject('H', {});
  requests_.keep_unread();
  continue_hit();
}

/// Passes the client's first message, or returns false if that is incomplete.
bool Interceptor::read_startup() {
  const auto bytes = requests_.unread();
  const auto size = tracker_.read_startup(bytes);
  emit(call_.out.to_server, requests_.forward(size > 0 ? size : bytes.size()));
  requests_.consume(size);
  if (call_.fault != nullptr && tracker_.is_following())
    call_.fault->note_login(tracker_.application());
  return size > 0 || tracker_.state() != SessionState::starting;
}

/// Deals with the next request, or returns false if that is incomplete or has to wait.
bool Interceptor::read_request() {
  if (tracker_.state() == SessionState::starting) return read_startup();
  if (pass_unread(requests_, call_.out.to_server)) return true;
  const auto bytes = requests_.unread();
  const auto size = size_of(bytes);
  const bool is_watched = is_armed() || counts_rows() || is_intervening();
  const bool decides = is_watched && !requests_.is_inside_message();
  const auto read = bytes_to_read(bytes, decides);
  if (bytes.size() < read) {
    if (!decides) emit(call_.out.to_server, requests_.forward());
    return false;
  }
  if (decides && must_wait(bytes.front())) return hold_request();
  auto request = describe(bytes.substr(0, read));
  if (request.statements) protocol_ = request.ends_cycle() ? Protocol::simple : Protocol::extended;
  auto decision = decides ? decide(request) : Decision{};
  if (decision.action == Action::hold || decision.hits_connection) return hold_request();
  if (decision.action == Action::pass)
    pass(std::move(request), requests_.forward(read), decision, decides && read == size);
  else if (decision.hit)
    replace(request, std::move(*decision.hit));
  requests_.consume(read, size - read, decision.action != Action::pass);
  return true;
}

/// Returns how much of a request is read. The rest of it passes unread.
std::size_t Interceptor::bytes_to_read(std::string_view request, bool decides) const {
  const auto size = size_of(request);
  if (!is_one_of(request.front(), "QP")) return std::min(size, kOtherReadMax);
  if (decides && tracker_.keeps_text() && size <= kScriptMax) return size;
  return std::min(size, kSqlReadMax);
}

/// Returns false, as read_request() does for a request that has to wait.
bool Interceptor::hold_request() {
  intake_ = Intake::held;
  return false;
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

Request Interceptor::describe(std::string_view message) const {
  const ClientFault* const fault = call_.fault;
  const bool has_ids = fault != nullptr && fault->order.identifies_transactions();
  auto request = tracker_.describe(message, has_ids ? &fault->order.generated : nullptr);
  if (counts_rows()) counter_.review(request);
  return request;
}

Decision Interceptor::decide(const Request& request) {
  // After an error in the extended protocol, a server would ignore all requests until Sync.
  if (is_hit()) return {.action = is_one_of(request.type, "SX") ? Action::pass : Action::replace};
  if (request.type != 'S' && !request.statements) return {};
  if (restarts_aborted_block(request.next())) {
    leave(Block::aborted);
    inject("ROLLBACK TO SAVEPOINT \"" + request.next().savepoint + '"');
    if (tracker_.awaits_reply()) return {.action = Action::hold};
  }
  if (request.type == 'P') return {};
  if (is_connection_hit()) return {.action = Action::hold};
  if (tracker_.awaits_reply() && needs_earlier_results(request)) return {.action = Action::hold};
  if (!is_armed()) return {};
  const SessionView session{.fault = *call_.fault,
                            .tracker = tracker_,
                            .open = ledger_.open(),
                            .prepared = ledger_.prepared(),
                            .is_in_clients_block = is_in_clients_block()};
  auto decision = decide_by_policy(session, request);
  if (!decision.hits_connection) return decision;
  call_.fault->note_hit({.application = tracker_.application()});
  connection_hit_by_ = call_.fault->id;
  if (decision.action == Action::replace) drain_ = std::max(drain_, Drain::after_transaction);
  return decision;
}

/// CockroachDB restarts an aborted transaction whose client sets the retry savepoint again. After a
/// hit, PostgreSQL is made to do the same.
bool Interceptor::restarts_aborted_block(const Statement& statement) {
  if (block_ != Block::aborted || !statement.sets_retry_savepoint) return false;
  return std::ranges::any_of(ledger_.open().set_up, [&](const std::string& sql) {
    return lower(sql).contains(lower(statement.savepoint));
  });
}

bool Interceptor::needs_earlier_results(const Request& request) const {
  // After an error the server would skip a BEGIN or a COMMIT, so the injected block would stay.
  if (block_ == Block::injected && !request.next().is_ordinary()) return true;
  // How a Query gets its questions depends on whether the session is in a block.
  return counts_rows() && is_one_of(request.type, "QF");
}

void Interceptor::pass(Request request, std::string_view message, const Decision& decision,
                       bool may_ask) {
  std::string first_part;
  if (request.can_be_split && decision.statements < request.statements->size()) {
    first_part = query_.split(message, request, decision.statements, tracker_.is_in_block());
    message = first_part;
  }
  const auto asking = may_ask ? choose_questions(request, message) : Asking::none;
  const bool hides_ready = asking == Asking::around && request.ends_cycle();
  request.hides_ready = hides_ready;
  const bool needs_block = decision.needs_block || (hides_ready && !tracker_.is_in_block());
  if (needs_block)
    note_own_block(request);
  else
    hand_over_block(request);
  if (asking == Asking::inside) {
    call_.out.to_server += with_questions(message, counter_.question(), needs_block, request);
    return tracker_.note_sent(std::move(request));
  }
  if (needs_block) inject("BEGIN");
  if (asking == Asking::around) inject(counter_.question());
  emit(call_.out.to_server, message);
  tracker_.note_sent(std::move(request));
  if (asking == Asking::around) inject(counter_.question(), hides_ready);
}

Asking Interceptor::choose_questions(Request& request, std::string_view message) {
  if (!counts_rows()) return Asking::none;
  const auto asking = counter_.choose(request, message, tracker_, is_in_clients_block(),
                                      call_.fault->order.identifies_transactions());
  if (asking != Asking::none) call_.fault->note_question();
  return asking;
}

void Interceptor::note_own_block(const Request& request) {
  block_ = Block::injected;
  if (request.next().is_procedure()) reservation_ = call_.fault->reserve_hit();
}

/// Leaves an injected block to the client, if its request takes the block over or ends it.
void Interceptor::hand_over_block(const Request& request) {
  if (request.type != 'E' || tracker_.state() == SessionState::skipping) return;
  const Statement& statement = request.next();
  if (!statement.is_ordinary() && !statement.shows_commit) leave(Block::injected);
}

/// Rolls a transaction back in place of a Sync, a commit, a statement or a lone schema change.
void Interceptor::replace(const Request& request, OpenTransaction hit) {
  const Statement& statement = request.next();
  const bool is_in_block = tracker_.is_in_block();
  // After RELEASE SAVEPOINT or COMMIT AND CHAIN, the client still has a block to end.
  const bool keeps_block =
      statement.is_commit() ? statement.leaves_in_block(is_in_clients_block()) : is_in_block;
  ledger_.open() = std::move(hit);
  if (statement.role == Statement::Role::commits_prepared) ledger_.prepared() = {};
  leave(Block::injected);
  begin_hit(false, keeps_block);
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
  if (protocol_ == Protocol::simple) return inject('Q', text(sql), !ends_cycle);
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
  call_.out.to_server += bytes;
  tracker_.note_sent(std::move(request));
}

/// Deals with the next reply, or returns false if that is incomplete.
bool Interceptor::read_reply() {
  if (tracker_.is_negotiating()) {
    read_negotiation();
    return true;
  }
  if (pass_unread(replies_, call_.out.to_client)) return true;
  const auto bytes = replies_.unread();
  const char type = bytes.front();
  const auto size = size_of(bytes);
  // A parameter, notice, notification or CloseComplete may lie between a tag and ReadyForQuery.
  const bool follows_tag =
      tag_.is_held() && is_one_of(type, "SNA3") && tag_.bytes_behind() + size <= kOtherReadMax;
  const bool is_read = tracker_.needs_body(type) && (size <= kOtherReadMax || type == 'E');
  const auto read = follows_tag || is_read ? std::min(size, kOtherReadMax) : kHeaderBytes;
  if (bytes.size() < read) return false;
  const auto report = tracker_.read_reply(bytes.substr(0, read));
  if (!tracker_.is_following()) return true;
  const bool has_begun = replies_.is_inside_message();
  const bool passes = handle_reply(type, report) || has_begun;
  const auto message = replies_.forward(read);
  replies_.consume(read, size - read, !passes);
  if (!passes) return true;
  if (!follows_tag) release_tag();
  if (message.size() == size)
    deliver(message, report, follows_tag);
  else
    emit(call_.out.to_client, message);
  return true;
}

/// Passes the single byte with which the server answers a request for encryption.
void Interceptor::read_negotiation() {
  tracker_.read_negotiation(replies_.unread().front());
  if (tracker_.state() > SessionState::starting) return;
  emit(call_.out.to_client, replies_.forward(1));
  replies_.consume(1);
}

/// Acts on a reply, and returns whether the client gets it.
bool Interceptor::handle_reply(char type, const Report& report) {
  const bool can_be_replaced = report.is_last && !replies_.is_inside_message();
  const auto stage = can_be_replaced ? CommitStage::reply_pending : CommitStage::too_late;
  if (type == 'Z') return handle_ready(report, stage);
  if (report.request == nullptr) return true;
  // A deferred trigger may raise a notice at the commit, which comes with our last question in a
  // Query, or with the COMMIT of an injected block.
  const bool may_commit = report.statement->is_commit() || !report.request->is_injected;
  if (type == 'N' && may_commit && !is_hit()) return true;
  return handle_result(report, stage);
}

/// Gives the client a whole message, or holds it.
void Interceptor::deliver(std::string_view message, const Report& report, bool follows_tag) {
  // Without our statement, a Query would have raised that notice before its last tag.
  const bool overtakes_tag = report.is_ours && report.request->type == 'Q';
  if (follows_tag && !overtakes_tag)
    tag_.hold_behind(message);
  else if (message.front() == 'C' && must_hold_tag())
    tag_.hold(message);
  else if (!report.error.empty() && !report.request->additions.empty())
    call_.out.to_client += with_clients_position(report.error, *report.request);
  else
    emit(call_.out.to_client, message);
}

/// The last tag of an implicit transaction waits for ReadyForQuery, as a hit would replace it. It
/// must not wait if the client wants to see it before it ends the cycle.
bool Interceptor::must_hold_tag() {
  const bool may_be_hit = is_armed() && call_.fault->may_hit(ledger_.open());
  if (!may_be_hit && !ledger_.awaits_count()) return false;
  return tracker_.awaits_ready() || (holds_request() && requests_.unread().starts_with('S'));
}

/// Acts on a reply other than ReadyForQuery, and returns whether the client gets it.
bool Interceptor::handle_result(const Report& report, CommitStage stage) {
  using enum Report::End;
  ClientFault* const fault = call_.fault;
  if (!report.answer.empty()) ledger_.add_count(counter_.has_changed(report.answer), fault);
  if (report.result != Report::Result::none && !report.is_ours) {
    reservation_.reset();
    if (observer_) observer_(report);
    if (fault != nullptr && fault->order.keeps_log) fault->note_names(*report.statement);
  }
  if (report.result >= Report::Result::failed) return handle_error(report);
  if (report.result == Report::Result::succeeded && !report.is_ours) {
    ledger_.add(report, fault);
    leave(Block::aborted);
  }
  if (report.end == prepared) ledger_.prepare(fault);
  if (report.end == committed || report.end == released) handle_commit(report, stage);
  if (report.end == committed || report.end == rolled_back)
    end_transaction(report.end == committed);
  return !report.is_ours && !is_hit();
}

/// CockroachDB commits at the release of its retry savepoint, so its clients ignore the COMMIT that
/// follows. On PostgreSQL, a release that is hit therefore commits too.
void Interceptor::handle_commit(const Report& report, CommitStage stage) {
  if (report.is_ours && is_hit()) return;
  const Statement& statement = *report.statement;
  Transaction& seen = ledger_.open().seen;
  seen.is_released |= report.end == Report::End::released;
  if (!report.is_ours) release_tag();
  const bool keeps_block = statement.is_commit() && statement.leaves_in_block(seen.is_block);
  if (offer_commit(stage, keeps_block) && keeps_block)
    end_on_server("COMMIT", tracker_.awaits_reply());
}

/// Acts on an ErrorResponse, and returns whether the client gets it.
bool Interceptor::handle_error(const Report& report) {
  const Request& request = *report.request;
  const auto code = error_field(report.error, 'C');
  if (must_send_again(report)) {
    query_.send_again(request.without_additions);
    counter_.skip_next_query();
    return false;
  }
  if (call_.fault != nullptr && is_refusal_of_addition(report))
    call_.fault->note_refusal(error_field(report.error, 'M'));
  query_.drop_rest();
  ledger_.add_count({}, call_.fault);
  // The client has got the error that has aborted the block, and expects no other.
  if (code == "25P02" && request.type == 'Q' && (request.is_injected || request.hides_ready))
    return false;
  // If the commit of a Query fails, a server sends the error in place of the last tag.
  if (report.is_ours && request.type == 'Q') tag_.drop();
  OpenTransaction& open = ledger_.open();
  if (block_ == Block::injected && refuses_block(*report.statement, code)) {
    open = open.with({report.statement, 1}, request.bound, call_.fault, true);
    offer_commit(CommitStage::preventable);
  } else if (report.result == Report::Result::failed && !report.is_ours) {
    open.record(without_write(*report.statement), request.bound, call_.fault);
  }
  // The savepoint has gone with the injected rollback. CockroachDB repeats error 40001 then.
  if (block_ == Block::aborted && code == "3B001" && !replies_.is_inside_message()) {
    call_.out.to_client += hit_.error;
    return false;
  }
  return !is_hit();
}

/// A syntax error stops a Query before its first statement, and may quote our text. Outside a block
/// it leaves nothing behind, so the client's own text can go again and get its own error.
bool Interceptor::must_send_again(const Report& report) const {
  const Request& request = *report.request;
  if (request.additions.empty() || request.answered > 0 || !report.is_ours) return false;
  if (tracker_.is_in_block() || replies_.is_inside_message()) return false;
  return error_field(report.error, 'C') == "42601";
}

/// Returns whether an error is about something that we have added to the session.
bool Interceptor::is_refusal_of_addition(const Report& report) const {
  const auto code = error_field(report.error, 'C');
  // PgBouncer in statement mode reports a protocol violation once it sees an open block.
  if (code == "08P01") return block_ == Block::injected;
  if (!report.is_ours || report.statement->is_commit() || is_hit()) return false;
  // The role lacks a privilege, or the server a function or a feature.
  return code == "42501" || code == "42883" || code == "0A000";
}

/// Ends a cycle of requests, and returns whether it is over for the client too.
bool Interceptor::handle_ready(const Report& report, CommitStage stage) {
  if (hit_.stage == Hit::Stage::ending) return false;
  if (report.request != nullptr && report.request->hides_ready) return false;
  reservation_.reset();
  const bool must_end_block = block_ == Block::injected && tracker_.is_in_block();
  leave(Block::injected);
  if (must_end_block) {
    end_own_block();
    return false;
  }
  if (report.end == Report::End::committed) offer_commit(stage);
  if (report.end != Report::End::none) end_transaction(report.end == Report::End::committed);
  ledger_.open().seen.is_block = tracker_.is_in_block();
  if (hit_.stage == Hit::Stage::reported) hit_.stage = Hit::Stage::over;
  if (!query_.has_rest()) return !has_ended();
  requests_.put_back(query_.take_next());
  return hold_request();
}

void Interceptor::end_own_block() {
  const bool commits = !tracker_.has_failed() && !offer_commit(CommitStage::preventable);
  if (call_.fault != nullptr && !is_hit()) call_.fault->note_block_without_hit();
  end_on_server(commits ? "COMMIT" : "ROLLBACK", true);
}

bool Interceptor::offer_commit(CommitStage stage, bool keeps_block) {
  using enum CommitStage;
  OpenTransaction& open = ledger_.open();
  bool is_replaced = false;
  if (is_armed()) {
    const auto wanted = call_.fault->order.committed ? reply_pending : preventable;
    // A fault that only loses the reply has its turn after the commit.
    if (stage == preventable && wanted == reply_pending) return false;
    is_replaced = !is_hit() && call_.fault->offer_commit(open, stage == wanted);
  }
  open.was_offered = true;
  if (is_replaced) begin_hit(stage != preventable, keeps_block);
  return is_replaced;
}

void Interceptor::end_transaction(bool is_committed) {
  ledger_.end(is_committed, call_.fault);
  leave(Block::aborted);
}

/// Error 40001, and any error that leaves a block, comes later from continue_hit().
void Interceptor::begin_hit(bool is_committed, bool keeps_block) {
  ClientFault& fault = *call_.fault;
  if (hit_.fault != fault.id) fault.note_hit({.application = tracker_.application()});
  hit_ = {.stage = Hit::Stage::chosen,
          .fault = fault.id,
          .error = fault.error_message(),
          .set_up = ledger_.open().set_up,
          .keeps_block = keeps_block};
  ledger_.open().seen.was_hit = true;
  end_transaction(is_committed);
  tag_.drop();
  release_tag();
  query_.drop_rest();
  if (fault.order.effect != ClientFault::Effect::retry && !keeps_block) report_hit();
}

/// While a portal is suspended, CockroachDB takes no statement but the client's own COMMIT.
void Interceptor::close_suspended_portal() {
  if (const auto& portal = tracker_.suspended_portal()) inject('C', 'P' + text(*portal));
}

/// Ends the transaction with `sql`, which is empty if the server has none. With `ends_cycle`, the
/// client waits for ReadyForQuery, which has to follow its error.
void Interceptor::end_on_server(std::string_view sql, bool ends_cycle) {
  const bool has_error_waiting = hit_.stage == Hit::Stage::chosen;
  const bool ends_cycle_now = ends_cycle && !has_error_waiting;
  if (!sql.empty()) {
    close_suspended_portal();
    inject(sql, ends_cycle_now);
  } else if (ends_cycle_now) {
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
  if (is_drained()) {
    release_tag();
    call_.out.to_client += error("ERROR", "57P01", "server is shutting down");
    hit_.stage = Hit::Stage::closed;
  }
  if (hit_.stage != Hit::Stage::ending || await_writer()) return;
  report_hit();
  if (has_ended()) return;
  if (hit_.keeps_block)
    open_aborted_block();
  else
    end_on_server("", hit_.ends_cycle);
}

/// Returns whether a drain ends the session, which runs no statement now.
bool Interceptor::is_drained() const {
  if (drain_ == Drain::after_transaction) return is_connection_hit() || !tracker_.is_in_block();
  return drain_ == Drain::after_statement;
}

/// Tells a concurrent writer of the rollback, once. Returns whether the error must wait for it.
bool Interceptor::await_writer() {
  ClientFault* const fault = call_.fault;
  if (fault == nullptr || fault->id != hit_.fault || !fault->order.awaits_writer) return false;
  if (hit_.rollback == 0) hit_.rollback = fault->note_rollback();
  return !fault->has_released(hit_.rollback);
}

void Interceptor::report_hit() {
  hit_.stage = hit_.error.empty() ? Hit::Stage::closed : Hit::Stage::reported;
  call_.out.to_client += hit_.error;
}

/// The new block has the savepoint cockroach_restart, and no snapshot yet. A syntax error aborts it
/// without taking one.
void Interceptor::open_aborted_block() {
  const auto first = read_statements(hit_.set_up.empty() ? "" : hit_.set_up.front(), 0);
  if (first.empty() || first.front().role != Statement::Role::begins) inject("BEGIN");
  for (const auto& statement : hit_.set_up) inject(statement);
  inject("Faultline has aborted this transaction", hit_.ends_cycle);
  ledger_.open().set_up = hit_.set_up;
  block_ = Block::aborted;
}

}  // namespace faultline::pg
