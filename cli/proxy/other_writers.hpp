#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/proxy/reaction.hpp"
#include "cli/proxy/upstream.hpp"

/// Asks PostgreSQL whether something wrote to the database without passing the proxy.
///
/// Each transaction that writes takes an id from one counter, so the server knows how many have
/// committed. That counter serves all databases, and savepoints and row locks take ids too. So a
/// surplus counts as a write of others only if another session used our database meanwhile. The
/// server's counts of changed rows are of no use, because a session may report those 10 s late.
namespace faultline::cli::proxy {

/// The sessions that the proxy has opened at its URL's database.
struct OwnSessions {
  std::int64_t logins = 0;                  ///< All that it has ever opened.
  std::vector<std::size_t> processes = {};  ///< The server's process of each open one.
};

/// The server's counters before a command starts.
struct ServerMark {
  std::int64_t next_transaction = 0;
  std::int64_t time_us = 0;  ///< By the server's clock.
  /// How many sessions that were not ours the database has ever had. PostgreSQL 13 does not count
  /// sessions, and behind a pooler none of them can be told from ours.
  std::optional<std::int64_t> other_logins = {};
};

/// What the server has done since a mark.
struct ServerActivity {
  std::int64_t commits = 0;  ///< The transactions with an id, in all databases.
  /// Whether a session that is not ours has used the database, if the server shows that.
  std::optional<bool> has_other_sessions = {};
};

enum class OtherWrites : std::uint8_t { none, possible, shown };

/// Both return nothing if the server does not say. `session` is one of `own`.
[[nodiscard]] std::optional<ServerMark> mark_server(Upstream& session, const OwnSessions& own);
[[nodiscard]] std::optional<ServerActivity> activity_since(const ServerMark& mark,
                                                           Upstream& session,
                                                           const OwnSessions& own);

/// Compares the server's activity during a run with the transactions that passed the proxy. Pure.
[[nodiscard]] OtherWrites other_writes(const ServerActivity& activity, const Log& run);

}  // namespace faultline::cli::proxy
