#include "exporter/sql/pqxx_session.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>
#include <utility>

#include <libpq-fe.h>
#include <openssl/ssl.h>

#include "common/base/result.hpp"
#include "exporter/sql/access.hpp"
#include "exporter/sql/keys.hpp"
#include "exporter/sql/pqxx_connection.hpp"

#include <linux/tcp.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

namespace faultline::sql {

namespace {

/// The single row of `result`.
Row copy_cells(const PGresult* result) {
  Row row;
  const int columns = ::PQnfields(result);
  row.reserve(static_cast<std::size_t>(columns));
  for (int i = 0; i < columns; ++i) {
    const bool is_null = ::PQgetisnull(result, 0, i) != 0;
    const auto size = static_cast<std::size_t>(::PQgetlength(result, 0, i));
    row.push_back(is_null ? Cell{} : Cell{std::string{::PQgetvalue(result, 0, i), size}});
  }
  return row;
}

bool are_all_boolean(const PGresult* result) {
  constexpr Oid kBoolean = 16;
  const int columns = ::PQnfields(result);
  for (int i = 0; i < columns; ++i) {
    if (::PQftype(result, i) != kBoolean) return false;
  }
  return columns > 0;
}

std::string text_of(const char* text) { return text == nullptr ? "" : text; }

}  // namespace

struct PqxxSession::Connection {
  /// Begins to connect and returns at once.
  explicit Connection(Credentials credentials)
      : key_copy(std::move(credentials.key_copy)), client(credentials.parameters) {}
  [[nodiscard]] PGconn* pg() const { return client.handle(); }

  std::optional<OpenConnections::Entry> entry;  ///< From the end of the login.
  std::uint64_t received = 0;                   ///< By the kernel, when it was last asked.
  std::uint64_t received_before = 0;            ///< The same, when the current statement was sent.
  bool was_heard = false;
  const std::chrono::steady_clock::time_point began = std::chrono::steady_clock::now();
  Descriptor key_copy;
  PqxxConnection client;
};

namespace {

/// Someone accepted the connection and has not answered the login.
bool waits_for_login(PGconn* pg) {
  const auto status = ::PQstatus(pg);
  return status == CONNECTION_AWAITING_RESPONSE || status == CONNECTION_SSL_STARTUP ||
         status == CONNECTION_AUTH_OK;
}

std::uint64_t bytes_received(int socket) {
  tcp_info info{};
  socklen_t size = sizeof info;
  (void)::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size);
  return info.tcpi_bytes_received;
}

}  // namespace

PqxxSession::PqxxSession(std::string address, SessionOptions options, net::AddressBook& book,
                         const poll::Wakeup& stop)
    : address_(std::move(address)), options_(std::move(options)), book_(book), stop_(stop) {}

PqxxSession::~PqxxSession() = default;

Error PqxxSession::lost() const {
  const auto what = sources::without_values(text_of(::PQerrorMessage(connection_->pg())));
  if (what.empty()) return {ErrorCode::unavailable, address_ + ": the connection broke"};
  return explain_login(what, address_, options_.login);
}

Error PqxxSession::refused(const std::string& sqlstate, const std::string& words) const {
  if (sqlstate.empty()) return lost();  // It is libpq that reports a lost connection.
  const auto what = sources::without_values(words, sqlstate);
  auto error = explain_refusal({sqlstate, what, statement_, options_.login.user,
                                parse_server_version(version_), options_.statement_timeout});
  if (!options_.users_database.empty()) {
    error.code = ErrorCode::upstream;
    error.message = sqlstate + ": " + first_line(what);
  }
  error.message = options_.login.password.current().redact(std::move(error.message));
  return error;
}

/// Also a single row that does not end, which libpq would collect.
Status PqxxSession::check_size() {
  // A socket that libpq has closed reports 0.
  connection_->received =
      std::max(connection_->received, bytes_received(::PQsocket(connection_->pg())));
  if (connection_->received - connection_->received_before <= options_.limits.bytes) return kDone;
  return Error{ErrorCode::too_large, "the response from " + address_ + " is over the limit of " +
                                         std::to_string(options_.limits.bytes >> 20U) + " MB"};
}

Result<Rows> PqxxSession::query(const std::string& statement, Deadline deadline) {
  if (!connection_) {
    // `poll` does not wait for the first lookup of a name.
    const auto to = net::parse_endpoint(address_);
    if (to) static_cast<void>(book_.resolve(to->host, deadline));
  }
  start(statement, deadline);
  for (;;) {
    if (auto ended = poll()) return std::move(*ended);
    if (wait()) continue;
    phase_ = Phase::idle;
    connection_.reset();
    return Error{ErrorCode::unavailable, "stopping"};
  }
}

Status PqxxSession::scan(const std::string& statement, Deadline deadline, const OnRow& on_row) {
  on_row_ = &on_row;
  const auto rows = query(statement, deadline);
  on_row_ = nullptr;
  return rows ? Status{kDone} : rows.error();
}

Status PqxxSession::open(Deadline deadline) {
  const auto rows = query("", deadline);
  return rows ? Status{kDone} : rows.error();
}

bool PqxxSession::was_heard() const { return connection_ && connection_->was_heard; }

bool PqxxSession::was_closed() const {
  if (!connection_) return generation_ > 0;
  pollfd socket{::PQsocket(connection_->pg()), POLLRDHUP, 0};
  return ::PQstatus(connection_->pg()) == CONNECTION_OK && ::poll(&socket, 1, 0) > 0;
}

bool PqxxSession::is_expired() const {
  if (!connection_ || !connection_->entry) return false;
  if (connection_->entry->is_expired()) return true;
  const auto current = book_.resolve(net::parse_endpoint(address_).value().host, Deadline{});
  return current && std::ranges::count(*current, addresses_->address()) == 0;
}

void PqxxSession::start(const std::string& statement, Deadline deadline) {
  if (connection_ && connection_->entry) connection_->entry->set_in_use(true);
  if (was_closed()) connection_.reset();
  started_ = std::chrono::steady_clock::now();
  logins_ = 0;
  has_rows_ = false;
  has_only_boolean_columns_ = false;
  statement_ = statement;
  deadline_ = deadline;
  phase_ = Phase::looking_up;
  if (connection_) phase_ = waits_for_login(connection_->pg()) ? Phase::connecting : Phase::sending;
  sent_ = false;
  was_woken_ = false;
  rows_.clear();
  error_.reset();
}

std::optional<Result<Rows>> PqxxSession::poll() {
  auto ended = advance();
  while (ended && !*ended && deserves_new_login(ended->error())) {
    connection_.reset();
    error_.reset();
    phase_ = Phase::looking_up;
    ended = advance();
  }
  if (!ended) return ended;
  phase_ = Phase::idle;
  // A session that writes may never be idle for long enough to be closed from outside.
  if (!can_go_on(*ended) || (!options_.read_only && is_expired())) connection_.reset();
  if (connection_ && connection_->entry) connection_->entry->set_in_use(false);
  return ended;
}

/// A load balancer takes seconds to notice that a node drains or is gone, and gives the next login
/// to another. And it may close an idle connection just as a statement leaves, or forget it without
/// telling us. A write is never sent twice.
bool PqxxSession::deserves_new_login(const Error& error) const {
  constexpr int kLoginsMax = 4;
  constexpr std::chrono::seconds kAtOnce{1};
  if (!connection_ || ::PQstatus(connection_->pg()) != CONNECTION_BAD) return false;
  if (phase_ == Phase::connecting) {
    const bool another_may_accept =
        error.cause == ErrorCause::draining || error.cause == ErrorCause::closed_by_server;
    return logins_ < kLoginsMax && another_may_accept &&
           (options_.connections == nullptr || options_.connections->may_be_balancer(address_));
  }
  const bool is_harmless = !sent_ || options_.read_only || statement_.starts_with("SELECT ");
  return logins_ == 0 && is_harmless && !has_rows_ &&
         std::chrono::steady_clock::now() - started_ < kAtOnce;
}

bool PqxxSession::can_go_on(const Result<Rows>& ended) const {
  if (!connection_) return false;
  PGconn* const pg = connection_->pg();
  // A paused process accepts nothing, so each new connection would take a place in its queue until
  // it looks unreachable. The next statement goes on with this login.
  constexpr std::chrono::seconds kLoginMax{60};
  const bool is_silent = !ended && ended.error().code == ErrorCode::timeout && waits_for_login(pg);
  if (is_silent) return std::chrono::steady_clock::now() - connection_->began < kLoginMax;
  if (connection_->client.is_answer_pending()) return false;
  // Some errors, such as 57P01, end the session. After a timeout the answer may still arrive.
  return ::PQstatus(pg) == CONNECTION_OK && ::PQtransactionStatus(pg) == PQTRANS_IDLE;
}

PqxxSession::Ended PqxxSession::advance() {
  while (std::chrono::steady_clock::now() < deadline_) {
    const auto before = phase_;
    const bool on_socket = phase_ == Phase::connecting || phase_ == Phase::answering;
    if (on_socket && !std::exchange(was_woken_, false) && !is_ready()) {
      if (std::chrono::steady_clock::now() < leave_address_at()) return std::nullopt;
      addresses_->mark_silent();
      return addresses_->next() ? dial() : std::nullopt;
    }
    Ended ended;
    switch (phase_) {
      case Phase::idle: FAULTLINE_ENSURE(false, "a statement was started");
      case Phase::looking_up: ended = look_up(); break;
      case Phase::connecting: ended = connect(); break;
      case Phase::sending: ended = send(); break;
      case Phase::answering: ended = receive(); break;
    }
    if (ended) return ended;
    if (before == Phase::looking_up && phase_ == before) return std::nullopt;
    if (before == Phase::sending) return std::nullopt;  // The answer is not there yet.
  }
  if (phase_ == Phase::connecting && !was_heard()) addresses_->mark_silent();
  return Error{ErrorCode::timeout, phase_ == Phase::looking_up
                                       ? "looking up " + address_ + " takes too long"
                                       : "no response from " + address_ + " before the deadline"};
}

PqxxSession::Ended PqxxSession::look_up() {
  const auto to = net::parse_endpoint(address_);
  if (!to) return to.error();
  const auto numeric = book_.resolve(to->host, std::chrono::steady_clock::now());
  if (!numeric && numeric.error().code == ErrorCode::timeout) return std::nullopt;
  if (!numeric) return numeric.error();
  addresses_.emplace(book_, to->host, *numeric);
  ++logins_;
  return dial();
}

PqxxSession::Ended PqxxSession::dial() {
  phase_ = Phase::connecting;
  events_ = POLLOUT;
  const auto to = net::parse_endpoint(address_).value();
  do {
    auto credentials = credentials_of(options_.login);
    for (const auto& [name, value] : session_parameters(options_, to, addresses_->address())) {
      credentials.parameters[name] = value;
    }
    connection_ = std::make_unique<Connection>(std::move(credentials));
    if (::PQstatus(connection_->pg()) != CONNECTION_BAD) return std::nullopt;
  } while (addresses_->next());
  return lost();
}

SteadyTime PqxxSession::leave_address_at() const {
  const bool is_dialling =
      connection_ && !was_heard() && ::PQstatus(connection_->pg()) == CONNECTION_STARTED;
  return is_dialling ? addresses_->leave_at() : SteadyTime::max();
}

PqxxSession::Ended PqxxSession::connect() {
  PGconn* const pg = connection_->pg();
  if (events_ == POLLIN) connection_->was_heard = true;
  const auto next = ::PQconnectPoll(pg);
  if (next == PGRES_POLLING_FAILED || ::PQstatus(pg) == CONNECTION_BAD) {
    auto error = lost();
    if (was_heard() || !addresses_->next()) return error;
    // An address without a route, as that of IPv6 often is, says less than this one did.
    return dial() ? Ended{std::move(error)} : std::nullopt;
  }
  if (auto fits = check_size(); !fits) return fits.error();
  events_ = next == PGRES_POLLING_READING ? POLLIN : POLLOUT;
  if (next != PGRES_POLLING_OK) return std::nullopt;
  // The server reports it when the session begins.
  version_ = text_of(::PQparameterStatus(pg, "crdb_version"));
  ++generation_;
  if (options_.connections != nullptr) {
    const auto took =
        std::chrono::ceil<milliseconds>(std::chrono::steady_clock::now() - connection_->began);
    connection_->entry.emplace(
        *options_.connections,
        OpenConnections::Connection{address_, ::PQsocket(pg), took, options_.is_replaced_by_owner});
  }
  phase_ = Phase::sending;
  return std::nullopt;
}

PqxxSession::Ended PqxxSession::send() {
  if (statement_.empty()) return Rows{};
  PGconn* const pg = connection_->pg();
  connection_->received_before = connection_->received;
  if (options_.preamble) {
    is_in_preamble_ = !options_.preamble->empty() && ::PQtransactionStatus(pg) == PQTRANS_IDLE;
    const std::string& text = is_in_preamble_ ? *options_.preamble : statement_;
    if (::PQsendQueryParams(pg, text.c_str(), 0, nullptr, nullptr, nullptr, nullptr, 0) == 0)
      return lost();
    ::PQsetSingleRowMode(pg);
  } else if (on_row_ == nullptr && !options_.limits.rows && connection_->client.can_send()) {
    if (!connection_->client.send(statement_)) return lost();
  } else {
    if (::PQsendQuery(pg, statement_.c_str()) == 0) return lost();
    ::PQsetSingleRowMode(pg);
  }
  sent_ = true;
  phase_ = Phase::answering;
  events_ = POLLIN;
  return std::nullopt;
}

PqxxSession::Ended PqxxSession::receive() {
  if (connection_->client.is_answer_pending()) return receive_whole();
  if (::PQconsumeInput(connection_->pg()) == 0) return lost();
  if (auto fits = check_size(); !fits) return fits.error();
  return take_single_rows();
}

PqxxSession::Ended PqxxSession::receive_whole() {
  auto answer = connection_->client.receive();
  if (auto fits = check_size(); !fits) return fits.error();
  if (!answer) return std::nullopt;
  if (*answer) {
    rows_ = std::move(*answer).value();
    has_rows_ = !rows_.empty();
  } else {
    const std::string sqlstate{answer->error().sqlstate.text()};
    if (sqlstate.empty()) return lost();
    error_ = refused(sqlstate, answer->error().message);
  }
  // libpqxx would wait for ReadyForQuery before the next statement, without a deadline.
  return take_single_rows();
}

PqxxSession::Ended PqxxSession::take_single_rows() {
  PGconn* const pg = connection_->pg();
  while (::PQisBusy(pg) == 0) {
    const std::unique_ptr<PGresult, decltype(&::PQclear)> result{::PQgetResult(pg), &::PQclear};
    if (!result && error_) return *error_;
    if (!result && is_in_preamble_) {
      phase_ = Phase::sending;
      return std::nullopt;
    }
    if (!result) return std::move(rows_);
    const auto status = ::PQresultStatus(result.get());
    has_rows_ = has_rows_ || status == PGRES_SINGLE_TUPLE;
    if (status == PGRES_SINGLE_TUPLE && on_row_ != nullptr) {
      connection_->received_before = connection_->received;
      if (const auto taken = (*on_row_)(copy_cells(result.get())); !taken) return taken.error();
    } else if (status == PGRES_SINGLE_TUPLE) {
      if (rows_.size() == options_.limits.rows) {
        return Error{ErrorCode::too_large, "the response from " + address_ +
                                               " is over the limit of " +
                                               std::to_string(rows_.size()) + " rows"};
      }
      rows_.push_back(copy_cells(result.get()));
    } else if (status == PGRES_FATAL_ERROR || status == PGRES_BAD_RESPONSE) {
      const auto sqlstate = text_of(::PQresultErrorField(result.get(), PG_DIAG_SQLSTATE));
      error_ = refused(sqlstate, ::PQresultErrorMessage(result.get()));
    } else if (status == PGRES_TUPLES_OK) {
      has_only_boolean_columns_ = are_all_boolean(result.get());
    } else if (status == PGRES_COPY_OUT || status == PGRES_COPY_IN || status == PGRES_COPY_BOTH) {
      return Error{ErrorCode::unsupported, "COPY is not supported; use SELECT"};
    }
  }
  return std::nullopt;
}

bool PqxxSession::is_ready() const {
  // libpq may leave a part of a TLS record in OpenSSL's buffer, where poll does not see it.
  const auto* const tls = static_cast<SSL*>(::PQsslStruct(connection_->pg(), "OpenSSL"));
  if (events_ == POLLIN && tls != nullptr && ::SSL_pending(tls) > 0) return true;
  pollfd socket{::PQsocket(connection_->pg()), events_, 0};
  return ::poll(&socket, 1, 0) > 0;
}

AsyncSession::Wait PqxxSession::waits_for() const {
  if (!connection_) return {};
  return {::PQsocket(connection_->pg()), events_};
}

bool PqxxSession::wait() {
  const auto [socket, events] = waits_for();
  std::array<pollfd, 2> waits{pollfd{socket, events, 0}, pollfd{stop_.descriptor(), POLLIN, 0}};
  (void)::poll(waits.data(), waits.size(), poll_ms(std::min(deadline_, leave_address_at())));
  was_woken_ = waits[0].revents != 0;
  return waits[1].revents == 0;
}

}  // namespace faultline::sql
