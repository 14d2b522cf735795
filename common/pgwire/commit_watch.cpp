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
  if (!has_ended_) inbox_ += bytes;
  pump();
  return std::exchange(out_, {});
}

void CommitWatch::pump() {
  go_on_with_hit();
  std::string_view bytes = inbox_;
  holds_request_ = false;
  if (fault_ == nullptr || fault_->id != struck_by_) struck_by_ = 0;
  while (!bytes.empty() && !has_ended_) {
    if (phase_ == Phase::opaque) {
      out_.to_server += take(bytes, bytes.size()).substr(std::exchange(sent_ahead_, 0));
    } else if (request_left_ > 0) {
      const auto part = take(bytes, request_left_);
      request_left_ -= part.size();
      if (!drops_request_) out_.to_server += part;
    } else if (!(phase_ == Phase::startup ? read_startup(bytes) : read_request(bytes))) {
      break;
    }
  }
  inbox_.erase(0, inbox_.size() - bytes.size());
  if (inbox_.empty() && inbox_.capacity() > kMatchedMax) inbox_.shrink_to_fit();
  // A schema change that is hit has no rollback to wait for, so what follows it can go on at once.
  if (!restart_ && !is_ending_) return;
  const bool was_restarting = restart_.has_value();
  go_on_with_hit();
  if (was_restarting && !restart_) pump();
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
  const bool steers = sent_ahead_ == 0 && ((fault_ != nullptr && fault_->is_armed()) || is_lost_ ||
                                           is_wrapped_ || !rest_of_query_.empty() || is_struck());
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
  drops_request_ = steers && is_lost_ && !is_one_of(type, "SX");
  if (request.work.statements) is_extended_ = !request.ends_cycle();
  std::string first_part;
  if (steers && !drops_request_ && request.work.statements) {
    const Fate fate = steer(request, read == size ? message : "", first_part);
    if (fate == Fate::waits) return hold();
    drops_request_ = fate == Fate::is_dropped;
  }
  if (!drops_request_)
    send(std::move(request), first_part.empty() ? message.substr(sent_ahead_) : first_part);
  bytes.remove_prefix(read);
  sent_ahead_ = 0;
  request_left_ = size - read;
  return true;
}

/// Nothing follows a request that may commit until that is answered, so a hit concerns one commit.
/// What the server needs for its answer passes: a password, the rows of COPY, Flush, and a Sync.
bool CommitWatch::must_wait(char type) const {
  if (restart_) return true;
  if (commits_pending_ == 0 || is_one_of(type, "pdcfH") || (copies_in_ && !copy_has_ended_))
    return false;
  return type != 'S' || pending_.back().ends_cycle();
}

bool CommitWatch::hold() {
  if (!is_flushed_) send({'H'}, pg::message('H'));
  holds_request_ = true;
  return false;
}

/// Returns the statements that a message binds or runs, and keeps those that it gives a name.
CommitWatch::Work CommitWatch::work_of(char type, std::string_view body) {
  const auto read = [&](std::string_view sql) {
    return Work{
        std::make_shared<const std::vector<Statement>>(pg::read_statements(sql, text_bytes_))};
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
  if (type == 'P') prepared_[std::string{first}] = read(pg::take_text(body));
  if (type == 'C' && !first.empty())
    (first.front() == 'S' ? prepared_ : portals_).erase(std::string{first.substr(1)});
  return {};
}

void CommitWatch::send(Request request, std::string_view bytes) {
  out_.to_server += bytes;
  const char type = request.type;
  is_flushed_ = is_one_of(type, "QSFHpcf");
  if (is_one_of(type, "cf")) copy_has_ended_ = true;
  if (copies_in_ && !copy_has_ended_) return;  // A server ignores a Sync among the rows.
  if (type == 'S') skips_to_sync_ = false;
  if (skips_to_sync_ || !is_one_of(type, "QSFPBDEC")) return;
  if (is_one_of(type, "QE") && !copies_in_) copy_has_ended_ = false;
  if (const Statement& one = request.next(); type == 'E' && one.role != Statement::Role::other) {
    is_in_block_ = one.leaves_in_block(is_in_block_);
    is_wrapped_ = false;
  }
  if (request.may_commit()) commits_pending_ += 1;
  pending_.push_back(std::move(request));
}

/// Runs a statement of our own, in the protocol that the client uses. Its unnamed statement stays,
/// and no other is left behind. With `ends_cycle`, the client gets the ReadyForQuery that follows.
void CommitWatch::send_own(std::string_view sql, bool ends_cycle) {
  if (!is_extended_)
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
  while (!bytes.empty() && !has_ended_) {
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
    if (holds_request_ && reply_left_ == 0 && reply_.empty()) {
      pump();
    } else {
      go_on_with_hit();
    }
  }
  return std::exchange(out_, {});
}

std::string CommitWatch::rest() {
  const auto held = std::exchange(tag_, {}) + std::exchange(after_tag_, {});
  return has_ended_ ? "" : held + std::exchange(reply_, {});
}

/// Passes, drops or collects the next part of a message.
void CommitWatch::read_reply(std::string_view& bytes) {
  if (reply_left_ > 0) {
    const auto part = take(bytes, reply_left_);
    reply_left_ -= part.size();
    if (!drops_reply_) out_.to_client += part;
    if (reply_left_ == 0 && is_lost_) out_.to_client += std::exchange(after_tag_, {});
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
  const bool is_read = follows_tag || (is_one_of(type, "CZE") && size <= kHeldMax);
  if (is_read && !collect(reply_, size, bytes)) return;
  const auto message = std::exchange(reply_, {});
  drops_reply_ = !take_reply(type, message);
  reply_left_ = size - message.size();
  if (drops_reply_) return;
  if (!follows_tag && !tag_.empty()) out_.to_client += rest();
  // The last tag of an implicit transaction waits for ReadyForQuery, as a hit would replace it.
  const bool is_held = type == 'C' && is_read && is_hunting() && has_write() && !pending_.empty() &&
                       pending_.back().ends_cycle();
  (is_held ? tag_ : follows_tag ? after_tag_ : out_.to_client) += message;
}

/// Matches a reply with its request, and returns whether the client gets it.
bool CommitWatch::take_reply(char type, std::string_view message) {
  auto body = message.substr(kHeaderBytes);
  if (type == 'Z') return take_ready(body.empty() ? 'E' : body.front()) && !has_ended_;
  if (pending_.empty() || is_one_of(type, "SA")) return true;
  Request& request = pending_.front();
  const bool is_ours = request.is_ours;
  if (type == 'E') {
    // The savepoint has gone with our rollback. CockroachDB repeats error 40001 in that case.
    const bool repeats = transaction_.is_restarted && contains(body, "\0C3B001\0"sv);
    take_error(body);
    if (repeats) out_.to_client += retry_error();
    return !is_lost_ && !repeats;
  }
  if (type == 'G') {
    copies_in_ = true;
    // The server ignores the Sync that was sent before the client knew of the COPY.
    if (!copy_has_ended_ && pending_.size() == 2 && pending_.back().type == 'S') {
      pending_.pop_back();
      commits_pending_ -= 1;
    }
  }
  if (type == 'C' && !is_ours) take_tag(pg::take_text(body));
  // PortalSuspended replaces the tag of a statement whose rows were limited.
  if (is_one_of(type, "sV")) {
    note_result(request.next(), request.work.bound,
                request.next().writes == Statement::Writes::by_tag);
  }
  if (type == 's') suspended_ = request.portal;
  if (type == 'C' && request.type == 'Q') request.answered += 1;
  if (!request.ends_cycle() && is_one_of(type, request.type == 'E' ? "CsI" : "123Tn")) pop();
  return !is_ours && !is_lost_;
}

void CommitWatch::take_tag(std::string_view tag) {
  const Statement& statement = pending_.front().next();
  note_result(statement, pending_.front().work.bound,
              counts_writes(tag, std::exchange(copies_in_, false)));
  transaction_.has_failed = transaction_.is_restarted = false;
  // ROLLBACK TO SAVEPOINT has this tag too, and keeps the earlier writes.
  if (tag == "ROLLBACK" && (statement.ends_transaction() || statement.label.empty()))
    end_transaction(false);
  if (tag == "PREPARE TRANSACTION") prepared_transaction_ = std::exchange(transaction_, {});
  if (!tag.starts_with("COMMIT")) return;
  if (!tag_.empty()) out_.to_client += rest();
  hits_commit(true);
}

void CommitWatch::note_result(const Statement& statement, std::uint32_t bound, bool has_written) {
  using enum Statement::Writes;
  constexpr std::size_t kSetUpMax = 32;
  if (statement.role == Statement::Role::commits_prepared)
    transaction_ = std::exchange(prepared_transaction_, {});
  auto& [seen, set_up, write, matched_by, has_failed, is_decided, is_restarted] = transaction_;
  if (statement.role == Statement::Role::begins && !seen.is_block) set_up.clear();
  if (statement.sets_up && seen.id.statements == 0 && set_up.size() < kSetUpMax)
    set_up.push_back(statement.text);
  const bool surely_writes = has_written || statement.writes == always;
  seen.add(statement, bound, surely_writes || statement.writes == maybe);
  const bool matches =
      fault_ != nullptr && !fault_->order.match.empty() && fault_->matches(statement.text);
  if (matches) matched_by = fault_->id;
  const bool counts =
      surely_writes || (matches && (statement.writes == if_matched || statement.writes == maybe));
  if (counts && (matches || !write)) write = statement.label;
}

void CommitWatch::end_transaction(bool is_committed) {
  auto ended = std::exchange(transaction_, {});
  if (fault_ == nullptr || !fault_->order.keeps_log || ended.seen.id.statements == 0) return;
  ended.seen.is_committed = is_committed;
  ended.seen.matches = fault_->order.match.empty() || ended.matched_by == fault_->id;
  fault_->note_end(std::move(ended.seen));
}

void CommitWatch::take_error(std::string_view body) {
  const Request& request = pending_.front();
  // The statement cannot run in our block, as a procedure that commits cannot. Nor did it commit.
  if (is_wrapped_ && (contains(body, "\0C25001\0"sv) || contains(body, "\0C2D000\0"sv))) {
    note_result(request.next(), request.work.bound, false);
    hits_commit(false);
  } else if (is_one_of(request.type, "QE") && !request.is_ours && !transaction_.has_failed) {
    transaction_.seen.add(request.next(), request.work.bound, false);
  }
  transaction_.has_failed = true;
  copies_in_ = false;
  rest_of_query_.clear();
  if (request.ends_cycle()) return;
  while (!pending_.empty() && pending_.front().type != 'S') pop();
  skips_to_sync_ = pending_.empty();
}

/// Ends a cycle of requests, and returns whether it is over for the client too.
bool CommitWatch::take_ready(char status) {
  while (!pending_.empty() && !pending_.front().ends_cycle()) pop();
  if (!pending_.empty() && pending_.front().hides_ready) {
    pop();
    return false;
  }
  const bool ends_wrap = std::exchange(is_wrapped_, false) && status != 'I';
  const bool commits =
      (status == 'I' || ends_wrap) && !transaction_.has_failed && !hits_commit(!ends_wrap);
  if (!pending_.empty()) pop();
  if (ends_wrap && commits) {
    close_suspended_portal();
    send_own("COMMIT", true);
  } else if (ends_wrap) {
    roll_back(false, true);
  }
  if (ends_wrap) return false;
  if (status == 'I') {
    end_transaction(false);
    suspended_.reset();
  }
  transaction_.seen.is_block = is_in_block_ = status != 'I';
  is_lost_ = false;
  if (rest_of_query_.empty()) return true;
  inbox_.insert(0, std::exchange(rest_of_query_, {}));
  holds_request_ = true;
  return false;
}

void CommitWatch::pop() {
  if (pending_.front().may_commit()) commits_pending_ -= 1;
  pending_.pop_front();
}

}  // namespace faultline
