#include "cli/proxy/upstream.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <format>
#include <random>
#include <ranges>

#include <fcntl.h>
#include <libpq-fe.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>

#include "cli/launch/folders.hpp"
#include "cli/proxy/authentication.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"
#include "common/net/address_book.hpp"
#include "common/net/http_service.hpp"
#include "common/pgwire/messages.hpp"

namespace faultline::cli::proxy {

namespace {

bool has_direct_tls() { return ::PQlibVersion() >= 17'00'00; }

/// Most drivers fall back on the system's CAs. libpq does so from version 16, if it is told to.
void add_system_roots(sql::ConnectionUrl& url) {
  const bool is_told = option_of(url, "sslrootcert") == "system";
  if (is_told && option_of(url, "sslmode").empty()) url.tls.try_emplace("sslmode", "verify-full");
  if (is_told ||
      (url.tls.contains("sslmode") && url.tls["sslmode"] == "verify-full" && libpq_roots().empty()))
    url.tls.try_emplace("sslrootcert", net::find_system_ca_file());
}

sql::Parameters libpq_parameters(sql::ConnectionUrl url, const Login& login) {
  constexpr std::array kPassedOn{"connect_timeout", "keepalives",          "keepalives_count",
                                 "keepalives_idle", "keepalives_interval", "requiressl",
                                 "tcp_user_timeout"};
  add_system_roots(url);
  auto all = url.tls;
  for (const auto& [name, value] : url.written) {
    if (std::ranges::contains(kPassedOn, name)) all[name] = value;
  }
  all.erase("sslcertmode");
  if (option_of(url, "sslcertmode") == "disable") all["sslcert"] = "/dev/null/none";
  if (!has_direct_tls()) all.erase("sslnegotiation");
  if (url.skips_verification) all["sslrootcert"] = "/dev/null/none";
  all.insert({{"user", url.user},
              {"password", url.password.reveal()},
              {"dbname", url.database},
              {"sslpassword", url.key_password.reveal()},
              {"options", url.options},
              {"gssencmode", "disable"}});
  if (!login.startup.empty()) {  // libpq looks for the password of this user and database.
    auto asked = pg::parameters_of(login.startup);
    all["user"] = asked["user"];
    all["dbname"] = asked["database"];
  }
  std::erase_if(all, [](const auto& one) { return one.second.empty(); });
  if (login.own_password) {
    // Without a name, libpq would look for these files in the home folder.
    all["passfile"] = all["sslcert"] = "/dev/null/none";
    all["password"] = login.own_password->reveal();
  }
  return all;
}

/// Turns the result of SSL_read or SSL_write into that of Session.
std::optional<std::size_t> moved(int size, SSL* tls) {
  if (size > 0) return static_cast<std::size_t>(size);
  const int why = ::SSL_get_error(tls, size);
  const bool may_retry = why == SSL_ERROR_WANT_READ || why == SSL_ERROR_WANT_WRITE;
  return may_retry ? std::optional{0UL} : std::nullopt;
}

}  // namespace

void expand_service() {
  if (!launch::own_variable("PGSERVICE")) return;
  PQconninfoOption* const all = ::PQconndefaults();
  for (const auto* one = all; one != nullptr && one->keyword != nullptr; ++one) {
    if (one->envvar == nullptr || one->val == nullptr) continue;
    const bool is_usual = one->compiled != nullptr && std::string_view{one->val} == one->compiled;
    if (!is_usual || launch::own_variable(one->envvar)) ::setenv(one->envvar, one->val, 1);
  }
  ::PQconninfoFree(all);
}

bool await_socket(int socket, short events, Deadline deadline, int stop) {
  std::array<pollfd, 2> both{{{socket, events, 0}, {stop, POLLIN, 0}}};
  while (::poll(both.data(), both.size(), poll_ms(deadline)) < 0 && errno == EINTR) {
  }
  return both[0].revents != 0 && both[1].revents == 0;
}

// The relay's buffer holds a whole TLS record, so OpenSSL keeps nothing that epoll would not show.
std::optional<std::size_t> TlsSession::read(std::span<char> bytes) {
  if (tls_ == nullptr) return Session::read(bytes);
  ::ERR_clear_error();
  return moved(::SSL_read(tls_, bytes.data(), static_cast<int>(bytes.size())), tls_);
}

std::optional<std::size_t> TlsSession::write(std::string_view bytes) {
  if (tls_ == nullptr) return Session::write(bytes);
  ::ERR_clear_error();
  return moved(::SSL_write(tls_, bytes.data(), static_cast<int>(bytes.size())), tls_);
}

std::string Peer::read(std::size_t size) const {
  std::string bytes(size, '\0');
  for (std::span<char> rest{bytes}; !rest.empty();) {
    const auto got = tls ? tls->read(rest) : relay::Session{socket.get()}.read(rest);
    if (!got || (got == 0U && !await(POLLIN))) return {};
    rest = rest.subspan(*got);
  }
  return bytes;
}

std::optional<std::string> Peer::read_message() const {
  auto message = read(pg::kHeaderBytes);
  const auto size = pg::size_of(message);
  if (size > message.size() && size <= pg::kStartupMax && !message.empty())
    message += read(size - message.size());
  return message.size() == size ? std::optional{message} : std::nullopt;
}

void Peer::write(std::string_view bytes) const {
  while (!bytes.empty() && await(POLLOUT)) {
    const auto sent = tls ? tls->write(bytes) : relay::Session{socket.get()}.write(bytes);
    bytes.remove_prefix(sent.value_or(bytes.size()));
  }
}

std::shared_ptr<Upstream> Upstream::log_in(const sql::ConnectionUrl& url, const Login& login,
                                           int stop) {
  auto parameters = libpq_parameters(url, login);
  const auto log_in_at = [&](const Host& host, sql::Parameters chosen) {
    std::tie(chosen["host"], chosen["port"]) = sql::host_and_port(host.address);
    chosen["hostaddr"] = host.number;
    auto one = std::make_shared<Upstream>(chosen, stop);
    one->host_ = host;
    if (const auto done = one->await_login(url, login.startup); !done) one->fail(done.error());
    return one;
  };
  auto hosts = hosts_of(url);
  const auto choice = host_choice_of(url).value();
  if (choice.is_random) std::ranges::shuffle(hosts, std::random_device{});
  std::shared_ptr<Upstream> session;
  std::shared_ptr<Upstream> second_best;
  for (const Host& host : hosts) {
    session = log_in_at(host, parameters);
    // As in libpq, these two modes try the other way if the server's rules refuse the first.
    if (!session->status_ && session->status_.error().sqlstate == "28000" &&
        session->setting("sslmode") == (session->tls_ != nullptr ? "prefer" : "allow")) {
      auto other = parameters;
      other["sslmode"] = session->tls_ != nullptr ? "disable" : "require";
      auto second = log_in_at(host, other);
      if (second->status_ || second->status_.error().sqlstate == "28P01") session = second;
    }
    // A server that refuses the login ends the search, unless it is starting or stopping.
    if (session->status_ ? session->fits(choice)
                         : session->status_.error().code == ErrorCode::upstream &&
                               session->status_.error().sqlstate != "57P03")
      return session;
    if (session->status_ && choice.takes_any_at_last && !second_best)
      second_best = session;
    else if (session->status_)
      session->fail({ErrorCode::unavailable, "it does not fit " + choice.written});
  }
  return second_best ? second_best : session;
}

bool Upstream::fits(const HostChoice& choice) {
  using enum HostChoice::Server;
  if (choice.server == any) return true;
  const bool asks_for_role = choice.server == primary || choice.server == standby;
  const auto answer =
      ask(asks_for_role ? "SELECT pg_catalog.pg_is_in_recovery()" : "SHOW transaction_read_only");
  if (!answer || answer->empty()) return false;
  const bool only_reads = answer->front() == "t" || answer->front() == "on";
  return only_reads == choice.wants_reader();
}

void Upstream::fail(Error error) {
  error.message.insert(0, "cannot log in at " + host_.address + ": ");
  status_ = error;
}

Upstream::Upstream(const sql::Parameters& parameters, int stop)
    : connection_(::PQconnectStart(sql::as_keywords(parameters).c_str())), stop_(stop) {}

Upstream::~Upstream() { ::PQfinish(connection_); }

std::string Upstream::setting(std::string_view name) const {
  const std::unique_ptr<PQconninfoOption, void (*)(PQconninfoOption*)> all{
      ::PQconninfo(connection_), ::PQconninfoFree};
  for (const auto* one = all.get(); one != nullptr && one->keyword != nullptr; ++one) {
    if (one->keyword == name && one->val != nullptr) return one->val;
  }
  return {};
}

/// Lets libpq work until its next step would be to send its own startup message.
Status Upstream::connect(Deadline deadline, bool is_direct) {
  const auto mode = setting("sslmode");
  if (is_direct && mode != "require" && !mode.starts_with("verify-"))
    return Error{ErrorCode::invalid, "sslnegotiation=direct needs sslmode=require or stronger"};
  bool may_be_plain = mode == "disable" || mode == "allow" || is_unix_socket();
  for (auto step = PGRES_POLLING_WRITING;; step = ::PQconnectPoll(connection_)) {
    socket_ = ::PQsocket(connection_);
    const auto state = ::PQstatus(connection_);
    if (state == CONNECTION_MADE && (may_be_plain || ::PQsslInUse(connection_) != 0)) return kDone;
    if (state == CONNECTION_MADE && is_direct && !has_direct_tls()) begin_direct_tls();
    may_be_plain |= state == CONNECTION_SSL_STARTUP && mode == "prefer";
    if (state == CONNECTION_BAD || state == CONNECTION_AWAITING_RESPONSE) {
      constexpr std::string_view kBeforeCause = " failed: ";
      auto text = split(::PQerrorMessage(connection_), '\n').front();
      if (text.contains(kBeforeCause))
        text.remove_prefix(text.find(kBeforeCause) + kBeforeCause.size());
      return Error{ErrorCode::unavailable, printable(text)};
    }
    if (!await_socket(socket(), step == PGRES_POLLING_READING ? POLLIN : POLLOUT, deadline, stop_))
      return Error{ErrorCode::unavailable, "it was interrupted"};
  }
}

/// An older libpq can only ask the server for TLS first. So a stand-in answers that request, and
/// the handshake that libpq has set up begins again on the server's socket.
void Upstream::begin_direct_tls() {
  std::array ends{-1, -1};
  ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, ends.data());
  const Descriptor stand_in{ends[0]};
  const Peer server = peer();
  ::dup3(Descriptor{ends[1]}.get(), socket(), O_CLOEXEC);
  (void)Session{stand_in.get()}.write("S");
  while (::PQsslInUse(connection_) == 0 && ::PQconnectPoll(connection_) != PGRES_POLLING_FAILED) {
  }
  if (auto* const tls = static_cast<SSL*>(::PQsslStruct(connection_, "OpenSSL"))) {
    ::dup3(server.socket.get(), socket(), O_CLOEXEC);
    ::SSL_clear(tls);
    ::SSL_set_alpn_protos(tls, kAlpn.data(), kAlpn.size() - 1);
  }
}

Peer Upstream::peer() {
  return {.socket = Descriptor{::fcntl(socket(), F_DUPFD_CLOEXEC, 0)},
          .stop = stop_,
          .tls = shared_from_this()};
}

Status Upstream::await_login(const sql::ConnectionUrl& url, std::string startup) {
  const auto seconds = parse_integer<int>(setting("connect_timeout")).value_or(0);
  const auto limit = seconds > 0 ? std::chrono::seconds{seconds} : kLoginLimit;
  const auto deadline = std::chrono::steady_clock::now() + limit;
  const auto in_time = [&](const Error& error) {
    if (std::chrono::steady_clock::now() < deadline) return error;
    return Error{ErrorCode::timeout,
                 "it did not respond within " + counted(limit.count(), "second")};
  };
  if (const auto connected = connect(deadline, option_of(url, "sslnegotiation") == "direct");
      !connected)
    return in_time(connected.error());
  Peer server = peer();
  server.deadline = deadline;
  tls_ = static_cast<SSL*>(::PQsslStruct(connection_, "OpenSSL"));
  if (startup.empty()) {
    const auto options = setting("options");
    startup = pg::startup(pg::text("user") + pg::text(::PQuser(connection_)) +
                          pg::text("database") + pg::text(::PQdb(connection_)) +
                          (options.empty() ? "" : pg::text("options") + pg::text(options)));
  }
  const auto binding = setting("channel_binding");
  const bool is_local =
      is_unix_socket() || net::Endpoint{::PQhostaddr(connection_), "", ""}.is_loopback();
  const bool has_mode = url.tls.contains("sslmode") || !option_of(url, "sslmode").empty();
  const auto greeting = authenticate(
      server, startup,
      {.user = ::PQuser(connection_),
       .password = password(),
       .certificate =
           tls_ != nullptr && binding != "disable" ? ::SSL_get0_peer_certificate(tls_) : nullptr,
       .needs_binding = binding == "require",
       .require_auth = option_of(url, "require_auth"),
       .needs_tls = tls_ == nullptr && !is_local && !has_mode},
      has_used_password_);
  if (!greeting) return in_time(greeting.error());
  greeting_ = *greeting;
  int own_signature = 0;
  if (option_of(url, "sslcertmode") == "require" &&
      (tls_ == nullptr || SSL_get_signature_nid(tls_, &own_signature) != 1))
    return Error{ErrorCode::upstream,
                 "sslcertmode=require is set, but it got no client certificate"};
  return kDone;
}

std::optional<std::vector<std::string>> Upstream::ask(std::string_view sql) {
  constexpr std::size_t kFirstValue = pg::kHeaderBytes + 2 + pg::kLengthBytes;
  const Peer server = peer();
  server.write(pg::message('Q', pg::text(sql)));
  std::optional<std::vector<std::string>> values{std::in_place};
  while (const auto reply = server.read_message()) {
    if (reply->front() == 'Z') return values;
    if (reply->front() == 'E') values.reset();
    if (reply->front() == 'D' && values && reply->size() >= kFirstValue)
      values->push_back(reply->substr(kFirstValue));
  }
  fail({ErrorCode::timeout, "it did not respond to a query"});
  return std::nullopt;
}

void Upstream::log_out() { (void)write(pg::message('X')); }

void Upstream::complete(sql::ConnectionUrl& url) const {
  if (const char* const user = ::PQuser(connection_)) url.user = user;
  if (const char* const database = ::PQdb(connection_)) url.database = database;
  add_system_roots(url);
  if (!status_) return;
  auto hosts = hosts_of(url);
  std::swap(hosts.front(), *std::ranges::find(hosts, host_));
  url.addresses = std::ranges::to<std::vector>(std::views::transform(hosts, &Host::address));
  url.written["hostaddr"] = std::views::transform(hosts, &Host::number) |
                            std::views::join_with(',') | std::ranges::to<std::string>();
}

std::string Upstream::role_and_database() const {
  return pg::text(::PQuser(connection_)) + ::PQdb(connection_);
}

std::string Upstream::password() const { return ::PQpass(connection_); }

bool Upstream::has_credentials() const {
  return !password().empty() || (tls_ != nullptr && ::SSL_get_certificate(tls_) != nullptr);
}

bool Upstream::is_cockroachdb() const { return greeting_.contains(pg::text("crdb_version")); }

std::string Upstream::database() const { return ::PQdb(connection_); }

std::size_t Upstream::process_id() const { return pg::number_at(cancel_key(), 0); }

std::string Upstream::cancel_key() const {
  std::string_view rest = greeting_;
  while (!rest.empty() && rest.front() != 'K') rest.remove_prefix(pg::size_of(rest));
  return std::string{rest.empty() ? rest
                                  : rest.substr(0, pg::size_of(rest)).substr(pg::kHeaderBytes)};
}

void Upstream::cancel(int stop) const {
  sockaddr_storage at{};
  socklen_t size = sizeof at;
  if (::getpeername(socket(), reinterpret_cast<sockaddr*>(&at), &size) != 0) return;
  const Peer server{
      Descriptor{::socket(at.ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)}, stop};
  if (::connect(server.socket.get(), reinterpret_cast<sockaddr*>(&at), size) != 0 &&
      errno != EINPROGRESS)
    return;
  const auto key = cancel_key();
  server.write(pg::number(pg::kStartupHeaderBytes + key.size()) + pg::number(pg::kCancelRequest) +
               key);
  (void)server.read(1);  // The server closes the connection once it has acted.
}

}  // namespace faultline::cli::proxy
