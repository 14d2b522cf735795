#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "simulator/sql/execute.hpp"
#include "simulator/sql/parser.hpp"
#include "simulator/sql/settings.hpp"

namespace faultline::sim::sql {

template <class T>
using SqlResult = std::variant<T, SqlError>;

enum class TransactionStatus : char { idle = 'I', open = 'T', failed = 'E' };

struct SessionOptions {
  std::string user = "root";
  std::string database = "defaultdb";
  const std::atomic<bool>* cancelled = nullptr;  ///< Outlives the session.
};

/// One client's SQL session, without any transport. One thread at a time. The catalog
/// outlives it.
class Session {
 public:
  Session(Catalog& catalog, const SessionOptions& options);

  /// The statements of a text; their names are not checked yet.
  [[nodiscard]] SqlResult<std::vector<Statement>> parse(std::string_view text);
  [[nodiscard]] SqlResult<Outcome> execute(const Statement& statement,
                                           Parameters* parameters = nullptr);
  /// Runs `act`, and returns what it throws as an error, which fails an open transaction.
  [[nodiscard]] std::optional<SqlError> error_of(const std::function<void()>& act);

  // The following throw their errors, so call them within `error_of`.

  /// Checks a statement without running it. Returns its fields, and adds its parameters' types.
  [[nodiscard]] Outcome describe(const Statement& statement, Parameters& parameters);
  /// Throws if the transaction has failed or committed, and the statement does not end it.
  void check_usable(const Statement& statement) const;
  /// Makes the next statements one transaction without BEGIN, unless they are in one.
  void begin_implicit();
  /// Commits such a transaction, if there is one.
  void commit_implicit();

  [[nodiscard]] TransactionStatus status() const { return status_; }
  [[nodiscard]] Settings& settings() { return settings_; }

 private:
  Outcome run(const Statement& statement, Parameters* parameters);
  Outcome evaluate(const Statement& statement, Context context, Parameters* parameters);
  [[nodiscard]] Context new_context() const;
  /// Ends the transaction, also if it throws.
  void commit();
  Outcome transact(Transaction change);
  Outcome set_variable(const SetVariable& set);

  Catalog& catalog_;
  Settings settings_;
  const std::atomic<bool>* cancelled_;
  TransactionStatus status_ = TransactionStatus::idle;
  bool is_released_ = false;        ///< The open block has committed, and takes only its end.
  std::optional<Pending> pending_;  ///< In a transaction, with or without BEGIN.
  std::size_t batch_left_ = 0;      ///< Statements of a text that is one transaction without BEGIN.
};

}  // namespace faultline::sim::sql
