#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/workload/definition.hpp"
#include "cli/workload/history.hpp"
#include "cli/workload/sql_access.hpp"
#include "exporter/sql/pqxx_session.hpp"

namespace faultline::cli::workload {

/// Numbers are compared by their exact value: 1000000 is 1000000.00 and 1E+6. Pure.
[[nodiscard]] bool is_expected(const std::string& value, const Expected& expected);
/// What the answer means for the check. A condition that no row has met is not true. Pure.
[[nodiscard]] Attempt judge_rows(const sql::Rows& rows, const std::optional<Expected>& expected,
                                 bool has_only_boolean_columns = false);

/// Asks the node that answered last. If that one fails or is slow, it asks the next as well, and
/// the first answer counts; the statement only reads. One thread at a time.
class SqlCheck {
 public:
  /// All outlive this. A ring of `cancel` ends every attempt.
  SqlCheck(const Check& check, const SqlAccess& access, net::AddressBook& book,
           const poll::Wakeup& cancel);

  [[nodiscard]] Attempt attempt(milliseconds timeout);

 private:
  struct Asked {
    std::size_t node = 0;
    std::unique_ptr<sql::PqxxSession> session;
  };

  [[nodiscard]] Result<Attempt> ask_nodes(Deadline deadline);
  /// False: cancelled.
  [[nodiscard]] bool wait(const std::vector<Asked>& asked) const;

  const Check& check_;
  const std::vector<std::string> addresses_;
  sql::SessionOptions options_;
  net::AddressBook& book_;
  const poll::Wakeup& cancel_;
  std::size_t first_ = 0;  ///< The node to begin with.
};

}  // namespace faultline::cli::workload
