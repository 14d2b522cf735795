#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/workload/definition.hpp"
#include "cli/workload/history.hpp"
#include "cli/workload/sql_access.hpp"
#include "common/net/http_call.hpp"
#include "exporter/sql/pqxx_session.hpp"

namespace faultline::cli::workload {

/// Returns whether `value` matches. Numbers compare by value: 1000000 is 1000000.00 and 1E+6. Pure.
[[nodiscard]] bool is_expected(const std::string& value, const Expected& expected);
/// Decides whether the rows pass the check. A condition that returns no row is not true. Pure.
[[nodiscard]] Attempt judge_rows(const sql::Rows& rows, const std::optional<Expected>& expected,
                                 bool has_only_boolean_columns = false);

/// Runs an SQL check, starting with the node that answered last. If that node fails or is slow, the
/// next is asked as well, and the first answer counts. This is safe because the statement only
/// reads. Only one thread may call it at a time.
class SqlCheck {
 public:
  /// All arguments outlive this object. Ringing `cancel` ends every attempt.
  SqlCheck(const Check& check, const SqlAccess& access, net::AddressBook& book,
           const poll::Wakeup& cancel);

  [[nodiscard]] Attempt attempt(milliseconds timeout);

 private:
  struct Asked {
    std::size_t node = 0;
    std::unique_ptr<sql::PqxxSession> session;
  };

  [[nodiscard]] Result<Attempt> ask_nodes(Deadline deadline);
  /// Waits briefly for one of the sessions. Returns false if the check was cancelled.
  [[nodiscard]] bool wait(const std::vector<Asked>& asked) const;

  const Check& check_;
  const std::vector<std::string> addresses_;
  sql::SessionOptions options_;
  net::AddressBook& book_;
  const poll::Wakeup& cancel_;
  std::size_t first_ = 0;  ///< The node to begin with.
};

/// Builds the GET request of a check. Fails with `invalid`; the error never quotes the URL.
[[nodiscard]] Result<net::HttpRequest> request_of(const Check& check);

/// Runs an HTTP check once. It opens a new connection, as a new client would.
[[nodiscard]] Attempt attempt_http(const Check& check, net::HttpClient& client,
                                   milliseconds timeout);

}  // namespace faultline::cli::workload
