#include "exporter/sources/pqxx_session.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>
#include <utility>

#include <libpq-fe.h>
#include <openssl/ssl.h>

#include "common/base/ensure.hpp"
#include "exporter/sources/access.hpp"
#include "exporter/sources/keys.hpp"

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

std::string text_of(const char* text) { return text == nullptr ? "" : text; }

}  // namespace

std::string check_session_setting(const std::string& text) {
  constexpr auto kWhatWillDo =
      "use name=value of letters, digits and _.-:/ as statement_timeout=5s";
  const auto equals = text.find('=');
  const auto plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view{"_.-:/"}.find(c) != std::string_view::npos;
  };
  if (equals == 0 || equals == std::string::npos || equals + 1 == text.size()) return kWhatWillDo;
  const auto name = text.substr(0, equals);
  const auto value = text.substr(equals + 1);
  const bool good = std::all_of(name.begin(), name.end(), plain) &&
                    std::all_of(value.begin(), value.end(), plain);
  return good ? "" : kWhatWillDo;
}

Parameters session_parameters(const SessionOptions& options, const net::Endpoint& to,
                              const std::string& numeric) {
  const bool is_users = !options.users_database.empty();
  // v26.1 closes crdb_internal by default; older servers ignore what they do not know. Ours come
  // after those of a URL, which was written for an application, and so take precedence.
  // With follower reads, which a role may have, now() lies seconds back and nothing can be written.
  auto startup = options.login.options +
                 " -c statement_timeout=" + std::to_string(options.statement_timeout.count()) +
                 " -c allow_unsafe_internals=true" +
                 (is_users ? "" : " -c default_transaction_use_follower_reads=off") +
                 " -c default_transaction_read_only=" + (options.read_only ? "on" : "off");
  for (const auto& setting : options.settings) startup += " -c " + setting;
  // libpq looks names up without a deadline, so it gets the number; the name stays
  // for the certificate.
  return {{"host", to.host},
          {"hostaddr", numeric},
          {"port", to.port},
          {"dbname", is_users ? options.users_database : "system"},
          {"application_name", is_users ? "faultline-run" : "faultline-exporter"},
          {"gssencmode", "disable"},
          {"keepalives", "1"},
          {"keepalives_idle", "2"},
          {"keepalives_interval", "1"},
          {"keepalives_count", "3"},
          {"tcp_user_timeout", "3000"},
          {"options", startup.substr(startup.find_first_not_of(' '))}};
}

/// Connection and statements are libpq's, as libpqxx has neither deadlines nor limits: it reads an
/// answer as a whole, however large.
class PqxxSession::Connection {
 public:
  /// Begins to connect and returns at once.
  Connection(Credentials credentials, Parameters parameters)
      : key_copy_(std::move(credentials.key_copy)) {
    parameters.merge(credentials.parameters);
    std::vector<const char*> names;
    std::vector<const char*> values;
    for (const auto& [name, value] : parameters) {
      names.push_back(name.c_str());
      values.push_back(value.c_str());
    }
    names.push_back(nullptr);
    values.push_back(nullptr);
    pg_.reset(::PQconnectStartParams(names.data(), values.data(), 0));
    ::PQsetNoticeReceiver(
        pg(), [](void*, const PGresult*) {}, nullptr);
  }
  [[nodiscard]] PGconn* pg() const { return pg_.get(); }

  std::optional<OpenConnections::Entry> entry;  ///< From the end of the login.
  std::uint64_t received = 0;                   ///< By the kernel, when it was last asked.
  std::uint64_t received_before = 0;            ///< The same, when the current statement was sent.
  bool was_heard = false;
  const std::chrono::steady_clock::time_point began = std::chrono::steady_clock::now();

 private:
  Descriptor key_copy_;
  std::unique_ptr<PGconn, decltype(&::PQfinish)> pg_{nullptr, &::PQfinish};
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

Error PqxxSession::refused(const std::string& sqlstate, const std::string& what) const {
  auto error = explain_refusal({sqlstate, what, statement_, options_.login.user,
                                parse_server_version(version_), options_.statement_timeout});
  if (!options_.users_database.empty()) {
    error = {ErrorCode::upstream, sqlstate + ": " + first_line(what)};
  }
  error.message = options_.login.password.current().redact(std::move(error.message));
  return error;
}

/// Also a single row that does not end, which libpq would collect.
Status PqxxSession::check_size() {
  connection_->received = bytes_received(::PQsocket(connection_->pg()));
  if (connection_->received - connection_->received_before <= options_.limits.bytes) return kDone;
  return Error{ErrorCode::too_large, "the answer of " + address_ + " is over the limit of " +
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
  return connection_ && connection_->entry && connection_->entry->is_expired();
}

void PqxxSession::start(const std::string& statement, Deadline deadline) {
  if (connection_ && connection_->entry) connection_->entry->set_in_use(true);
  if (was_closed()) connection_.reset();
  started_ = std::chrono::steady_clock::now();
  logins_ = 0;
  has_rows_ = false;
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
    return logins_ < kLoginsMax && may_another_node_accept(error) &&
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
  // Some errors, such as 57P01, end the session. After a timeout the answer may still arrive.
  return ::PQstatus(pg) == CONNECTION_OK && ::PQtransactionStatus(pg) == PQTRANS_IDLE;
}

PqxxSession::Ended PqxxSession::advance() {
  while (std::chrono::steady_clock::now() < deadline_) {
    const auto before = phase_;
    const bool on_socket = phase_ == Phase::connecting || phase_ == Phase::answering;
    if (on_socket && !std::exchange(was_woken_, false) && !is_ready()) return std::nullopt;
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
  return Error{ErrorCode::timeout, phase_ == Phase::looking_up
                                       ? "looking up " + address_ + " takes too long"
                                       : "no answer from " + address_ + " before the deadline"};
}

PqxxSession::Ended PqxxSession::look_up() {
  const auto to = net::parse_endpoint(address_);
  if (!to) return to.error();
  const auto numeric = book_.resolve(to->host, std::chrono::steady_clock::now());
  if (!numeric && numeric.error().code == ErrorCode::timeout) return std::nullopt;
  if (!numeric) return numeric.error();
  connection_ = std::make_unique<Connection>(credentials_of(options_.login),
                                             session_parameters(options_, *to, numeric->front()));
  phase_ = Phase::connecting;
  events_ = POLLOUT;
  ++logins_;
  if (::PQstatus(connection_->pg()) == CONNECTION_BAD) return lost();
  return std::nullopt;
}

PqxxSession::Ended PqxxSession::connect() {
  PGconn* const pg = connection_->pg();
  if (events_ == POLLIN) connection_->was_heard = true;
  const auto next = ::PQconnectPoll(pg);
  if (next == PGRES_POLLING_FAILED || ::PQstatus(pg) == CONNECTION_BAD) return lost();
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
  if (::PQsendQuery(pg, statement_.c_str()) == 0) return lost();
  ::PQsetSingleRowMode(pg);
  sent_ = true;
  phase_ = Phase::answering;
  events_ = POLLIN;
  return std::nullopt;
}

PqxxSession::Ended PqxxSession::receive() {
  PGconn* const pg = connection_->pg();
  if (::PQconsumeInput(pg) == 0) return lost();
  if (auto fits = check_size(); !fits) return fits.error();
  while (::PQisBusy(pg) == 0) {
    const std::unique_ptr<PGresult, decltype(&::PQclear)> result{::PQgetResult(pg), &::PQclear};
    if (!result && error_) return *error_;
    if (!result) return std::move(rows_);
    const auto status = ::PQresultStatus(result.get());
    has_rows_ = has_rows_ || status == PGRES_SINGLE_TUPLE;
    if (status == PGRES_SINGLE_TUPLE && on_row_ != nullptr) {
      connection_->received_before = connection_->received;
      if (const auto taken = (*on_row_)(copy_cells(result.get())); !taken) return taken.error();
    } else if (status == PGRES_SINGLE_TUPLE) {
      if (rows_.size() == options_.limits.rows) {
        return Error{ErrorCode::too_large, "the answer of " + address_ + " is over the limit of " +
                                               std::to_string(options_.limits.rows) + " rows"};
      }
      rows_.push_back(copy_cells(result.get()));
    } else if (status == PGRES_FATAL_ERROR || status == PGRES_BAD_RESPONSE) {
      const auto sqlstate = text_of(::PQresultErrorField(result.get(), PG_DIAG_SQLSTATE));
      // Without a state it is libpq that reports a lost connection.
      error_ = sqlstate.empty()
                   ? lost()
                   : refused(sqlstate, sources::without_values(::PQresultErrorMessage(result.get()),
                                                               sqlstate));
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
  (void)::poll(waits.data(), waits.size(), poll_ms(deadline_));
  was_woken_ = waits[0].revents != 0;
  return waits[1].revents == 0;
}

}  // namespace faultline::sql
