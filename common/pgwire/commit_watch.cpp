#include "common/pgwire/commit_watch.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "common/base/text.hpp"
#include "common/pgwire/messages.hpp"

namespace faultline {

namespace {

using namespace std::string_view_literals;
using pg::kHeaderBytes;
using pg::kLengthBytes;
using pg::Statement;

constexpr std::size_t kSqlReadMax = 1U << 20U;
constexpr std::size_t kMatchedMax = 16U << 10U;
constexpr std::size_t kHeldMax = 4'096;
constexpr std::size_t kNamedMax = 10'000;

std::string_view take(std::string_view& bytes, std::size_t most) {
  const auto taken = bytes.substr(0, most);
  bytes.remove_prefix(taken.size());
  return taken;
}

/// Moves bytes to `begun` until it has at least `size`, and returns whether it has.
bool collect(std::string& begun, std::size_t size, std::string_view& bytes) {
  begun += take(bytes, size - std::min(size, begun.size()));
  return begun.size() >= size;
}

bool is_one_of(char type, std::string_view types) { return types.find(type) != types.npos; }

/// Returns whether a tag, such as "INSERT 0 3", counts written rows. UPSERT has the tag of INSERT.
bool counts_writes(std::string_view tag, bool copies_in) {
  const auto command = tag.substr(0, tag.find(' '));
  const bool writes = command == "INSERT" || command == "UPDATE" || command == "DELETE" ||
                      command == "MERGE" || (command == "COPY" && copies_in);
  return writes && !tag.ends_with(" 0");
}

/// Returns SQL that writes as a FunctionCall does. Drivers use that message for large objects.
const char* sql_like_call(std::string_view body) {
  constexpr std::array<std::size_t, 6> kWriting{715, 955, 957, 964, 1004, 3172};
  constexpr std::array<std::size_t, 7> kReading{952, 953, 954, 956, 958, 3170, 3171};
  const auto function = pg::number_at(body, 0);
  if (std::ranges::count(kWriting, function) > 0) return "CALL lowrite";
  return std::ranges::count(kReading, function) > 0 ? "SELECT" : "SELECT function()";
}

}  // namespace

const Statement& CommitWatch::Request::next() const {
  static const Statement kUnknown = [] {
    Statement unknown;
    unknown.writes = Statement::Writes::maybe;
    return unknown;
  }();
  const auto& all = work.statements;
  return all && answered < all->size() ? (*all)[answered] : kUnknown;
}

CommitWatch::CommitWatch(std::string application)
    : phase_(is_own_application(application) ? Phase::opaque : Phase::messages),
      application_(std::move(application)),
      text_bytes_(kMatchedMax) {}

// What happens to the client's messages.

CommitWatch::Output CommitWatch::from_client(std::string_view bytes, ClientFault* fault) {
  fault_ = fault;
  if (!has_ended()) inbox_ += bytes;
  pump();
  return std::exchange(out_, {});
}

void CommitWatch::pump() {
  go_on_with_hit();
  std::string_view bytes = inbox_;
  note(Event::requests_resumed);
  if (fault_ == nullptr || fault_->id != struck_by_) struck_by_ = 0;
  while (!bytes.empty() && !has_ended()) {
    if (phase_ == Phase::opaque) {
      out_.to_server += take(bytes, bytes.size()).substr(std::exchange(sent_ahead_, 0));
    } else if (request_tail_.bytes > 0) {
      const auto part = take(bytes, request_tail_.bytes);
      request_tail_.bytes -= part.size();
      if (request_tail_.fate == Fate::passes) out_.to_server += part;
    } else if (!(phase_ == Phase::startup ? read_startup(bytes) : read_request(bytes))) {
      break;
    }
  }
  inbox_.erase(0, inbox_.size() - bytes.size());
  if (inbox_.empty() && inbox_.capacity() > kMatchedMax) inbox_.shrink_to_fit();
  // A schema change that is hit has no rollback to wait for, so what follows it can go on at once.
  const bool was_ending = state_.hit == State::Hit::ending;
  go_on_with_hit();
  if (was_ending && state_.hit != State::Hit::ending) pump();
}

bool CommitWatch::read_startup(std::string_view& bytes) {
  const bool has_header = bytes.size() >= pg::kStartupHeaderBytes;
  const auto length = has_header ? pg::number_at(bytes, 0) : pg::kStartupHeaderBytes;
  const auto code = has_header ? pg::number_at(bytes, kLengthBytes) : pg::kVersion3;
  const bool asks_to_encrypt = code == pg::kSslRequest || code == pg::kGssRequest;
  if ((!asks_to_encrypt && code >> 16U != 3) || length > pg::kStartupMax ||
      length < pg::kStartupHeaderBytes) {
    constexpr char kTlsHandshake = 0x16;
    if (fault_ != nullptr && bytes.front() == kTlsHandshake) fault_->note_unread();
    phase_ = Phase::opaque;
    return true;
  }
  const auto message = bytes.substr(0, length);
  out_.to_server += message.substr(std::exchange(sent_ahead_, message.size()));
  if (message.size() < length) return false;
  bytes.remove_prefix(std::exchange(sent_ahead_, 0));
  if (asks_to_encrypt) {
    refusals_due_ = std::min(refusals_due_ + 1, 2);
    return true;
  }
  application_ = pg::parameters_of(message)["application_name"];
  phase_ = is_own_application(application_) ? Phase::opaque : Phase::messages;
  if (fault_ != nullptr && is_users()) fault_->note_login(application_);
  send({'S'}, {});  // A login ends with ReadyForQuery too.
  return true;
}

/// Deals with the next message, or returns false if that is not whole or has to wait.
bool CommitWatch::read_request(std::string_view& bytes) {
  const char type = bytes.front();
  const auto size = bytes.size() < kHeaderBytes ? kHeaderBytes : 1 + pg::number_at(bytes, 1);
  if (size < kHeaderBytes) {
    phase_ = Phase::opaque;
    return true;
  }
  const bool steers = sent_ahead_ == 0 && ((fault_ != nullptr && fault_->is_armed()) || is_hit() ||
                                           is_wrapped() || !rest_of_query_.empty() || is_struck() ||
                                           transaction_.stage == Open::Stage::aborted);
  const auto read = std::min(size, is_one_of(type, "QP") ? kSqlReadMax : kHeldMax);
  if (bytes.size() < read) {
    if (!steers) out_.to_server += bytes.substr(std::exchange(sent_ahead_, bytes.size()));
    return false;
  }
  if (steers && must_wait(type)) return hold();
  const auto message = bytes.substr(0, read);
  auto body = message.substr(kHeaderBytes);
  Request request{type, work_of(type, body)};
  if (type == 'E') request.portal = pg::take_text(body);
  // After an error in the extended protocol, a server would ignore all until Sync.
  Fate fate = steers && is_hit() && !is_one_of(type, "SX") ? Fate::is_dropped : Fate::passes;
  if (request.work.statements)
    note(request.ends_cycle() ? Event::simple_request_read : Event::extended_request_read);
  std::string first_part;
  if (steers && !is_hit()) fate = steer(request, read == size ? message : "", first_part);
  if (fate == Fate::waits) return hold();
  if (fate == Fate::passes)
    send(std::move(request), first_part.empty() ? message.substr(sent_ahead_) : first_part);
  bytes.remove_prefix(read);
  sent_ahead_ = 0;
  request_tail_ = {size - read, fate};
  return true;
}

/// Nothing follows a request that may commit until that is answered, so a hit concerns one commit.
/// What the server needs for its answer passes: a password, the rows of COPY, Flush, and a Sync.
bool CommitWatch::must_wait(char type) const {
  if (state_.hit == State::Hit::ending) return true;
  if (commits_pending_ == 0 || is_one_of(type, "pdcfH") ||
      state_.server == State::Server::takes_rows)
    return false;
  return type != 'S' || pending_.back().ends_cycle();
}

void CommitWatch::flush() {
  if (state_.replies == State::Replies::buffered) send({'H'}, pg::message('H'));
}

bool CommitWatch::hold() {
  flush();
  note(Event::request_held);
  return false;
}

/// Returns the statements that a message prepares, binds or runs, and keeps the named ones.
CommitWatch::Work CommitWatch::work_of(char type, std::string_view body) {
  const auto read = [&](std::string_view sql) {
    return Work{std::make_shared<const std::vector<Statement>>(pg::read_statements(
        sql, text_bytes_, serves_sweep() ? &fault_->order.generated : nullptr))};
  };
  const auto find = [](const Named& all, std::string_view name) {
    const auto found = all.find(name);
    return found == all.end() ? Work{} : found->second;
  };
  if (type == 'F') return read(sql_like_call(body));
  const auto first = pg::take_text(body);
  if (type == 'Q') return read(first);
  if (type == 'E') return find(portals_, first);
  for (Named* const all : {&prepared_, &portals_}) {
    if (all->size() > kNamedMax) all->clear();
  }
  if (type == 'B') {
    const auto statements = find(prepared_, pg::take_text(body)).statements;
    return portals_[std::string{first}] = {statements, pg::hashed(0, body)};
  }
  if (type == 'P') return prepared_[std::string{first}] = read(pg::take_text(body));
  if (type == 'C' && !first.empty())
    (first.front() == 'S' ? prepared_ : portals_).erase(std::string{first.substr(1)});
  return {};
}

void CommitWatch::send(Request request, std::string_view bytes) {
  out_.to_server += bytes;
  const char type = request.type;
  note(is_one_of(type, "QSFHpcf") ? Event::flush_sent : Event::buffered_request_sent);
  if (is_one_of(type, "cf")) note(Event::rows_ended);
  if (type == 'S') note(Event::sync_sent);
  if (state_.server == State::Server::takes_rows || state_.server == State::Server::skips ||
      !is_one_of(type, "QSFPBDEC"))
    return;
  if (is_one_of(type, "QE")) note(Event::statement_sent);
  if (const Statement& one = request.next(); type == 'E' && one.role != Statement::Role::other)
    note(one.leaves_in_block(is_in_block()) ? Event::block_opened : Event::block_closed);
  if (request.may_commit()) commits_pending_ += 1;
  pending_.push_back(std::move(request));
}

/// Runs a statement of our own, in the protocol that the client uses. Its unnamed statement stays,
/// and no other is left behind. With `ends_cycle`, the client gets the ReadyForQuery that follows.
void CommitWatch::send_own(std::string_view sql, bool ends_cycle) {
  if (state_.protocol == State::Protocol::simple)
    return send({.type = 'Q', .is_ours = true, .hides_ready = !ends_cycle},
                pg::message('Q', pg::text(sql)));
  const auto name = pg::text("faultline");
  send_own('C', 'S' + name);
  send_own('P', name + pg::text(sql) + std::string(2, '\0'));
  send_own('B', name + name + std::string(6, '\0'));
  send_own('E', name + pg::number(0));
  send_own('C', 'P' + name);
  send_own('C', 'S' + name);
  if (ends_cycle) send_own('S', {});
}

void CommitWatch::send_own(char type, const std::string& body) {
  send({.type = type, .is_ours = true}, pg::message(type, body));
}

// What happens to the server's messages.

CommitWatch::Output CommitWatch::from_server(std::string_view bytes, ClientFault* fault) {
  fault_ = fault;
  while (!bytes.empty() && !has_ended()) {
    if (refusals_due_ > 0 && bytes.front() == 'N') {
      refusals_due_ -= 1;
      out_.to_client += take(bytes, 1);
    } else if (refusals_due_ > 0 || phase_ != Phase::messages) {
      if (std::exchange(refusals_due_, 0) > 0 && is_hunting()) fault_->note_unread();
      phase_ = Phase::opaque;
      out_.to_client += rest();
      out_.to_client += take(bytes, bytes.size());
    } else {
      read_reply(bytes);
    }
    if (holds_request() && reply_tail_.bytes == 0 && reply_.empty()) {
      pump();
    } else {
      go_on_with_hit();
    }
  }
  return std::exchange(out_, {});
}

std::string CommitWatch::rest() {
  const auto held = std::exchange(tag_, {}) + std::exchange(after_tag_, {});
  return has_ended() ? "" : held + std::exchange(reply_, {});
}

void CommitWatch::note_closed(ClientFault* fault) {
  fault_ = fault;
  end_transaction(false);
}

/// Returns whether the next row is the first of a statement whose tag will not count its writes.
bool CommitWatch::wants_row() const {
  if (!serves_sweep() || pending_.empty() || pending_.front().first_row) return false;
  const auto writes = pending_.front().next().writes;
  return writes == Statement::Writes::maybe || writes == Statement::Writes::always;
}

/// Passes, drops or collects the next part of a message.
void CommitWatch::read_reply(std::string_view& bytes) {
  if (reply_tail_.bytes > 0) {
    const auto part = take(bytes, reply_tail_.bytes);
    reply_tail_.bytes -= part.size();
    if (reply_tail_.fate == Fate::passes) out_.to_client += part;
    if (reply_tail_.bytes == 0 && is_hit()) out_.to_client += std::exchange(after_tag_, {});
    return;
  }
  if (!collect(reply_, kHeaderBytes, bytes)) return;
  const char type = reply_.front();
  const auto size = 1 + pg::number_at(reply_, 1);
  if (size < kHeaderBytes) {
    phase_ = Phase::opaque;
    out_.to_client += rest();
    return;
  }
  // A parameter, notice, notification or CloseComplete may lie between a tag and ReadyForQuery.
  const bool follows_tag =
      !tag_.empty() && is_one_of(type, "SNA3") && after_tag_.size() + size <= kHeldMax;
  const bool is_first_row = type == 'D' && wants_row();
  const bool is_read =
      follows_tag || ((is_first_row || is_one_of(type, "CZE")) && size <= kHeldMax);
  if (is_read && !collect(reply_, size, bytes)) return;
  const auto message = std::exchange(reply_, {});
  if (is_first_row) pending_.front().first_row = pg::yield_of_row(message.substr(kHeaderBytes));
  const Fate fate = take_reply(type, message) ? Fate::passes : Fate::is_dropped;
  reply_tail_ = {size - message.size(), fate};
  if (fate == Fate::is_dropped) return;
  if (!follows_tag && !tag_.empty()) out_.to_client += rest();
  // The last tag of an implicit transaction waits for ReadyForQuery, as a hit would replace it.
  const bool is_held = type == 'C' && is_read && is_hunting() && has_write() &&
                       ((!pending_.empty() && pending_.back().ends_cycle()) ||
                        (holds_request() && inbox_.starts_with('S')));
  (is_held ? tag_ : follows_tag ? after_tag_ : out_.to_client) += message;
}

/// Matches a reply with its request, and returns whether the client gets it.
bool CommitWatch::take_reply(char type, std::string_view message) {
  auto body = message.substr(kHeaderBytes);
  if (type == 'Z') return take_ready(body.empty() ? 'E' : body.front()) && !has_ended();
  if (pending_.empty() || is_one_of(type, "SA")) return true;
  Request& request = pending_.front();
  const bool is_ours = request.is_ours;
  if (type == 'E') {
    // The savepoint has gone with our rollback. CockroachDB repeats error 40001 in that case.
    const bool repeats =
        transaction_.stage == Open::Stage::aborted && contains(body, "\0C3B001\0"sv);
    take_error(body);
    if (repeats) out_.to_client += ending_.error;
    return !is_hit() && !repeats;
  }
  if (type == 'G') {
    note(Event::rows_requested);
    // The server ignores the Sync that was sent before the client knew of the COPY.
    if (state_.server == State::Server::takes_rows && pending_.size() == 2 &&
        pending_.back().type == 'S') {
      pending_.pop_back();
      commits_pending_ -= 1;
    }
  }
  if (type == 'C' && !is_ours) take_tag(pg::take_text(body));
  // PortalSuspended replaces the tag of a statement whose rows were limited.
  if (is_one_of(type, "sV")) {
    note_result(request.next(), request.work.bound,
                request.next().writes == Statement::Writes::by_tag,
                request.first_row.value_or(pg::Yield::full));
  }
  if (type == 's') suspended_ = request.portal;
  if (type == 'C' && request.type == 'Q') request.answered += 1;
  if (!request.ends_cycle() && is_one_of(type, request.type == 'E' ? "CsI" : "123Tn")) pop();
  return !is_ours && !is_hit();
}

void CommitWatch::take_tag(std::string_view tag) {
  Request& request = pending_.front();
  const Statement& statement = request.next();
  const auto first_row = std::exchange(request.first_row, std::nullopt);
  note_result(statement, request.work.bound,
              counts_writes(tag, state_.server == State::Server::finishes_copy ||
                                     state_.server == State::Server::takes_rows),
              first_row.value_or(tag.ends_with(" 0") && !statement.is_command ? pg::Yield::blank
                                                                              : pg::Yield::full));
  note(Event::statement_answered);
  if (transaction_.has_failed()) transaction_.stage = Open::Stage::working;
  // ROLLBACK TO SAVEPOINT has this tag too, and keeps the earlier writes.
  if (tag == "ROLLBACK" && (statement.ends_transaction() || statement.label.empty()))
    end_transaction(false);
  if (tag == "PREPARE TRANSACTION") prepared_transaction_ = std::exchange(transaction_, {});
  // CockroachDB commits at the release of its retry savepoint, so its clients ignore the COMMIT
  // that follows. On PostgreSQL, a release that is hit therefore commits too.
  const bool only_releases = tag == "RELEASE" && statement.is_commit();
  if (!only_releases && !tag.starts_with("COMMIT")) return;
  transaction_.seen.is_released |= only_releases;
  if (!tag_.empty()) out_.to_client += rest();
  if (!hits_commit(true, statement.keeps_block)) {
    if (!only_releases) end_transaction(true);
  } else if (statement.keeps_block) {
    pending_.back().hides_ready = true;
    end_on_server("COMMIT", pending_.back().ends_cycle());
  }
}

void CommitWatch::note_statement(const Statement& statement, std::uint32_t bound, pg::Yield yield) {
  auto& seen = transaction_.seen;
  if (statement.touches_data()) transaction_.stage = Open::Stage::working;
  if (fault_ != nullptr && fault_->order.keeps_log && statement.touches_data()) {
    seen.keep(seen.place_of(statement, bound));
    fault_->note_names(statement);
  }
  seen.add(statement, bound, yield);
}

/// Takes note of a statement that has succeeded. `result` counts where its tag says nothing.
void CommitWatch::note_result(const Statement& statement, std::uint32_t bound, bool has_written,
                              pg::Yield result) {
  using enum Statement::Writes;
  constexpr std::size_t kSetUpMax = 32;
  if (statement.role == Statement::Role::commits_prepared)
    transaction_ = std::exchange(prepared_transaction_, {});
  auto& [seen, set_up, write, matched_by, excluded_by, stage] = transaction_;
  if (statement.role == Statement::Role::begins && !seen.is_block) set_up.clear();
  if (statement.sets_up && seen.id.statements == 0 && set_up.size() < kSetUpMax &&
      !statement.text.empty() &&
      (statement.retry_savepoint.empty() || std::ranges::count(set_up, statement.text) == 0))
    set_up.push_back(statement.text);
  const bool surely_writes = has_written || statement.writes == always;
  if (!surely_writes && statement.writes != maybe) result = pg::Yield::unchanged;
  note_statement(statement, bound, has_written ? pg::Yield::full : result);
  if (fault_ != nullptr) fault_->note_dialect(statement, false);
  if (fault_ != nullptr && fault_->excludes(statement)) excluded_by = fault_->id;
  const bool matches =
      fault_ != nullptr && !fault_->order.match.empty() && fault_->matches(statement.text);
  if (matches) matched_by = fault_->id;
  const bool counts =
      surely_writes || (matches && (statement.writes == if_matched || statement.writes == maybe));
  if (counts && (matches || !write)) write = statement.label;
}

/// Returns whether the fault's `match` and `exclude` choose the open transaction.
bool CommitWatch::is_chosen() const {
  return (fault_->order.match.empty() || transaction_.matched_by == fault_->id) &&
         transaction_.excluded_by != fault_->id;
}

void CommitWatch::end_transaction(bool is_committed) {
  transaction_.seen.matches = fault_ != nullptr && is_chosen();
  auto ended = std::exchange(transaction_, {});
  if (fault_ == nullptr || !fault_->order.keeps_log || ended.seen.id.statements == 0) return;
  ended.seen.is_committed = is_committed;
  fault_->note_end(std::move(ended.seen));
}

void CommitWatch::take_error(std::string_view body) {
  const Request& request = pending_.front();
  // The statement cannot run in our block, as a procedure that commits cannot. Nor did it commit.
  if (is_wrapped() && (contains(body, "\0C25001\0"sv) || contains(body, "\0C2D000\0"sv))) {
    note_result(request.next(), request.work.bound, false);
    hits_commit(false);
  } else if (is_one_of(request.type, "QE") && !request.is_ours && !transaction_.has_failed()) {
    note_statement(request.next(), request.work.bound, pg::Yield::unchanged);
  }
  if (!transaction_.has_failed()) {
    if (fault_ != nullptr) fault_->note_dialect(request.next(), true);
    transaction_.stage = Open::Stage::failed;
  }
  note(Event::statement_answered);
  rest_of_query_.clear();
  if (request.ends_cycle()) return;
  while (!pending_.empty() && pending_.front().type != 'S') pop();
  if (pending_.empty()) note(Event::failed_before_sync);
}

/// Ends a cycle of requests, and returns whether it is over for the client too.
bool CommitWatch::take_ready(char status) {
  while (!pending_.empty() && !pending_.front().ends_cycle()) pop();
  if (!pending_.empty() && pending_.front().hides_ready) {
    pop();
    return false;
  }
  const bool ends_wrap = is_wrapped() && status != 'I';
  note(status == 'I' ? Event::block_closed : Event::block_opened);
  const bool commits =
      (status == 'I' || ends_wrap) && !transaction_.has_failed() && !hits_commit(!ends_wrap);
  if (!pending_.empty()) pop();
  if (ends_wrap) {
    end_on_server(commits ? "COMMIT" : "ROLLBACK", true);
    return false;
  }
  if (status == 'I') {
    end_transaction(commits);
    suspended_.reset();
  }
  transaction_.seen.is_block = status != 'I';
  note(Event::cycle_ended);
  if (rest_of_query_.empty()) return true;
  inbox_.insert(0, std::exchange(rest_of_query_, {}));
  note(Event::request_held);
  return false;
}

void CommitWatch::pop() {
  if (pending_.front().may_commit()) commits_pending_ -= 1;
  pending_.pop_front();
}

}  // namespace faultline
