#include "chaosd/http/server.hpp"

#include <cerrno>
#include <condition_variable>
#include <exception>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include <pistache/endpoint.h>
#include <pistache/peer.h>

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include "chaosd/http/reply.hpp"
#include "chaosd/http/request_reader.hpp"
#include "common/base/descriptor.hpp"
#include "common/metrics/registry.hpp"
#include "common/net/tcp_socket.hpp"

namespace faultline::chaos {

namespace {

namespace Http = Pistache::Http;
namespace Tcp = Pistache::Tcp;
using namespace std::chrono_literals;

constexpr auto kReplyTimeout = 30s;  ///< For a slow client to read its reply.
constexpr const char* kClient = "client";

std::string serialize(const Reply& reply) {
  std::string text = "HTTP/1.1 " + std::to_string(reply.status) + " " +
                     Http::codeString(static_cast<Http::Code>(reply.status)) + "\r\n";
  const auto add = [&](const std::string& name, const std::string& value) {
    text += name + ": " + value + "\r\n";
  };
  add("Content-Type", reply.content_type);
  add("Content-Length", std::to_string(reply.body.size()));
  add("Cache-Control", "no-store");
  add("X-Content-Type-Options", "nosniff");
  add("Connection", "close");
  for (const auto& [name, value] : reply.headers) add(name, value);
  return text + "\r\n" + reply.body;
}

/// One connection, from its first byte to the last of its reply. It has a descriptor of its own:
/// Pistache may close the other at any time, and that number then belongs to another client.
class Client {
 public:
  /// `place` is held as long as this lives.
  Client(int socket, std::shared_ptr<void> place)
      : place_(std::move(place)), socket_(::fcntl(socket, F_DUPFD_CLOEXEC, 0)) {}
  ~Client() {
    if (reader_.has_begun() && !replied_) {
      send(problem_reply(408, "timeout", "the request did not arrive in time"));
    }
  }

  /// Nothing, too, for what follows the request.
  ReadResult read(std::string_view bytes) {
    if (has_read_) return {};
    auto result = reader_.read(bytes);
    has_read_ = !std::holds_alternative<std::monostate>(result);
    const auto* const request = std::get_if<HttpRequestIn>(&result);
    is_head_ = request != nullptr && request->method == "HEAD";
    return result;
  }
  /// Whether that was all: the reply has left, or the client has.
  bool send(const Reply& reply) {
    if (std::exchange(replied_, true)) return true;
    unsent_ = serialize(reply);
    if (is_head_) unsent_.resize(unsent_.size() - reply.body.size());
    return send_rest();
  }
  bool send_rest() {
    while (!unsent_.empty()) {
      const auto sent =
          ::send(socket(), unsent_.data(), unsent_.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
      if (sent < 0) return errno != EAGAIN;
      unsent_.erase(0, static_cast<std::size_t>(sent));
    }
    // Only this direction: to close with bytes unread could cost the client its reply.
    ::shutdown(socket(), SHUT_WR);
    return true;
  }
  /// Fails if the client no longer waits for the reply. A proxy may hide that it has left, but our
  /// clients wait for 35 s at most. The kernel knows a request's age even if chaosd was frozen.
  [[nodiscard]] Status check_waiting() const {
    constexpr unsigned kAgeMaxMs = 33'000;
    pollfd closed{socket(), POLLRDHUP, 0};
    if (::poll(&closed, 1, 0) > 0) {
      return Error{ErrorCode::conflict, "the order was dropped: its sender closed the connection"};
    }
    tcp_info info{};
    socklen_t size = sizeof info;
    (void)::getsockopt(socket(), IPPROTO_TCP, TCP_INFO, &info, &size);
    if (info.tcpi_last_data_recv <= kAgeMaxMs) return kDone;
    return Error{ErrorCode::conflict, "the order was dropped: it is over 33 s old; try again"};
  }
  [[nodiscard]] int socket() const { return socket_.get(); }

 private:
  const std::shared_ptr<void> place_;
  const Descriptor socket_;  ///< After `place_`, so that it is closed before that is given up.
  RequestReader reader_;
  bool has_read_ = false;  ///< The request, or that it is none.
  bool is_head_ = false;
  bool replied_ = false;
  std::string unsent_;
};

/// Everyone who is connected. Any thread; `run` on one of its own.
class Clients : public std::enable_shared_from_this<Clients> {
 public:
  Clients(std::size_t most, Logger log) : most_(most), log_(std::move(log)) {}

  /// Null when there are too many.
  std::shared_ptr<Client> admit(int socket);
  /// Sends the rest of a reply as its client reads it, so that no other client waits for that one.
  void send_slowly(std::shared_ptr<Client> client);
  void run(const std::stop_token& stop);
  void wait_for_none(milliseconds patience) {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, patience, [&] { return count_ == 0; });
  }

 private:
  struct Sending {
    std::shared_ptr<Client> client;
    SteadyTime until;
  };
  void leave();

  const std::size_t most_;
  prometheus::Counter& refused_ =
      metrics::counter("faultline_chaosd_http_refused_connections_total");
  const Logger log_;
  std::mutex mutex_;  // Guards all below.
  std::condition_variable_any changed_;
  std::size_t count_ = 0;
  bool is_refusing_ = false;
  std::vector<Sending> slow_;
  bool stopped_ = false;
};

std::shared_ptr<Client> Clients::admit(int socket) {
  std::unique_lock lock(mutex_);
  if (count_ < most_) {
    count_ += 1;
    return std::make_shared<Client>(
        socket,
        std::shared_ptr<void>{nullptr, [self = shared_from_this()](void*) { self->leave(); }});
  }
  const bool is_first = !std::exchange(is_refusing_, true);
  lock.unlock();
  refused_.Increment();
  if (is_first) log_.warn("too many connections, refusing new ones", {{"connections_max", most_}});
  return nullptr;
}

void Clients::leave() {
  std::unique_lock lock(mutex_);
  count_ -= 1;
  // At half, as it would be said again and again at the limit.
  const bool is_over = count_ <= most_ / 2 && std::exchange(is_refusing_, false);
  lock.unlock();
  changed_.notify_all();
  if (is_over) log_.info("accepting connections again");
}

void Clients::send_slowly(std::shared_ptr<Client> client) {
  const std::lock_guard lock(mutex_);
  if (stopped_) return;
  slow_.push_back({std::move(client), std::chrono::steady_clock::now() + kReplyTimeout});
  changed_.notify_all();
}

void Clients::run(const std::stop_token& stop) {
  std::vector<Sending> all;
  while (!stop.stop_requested()) {
    {
      std::unique_lock lock(mutex_);
      if (all.empty() && !changed_.wait(lock, stop, [&] { return !slow_.empty(); })) break;
      std::move(slow_.begin(), slow_.end(), std::back_inserter(all));
      slow_.clear();
    }
    std::vector<pollfd> sockets;
    for (const auto& one : all) sockets.push_back({one.client->socket(), POLLOUT, 0});
    ::poll(sockets.data(), sockets.size(), 50);  // Not longer, for those that come meanwhile.
    const auto now = std::chrono::steady_clock::now();
    std::erase_if(all,
                  [&](const Sending& one) { return one.client->send_rest() || now > one.until; });
  }
  const std::lock_guard lock(mutex_);
  stopped_ = true;
  std::move(slow_.begin(), slow_.end(), std::back_inserter(all));  // Their end takes the lock.
}

/// Copied by Pistache for each of its threads.
class Door final : public Http::Handler {
 public:
  HTTP_PROTOTYPE(Door)

  Door(const Api& api, std::shared_ptr<Clients> clients, Logger log)
      : api_(&api), clients_(std::move(clients)), log_(std::move(log)) {}

  /// Pistache requires it, but `onInput` takes the bytes that would lead here (decision 20).
  void onRequest(const Http::Request& /*request*/, Http::ResponseWriter writer) override {
    writer.send(Http::Code::Internal_Server_Error);
  }

 private:
  void onConnection(const std::shared_ptr<Tcp::Peer>& peer) override;
  void onInput(const char* bytes, std::size_t size,
               const std::shared_ptr<Tcp::Peer>& peer) override;

  const Api* api_;  // Outlives the server.
  std::shared_ptr<Clients> clients_;
  Logger log_;
};

void Door::onConnection(const std::shared_ptr<Tcp::Peer>& peer) {
  // Pistache closes what is idle and too old; it takes the age from its parser.
  peer->putData(ParserData, std::make_shared<Http::RequestParser>(0));
  peer->setIdle(true);
  const auto client = clients_->admit(peer->fd());
  // Pistache gets a pointer to our pointer: the thread sanitizer cannot see a release inside it.
  if (client && client->socket() >= 0)
    return peer->putData(kClient, std::make_shared<std::shared_ptr<Client>>(client));
  const std::string refusal = serialize(
      error_reply({ErrorCode::unavailable, "too many connections; try again in a few seconds"}));
  ::send(peer->fd(), refusal.data(), refusal.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
  ::shutdown(peer->fd(), SHUT_RDWR);  // Pistache sees it as closed, and closes it.
}

void Door::onInput(const char* bytes, std::size_t size, const std::shared_ptr<Tcp::Peer>& peer) {
  const auto held = std::static_pointer_cast<std::shared_ptr<Client>>(peer->tryGetData(kClient));
  if (!held) return;
  const std::shared_ptr<Client> client = *held;
  ReadResult result = client->read({bytes, size});
  if (std::holds_alternative<std::monostate>(result)) return;
  auto* const request = std::get_if<HttpRequestIn>(&result);
  const Responder respond = [client, clients = clients_](const Reply& reply) {
    if (!client->send(reply)) clients->send_slowly(client);
  };
  try {
    if (request == nullptr) return api_->refuse(std::get<Reply>(std::move(result)), respond);
    request->remote = peer->address().host();
    request->is_owners_socket = net::is_from_owner(client->socket());
    request->sender = [client] { return client->check_waiting(); };
    api_->handle(*request, respond);
  } catch (const std::exception& exception) {  // It would end the process.
    log_.error("request failed", {{"error", exception.what()}});
    respond(error_reply({ErrorCode::internal, exception.what()}));
  }
}

}  // namespace

struct HttpServer::Impl {
  Impl(const std::string& address, std::shared_ptr<Clients> everyone)
      : endpoint(Pistache::Address(address)), clients(std::move(everyone)) {}
  Http::Endpoint endpoint;
  std::shared_ptr<Clients> clients;
  bool stopped = false;
  std::jthread slow_clients;
};

HttpServer::HttpServer(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

HttpServer::~HttpServer() { stop(milliseconds{0}); }

Result<std::unique_ptr<HttpServer>> HttpServer::start(const ServerOptions& options, const Api& api,
                                                      Logger log) {
  try {
    auto clients = std::make_shared<Clients>(options.connections_max, log);
    auto impl = std::make_unique<Impl>(options.listen_address, clients);
    impl->endpoint.init(Http::Endpoint::options()
                            .threads(options.threads)
                            .flags(Pistache::Tcp::Options::ReuseAddr |
                                   Pistache::Tcp::Options::NoDelay |
                                   Pistache::Tcp::Options::CloseOnExec)
                            .keepaliveTimeout(options.request_timeout));
    impl->endpoint.setHandler(std::make_shared<Door>(api, clients, std::move(log)));
    impl->endpoint.serveThreaded();
    impl->slow_clients =
        std::jthread{[clients](const std::stop_token& stop) { clients->run(stop); }};
    return std::unique_ptr<HttpServer>{new HttpServer{std::move(impl)}};
  } catch (const std::exception& exception) {
    return Error{ErrorCode::unavailable,
                 "cannot listen on " + options.listen_address + ": " + exception.what(),
                 "--web.listen-address"};
  }
}

std::uint16_t HttpServer::port() const { return impl_->endpoint.getPort(); }

void HttpServer::stop(milliseconds patience) {
  if (std::exchange(impl_->stopped, true)) return;
  impl_->clients->wait_for_none(patience);
  impl_->endpoint.shutdown();
}

}  // namespace faultline::chaos
