#pragma once

#include <map>
#include <mutex>

#include "cli/proxy/upstream.hpp"
#include "cli/proxy/user_code.hpp"

namespace faultline::cli::proxy {

/// Learns what the server can say about the writes of a query. Any thread may use it.
///
/// PostgreSQL counts changed rows, which matters only for a statement that may run the
/// user's code. CockroachDB does not tell a session that count, but lets only
/// volatile functions write. So its catalog gives the names of those, and of the views that may
/// call them. On a server that says neither, every query may have written.
class WriteCatalog {
 public:
  /// Returns what a session needs to know. It first asks through that session, unless its role and
  /// database have been read since the last `outdate`. This must outlive the result.
  [[nodiscard]] pg::WriteKnowledge knowledge_for(Upstream& session);
  /// Takes note that the catalog may have changed unseen. Until it is read again, every statement
  /// may run the user's code.
  void outdate();

 private:
  /// What one role has read in one database.
  struct Reading {
    std::int64_t version = 0;  ///< It is current while this equals `version_`.
    bool can_say = false;      ///< The server tells this role something about writes.
    std::string catalog_tables = {};
    std::optional<UserCode> code = {};
  };

  [[nodiscard]] Reading read(Upstream& session);
  [[nodiscard]] bool read_writers(Upstream& session);
  /// Adds the names that a query returns to a set. Returns how many those are, unless it fails.
  std::optional<std::size_t> collect(Upstream& session, std::string_view sql, pg::Names& names);
  void review(pg::Statement& one, bool can_say, bool counts);
  void review_before_run(pg::Statement& one, const std::string& role_and_database);
  void note_definition(std::string sql);

  std::mutex mutex_;                         // Guards all that follows.
  std::map<std::string, Reading> readings_;  ///< For each role and database.
  std::int64_t version_ = 1;
  pg::Names writers_;    ///< The functions and views that may write.
  pg::Names uncounted_;  ///< Those with an effect that PostgreSQL does not count.
  /// A client may have defined code. That may commit at any time, so no reading is trusted again.
  bool has_new_code_ = false;
  bool new_code_reads_query_text_ = false;
};

}  // namespace faultline::cli::proxy
