#pragma once

#include <atomic>
#include <mutex>
#include <string>
#include <string_view>

#include "common/pgwire/session_tracker.hpp"

namespace faultline::cli::proxy {

/// Watches a command's statements on PostgreSQL for signs that it needs CockroachDB.
/// Any thread may use it.
///
/// Work that PostgreSQL has refused is always a sign. But a client may also ask for the version, or
/// for a setting or a catalog of CockroachDB, only to learn which server it has. Such a question is
/// a sign only if the command does nothing but clean up after it.
class DialectWatch {
 public:
  void observe(const pg::Report& report);
  void observe_failed_login(std::string_view sqlstate, std::string_view message);
  void clear();
  /// Returns the message for a command that has failed, or nothing if there is no sign. After a
  /// hit, the fault explains why a client has stopped at a question.
  [[nodiscard]] std::string explain_failure(bool was_hit) const;

 private:
  void note(std::string sign, bool is_question);

  std::atomic<bool> ends_with_question_ = false;
  mutable std::mutex mutex_;  // Guards the next two.
  std::string question_;
  std::string refused_work_;
};

}  // namespace faultline::cli::proxy
