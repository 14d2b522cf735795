#include "cli/proxy/other_writers.hpp"

#include <algorithm>
#include <format>

#include "common/base/text.hpp"

namespace faultline::cli::proxy {

namespace {

constexpr std::string_view kNextTransaction = "txid_snapshot_xmax(txid_current_snapshot())";

/// Returns the one number that a query returns, unless that is NULL or the query fails.
std::optional<std::int64_t> ask_number(Upstream& session, std::string_view sql) {
  const auto rows = session.ask(sql);
  if (!rows || rows->size() != 1) return std::nullopt;
  return parse_integer(rows->front());
}

/// A pooler gives its clients a process id of its own making.
std::optional<std::int64_t> other_logins(Upstream& session, const OwnSessions& own) {
  const auto all = ask_number(
      session, std::format("SELECT to_jsonb(d) ->> 'sessions' FROM pg_stat_database d "
                           "WHERE datname = current_database() AND pg_backend_pid() = {}",
                           session.process_id()));
  return all.transform([&](std::int64_t logins) { return logins - own.logins; });
}

/// Returns whether an open session that is not ours has been active since the mark. A role sees
/// the activity of another role's session only with a privilege.
std::optional<bool> has_other_active_session(const ServerMark& mark, Upstream& session,
                                             const OwnSessions& own) {
  auto processes = std::to_string(session.process_id());
  for (const auto process : own.processes) add_item(processes, ",", std::to_string(process));
  const auto is_active = ask_number(
      session,
      std::format("SELECT (1 = ANY (SELECT (extract(epoch FROM state_change) * 1e6 > {})::int "
                  "FROM pg_stat_activity WHERE datname = current_database() "
                  "AND usesysid IS NOT NULL AND pid NOT IN ({})))::int",
                  mark.time_us, processes));
  return is_active.transform([](std::int64_t number) { return number == 1; });
}

/// The bounds on how many ids the commits that passed the proxy have taken.
struct IdsTaken {
  std::int64_t least = 0;
  std::int64_t most = 0;
};

/// A changed row takes an id. A schema change takes none if it finds its work done, and a savepoint
/// takes one only if a write follows.
IdsTaken ids_taken_by(const Log& run) {
  using Write = pg::Transaction::Write;
  const auto changes_rows = [](const Write& one) { return one.has_effect() && !one.is_command; };
  IdsTaken ids;
  for (const pg::Transaction& one : run) {
    if (!one.is_committed || one.is_late) continue;
    if (std::ranges::any_of(one.writes, changes_rows)) ids.least += 1;
    if (std::ranges::any_of(one.writes, &Write::has_effect)) ids.most += 1 + one.savepoints;
  }
  return ids;
}

}  // namespace

std::optional<ServerMark> mark_server(Upstream& session, const OwnSessions& own) {
  const auto next = ask_number(session, std::format("SELECT {}", kNextTransaction));
  const auto time_us = ask_number(session, "SELECT (extract(epoch FROM now()) * 1e6)::int8");
  if (!next || !time_us) return std::nullopt;
  return ServerMark{
      .next_transaction = *next, .time_us = *time_us, .other_logins = other_logins(session, own)};
}

std::optional<ServerActivity> activity_since(const ServerMark& mark, Upstream& session,
                                             const OwnSessions& own) {
  constexpr std::int64_t kIdsMax = 1'000'000;  // The proxy records fewer transactions than this.
  const auto commits = ask_number(
      session,
      std::format("SELECT count(*) FROM generate_series({}, least({}, {} - 1)) AS id "
                  "WHERE txid_status(id) = 'committed'",
                  mark.next_transaction, mark.next_transaction + kIdsMax, kNextTransaction));
  if (!commits) return std::nullopt;
  ServerActivity activity{.commits = *commits};
  const auto logins = other_logins(session, own);
  if (!logins || !mark.other_logins) return activity;
  if (*logins > *mark.other_logins)
    activity.has_other_sessions = true;
  else
    activity.has_other_sessions = has_other_active_session(mark, session, own);
  return activity;
}

OtherWrites other_writes(const ServerActivity& activity, const Log& run) {
  const auto ours = ids_taken_by(run);
  const bool may_have_others = activity.has_other_sessions.value_or(true);
  if (!may_have_others || activity.commits <= ours.least) return OtherWrites::none;
  const bool is_shown = activity.has_other_sessions.has_value() && activity.commits > ours.most;
  return is_shown ? OtherWrites::shown : OtherWrites::possible;
}

}  // namespace faultline::cli::proxy
