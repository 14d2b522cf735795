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

template <class... Kinds>
bool is_any_of(const Statement& statement) {
  return (std::holds_alternative<Kinds>(statement) || ...);
}

}  // namespace

Session::Session(Catalog& catalog, const SessionOptions& options)
    : catalog_(catalog),
      settings_(options.user, options.database, catalog.identity().version),
      cancelled_(options.cancelled) {
  const auto unsafe = catalog.identity().unsafe_internals;
  if (unsafe) settings_.add("allow_unsafe_internals", *unsafe ? "on" : "off");
}

std::optional<SqlError> Session::error_of(const std::function<void()>& act) {
  SqlError error;
  try {
    act();
    return std::nullopt;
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
  std::vector<Statement> statements;
  const auto error = error_of([&] { statements = sql::parse(text); });
  if (error) return *error;
  if (status_ != TransactionStatus::idle) return statements;
  const bool is_batch = statements.size() > 1 && has_statement<Update>(statements) &&
                        !has_statement<Transaction>(statements);
  batch_left_ = is_batch ? statements.size() : 0;
  if (is_batch) begin_implicit();
  return statements;
}

SqlResult<Outcome> Session::execute(const Statement& statement, Parameters* parameters) {
  Outcome outcome;
  const auto error = error_of([&] {
    outcome = run(statement, parameters);
    if (batch_left_ > 0 && --batch_left_ == 0) commit();
  });
  if (error) return *error;
  return outcome;
}

Outcome Session::describe(const Statement& statement, Parameters& parameters) {
  check_usable(statement);
  parameters.is_described = true;
  const bool has_expressions = is_any_of<Select, Show, Insert, Update, Delete>(statement);
  return has_expressions ? evaluate(statement, new_context(), &parameters) : Outcome{};
}

void Session::check_usable(const Statement& statement) const {
  const auto* change = std::get_if<Transaction>(&statement);
  if (is_released_ &&
      (change == nullptr || (*change != Transaction::commit && *change != Transaction::rollback))) {
    throw failure(
        "25000",
        "current transaction is committed, commands ignored until end of transaction block");
  }
  if (change == nullptr && status_ == TransactionStatus::failed) throw transaction_aborted();
}

void Session::begin_implicit() {
  if (status_ == TransactionStatus::idle && !pending_) pending_.emplace();
}

void Session::commit_implicit() {
  if (status_ == TransactionStatus::idle) commit();
}

Outcome Session::run(const Statement& statement, Parameters* parameters) {
  check_usable(statement);
  if (const auto* change = std::get_if<Transaction>(&statement)) return transact(*change);
  if (const auto* order = std::get_if<Deallocate>(&statement))
    return {false, {}, {}, order->name ? "DEALLOCATE" : "DEALLOCATE ALL"};
  if (const auto* set = std::get_if<SetVariable>(&statement)) return set_variable(*set);
  const std::string mode = status_ == TransactionStatus::open ? "" : "default_";
  if (!is_any_of<Select, Show>(statement) && settings_.get(mode + "transaction_read_only") == "on")
    throw failure("25006", "cannot execute this statement in a read-only transaction");
  const Context context = new_context();
  if (pending_ || !std::holds_alternative<Update>(statement))
    return evaluate(statement, context, parameters);
  // The server itself retries a transaction of one statement.
  for (;; check_patience(context)) {
    Pending& pending = pending_.emplace();
    Outcome outcome = evaluate(statement, context, parameters);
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

Outcome Session::evaluate(const Statement& statement, Context context, Parameters* parameters) {
  Runtime runtime{catalog_,
                  settings_,
                  std::move(context),
                  wall_clock(),
                  pending_ ? &*pending_ : nullptr,
                  parameters,
                  status_ != TransactionStatus::idle};
  return std::visit(
      [&runtime](const auto& each) -> Outcome {
        using Kind = std::decay_t<decltype(each)>;
        if constexpr (std::is_same_v<Kind, Transaction> || std::is_same_v<Kind, SetVariable> ||
                      std::is_same_v<Kind, Deallocate>) {
          return {};  // Handled by `run`.
        } else {
          return sql::execute(runtime, each);
        }
      },
      statement);
}

Outcome Session::transact(Transaction change) {
  const bool failed = status_ == TransactionStatus::failed;
  if (change == Transaction::begin || change == Transaction::begin_read_only ||
      change == Transaction::begin_read_write) {
    if (failed) throw transaction_aborted();
    if (status_ == TransactionStatus::open) {
      throw failure("25001", "there is already a transaction in progress");
    }
    begin_implicit();  // What came before it in the same batch becomes a part of it.
    status_ = TransactionStatus::open;
    const bool is_read_only = change == Transaction::begin
                                  ? settings_.get("default_transaction_read_only") == "on"
                                  : change == Transaction::begin_read_only;
    settings_.set("transaction_read_only", is_read_only ? "on" : "off");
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
  settings_.set("transaction_read_only", "off");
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
