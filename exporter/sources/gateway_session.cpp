#include "exporter/sources/gateway_session.hpp"

#include <algorithm>
#include <ranges>
#include <tuple>
#include <utility>

namespace faultline::sources {

namespace {

constexpr int kLateOpeningsMax = 2;  ///< Four times an attempt.
constexpr milliseconds kSlowLogin{800};
constexpr milliseconds kSlackMax{3000};
/// Attempts that the only node gets to begin a login. Not all of the read: behind a load balancer
/// the next connection may find a node that does not hang.
constexpr int kAttemptsAlone = 6;
constexpr milliseconds kLateLoginMax{30'000};

milliseconds time_since(SteadyTime began) {
  return std::chrono::duration_cast<milliseconds>(std::chrono::steady_clock::now() - began);
}

/// The server answered, and no.
bool is_refusal(ErrorCode code) {
  return code == ErrorCode::upstream || code == ErrorCode::forbidden;
}

}  // namespace

GatewaySession::GatewaySession(std::string owner, Roster& roster, sql::SessionFactory dial,
                               milliseconds attempt, bool exclusive)
    : owner_(std::move(owner)),
      roster_(roster),
      dial_(std::move(dial)),
      attempt_(attempt),
      exclusive_(exclusive) {}

Result<sql::Rows> GatewaySession::query(const std::string& statement, Deadline deadline,
                                        Deadline with_login, milliseconds extra) {
  // While the other session asks the only node there is, what that node said is still the news.
  Error last = failed_.value_or(Error{.code = ErrorCode::unavailable,
                                      .message = "there is no other node to ask",
                                      .cause = ErrorCause::no_other_node});
  const auto members = order();
  const bool is_only_one =
      std::ranges::count_if(members, [this](const Member& one) { return may_answer(one); }) == 1;
  const bool may_be_balancer = is_only_one || (!members.empty() && !members.front().id);
  renew(deadline, std::exchange(is_doubted_, false) && may_be_balancer);
  hear_late_logins();
  bool may_reconnect = is_only_one;
  std::optional<Error> refused_login;
  for (auto next = members.begin(); next != members.end();) {
    const auto& member = *next;
    const auto now = std::chrono::steady_clock::now();
    if (now >= deadline) break;
    choose(member.sql);
    const bool opening = session_->generation() == 0;
    const auto opened =
        opening ? log_in(member, is_only_one && may_answer(member), deadline, with_login)
                : Status{kDone};
    if (opened) deadline = std::min(with_login, deadline + time_since(now));
    auto rows = opened ? ask(statement, limit(member), deadline, extra) : opened.error();
    server_version_ = session_->server_version();
    auto& trouble = troubles_[member.sql];
    if (rows) {
      const bool quick = opening && std::chrono::steady_clock::now() - now < attempt_;
      trouble.failures = 0;
      if (quick) trouble.late_openings = 0;
      failed_.reset();
      late_logins_.clear();
      lookup_error_.reset();
      return rows;
    }
    last = rows.error();
    failed_ = last;
    if (last.cause == ErrorCause::login_refused) refused_login = last;
    ++trouble.failures;
    const bool late = last.code == ErrorCode::timeout && session_->generation() == 0;
    // One that is known to be silent is not slow.
    if (late && member.answering != Answering::silent) {
      trouble.late_openings = std::min(trouble.late_openings + 1, kLateOpeningsMax);
    }
    if (exclusive_ && !note_lookup_error(last) && late && !member.id)
      late_logins_.try_emplace(member.sql, LateLogin{std::move(session_), now});
    leave();
    // The server said no; another may say yes, but not in this read: a statement that
    // hangs on the cluster hangs everywhere, and each try costs the cluster.
    if (is_refusal(last.code)) break;
    // Behind a load balancer, a broken connection says nothing about the next one, while the
    // nodes' own addresses would only use up the time.
    const bool has_broken = !opening && last.code == ErrorCode::unavailable && may_answer(member);
    if (!has_broken || !std::exchange(may_reconnect, false)) ++next;
  }
  // A node that is down says less than one that refuses the user, or cannot look it up.
  const bool says_little = last.code == ErrorCode::timeout || last.code == ErrorCode::unavailable;
  return says_little ? refused_login.value_or(lookup_error_.value_or(last)) : last;
}

void GatewaySession::hear_late_logins() {
  constexpr milliseconds kGlance{5};
  if (time_since(lookup_failed_at_) > kLateLoginMax) lookup_error_.reset();
  std::erase_if(late_logins_, [&](const auto& item) {
    const auto opened = item.second.session->open(std::chrono::steady_clock::now() + kGlance);
    if (opened) lookup_error_.reset();
    return opened || note_lookup_error(opened.error()) ||
           opened.error().code != ErrorCode::timeout ||
           time_since(item.second.began) > kLateLoginMax;
  });
}

bool GatewaySession::note_lookup_error(const Error& error) {
  if (error.cause != ErrorCause::user_not_read) return false;
  lookup_error_ = error;
  lookup_failed_at_ = std::chrono::steady_clock::now();
  return true;
}

void GatewaySession::renew(Deadline deadline, bool may_mislead) {
  constexpr milliseconds kAfterFailure{5'000};
  // A new session gets the time that a login needs.
  if (session_ && session_->was_closed()) session_.reset();
  const auto now = std::chrono::steady_clock::now();
  if (!session_ || (!may_mislead && (now < renew_at_ || !session_->is_expired()))) return;
  auto next = dial_(address_);
  const auto patience = kSlowLogin + 2 * troubles_[address_].login_took;
  if (!next->open(std::min(now + patience, now + (deadline - now) / 2))) {
    renew_at_ = now + kAfterFailure;
    return;
  }
  session_ = std::move(next);
  ++sessions_;
}

Status GatewaySession::log_in(const Member& member, bool is_alone, Deadline deadline,
                              Deadline with_login) {
  const auto began = std::chrono::steady_clock::now();
  auto& took = troubles_[member.sql].login_took;
  const auto patience = limit(member) + slack_;
  auto opened = session_->open(is_alone ? std::min(with_login, began + kAttemptsAlone * patience)
                                        : std::min(deadline, began + patience));
  if (!opened && opened.error().code == ErrorCode::timeout && session_->was_heard()) {
    opened = session_->open(with_login);
  }
  took = opened ? time_since(began) : milliseconds{0};
  slack_ = std::clamp(took, slack_, kSlackMax);
  return opened;
}

Result<sql::Rows> GatewaySession::ask(const std::string& statement, milliseconds limit,
                                      Deadline deadline, milliseconds extra) {
  const auto began = std::chrono::steady_clock::now();
  auto rows = session_->query(statement, std::min(deadline, began + limit + slack_) + extra);
  if (rows) slack_ = std::clamp(2 * time_since(began), slack_ / 2, kSlackMax);
  return rows;
}

bool GatewaySession::may_answer(const Member& member) {
  return member.answering != Answering::silent || troubles_[member.sql].login_took > kSlowLogin;
}

milliseconds GatewaySession::limit(const Member& member) {
  const bool connected = session_->generation() > 0;
  if (connected || member.answering == Answering::silent) return attempt_;
  return attempt_ * (1 << troubles_[member.sql].late_openings);
}

void GatewaySession::prefer_faster_than(milliseconds took) {
  troubles_[asked_].slow_read = took;
  leave();
}

Result<sql::Rows> GatewaySession::query_here(const std::string& statement, Deadline deadline) {
  if (!session_) return Error{ErrorCode::unavailable, "there is no session"};
  auto rows = ask(statement, attempt_, deadline);
  // A refused statement leaves the session as it was.
  if (!rows && !is_refusal(rows.error().code)) leave();
  return rows;
}

Status GatewaySession::scan(const std::string& statement, Deadline deadline, Deadline end,
                            const sql::OnRow& on_row) {
  if (const auto found = query("SELECT 1", deadline); !found) return found.error();
  auto scanned = session_->scan(statement, end, on_row);
  if (!scanned) {
    ++troubles_[asked_].failures;
    leave();
  }
  return scanned;
}

Status GatewaySession::check_cluster(const std::string& cluster_id) {
  if (roster_.admit(asked_, cluster_id)) return kDone;
  move_on();
  return Error{ErrorCode::unavailable, another_cluster_at(asked_)};
}

void GatewaySession::move_on() {
  auto& own = troubles_[asked_];
  own.failures =
      1 + std::ranges::max(troubles_ | std::views::values, {}, &Trouble::failures).failures;
  leave();
}

std::optional<std::string> GatewaySession::gateway() const {
  return asked_.empty() ? std::nullopt : std::optional<std::string>{asked_};
}

std::int64_t GatewaySession::generation() const {
  constexpr std::int64_t kDialsMax = 1LL << 32;  // Of one session, more than will ever be.
  return sessions_ * kDialsMax + (session_ ? session_->generation() : 0);
}

std::optional<sql::ServerVersion> GatewaySession::server_version() const {
  return sql::parse_server_version(server_version_);
}

std::vector<Member> GatewaySession::order() {
  auto members = roster_.gateways(exclusive_ ? std::optional{owner_} : std::nullopt);
  std::erase_if(troubles_, [&](const auto& item) {
    return !std::ranges::contains(members, item.first, &Member::sql);
  });
  const auto current = std::ranges::find(members, address_, &Member::sql);
  // Leave a node that is silent, or does not consider itself live, before it costs an attempt or
  // reports something wrong.
  const bool stay = current != members.end() &&
                    (current->answering == Answering::unknown ||
                     (current->answering == Answering::silent && may_answer(*current)) ||
                     current->answering <= members.front().answering);
  if (!stay) leave();
  // Who failed more often is tried after the others, so that each has its turn, also where one
  // attempt may take the whole read.
  const auto rank = [&](const Member& member) {
    const auto& trouble = troubles_[member.sql];
    return std::tuple{member.sql != address_, !may_answer(member), trouble.failures,
                      trouble.slow_read};
  };
  std::ranges::stable_sort(members, {}, rank);
  return members;
}

void GatewaySession::choose(const std::string& address) {
  asked_ = address;
  if (session_ && address == address_) return;
  session_ = dial_(address);
  ++sessions_;
  address_ = address;
  if (exclusive_) roster_.hold(owner_, address_);
}

void GatewaySession::leave() {
  session_.reset();
  address_.clear();
  if (exclusive_) roster_.hold(owner_, {});
}

}  // namespace faultline::sources
