#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"
#include "common/cluster/snapshot.hpp"
#include "exporter/sql/dialect.hpp"

namespace faultline::sql {

/// What the server said to a statement, and to whom.
struct Refusal {
  std::string sqlstate;
  std::string message;  ///< As libpq has it.
  std::string statement;
  std::string user;
  std::optional<ServerVersion> version;  ///< Empty: not CockroachDB, or unknown.
  milliseconds statement_timeout{0};
};

/// One sentence that says what to do: the GRANT to run on that version when a privilege
/// is missing, where the switch is when crdb_internal is closed. `forbidden` for these,
/// `upstream` for everything else, which keeps its SQLSTATE in front. Pure.
[[nodiscard]] Error explain_refusal(const Refusal& refusal);

/// Returns the grant that an error of `explain_refusal` asks for, if it asks for one. Pure.
[[nodiscard]] std::optional<MissingGrant> grant_asked_in(const std::string& error);

/// The first line of a message of libpq, without its "ERROR:  ".
[[nodiscard]] std::string first_line(std::string_view words);

/// Returns whether an error says that the node throttles its clients: its licence is missing or has
/// expired, or needs telemetry that is not sent. The SQLSTATE, XXC02, does not tell, because a
/// feature that needs a licence fails with it too.
[[nodiscard]] inline bool is_throttled(std::string_view error) {
  return error.find("maximum number of concurrently open transactions") != std::string_view::npos;
}

}  // namespace faultline::sql
