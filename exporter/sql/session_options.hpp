#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "common/net/address_book.hpp"
#include "exporter/sql/login.hpp"
#include "exporter/sql/open_connections.hpp"

namespace faultline::sql {

/// Limits the size of one answer. In a scan only `bytes` applies, and to each row separately.
struct AnswerLimits {
  /// libpqxx cannot count rows as they arrive, so with this limit libpq reads them one by one.
  std::optional<std::size_t> rows = 200'000;
  std::size_t bytes = 32U << 20U;  ///< As received from the network.
};

/// The limits for single statements whose answers do not grow with the ranges or the tables.
/// libpqxx reads such an answer as a whole, which takes several times its size in memory.
inline constexpr AnswerLimits kSmallAnswers{.rows = std::nullopt, .bytes = 4U << 20U};

struct SessionOptions {
  Login login;
  /// The server's own limit; ours is the deadline of each call.
  milliseconds statement_timeout{2000};
  bool read_only = true;  ///< The server itself then rejects writes.
  /// More session settings, each a "name=value" that passes `check_session_setting`.
  std::vector<std::string> settings = {};
  AnswerLimits limits = {};
  /// The database for a user's own statements. If it is set, errors are in the server's words.
  std::string users_database = {};
  OpenConnections* connections = nullptr;  ///< Tracks the connection, and outlives it; may be null.
  bool is_replaced_by_owner = false;       ///< As in OpenConnections::Connection.
  /// If set, the server accepts only one statement at a time. Unless it is empty, this begins a
  /// transaction before each statement. That transaction is never committed.
  std::optional<std::string> preamble = {};
};

/// Returns libpq's parameters for one numeric address, except those of the login. Pure.
[[nodiscard]] Parameters session_parameters(const SessionOptions& options, const net::Endpoint& to,
                                            const std::string& numeric);

/// Returns why a "name=value" cannot be a startup option, or an empty string if it can. Pure.
[[nodiscard]] std::string check_session_setting(const std::string& text);

}  // namespace faultline::sql
