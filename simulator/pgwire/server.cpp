#include "simulator/pgwire/server.hpp"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <cstring>
#include <list>
#include <mutex>
#include <random>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "common/base/descriptor.hpp"
#include "common/net/tcp_socket.hpp"
#include "common/pgwire/interceptor.hpp"
#include "simulator/pgwire/connection.hpp"
#include "simulator/pgwire/tls.hpp"

namespace faultline::sim::pgwire {
namespace {

constexpr int kAcceptAgainMs = 100;  // How soon it tries again without file descriptors.
constexpr int kLoginPollMs = 50;     // How often a waiting login checks whether the node is ready.
constexpr int kSendTimeoutS = 10;    // A client that does not read its result is dropped.
constexpr int kBacklog = 128;

// BackendKeyData's pid carries the node id above 20 random bits, as for small node ids
// in the real server.
constexpr unsigned kNodeShift = 20;

Error system_error(const std::string& what) {
  return {ErrorCode::unavailable, what + ": " + std::strerror(errno)};
}

Result<Descriptor> open_listener(const ServerOptions& options) {
  addrinfo hints{};
  hints.ai_family = AF_UNSPEC;
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_PASSIVE;
  addrinfo* found = nullptr;
  const std::string port = std::to_string(options.port);
  const int problem = ::getaddrinfo(options.host.empty() ? nullptr : options.host.c_str(),
                                    port.c_str(), &hints, &found);
  if (problem != 0) {
    return Error{ErrorCode::invalid,
                 "cannot resolve " + options.host + ": " + ::gai_strerror(problem)};
  }
  Error last{ErrorCode::unavailable, "no address for " + options.host};
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next) {
    Descriptor made(::socket(each->ai_family, each->ai_socktype | SOCK_CLOEXEC | SOCK_NONBLOCK,
                             each->ai_protocol));
    const int on = 1;
    const bool good = made.get() >= 0 &&
                      ::setsockopt(made.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0 &&
                      ::bind(made.get(), each->ai_addr, each->ai_addrlen) == 0 &&
                      ::listen(made.get(), kBacklog) == 0;
    if (good) {
      ::freeaddrinfo(found);
      return made;
    }
    last = system_error("cannot listen on " + options.host + ":" + port);
  }
  ::freeaddrinfo(found);
  return last;
}

std::uint16_t port_of(int descriptor) {
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  if (::getsockname(descriptor, reinterpret_cast<sockaddr*>(&address), &size) != 0) return 0;
  if (address.ss_family == AF_INET6) {
    return ntohs(reinterpret_cast<const sockaddr_in6*>(&address)->sin6_port);
  }
  return ntohs(reinterpret_cast<const sockaddr_in*>(&address)->sin_port);
}

/// A client and its thread. In the server's list until that thread is joined.
struct Client {
  Client(int number, CancelKey cancel_key) : descriptor(number), key(cancel_key) {}

  std::atomic<int> descriptor;  ///< -1 once another protocol took it over.
  CancelKey key;
  ConnectionFlags flags;
  std::atomic<bool> finished{false};
  std::atomic<bool> is_ending{false};  ///< The node ends this session, and says so with 57P01.
  std::atomic<bool> is_silent{false};
  std::atomic<bool> is_users{false};  ///< It has a session that is not Faultline's own.
  std::string application;            ///< It is set once, before `is_users`.
  std::thread thread;
};

/// Resets a connection, and leaves its descriptor open. Returns whether it did.
bool reset(int descriptor) {
  const sockaddr nowhere{AF_UNSPEC, {}};
  return ::connect(descriptor, &nowhere, sizeof nowhere) == 0;
}

/// Returns the time since a connection last received data.
std::chrono::milliseconds quiet_for(int descriptor) {
  tcp_info info{};
  socklen_t size = sizeof info;
  (void)::getsockopt(descriptor, IPPROTO_TCP, TCP_INFO, &info, &size);
  return std::chrono::milliseconds{info.tcpi_last_data_recv};
}

}  // namespace

class Server::Impl {
 public:
  Impl(Descriptor listener, const ServerOptions& options, sql::Catalog& catalog, ServerHooks hooks)
      : listener_(std::move(listener)),
        wake_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)),
        connections_max_(options.connections_max),
        catalog_(catalog),
        hooks_(std::move(hooks)),
        port_(port_of(listener_.get())),
        random_(std::random_device{}()),
        acceptor_([this] { accept_loop(); }) {}

  ~Impl() { stop(); }
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  [[nodiscard]] std::uint16_t port() const { return port_; }
  [[nodiscard]] std::size_t connections_count() const {
    const std::lock_guard lock(mutex_);
    return clients_.size();
  }

  void disturb(const std::shared_ptr<ClientFault>& fault) {
    const auto now = std::chrono::steady_clock::now();
    const std::lock_guard lock(mutex_);
    if (std::exchange(fault_, fault) != fault) {
      for (const auto& client : clients_) {
        if (client->is_silent && net::listen_again(client->descriptor)) client->is_silent = false;
        if (client->is_silent) client->flags.gone = true;
      }
      due_ = now;
    }
    if (!fault || fault->order.effect == ClientFault::Effect::ambiguous || now < due_) return;
    due_ = fault->order.every.count() > 0 ? now + fault->order.every : decltype(due_)::max();
    const auto hit = fault->order.effect == ClientFault::Effect::reset ? reset : net::silence;
    for (const auto& client : clients_) {
      const bool is_open = client->is_users && !client->finished && !client->flags.gone;
      const auto quiet = quiet_for(client->descriptor);
      if (is_open && hit != reset) client->is_silent = true;
      if (is_open && hit(client->descriptor)) fault->note_hit({client->application, quiet});
    }
  }

  bool end_sessions(bool busy_too) {
    const std::lock_guard lock(mutex_);
    bool any_stays = false;
    for (const auto& client : clients_) {
      const bool is_busy = client->flags.running || client->flags.in_transaction;
      if (client->finished || client->is_ending) continue;
      if (!is_busy || busy_too) end(*client);
      any_stays = any_stays || !client->is_ending;
    }
    return any_stays;
  }

  void stop() {
    if (stopping_.exchange(true)) return;
    const std::uint64_t one = 1;
    (void)!::write(wake_.get(), &one, sizeof one);
    acceptor_.join();
    listener_.reset();
    std::list<std::unique_ptr<Client>> clients;
    {
      const std::lock_guard lock(mutex_);
      clients.swap(clients_);
    }
    for (const auto& client : clients) end(*client);
    for (const auto& client : clients) finish(*client);
  }

 private:
  static void end(Client& client) {
    client.is_ending = true;
    client.flags.gone = true;
    client.flags.cancelled = true;
    // Ends the thread's read. Pending output is still sent.
    const int descriptor = client.descriptor.load();
    if (descriptor >= 0) (void)::shutdown(descriptor, SHUT_RD);
  }

  static void finish(Client& client) {
    client.thread.join();
    if (client.descriptor.load() >= 0) (void)::close(client.descriptor.load());
  }

  void accept_loop() {
    std::vector<pollfd> watched;
    std::vector<Client*> watched_clients;
    while (!stopping_) {
      reap();
      watched.assign({{wake_.get(), POLLIN, 0}, {listener_.get(), POLLIN, 0}});
      watched_clients.clear();
      {
        const std::lock_guard lock(mutex_);
        for (const auto& client : clients_) {
          if (client->flags.gone || client->finished || client->descriptor < 0) continue;
          watched.push_back({client->descriptor, POLLRDHUP, 0});
          watched_clients.push_back(client.get());
        }
      }
      // Only this thread removes clients, so the pointers hold while it polls.
      const int ready = ::poll(watched.data(), watched.size(), -1);
      if (ready <= 0) continue;
      eventfd_t wakes = 0;
      (void)::eventfd_read(wake_.get(), &wakes);
      for (std::size_t at = 0; at < watched_clients.size(); ++at) {
        if ((watched[at + 2].revents & (POLLRDHUP | POLLHUP | POLLERR)) == 0) continue;
        watched_clients[at]->flags.gone = true;
        watched_clients[at]->flags.cancelled = true;
      }
      if ((watched[1].revents & POLLIN) != 0) accept_one();
    }
  }

  void reap() {
    std::list<std::unique_ptr<Client>> done;
    {
      const std::lock_guard lock(mutex_);
      for (auto each = clients_.begin(); each != clients_.end();) {
        const auto next = std::next(each);
        if ((*each)->finished) done.splice(done.end(), clients_, each);
        each = next;
      }
    }
    for (const auto& client : done) finish(*client);
  }

  void accept_one() {
    Descriptor made(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC));
    if (made.get() < 0) {
      // Out of file descriptors: waits for a free one.
      if (errno == EMFILE || errno == ENFILE) (void)::poll(nullptr, 0, kAcceptAgainMs);
      return;
    }
    const int on = 1;
    const timeval patience{kSendTimeoutS, 0};
    (void)::setsockopt(made.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    (void)::setsockopt(made.get(), SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
    (void)::setsockopt(made.get(), SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
    if (connections_count() >= connections_max_) {
      MessageWriter writer;
      writer.error({"53300", "sorry, too many clients already"});
      (void)Channel(made.get()).send_all(writer.take());
      return;
    }
    auto client = std::make_unique<Client>(made.release(), new_key());
    Client& started = *client;
    const std::lock_guard lock(mutex_);
    clients_.push_back(std::move(client));
    started.thread = std::thread([this, &started] {
      serve(started);
      started.finished = true;
      (void)::eventfd_write(wake_.get(), 1);
    });
  }

  CancelKey new_key() {
    const auto node = static_cast<std::uint32_t>(catalog_.identity().node_id);
    const auto low = static_cast<std::uint32_t>(random_()) & ((1U << kNodeShift) - 1);
    return {((node << kNodeShift) | low) & 0x7FFFFFFFU, static_cast<std::uint32_t>(random_())};
  }

  void cancel(CancelKey wanted) {
    const std::lock_guard lock(mutex_);
    for (const auto& client : clients_) {
      const bool matches = client->key.pid == wanted.pid && client->key.secret == wanted.secret;
      // An idle session has nothing to cancel.
      if (matches && client->flags.running) client->flags.cancelled = true;
    }
  }

  // Peeks at the first bytes. False: the client disconnected before it sent eight.
  static bool peek_first(int descriptor, std::array<char, kFirstBytes>& first) {
    while (true) {
      const ssize_t seen = ::recv(descriptor, first.data(), first.size(), MSG_PEEK | MSG_WAITALL);
      if (seen < 0 && errno == EINTR) continue;
      return seen == static_cast<ssize_t>(first.size());
    }
  }

  void serve(Client& client) {
    const int descriptor = client.descriptor;
    std::array<char, kFirstBytes> first{};
    if (!peek_first(descriptor, first)) return close_half(descriptor);
    if (hooks_.other_protocol && classify({first.data(), first.size()}) == FirstMessage::foreign) {
      client.descriptor = -1;
      if (hooks_.other_protocol(descriptor)) return;
      client.descriptor = descriptor;
      (void)::eventfd_write(wake_.get(), 1);
    }
    ConnectionOptions options;
    options.key = client.key;
    options.accepts_logins = hooks_.accepts_logins;
    options.draining = hooks_.draining;
    options.cancel = [this](CancelKey key) { cancel(key); };
    options.executed = hooks_.executed;
    options.secure = hooks_.tls != nullptr;
    options.login_timeout = hooks_.login_timeout;
    options.throttle = hooks_.throttle;
    Connection connection(catalog_, client.flags, std::move(options));
    converse(descriptor, client, connection);
    close_half(descriptor);
  }

  [[nodiscard]] std::shared_ptr<ClientFault> client_fault() const {
    const std::lock_guard lock(mutex_);
    return fault_;
  }

  void converse(int descriptor, Client& client, Connection& connection) {
    std::array<char, 65536> buffer{};
    Channel channel(descriptor);
    pg::Interceptor interceptor;
    const auto pass = [&](const pg::Interceptor::Output& output) {
      for (; client.is_silent; (void)::poll(nullptr, 0, kLoginPollMs)) {
        if (client.flags.gone) return false;
      }
      connection.feed(output.to_server);
      return channel.send_all(output.to_client) && !interceptor.has_ended();
    };
    while (!connection.is_closed()) {
      if (connection.waits_for_login()) {
        if (client.flags.gone) return;
        pollfd none{descriptor, POLLRDHUP, 0};
        (void)::poll(&none, 1, kLoginPollMs);
      } else {
        const long got = channel.receive(buffer.data(), buffer.size());
        if (got <= 0) {
          if (!client.is_ending) return;
          connection.shut_down();
        } else {
          if (!pass(interceptor.from_client({buffer.data(), static_cast<std::size_t>(got)},
                                            client_fault().get())))
            return;
          if (!client.is_users && interceptor.tracker().is_following()) {
            client.application = interceptor.tracker().application();
            client.is_users = true;
          }
        }
      }
      bool more = true;
      while (more) {
        more = connection.step();
        const auto output = interceptor.from_server(connection.take_output(), client_fault().get());
        if (!pass(output)) return;
        more = more || !output.to_server.empty();
      }
      if (!connection.wants_tls()) continue;
      auto peer = channel.start_tls(*hooks_.tls);
      if (peer == nullptr) return;
      connection.tls_established(std::move(peer));
      interceptor = {};
    }
  }

  // The descriptor stays open until the thread is joined, so that its number is not reused.
  static void close_half(int descriptor) { (void)::shutdown(descriptor, SHUT_RDWR); }

  Descriptor listener_;
  Descriptor wake_;
  std::size_t connections_max_;
  sql::Catalog& catalog_;
  ServerHooks hooks_;
  std::uint16_t port_;
  std::mt19937_64 random_;  ///< Of the acceptor.
  std::atomic<bool> stopping_{false};
  mutable std::mutex mutex_;  ///< Guards clients_, fault_ and due_.
  std::list<std::unique_ptr<Client>> clients_;
  std::shared_ptr<ClientFault> fault_;
  std::chrono::steady_clock::time_point due_;  ///< When the fault next hits the open connections.
  std::thread acceptor_;                       ///< Last: it uses everything above.
};

Result<std::unique_ptr<Server>> Server::create(const ServerOptions& options, sql::Catalog& catalog,
                                               ServerHooks hooks) {
  auto listener = open_listener(options);
  if (!listener) return listener.error();
  return std::unique_ptr<Server>(new Server(
      std::make_unique<Impl>(std::move(listener).value(), options, catalog, std::move(hooks))));
}

Server::Server(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Server::~Server() = default;
std::uint16_t Server::port() const { return impl_->port(); }
std::size_t Server::connections_count() const { return impl_->connections_count(); }
void Server::disturb(const std::shared_ptr<ClientFault>& fault) { impl_->disturb(fault); }
bool Server::end_sessions(bool busy_too) { return impl_->end_sessions(busy_too); }
void Server::stop() { impl_->stop(); }

}  // namespace faultline::sim::pgwire
