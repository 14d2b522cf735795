#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "common/net/address_book.hpp"
#include "exporter/sql/login.hpp"
#include "exporter/sql/open_connections.hpp"

namespace faultline::sql {

/// Of one answer. Of a scan only the bytes count, for each row.
struct AnswerLimits {
  /// libpqxx cannot count rows as they arrive, so with this limit libpq reads them one by one.
  std::optional<std::size_t> rows = 200'000;
  std::size_t bytes = 32U << 20U;  ///< As received from the network.
};

/// For single statements whose answers do not grow with the ranges or the tables. libpqxx reads
/// them as a whole, which takes several times their size in memory.
inline constexpr AnswerLimits kSmallAnswers{.rows = std::nullopt, .bytes = 4U << 20U};

struct SessionOptions {
  Login login;
  /// The server's own limit; ours is the deadline of each call.
  milliseconds statement_timeout{2000};
  bool read_only = true;  ///< The server itself then rejects writes.
  /// More session settings, each "name=value" as check_session_setting wants it.
  std::vector<std::string> settings = {};
  AnswerLimits limits = {};
  /// For a user's own statements: their database. Errors are then in the server's words.
  std::string users_database = {};
  OpenConnections* connections = nullptr;  ///< Lists the connection, and outlives it; may be null.
  bool is_replaced_by_owner = false;       ///< As in OpenConnections::Connection.
};

/// libpq's parameters for one numeric address, but for those of the login. Pure.
[[nodiscard]] Parameters session_parameters(const SessionOptions& options, const net::Endpoint& to,
                                            const std::string& numeric);

/// Why a "name=value" cannot be a startup option; empty when it can. Pure.
[[nodiscard]] std::string check_session_setting(const std::string& text);

}  // namespace faultline::sql
