#include "exporter/sql/pqxx_connection.hpp"

#include <exception>
#include <utility>
#include <vector>

#include <libpq-fe.h>
#include <pqxx/connection>
#include <pqxx/except>
#include <pqxx/nontransaction>
#include <pqxx/pipeline>
#include <pqxx/result>
#include <pqxx/version>

#include <netinet/in.h>

#include "common/net/tcp_socket.hpp"

namespace faultline::sql {

#if PQXX_VERSION_MAJOR >= 7
using AdoptedConnection = pqxx::connection;
#else
/// Gives libpqxx 6 one handle. Its own policies wait for the login, and silently connect again.
class AdoptingPolicy : public pqxx::connectionpolicy {
 public:
  explicit AdoptingPolicy(handle adopted) : connectionpolicy(""), adopted_(adopted) {}
  handle do_startconnect(handle current) override {
    return current != nullptr ? current : std::exchange(adopted_, nullptr);
  }
  [[nodiscard]] bool is_ready(handle /*current*/) const noexcept override { return false; }

 private:
  handle adopted_;
};

/// Gives libpqxx 6 what libpqxx 7 has built in, under the same names.
class AdoptedConnection final : private AdoptingPolicy, public pqxx::connection_base {
 public:
  static AdoptedConnection seize_raw_connection(PGconn* adopted) {
    return AdoptedConnection{adopted};
  }
  ~AdoptedConnection() override { close(); }
  using connection_base::close;

 private:
  explicit AdoptedConnection(PGconn* adopted)
      : AdoptingPolicy(adopted), connection_base(static_cast<AdoptingPolicy&>(*this)) {
    init();
  }
};
#endif

struct PqxxConnection::State {
  explicit State(PGconn* begun)
      : handle(begun), connection(AdoptedConnection::seize_raw_connection(begun)) {}

  PGconn* handle;
  AdoptedConnection connection;
  // These belong to the current statement. Only a pipeline lets libpqxx send without waiting.
  std::optional<pqxx::nontransaction> transaction;
  std::optional<pqxx::pipeline> pipeline;
  pqxx::pipeline::query_id statement = 0;
};

namespace {

PGconn* begin_login(const Parameters& parameters) {
  PGconn* const handle = ::PQconnectStart(as_keywords(parameters).c_str());
  const auto ignore = [](void*, const PGresult*) {};
  ::PQsetNoticeReceiver(handle, ignore, nullptr);
  for (const auto& [level, name] : {std::pair{IPPROTO_IP, IP_TOS}, {IPPROTO_IPV6, IPV6_TCLASS}})
    (void)::setsockopt(::PQsocket(handle), level, name, &net::kOwnTrafficClass, sizeof(int));
  return handle;
}

Rows copy_rows(const pqxx::result& result) {
  Rows rows;
  rows.reserve(static_cast<std::size_t>(result.size()));
  for (const auto& fields : result) {
    Row& row = rows.emplace_back();
    row.reserve(static_cast<std::size_t>(fields.size()));
    for (const auto& field : fields) {
      row.push_back(field.is_null() ? Cell{} : Cell{std::string{field.c_str(), field.size()}});
    }
  }
  return rows;
}

/// Returns the SQLSTATE of an exception. For some states libpqxx throws a special type and drops
/// the state. For class 08 it reports only the class.
std::string sqlstate_of(const std::exception& thrown) {
  const auto* const error = dynamic_cast<const pqxx::sql_error*>(&thrown);
  if (error != nullptr && !error->sqlstate().empty()) return error->sqlstate();
  if (dynamic_cast<const pqxx::serialization_failure*>(&thrown) != nullptr) return "40001";
  if (dynamic_cast<const pqxx::statement_completion_unknown*>(&thrown) != nullptr) return "40003";
  if (dynamic_cast<const pqxx::deadlock_detected*>(&thrown) != nullptr) return "40P01";
  if (dynamic_cast<const pqxx::transaction_rollback*>(&thrown) != nullptr) return "40000";
  if (dynamic_cast<const pqxx::insufficient_privilege*>(&thrown) != nullptr) return "42501";
  if (dynamic_cast<const pqxx::too_many_connections*>(&thrown) != nullptr) return "53300";
  return dynamic_cast<const pqxx::broken_connection*>(&thrown) != nullptr ? "08000" : "";
}

Result<Rows> retrieve_rows(pqxx::pipeline& pipeline) {
  try {
    return copy_rows(pipeline.retrieve().second);
  } catch (const std::exception& thrown) {
    return Error{.code = ErrorCode::upstream,
                 .message = thrown.what(),
                 .sqlstate = SqlState{sqlstate_of(thrown)}};
  }
}

}  // namespace

PqxxConnection::PqxxConnection(const Parameters& parameters)
    : state_(std::make_unique<State>(begin_login(parameters))) {}

// The connection is closed first. Otherwise the pipeline would cancel its statement over a new
// connection, and wait without a deadline for a server that may be paused.
PqxxConnection::~PqxxConnection() { state_->connection.close(); }

pg_conn* PqxxConnection::handle() const { return state_->handle; }

bool PqxxConnection::can_send() const {
  constexpr int kVersionRefused = 90'000;  // And earlier ones. A broken connection reports 0.
  return ::PQserverVersion(handle()) > kVersionRefused;
}

bool PqxxConnection::send(const std::string& statement) {
  try {
    auto& transaction = state_->transaction.emplace(state_->connection);
    state_->statement = state_->pipeline.emplace(transaction).insert(statement);
    return true;
  } catch (const std::exception&) {  // The handle has the reason.
    return false;
  }
}

bool PqxxConnection::is_answer_pending() const { return state_->pipeline.has_value(); }

std::optional<Result<Rows>> PqxxConnection::receive() {
  auto& pipeline = *state_->pipeline;
  try {
    pipeline.resume();
    if (!pipeline.is_finished(state_->statement)) return std::nullopt;
  } catch (const std::exception& thrown) {
    // A server may close the connection right after a whole answer.
    const bool is_answered =
        ::PQstatus(handle()) == CONNECTION_BAD && pipeline.is_finished(state_->statement);
    if (!is_answered) return Error{ErrorCode::unavailable, thrown.what()};
  }
  auto rows = retrieve_rows(pipeline);
  state_->pipeline.reset();
  state_->transaction.reset();
  return rows;
}

}  // namespace faultline::sql
