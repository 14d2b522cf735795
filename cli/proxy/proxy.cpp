#include "cli/proxy/proxy.hpp"

#include <cstring>
#include <filesystem>
#include <format>
#include <future>
#include <list>

#include <openssl/crypto.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/resource.h>

#include "cli/launch/folders.hpp"
#include "cli/launch/wiring.hpp"
#include "cli/proxy/authentication.hpp"
#include "common/net/tcp_socket.hpp"
#include "common/pgwire/messages.hpp"

namespace faultline::cli::proxy {

namespace {

using namespace std::chrono_literals;

/// Limits a startup message to protocol 3.0, and adds the URL's `options` if it lacks them. Returns
/// the message that tells the client of that limit, if it has asked for more.
std::string adapt_startup(std::string& startup, std::string options) {
  std::string kept;
  std::string unknown;
  auto rest = std::string_view{startup}.substr(pg::kStartupHeaderBytes);
  for (auto name = pg::take_text(rest); !name.empty(); name = pg::take_text(rest)) {
    std::string value{pg::take_text(rest)};
    if (name == "options" && !value.contains(options)) value.insert(0, options + " ");
    if (name == "options") options.clear();
    if (name.starts_with("_pq_.")) unknown += pg::text(name);
    if (!name.starts_with("_pq_.")) kept += pg::text(name) + pg::text(value);
  }
  const bool is_known =
      unknown.empty() && pg::number_at(startup, pg::kLengthBytes) == pg::kVersion3;
  startup = pg::startup(options.empty() ? kept : kept + pg::text("options") + pg::text(options));
  const auto count = static_cast<std::size_t>(std::ranges::count(unknown, '\0'));
  return is_known ? "" : pg::message('v', pg::number(pg::kVersion3) + pg::number(count) + unknown);
}

/// Returns whether so many logins can open their files, and still leave some for --check.
bool has_descriptors_for(std::size_t logins) {
  constexpr std::size_t kForEachLogin = 5;
  constexpr std::size_t kSpare = 16;
  rlimit limit{};
  std::error_code failure;
  const auto open =
      std::distance(std::filesystem::directory_iterator{"/proc/self/fd", failure}, {});
  return failure != std::errc::too_many_files_open && ::getrlimit(RLIMIT_NOFILE, &limit) == 0 &&
         static_cast<std::size_t>(open) + logins * kForEachLogin + kSpare <= limit.rlim_cur;
}

}  // namespace

bool is_secret(std::string_view given, std::string_view secret) {
  return !secret.empty() && given.size() == secret.size() &&
         ::CRYPTO_memcmp(given.data(), secret.data(), secret.size()) == 0;
}

Result<std::unique_ptr<Proxy>> Proxy::create(sql::ConnectionUrl url, std::uint16_t port,
                                             int interrupt, bool is_prepared_later) {
  std::unique_ptr<Proxy> proxy{new Proxy};
  proxy->server_ = std::move(url);
  const auto trial = proxy->log_in_at_server({}, interrupt);
  if (!trial->status() && !is_prepared_later) return trial->status().error();
  trial->complete(proxy->server_);
  proxy->read_catalog(*trial);
  const auto password = launch::random_token();
  const auto token = password ? launch::random_token() : password;
  auto tls = token ? ClientTls::create() : token.error();
  if (!tls) return tls.error();
  proxy->tls_ = std::move(tls).value();
  proxy->real_password_ = trial->password();
  proxy->password_ = *password;
  proxy->control_token_ = *token;
  proxy->stop_ = Descriptor{::eventfd(0, EFD_CLOEXEC)};
  relay::tcp::endpoint at{boost::asio::ip::address_v4::loopback(), port};
  proxy->listener_ = relay::listener_at(at);
  if (!proxy->listener_)
    return Error{ErrorCode::unavailable,
                 std::format("cannot listen on port {}: {}", port, std::strerror(errno))};
  proxy->port_ = at.port();
  proxy->has_credentials_ = trial->has_credentials();
  proxy->knows_users_ = net::listening_user(at.port()).has_value();
  proxy->needs_password_ = proxy->has_credentials_ || !trial->status() || !proxy->knows_users_;
  proxy->gives_password_ = proxy->needs_password_ || trial->tls() != nullptr;
  proxy->acceptor_ = std::jthread{[self = proxy.get()] { self->accept_callers(); }};
  return proxy;
}

Proxy::~Proxy() { ::eventfd_write(stop_.get(), 1); }

Status Proxy::check_login(int interrupt) {
  if (is_checked_) return kDone;
  const auto trial = log_in_at_server({}, interrupt);
  is_checked_ = trial->status().has_value();
  read_catalog(*trial);
  return trial->status();
}

void Proxy::read_catalog(Upstream& session) {
  if (!session.status()) return;
  catalog_.outdate();
  (void)catalog_.knowledge_for(session);
  session.log_out();
}

void Proxy::prepare_questions(const ClientFault& fault, int interrupt) {
  if (asks_about_writes(fault)) read_catalog(*log_in_at_server({}, interrupt));
}

bool Proxy::has_equal_hosts() const {
  const auto choice = host_choice_of(server_).value();
  return is_cockroachdb_ || (choice.is_random && choice.server == HostChoice::Server::any);
}

std::optional<ServerMark> Proxy::mark(int interrupt) {
  if (is_cockroachdb_) return std::nullopt;
  const auto session = log_in_at_server({}, interrupt);
  if (!session->status()) return std::nullopt;
  const auto counters = mark_server(*session, own_sessions());
  session->log_out();
  return counters;
}

std::optional<ServerActivity> Proxy::activity(const ServerMark& since, int interrupt) {
  const auto session = log_in_at_server({}, interrupt);
  if (!session->status()) return std::nullopt;
  const auto seen = activity_since(since, *session, own_sessions());
  session->log_out();
  return seen;
}

OwnSessions Proxy::own_sessions() const {
  OwnSessions own{.logins = logins_};
  const std::lock_guard lock(mutex_);
  for (const auto& [key, session] : by_cancel_key_) own.processes.push_back(pg::number_at(key, 0));
  return own;
}

std::vector<std::string> Proxy::secrets() const {
  std::vector all{password_, real_password_, server_.key_password.reveal(),
                  launch::own_variable("PGPASSWORD").value_or("")};
  const std::lock_guard lock(mutex_);
  all.insert(all.end(), used_passwords_.begin(), used_passwords_.end());
  return all;
}

std::shared_ptr<Upstream> Proxy::log_in_at_server(const Login& login, int stop) {
  auto session = Upstream::log_in(server_, login, stop);
  if (session->status()) is_cockroachdb_ = session->is_cockroachdb();
  if (session->status() && session->database() == server_.database) logins_ += 1;
  // What a caller has only guessed is not kept, so that the set stays small.
  if (!login.own_password || (session->status() && session->has_used_password())) {
    const std::lock_guard lock(mutex_);
    used_passwords_.insert(session->password());
  }
  return session;
}

sql::ConnectionUrl Proxy::entrance() const {
  auto url = server_;
  url.addresses = {"127.0.0.1:" + std::to_string(port_)};
  url.password = Secret{gives_password_ ? password_ : ""};
  return url;
}

void Proxy::accept_callers() {
  constexpr std::size_t kLoginsMax = 64;
  constexpr int kPauseMs = 5;
  std::list<std::future<void>> callers;
  for (pollfd stopped{stop_.get(), POLLIN, 0}; ::poll(&stopped, 1, 0) <= 0;) {
    if (!await_socket(listener_.get(), POLLIN, Deadline::max(), stop_.get())) continue;
    callers.remove_if([](auto& one) { return one.wait_for(0s) == std::future_status::ready; });
    const bool has_descriptors = has_descriptors_for(callers.size() + 1);
    // A caller waits for other logins to end, and is refused only if there are none.
    Descriptor socket{
        callers.size() < (has_descriptors ? kLoginsMax : 1)
            ? ::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK)
            : -1};
    if (socket) {
      callers.push_back(std::async(std::launch::async, &Proxy::serve, this,
                                   Peer{std::move(socket), stop_.get()}, has_descriptors));
    } else {
      ::poll(&stopped, 1, kPauseMs);
    }
  }
}

/// The secrets can show in `ps`, as the arguments of a client. So another user is turned away even
/// with them, wherever the kernel tells whose a socket is.
void Proxy::serve(Peer caller, bool has_descriptors) {
  const bool is_stranger = knows_users_ && !net::is_from_owner(caller.socket.get());
  char byte = 0;
  if (caller.await(POLLIN) && ::recv(caller.socket.get(), &byte, 1, MSG_PEEK) == 1 &&
      byte == pg::kTlsHandshake)
    caller.tls = tls_.accept(caller);
  auto first = caller.read(pg::kStartupHeaderBytes);
  const auto code = [&] { return first.empty() ? 0 : pg::number_at(first, pg::kLengthBytes); };
  for (int asked = 0; asked < 2 && (code() == pg::kSslRequest || code() == pg::kGssRequest);
       ++asked) {
    const bool begins_tls = code() == pg::kSslRequest && !caller.tls;
    caller.write(begins_tls ? "S" : "N");
    if (begins_tls) caller.tls = tls_.accept(caller);
    if (begins_tls && !caller.tls) return;
    first = caller.read(pg::kStartupHeaderBytes);
  }
  const auto size = pg::number_at(first, 0);
  if (size > pg::kStartupMax && !caller.tls) control_.adopt(std::move(caller.socket), first);
  if (size > pg::kStartupMax) return;
  const auto rest = size > first.size() ? caller.read(size - first.size()) : "";
  if (code() == pg::kCancelRequest) return cancel(rest);
  if (code() >> 16U != 3 || rest.empty()) return;
  const auto refusal = [](const char* why, const char* state) {
    return Error{ErrorCode::forbidden, why, "", SqlState{state}};
  };
  const auto done = !has_descriptors
                        ? refusal("it has run out of file descriptors; raise ulimit -n", "53300")
                    : is_stranger      ? refusal("it serves only the user who started it", "28000")
                    : relay_.is_full() ? refusal("too many clients", "53300")
                                       : log_in(caller, first + rest);
  if (done) return;
  const auto state = done.error().sqlstate.text();
  if (state == "42704") dialect_.observe_failed_login(done.error().message);
  caller.write(pg::error("FATAL", state.empty() ? "08001" : state,
                         "faultline proxy: " + done.error().message));
}

/// A caller gets the URL's credentials only for the proxy's password, or for the real one.
/// Another role logs in with what the caller gives. If the kernel has not told who the caller is
/// (`knows_users_`), the server must check that password: it may trust us for who we are.
Result<std::shared_ptr<Upstream>> Proxy::open_session(const Peer& caller,
                                                      const std::string& startup) {
  const Error wrong{ErrorCode::unauthorized, "wrong password; use the proxy's DATABASE_URL", "",
                    SqlState{"28P01"}};
  const auto with =
      [&](const std::optional<Secret>& password) -> Result<std::shared_ptr<Upstream>> {
    auto session = log_in_at_server({startup, password}, stop_.get());
    if (!session->status()) return session->status().error();
    if (password && !knows_users_ && !session->has_used_password()) return wrong;
    return session;
  };
  const bool is_urls_role = pg::parameters_of(startup)["user"] == server_.user;
  if (knows_users_ && !(is_urls_role && has_credentials_)) {
    // A client that has no password gives up when it is asked, so the server must want one first.
    auto session = with(Secret{});
    const auto state = session ? SqlState{} : session.error().sqlstate;
    if (state != "28P01" && !(state == "28000" && gives_password_)) return session;
  }
  // The command keeps the user's PGPASSWORD, which may be that of another database or role.
  const std::array known{password_, real_password_,
                         launch::own_variable("PGPASSWORD").value_or("")};
  const auto given = ask_password(caller, known);
  if (is_secret(given, password_) || is_secret(given, real_password_) ||
      (is_urls_role && is_secret(given, known.back())))
    return with(std::nullopt);
  return is_urls_role ? wrong : with(Secret{given});
}

Status Proxy::log_in(Peer& caller, std::string startup) {
  uses_ += 1;
  caller.write(adapt_startup(startup, server_.options));
  const auto session = open_session(caller, startup);
  if (!session) return session.error();
  const auto knowledge = catalog_.knowledge_for(**session);
  if (!(*session)->status()) return (*session)->status();
  {
    const std::lock_guard lock(mutex_);
    std::erase_if(by_cancel_key_, [](const auto& one) { return one.second.expired(); });
    by_cancel_key_[(*session)->cancel_key()] = *session;
  }
  const auto observe = [this](const pg::Report& report) {
    uses_ += 1;
    dialect_.observe(report);
  };
  relay_.adopt(std::move(caller.socket), *session,
               std::make_shared<pg::Interceptor>(pg::parameters_of(startup)["application_name"],
                                                 observe, knowledge),
               (*session)->greeting(), std::move(caller.tls));
  return kDone;
}

void Proxy::cancel(const std::string& key) {
  std::unique_lock lock(mutex_);
  const auto session = by_cancel_key_.contains(key) ? by_cancel_key_.at(key).lock() : nullptr;
  lock.unlock();
  if (session) session->cancel(stop_.get());
}

std::shared_ptr<ClientFault> Proxy::arm(const ProxyFault& wanted) {
  auto next = std::make_shared<ClientFault>(wanted);
  if (asks_about_writes(*next)) catalog_.outdate();
  const std::lock_guard lock(mutex_);  // Of two at once, the same one must win in the relay.
  relay_.arm(next);
  if (fault_ && fault_->hits().connections > 0) earlier_has_hit_ = true;
  fault_ = next;
  return next;
}

std::shared_ptr<const ClientFault> Proxy::fault() const {
  const std::lock_guard lock(mutex_);
  return fault_;
}

bool Proxy::has_missed() const {
  const std::lock_guard lock(mutex_);
  return fault_ && !earlier_has_hit_ && fault_->hits().connections == 0;
}

}  // namespace faultline::cli::proxy
