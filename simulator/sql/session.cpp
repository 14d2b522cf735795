#include "simulator/sql/session.hpp"

#include <algorithm>
#include <chrono>
#include <exception>
#include <type_traits>
#include <utility>

#include "simulator/sql/failure.hpp"

namespace faultline::sim::sql {
namespace {

Micros wall_clock() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return Micros{std::chrono::duration_cast<std::chrono::microseconds>(now).count()};
}

Failure transaction_aborted() {
  return failure("25P02",
                 "current transaction is aborted, commands ignored until end of transaction block",
                 "errors.go", 39, "NewTransactionAbortedError");
}

template <class Kind>
bool has_statement(const std::vector<Statement>& all) {
  return std::ranges::any_of(all,
                             [](const auto& one) { return std::holds_alternative<Kind>(one); });
}

}  // namespace

Session::Session(Catalog& catalog, const SessionOptions& options)
    : catalog_(catalog),
      settings_(options.user, options.database, catalog.identity().version),
      cancelled_(options.cancelled) {
  const auto unsafe = catalog.identity().unsafe_internals;
  if (unsafe) settings_.add("allow_unsafe_internals", *unsafe ? "on" : "off");
}

// Whatever is thrown inside becomes an SqlError here, and fails an open transaction.
template <class T, class Act>
SqlResult<T> Session::guarded(Act&& act) {
  SqlError error;
  try {
    return act();
  } catch (const Failure& thrown) {
    error = thrown.error;
  } catch (const std::exception& thrown) {
    // A cell that is not of its column's type, or no memory left: the session goes on.
    error = {"XX000", std::string("internal error: ") + thrown.what()};
  }
  if (status_ == TransactionStatus::open && !is_released_) status_ = TransactionStatus::failed;
  pending_.reset();
  batch_left_ = 0;
  return error;
}

SqlResult<std::vector<Statement>> Session::parse(std::string_view text) {
  return guarded<std::vector<Statement>>([&] {
    auto statements = sql::parse(text);
    if (status_ != TransactionStatus::idle) return statements;
    const bool is_batch = statements.size() > 1 && has_statement<Update>(statements) &&
                          !has_statement<Transaction>(statements);
    batch_left_ = is_batch ? statements.size() : 0;
    pending_.reset();
    if (is_batch) pending_.emplace();
    return statements;
  });
}

SqlResult<Outcome> Session::execute(const Statement& statement) {
  return guarded<Outcome>([&] {
    Outcome outcome = run(statement);
    if (batch_left_ > 0 && --batch_left_ == 0) commit();
    return outcome;
  });
}

Outcome Session::run(const Statement& statement) {
  const auto* change = std::get_if<Transaction>(&statement);
  if (is_released_ &&
      (change == nullptr || (*change != Transaction::commit && *change != Transaction::rollback))) {
    throw failure(
        "25000",
        "current transaction is committed, commands ignored until end of transaction block");
  }
  if (change != nullptr) return transact(*change);
  if (status_ == TransactionStatus::failed) throw transaction_aborted();
  if (const auto* set = std::get_if<SetVariable>(&statement)) return set_variable(*set);
  const Context context = new_context();
  if (pending_ || !std::holds_alternative<Update>(statement)) return evaluate(statement, context);
  // The server itself retries a transaction of one statement.
  for (;; check_patience(context)) {
    Pending& pending = pending_.emplace();
    Outcome outcome = evaluate(statement, context);
    if (!pending.commit(context)) continue;
    pending_.reset();
    return outcome;
  }
}

void Session::commit() {
  auto pending = std::exchange(pending_, std::nullopt);
  if (!pending || pending->commit(new_context())) return;
  throw failure("40001",
                "restart transaction: TransactionRetryWithProtoRefreshError: WriteTooOldError");
}

Context Session::new_context() const {
  Context context;
  if (const auto timeout = settings_.statement_timeout()) {
    context.deadline = std::chrono::steady_clock::now() + *timeout;
  }
  context.cancelled = cancelled_;
  context.user = settings_.user();
  context.database = settings_.database();
  return context;
}

Outcome Session::evaluate(const Statement& statement, Context context) {
  Runtime runtime{catalog_, settings_, std::move(context), wall_clock(),
                  pending_ ? &*pending_ : nullptr};
  return std::visit(
      [&runtime](const auto& each) -> Outcome {
        using Kind = std::decay_t<decltype(each)>;
        if constexpr (std::is_same_v<Kind, Transaction> || std::is_same_v<Kind, SetVariable>) {
          return {};  // Handled by `run`.
        } else {
          return sql::execute(runtime, each);
        }
      },
      statement);
}

Outcome Session::transact(Transaction change) {
  const bool failed = status_ == TransactionStatus::failed;
  if (change == Transaction::begin) {
    if (failed) throw transaction_aborted();
    if (status_ == TransactionStatus::open) {
      throw failure("25001", "there is already a transaction in progress");
    }
    status_ = TransactionStatus::open;
    pending_.emplace();
    return {false, {}, {}, "BEGIN"};
  }
  if (status_ == TransactionStatus::idle) {
    throw failure("25P01", "there is no transaction in progress");
  }
  // As in the server's source: the release commits and has that tag, and the block stays open.
  if (change == Transaction::release) {
    if (failed) throw transaction_aborted();
    commit();
    is_released_ = true;
    return {false, {}, {}, "COMMIT"};
  }
  if (change == Transaction::savepoint && !failed) return {false, {}, {}, "SAVEPOINT"};
  if (change == Transaction::savepoint || change == Transaction::restart) {
    status_ = TransactionStatus::open;
    pending_.emplace();
    return {false, {}, {}, "ROLLBACK"};
  }
  status_ = TransactionStatus::idle;
  if (std::exchange(is_released_, false)) return {false, {}, {}, "COMMIT"};
  if (change == Transaction::rollback) pending_.reset();
  commit();
  return {false, {}, {}, change == Transaction::commit && !failed ? "COMMIT" : "ROLLBACK"};
}

Outcome Session::set_variable(const SetVariable& set) {
  if (set.name == "database" && !catalog_.has_database(set.value)) {
    throw undefined_database(set.value);
  }
  settings_.set(set.name, set.value);
  return {false, {}, {}, "SET"};
}

}  // namespace faultline::sim::sql
