#include "cli/proxy/upstream.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <filesystem>

#include <libpq-fe.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/wait.h>

#include "cli/launch/folders.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/base/url.hpp"
#include "common/net/http_service.hpp"
#include "common/pgwire/messages.hpp"

namespace faultline::cli::proxy {

namespace {

/// Returns a session setting as a part of libpq's `options`, which CockroachDB decodes as a URL.
std::string as_option(const std::string& setting, bool is_cockroachdb) {
  std::string option = " -c ";
  for (const char letter : setting) {
    if (letter == '\\' || std::isspace(static_cast<unsigned char>(letter)) != 0) option += '\\';
    const std::string plain(1, letter);
    option += is_cockroachdb && contains("+%", plain) ? percent_encoded(plain) : plain;
  }
  return option;
}

/// Most drivers fall back on the system's CAs, and libpq does not.
void add_system_roots(sql::Parameters& tls) {
  const auto own_roots = launch::own_variable("HOME").value_or("") + "/.postgresql/root.crt";
  std::error_code none;
  if (tls.contains("sslmode") && tls["sslmode"] == "verify-full" &&
      !launch::own_variable("PGSSLROOTCERT") && !std::filesystem::exists(own_roots, none))
    tls.try_emplace("sslrootcert", net::find_system_ca_file());
}

sql::Parameters libpq_parameters(const sql::ConnectionUrl& url, const Login& login) {
  auto all = url.tls;
  add_system_roots(all);
  all.insert({{"user", url.user},
              {"password", url.password.reveal()},
              {"dbname", url.database},
              {"sslpassword", url.key_password.reveal()},
              {"options", url.options},
              {"gssencmode", "disable"}});
  for (const auto& [name, value] : login.startup) {
    if (name == "user" || name == "application_name" || name == "client_encoding" ||
        name == "replication") {
      all[name] = value;
    } else if (name == "database") {
      all["dbname"] = value;
    } else if (name == "options") {
      // A client that has the URL's options repeats them.
      if (trimmed(value) != trimmed(url.options)) all[name] += " " + value;
    } else if (!name.starts_with("_pq_.")) {
      all["options"] += as_option(std::string{name}.append("=") + value, login.is_cockroachdb);
    }
  }
  std::erase_if(all, [](const auto& one) { return one.second.empty(); });
  if (login.own_password) {
    // Without a name, libpq would look for these files in the home folder.
    all["passfile"] = all["sslcert"] = "/dev/null/none";
    all["password"] = login.own_password->reveal();
  }
  return all;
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
std::optional<std::size_t> moved(ssize_t size, SSL* tls) {
  if (size > 0) return static_cast<std::size_t>(size);
  bool may_retry = size < 0 && (errno == EAGAIN || errno == EINTR);
  if (tls != nullptr) {
    const int why = ::SSL_get_error(tls, static_cast<int>(size));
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

// The relay's buffer holds a whole TLS record, so OpenSSL keeps nothing that epoll would not show.
std::optional<std::size_t> read_now(int socket, SSL* tls, std::span<char> bytes) {
  if (tls == nullptr) return moved(::recv(socket, bytes.data(), bytes.size(), 0), tls);
  ::ERR_clear_error();
  return moved(::SSL_read(tls, bytes.data(), static_cast<int>(bytes.size())), tls);
}

std::optional<std::size_t> write_now(int socket, SSL* tls, std::string_view bytes) {
  if (tls == nullptr) return moved(::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL), tls);
  ::ERR_clear_error();
  return moved(::SSL_write(tls, bytes.data(), static_cast<int>(bytes.size())), tls);
}

std::shared_ptr<Upstream> Upstream::log_in(const sql::ConnectionUrl& url, const Login& login,
                                           int stop) {
  auto parameters = libpq_parameters(url, login);
  std::shared_ptr<Upstream> session;
  for (const auto& address : url.addresses) {
    std::tie(parameters["host"], parameters["port"]) = sql::host_and_port(address);
    session = std::make_shared<Upstream>(parameters);
    session->address_ = address;
    session->status_ = session->await_login(stop);
    if (session->status_) break;
  }
  return session;
}

Upstream::Upstream(const sql::Parameters& parameters)
    : connection_(::PQconnectStart(sql::as_keywords(parameters).c_str())) {
  ::PQsetErrorVerbosity(connection_, PQERRORS_VERBOSE);  // Only then does it give the SQLSTATE.
  ::PQsetNoticeProcessor(
      connection_, [](void*, const char*) {}, nullptr);
}

Upstream::~Upstream() {
  // libpq says goodbye, which must not become the end of a message that the client has begun.
  if (has_relayed_) ::shutdown(socket(), SHUT_RDWR);
  ::PQfinish(connection_);
}

Status Upstream::await_login(int stop) {
  const auto deadline = std::chrono::steady_clock::now() + kLoginLimit;
  for (auto step = PGRES_POLLING_WRITING; step != PGRES_POLLING_OK;
       step = ::PQconnectPoll(connection_)) {
    if (::PQstatus(connection_) == CONNECTION_BAD) {
      auto error = login_error(::PQerrorMessage(connection_));
      error.message.insert(0, "cannot log in at " + address_ + ": ");
      if (::PQconnectionNeedsPassword(connection_) != 0) error.sqlstate = SqlState{"28P01"};
      return error;
    }
    if (!await_socket(socket(), step == PGRES_POLLING_READING ? POLLIN : POLLOUT, deadline, stop))
      return Error{ErrorCode::timeout, "cannot log in at " + address_ +
                                           ": it did not respond within " +
                                           counted(kLoginLimit.count(), "second")};
  }
  tls_ = static_cast<SSL*>(::PQsslStruct(connection_, "OpenSSL"));
  return kDone;
}

int Upstream::socket() const { return ::PQsocket(connection_); }

std::optional<std::size_t> Upstream::read(std::span<char> bytes) {
  return read_now(socket(), tls_, bytes);
}

std::optional<std::size_t> Upstream::write(std::string_view bytes) {
  has_relayed_ = true;
  return write_now(socket(), tls_, bytes);
}

void Upstream::complete(sql::ConnectionUrl& url) const {
  if (const char* const user = ::PQuser(connection_)) url.user = user;
  if (const char* const database = ::PQdb(connection_)) url.database = database;
  add_system_roots(url.tls);
  if (status_) std::swap(url.addresses.front(), *std::ranges::find(url.addresses, address_));
}

std::string Upstream::password() const { return ::PQpass(connection_); }

bool Upstream::has_used_password() const { return ::PQconnectionUsedPassword(connection_) != 0; }

bool Upstream::has_credentials() const { return tls_ != nullptr || !password().empty(); }

bool Upstream::is_cockroachdb() const {
  return ::PQparameterStatus(connection_, "crdb_version") != nullptr;
}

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
