#pragma once

#include <mutex>
#include <string>
#include <string_view>

#include "common/pgwire/session_tracker.hpp"

namespace faultline::cli::proxy {

/// Watches a command on PostgreSQL for evidence that it needs CockroachDB: the server has refused
/// something that is CockroachDB's own. Any thread may use it.
///
/// A client may also ask for a setting or a catalog of CockroachDB only to learn which server it
/// has. So the refusal of such a question counts only if the command then does nothing but clean
/// up.
class DialectWatch {
 public:
  void observe(const pg::Report& report);
  void observe_failed_login(std::string_view message);
  void clear();
  /// Returns the message for a command that has failed, or nothing if there is no evidence.
  [[nodiscard]] std::string explain_failure() const;

 private:
  mutable std::mutex mutex_;  // Guards the next two, which are messages of the server.
  std::string refused_question_;
  std::string refused_work_;
};

}  // namespace faultline::cli::proxy
