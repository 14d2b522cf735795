#include "cli/proxy/upstream.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <vector>

#include <libpq-fe.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/wait.h>

#include "cli/launch/folders.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/net/address_book.hpp"
#include "common/net/http_service.hpp"
#include "common/pgwire/messages.hpp"

namespace faultline::cli::proxy {

namespace {

/// Returns a session setting as a part of libpq's `options`.
std::string as_option(const std::string& name, const std::string& value) {
  std::string option = " -c ";
  const auto setting = name + "=" + value;
  for (const char letter : setting) {
    if (letter == '\\' || std::isspace(static_cast<unsigned char>(letter)) != 0) option += '\\';
    option += letter;
  }
  return option;
}

sql::Parameters libpq_parameters(const sql::ConnectionUrl& url, const sql::Parameters& startup) {
  auto all = url.tls;
  all.insert({{"user", url.user},
              {"password", url.password.reveal()},
              {"dbname", url.database},
              {"sslpassword", url.key_password.reveal()},
              {"options", url.options},
              {"gssencmode", "disable"}});
  // Most drivers fall back on the system's CAs, and libpq does not.
  const auto own_roots = launch::own_variable("HOME").value_or("") + "/.postgresql/root.crt";
  std::error_code none;
  if (all["sslmode"] == "verify-full" && !launch::own_variable("PGSSLROOTCERT") &&
      !std::filesystem::exists(own_roots, none))
    all.try_emplace("sslrootcert", net::find_system_ca_file());
  for (const auto& [name, value] : startup) {
    if (name == "user" || name == "application_name" || name == "client_encoding" ||
        name == "replication") {
      all[name] = value;
    } else if (name == "database") {
      all["dbname"] = value;
    } else if (!name.starts_with("_pq_.")) {
      all["options"] += name == "options" ? " " + value : as_option(name, value);
    }
  }
  return all;
}

PGconn* start_connection(const sql::Parameters& parameters) {
  std::vector<const char*> names(parameters.size() + 1);
  std::vector<const char*> values(parameters.size() + 1);
  std::ranges::transform(parameters, names.begin(), [](auto& one) { return one.first.c_str(); });
  std::ranges::transform(parameters, values.begin(), [](auto& one) { return one.second.c_str(); });
  return ::PQconnectStartParams(names.data(), values.data(), 0);
}

/// Reads libpq's "connection to server at … failed: FATAL:  28P01: …".
Error login_error(std::string_view text) {
  constexpr std::string_view kBeforeCause = " failed: ";
  constexpr std::string_view kCode = ":  XXXXX: ";
  text = split(text, '\n').front();
  if (contains(text, kBeforeCause))
    text.remove_prefix(text.find(kBeforeCause) + kBeforeCause.size());
  const auto at = text.find(":  ");
  if (at == text.npos || text.size() < at + kCode.size())
    return {ErrorCode::unavailable, printable(text)};
  return {ErrorCode::upstream, printable(text.substr(at + kCode.size())), "",
          SqlState{text.substr(at + 3)}};
}

/// Turns the result of a read or write into that of Session.
std::optional<std::size_t> moved(ssize_t size, void* tls) {
  if (size > 0) return static_cast<std::size_t>(size);
  bool may_retry = size < 0 && (errno == EAGAIN || errno == EINTR);
  if (tls != nullptr) {
    const int why = ::SSL_get_error(static_cast<SSL*>(tls), static_cast<int>(size));
    may_retry = why == SSL_ERROR_WANT_READ || why == SSL_ERROR_WANT_WRITE;
  }
  return may_retry ? std::optional<std::size_t>{0} : std::nullopt;
}

}  // namespace

bool await_socket(int socket, short events, Deadline deadline, int stop) {
  std::array<pollfd, 2> both{{{socket, events, 0}, {stop, POLLIN, 0}}};
  while (::poll(both.data(), both.size(), poll_ms(deadline)) < 0 && errno == EINTR) {
  }
  return both[0].revents != 0 && both[1].revents == 0;
}

Result<std::shared_ptr<Upstream>> Upstream::log_in(const sql::ConnectionUrl& url,
                                                   const sql::Parameters& startup, int stop) {
  auto parameters = libpq_parameters(url, startup);
  Error failure;
  for (const auto& address : url.addresses) {
    const auto to = net::parse_endpoint(address);
    if (!to) continue;
    parameters["host"] = to->host;
    parameters["port"] = to->port;
    auto session = std::make_shared<Upstream>(parameters);
    const auto done = session->await_login(address, stop);
    if (done) return session;
    failure = done.error();
  }
  return failure;
}

Upstream::Upstream(const sql::Parameters& parameters) : connection_(start_connection(parameters)) {
  ::PQsetErrorVerbosity(connection_, PQERRORS_VERBOSE);  // Only then does it give the SQLSTATE.
  ::PQsetNoticeProcessor(
      connection_, [](void*, const char*) {}, nullptr);
}

Upstream::~Upstream() {
  // libpq says goodbye, which must not become the end of a message that the client has begun.
  if (has_relayed_) ::shutdown(socket(), SHUT_RDWR);
  ::PQfinish(connection_);
}

Status Upstream::await_login(const std::string& address, int stop) {
  const auto deadline = std::chrono::steady_clock::now() + kLoginLimit;
  for (auto step = PGRES_POLLING_WRITING; step != PGRES_POLLING_OK;
       step = ::PQconnectPoll(connection_)) {
    if (::PQstatus(connection_) == CONNECTION_BAD) {
      auto error = login_error(::PQerrorMessage(connection_));
      error.message.insert(0, "cannot log in at " + address + ": ");
      return error;
    }
    if (!await_socket(socket(), step == PGRES_POLLING_READING ? POLLIN : POLLOUT, deadline, stop))
      return Error{ErrorCode::timeout,
                   address + " did not answer within " + counted(kLoginLimit.count(), "second")};
  }
  tls_ = ::PQsslStruct(connection_, "OpenSSL");
  return kDone;
}

int Upstream::socket() const { return ::PQsocket(connection_); }

// The relay's buffer holds a whole TLS record, so OpenSSL keeps nothing that epoll would not show.
std::optional<std::size_t> Upstream::read(std::span<char> bytes) {
  if (tls_ == nullptr) return moved(::recv(socket(), bytes.data(), bytes.size(), 0), tls_);
  ::ERR_clear_error();
  return moved(::SSL_read(static_cast<SSL*>(tls_), bytes.data(), static_cast<int>(bytes.size())),
               tls_);
}

std::optional<std::size_t> Upstream::write(std::string_view bytes) {
  has_relayed_ = true;
  if (tls_ == nullptr)
    return moved(::send(socket(), bytes.data(), bytes.size(), MSG_NOSIGNAL), tls_);
  ::ERR_clear_error();
  return moved(::SSL_write(static_cast<SSL*>(tls_), bytes.data(), static_cast<int>(bytes.size())),
               tls_);
}

void Upstream::complete(sql::ConnectionUrl& url) const {
  url.user = ::PQuser(connection_);
  url.database = ::PQdb(connection_);
  url.password = Secret{::PQpass(connection_)};
}

bool Upstream::has_credentials() const { return tls_ != nullptr || *::PQpass(connection_) != 0; }

std::string Upstream::parameter_messages() const {
  std::string all;
  // libpq cannot list them. These are the ones that PostgreSQL and CockroachDB send.
  for (const char* const name :
       {"application_name", "client_encoding", "crdb_version", "DateStyle",
        "default_transaction_read_only", "in_hot_standby", "integer_datetimes", "IntervalStyle",
        "is_superuser", "scram_iterations", "search_path", "server_encoding", "server_version",
        "session_authorization", "standard_conforming_strings", "TimeZone"}) {
    if (const char* const value = ::PQparameterStatus(connection_, name))
      all += pg::message('S', pg::text(name) + pg::text(value));
  }
  return all;
}

std::uint32_t Upstream::process_id() const {
  return static_cast<std::uint32_t>(::PQbackendPID(connection_));
}

/// PQcancel waits for the server without a deadline, so a process of its own calls it.
void Upstream::cancel(int stop) const {
  const std::unique_ptr<PGcancel, void (*)(PGcancel*)> request{::PQgetCancel(connection_),
                                                               ::PQfreeCancel};
  const pid_t child = ::fork();
  if (child == 0) {
    ::closefrom(STDERR_FILENO + 1);
    ::alarm(kLoginLimit.count());
    std::array<char, 256> ignored{};
    ::_exit(::PQcancel(request.get(), ignored.data(), ignored.size()));
  }
  for (pollfd stopped{stop, POLLIN, 0}; child > 0 && ::waitpid(child, nullptr, WNOHANG) == 0;) {
    if (::poll(&stopped, 1, 2) > 0) ::kill(child, SIGKILL);
  }
}

}  // namespace faultline::cli::proxy
