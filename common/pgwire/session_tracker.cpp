#include "common/pgwire/session_tracker.hpp"

#include <algorithm>
#include <utility>

#include "common/pgwire/messages.hpp"

namespace faultline::pg {

namespace {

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
  return std::ranges::contains(kWriting, number_at(body, 0)) ? "CALL lowrite" : "SELECT function()";
}

/// Returns whether a request can have a reply of this type. `request` is 0 if none is pending.
bool can_answer(char reply, char request) {
  if (is_one_of(reply, "CDIG")) return is_one_of(request, "QE");
  if (reply == 'T') return is_one_of(request, "QD");
  const auto at = std::string_view{"123tnsV"}.find(reply);
  return at == std::string_view::npos || request == std::string_view{"PBCDDEF"}[at];
}

}  // namespace

const Statement& Request::next() const {
  static const Statement kUnknown{.writes = Statement::Writes::maybe, .is_unread = true};
  return statements && answered < statements->size() ? (*statements)[answered] : kUnknown;
}

const Statement* Request::next_of_client() const {
  if (is_injected) return nullptr;
  if (additions.empty()) return &next();
  for (auto at = answered; at < statements->size(); ++at) {
    if ((*statements)[at].count != Statement::Count::question) return &(*statements)[at];
  }
  return nullptr;
}

SessionTracker::SessionTracker(std::string application, StatementReview review)
    : state_(is_own_application(application) ? SessionState::ignored : SessionState::serving),
      application_(std::move(application)),
      review_(std::move(review)),
      text_bytes_(kTextKeptMax) {}

std::size_t SessionTracker::read_startup(std::string_view bytes) {
  if (bytes.size() < kStartupHeaderBytes) return 0;
  const auto size = number_at(bytes, 0);
  const auto code = number_at(bytes, kLengthBytes);
  const bool asks_to_encrypt = code == kSslRequest || code == kGssRequest;
  if ((!asks_to_encrypt && code >> 16U != 3) || size > kStartupMax || size < kStartupHeaderBytes)
    state_ = bytes.front() == kTlsHandshake ? SessionState::unreadable : SessionState::ignored;
  if (state_ != SessionState::starting || bytes.size() < size) return 0;
  if (asks_to_encrypt) {
    encryption_requests_ = std::min(encryption_requests_ + 1, 2);
    return size;
  }
  application_ = parameters_of(bytes.substr(0, size))["application_name"];
  state_ = is_own_application(application_) ? SessionState::ignored : SessionState::serving;
  if (is_following()) note_sent({.type = 'S'});  // A login ends with ReadyForQuery too.
  return size;
}

void SessionTracker::read_negotiation(char answer) {
  if (encryption_requests_ == 0) state_ = SessionState::ignored;
  if (encryption_requests_-- > 0 && answer != 'N') state_ = SessionState::unreadable;
}

Request SessionTracker::describe(std::string_view message, const GeneratedNames* generated) const {
  Request request{.type = message.front()};
  auto body = message.substr(kHeaderBytes);
  if (is_one_of(request.type, "PBEC")) request.name = take_text(body);
  if (is_one_of(request.type, "QPF")) {
    const bool is_cut = request.type != 'F' && message.size() < size_of(message);
    read_sql(request.type == 'F' ? sql_like_call(body) : take_text(body), is_cut, generated,
             request);
  } else if (request.type == 'B') {
    const auto prepared = prepared_.find(take_text(body));
    if (prepared != prepared_.end()) request.statements = prepared->second.statements;
    request.bound = hashed(0, body);
  } else if (request.type == 'E' && portals_.contains(request.name)) {
    request.statements = portals_.at(request.name).statements;
    request.bound = portals_.at(request.name).bound;
  }
  return request;
}

void SessionTracker::read_sql(std::string_view sql, bool is_cut, const GeneratedNames* generated,
                              Request& request) const {
  auto all = read_statements(sql, text_bytes_, generated);
  const auto end = all.empty() ? 0 : all.back().end;
  const bool is_last_cut = is_cut && !all.empty() && end == sql.size();
  if (is_last_cut && all.back().writes < Statement::Writes::by_tag) {
    all.back().writes = Statement::Writes::maybe;
    all.back().is_unread = true;
  }
  if (review_) std::ranges::for_each(all, std::cref(review_));
  if (request.type == 'Q' && !is_cut)
    request.can_be_split = end == sql.size() || read_statements(sql.substr(end), 0).empty();
  request.statements = std::make_shared<const std::vector<Statement>>(std::move(all));
}

void SessionTracker::note_sent(Request request) {
  const char type = request.type;
  is_flushed_ = is_one_of(type, "QSFHpcf");
  if (is_one_of(type, "cf")) note(SessionEvent::last_row_sent);
  if (type == 'S') note(SessionEvent::sync_sent);
  if (is_one_of(type, "QE")) note(SessionEvent::statement_sent);
  if (state_ == SessionState::copying || state_ == SessionState::skipping ||
      !is_one_of(type, "QSFPBDEC"))
    return;
  keep_names(request);
  if (type == 'E') is_in_block_ = request.next().leaves_in_block(is_in_block_);
  commits_pending_ += request.may_commit() ? 1U : 0U;
  injected_pending_ += request.has_own_part() ? 1U : 0U;
  pending_.push_back(std::move(request));
}

void SessionTracker::keep_names(const Request& request) {
  constexpr std::size_t kNamedMax = 10'000;
  if (is_one_of(request.type, "PB")) {
    Named& all = request.type == 'P' ? prepared_ : portals_;
    if (all.size() > kNamedMax) all.clear();
    all[request.name] = request;
  } else if (request.type == 'C' && !request.name.empty()) {
    (request.name.front() == 'S' ? prepared_ : portals_).erase(request.name.substr(1));
    if (suspended_ && request.name == 'P' + *suspended_) suspended_.reset();
  }
}

/// A row is read only if it is ours, or the first of a statement whose tag will count no writes.
bool SessionTracker::needs_body(char type) const {
  if (type != 'D' || first_row_ || pending_.empty()) return is_one_of(type, "CZE");
  const auto writes = pending_.front().next().writes;
  return writes == Statement::Writes::maybe || writes == Statement::Writes::always ||
         pending_.front().is_ours();
}

Report SessionTracker::read_reply(std::string_view message) {
  const char type = message.front();
  auto body = message.substr(kHeaderBytes);
  Report report;
  if (type == 'Z') read_ready(body.empty() ? 'E' : body.front(), report);
  if (!can_answer(type, pending_.empty() ? '\0' : pending_.front().type)) note_malformed();
  if (pending_.empty() || is_one_of(type, "ZSA") || !is_following()) return report;
  Request& request = pending_.front();
  report = {.request = &request, .statement = &request.next()};
  if (type == 'D' && needs_body(type))
    first_row_ = message.size() == size_of(message) ? yield_of_row(body) : Yield::full;
  report.is_ours = request.is_ours();
  if (type == 'D' && report.is_ours) report.answer = body;
  if (type == 'G') begin_copy();
  if (type == 's') suspended_ = request.name;
  // PortalSuspended and FunctionCallResponse take the place of a tag.
  if (is_one_of(type, "CsV")) read_tag(type == 'C' ? take_text(body) : "", report);
  if (type == 'E') {
    report.error = body;
    read_error(report);
  } else if (!request.ends_cycle() && is_one_of(type, "CsI123Tn")) {
    report.request = finish_request();
  }
  return report;
}

void SessionTracker::begin_copy() {
  note(SessionEvent::rows_requested);
  // The server ignores the Sync that was sent before the client knew of the COPY.
  if (state_ == SessionState::copying && pending_.size() == 2 && pending_.back().type == 'S') {
    pending_.pop_back();
    commits_pending_ -= 1;
  }
}

void SessionTracker::read_tag(std::string_view tag, Report& report) {
  using enum Report::End;
  Request& request = pending_.front();
  const Statement& statement = request.next();
  report.result = Report::Result::succeeded;
  report.has_written = tag.empty() ? statement.writes == Statement::Writes::by_tag
                                   : counts_writes(tag, state_ == SessionState::copying ||
                                                            state_ == SessionState::copied);
  const bool has_no_rows = tag.ends_with(" 0") && !statement.is_command;
  report.yield = std::exchange(first_row_, {}).value_or(has_no_rows ? Yield::blank : Yield::full);
  // ROLLBACK TO SAVEPOINT has this tag too, and keeps the earlier writes.
  if (tag == "ROLLBACK" && (statement.ends_transaction() || statement.label.empty()))
    report.end = rolled_back;
  if (tag == "PREPARE TRANSACTION") report.end = prepared;
  if (tag == "RELEASE" && statement.is_commit()) report.end = released;
  if (tag.starts_with("COMMIT")) report.end = committed;
  if (request.type == 'Q') request.answered += 1;
  report.is_last = pending_.size() <= (pending_.back().type == 'S' ? 2U : 1U) &&
                   (request.type != 'Q' || request.answered >= request.statements->size());
  has_failed_ = false;
  note(SessionEvent::statement_answered);
}

void SessionTracker::read_error(Report& report) {
  const bool has_run = !std::exchange(has_failed_, true) && is_one_of(report.request->type, "QE");
  report.result = has_run ? Report::Result::failed : Report::Result::rejected;
  first_row_.reset();
  note(SessionEvent::statement_answered);
  if (report.request->ends_cycle()) return;
  auto failed = *finish_request();
  while (!pending_.empty() && pending_.front().type != 'S') finish_request();
  report.request = &(finished_ = std::move(failed));
  if (pending_.empty()) note(SessionEvent::failed_before_sync);
}

/// No request need be pending: after a COPY has failed early, the server answers an ignored Sync.
void SessionTracker::read_ready(char status, Report& report) {
  while (!pending_.empty() && !pending_.front().ends_cycle()) finish_request();
  report.is_last = pending_.empty() || pending_.size() <= (pending_.back().type == 'S' ? 2U : 1U);
  if (!pending_.empty()) report.request = finish_request();
  is_in_block_ = status != 'I';
  if (is_in_block_) return;
  report.end =
      std::exchange(has_failed_, false) ? Report::End::rolled_back : Report::End::committed;
  suspended_.reset();
}

const Request* SessionTracker::finish_request() {
  finished_ = std::move(pending_.front());
  pending_.pop_front();
  commits_pending_ -= finished_.may_commit() ? 1U : 0U;
  injected_pending_ -= finished_.has_own_part() ? 1U : 0U;
  return &finished_;
}

}  // namespace faultline::pg
