#pragma once

#include <map>
#include <mutex>

#include "cli/proxy/upstream.hpp"

namespace faultline::cli::proxy {

/// Learns what the server can say about the writes of a query. Any thread may use it.
///
/// PostgreSQL counts changed rows. CockroachDB does not tell a session that count, but lets only
/// volatile functions write. So its catalog gives the names of those, and of the views that may
/// call them. On a server that says neither, every query may have written.
class WriteCatalog {
 public:
  /// Returns the review for a session. It first asks through that session, if its role or database
  /// is new, or with `asks_again`. This must outlive the result.
  [[nodiscard]] pg::StatementReview review_for(Upstream& session, bool asks_again);

 private:
  [[nodiscard]] bool ask(Upstream& session);
  /// Adds the names that a query returns to a set. Returns how many those are, unless it fails.
  std::optional<std::size_t> collect(Upstream& session, std::string_view sql, pg::Names& names);
  void note_definition(std::string sql);

  std::mutex mutex_;                     // Guards the next three.
  std::map<std::string, bool> can_say_;  ///< For each role and database.
  pg::Names writers_;                    ///< The functions and views that may write.
  pg::Names uncounted_;                  ///< Those with an effect that PostgreSQL does not count.
};

}  // namespace faultline::cli::proxy
