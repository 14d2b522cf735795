#include "common/net/http_server.hpp"

#include <algorithm>
#include <exception>
#include <tuple>

#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/post.hpp>

#include "common/base/text.hpp"
#include "common/net/allowed_host.hpp"
#include "common/net/server_stream.hpp"
#include "common/net/tcp_socket.hpp"

namespace faultline::net {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

namespace {

constexpr int kBacklog = 4096;  // The kernel's limit; thousands of clients may reconnect at once.
constexpr milliseconds kAcceptPause{100};

/// Parses a listen address. Unlike parse_endpoint, it accepts port 0.
Result<tcp::endpoint> listen_endpoint(asio::io_context& io, const std::string& flag,
                                      const std::string& address) {
  const auto host_size = without_port(address).size();
  const auto port_text = address.substr(std::min(host_size + 1, address.size()));
  const auto port = parse_integer<std::uint16_t>(port_text);
  if (!port) {
    return Error{ErrorCode::invalid,
                 flag + " is \"" + address +
                     "\"; use host:port, as 127.0.0.1:8095, or :8095 for every address",
                 flag};
  }
  if (host_size == 0) return tcp::endpoint{tcp::v6(), *port};
  const bool has_brackets = address.starts_with('[');
  const auto host = has_brackets ? address.substr(1, host_size - 2) : address.substr(0, host_size);
  error_code error;
  tcp::resolver resolver{io};
  const auto found = resolver.resolve(host, port_text, tcp::resolver::passive, error);
  if (error || found.empty()) {
    return Error{ErrorCode::invalid, flag + " is \"" + address + "\", an unknown host", flag};
  }
  return found.begin()->endpoint();
}

/// On a socket for all addresses, an IPv4 address is written as ::ffff:10.0.0.1.
asio::ip::address unmapped(const asio::ip::address& address) {
  if (!address.is_v6() || !address.to_v6().is_v4_mapped()) return address;
  return asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6());
}

Error cannot_listen(const std::string& flag, const std::string& address, const std::string& why) {
  return {ErrorCode::unavailable, "cannot listen on " + flag + " " + address + ": " + why, flag};
}

}  // namespace

/// Holds a listening socket. Its handlers share it, because they may run after `close`.
struct HttpServer::Port {
  explicit Port(asio::io_context& io) : acceptor(io), pause(io) {}

  error_code listen(const tcp::endpoint& endpoint, bool is_v6_only, int send_buffer_bytes) {
    error_code error;
    std::ignore = acceptor.close(error);
    std::ignore = acceptor.open(endpoint.protocol(), error);
    if (!error) std::ignore = acceptor.set_option(tcp::acceptor::reuse_address(true), error);
    if (!error && endpoint.address() == asio::ip::address_v6::any())
      std::ignore = acceptor.set_option(asio::ip::v6_only(is_v6_only), error);
    // Accepted sockets inherit the buffer size.
    const asio::socket_base::send_buffer_size send_buffer(send_buffer_bytes);
    if (!error && send_buffer_bytes > 0) std::ignore = acceptor.set_option(send_buffer, error);
    if (!error) std::ignore = acceptor.bind(endpoint, error);
    if (!error) std::ignore = acceptor.listen(kBacklog, error);
    return error;
  }

  tcp::acceptor acceptor;
  asio::steady_timer pause;
};

HttpServer::HttpServer(asio::io_context& io, Options options, Logger log)
    : io_(io),
      options_(std::make_shared<const Options>(std::move(options))),
      log_(std::move(log)) {}

Status HttpServer::open(const std::string& flag, const std::vector<std::string>& addresses) {
  close();
  port_numbers_.clear();
  for (const auto& address : addresses) {
    const auto endpoint = listen_endpoint(io_, flag, address);
    if (!endpoint) return endpoint.error();
    const auto port = std::make_shared<Port>(io_);
    // [::] includes IPv4, unless 0.0.0.0 is given beside it.
    const bool is_v6_only =
        std::ranges::count(addresses, "0.0.0.0:" + std::to_string(endpoint->port())) > 0;
    auto error = port->listen(*endpoint, is_v6_only, options_->send_buffer_bytes);
    // On a machine without IPv6, listen on every IPv4 address instead.
    if (address.starts_with(':') && error && error != asio::error::address_in_use)
      error = port->listen({tcp::v4(), endpoint->port()}, false, options_->send_buffer_bytes);
    if (error) return cannot_listen(flag, address, error.message());
    ports_.push_back(port);
    port_numbers_.push_back(port->acceptor.local_endpoint().port());
    accept_next(port);
  }
  return kDone;
}

void HttpServer::close() {
  error_code ignored;
  for (const auto& port : std::exchange(ports_, {})) std::ignore = port->acceptor.close(ignored);
}

void HttpServer::adopt(Descriptor socket, std::string received) {
  asio::post(io_, [this, socket = std::move(socket), received = std::move(received)]() mutable {
    serve(std::move(socket), std::move(received));
  });
}

void HttpServer::run() {
  while (!io_.stopped()) {
    try {
      io_.run();
    } catch (const std::exception& error) {
      log_.error("HTTP handler failed", {{"error", error.what()}});
    }
  }
}

bool HttpServer::is_on_loopback() const {
  return std::ranges::all_of(ports_, [](const auto& port) {
    return unmapped(port->acceptor.local_endpoint().address()).is_loopback();
  });
}

void HttpServer::accept_next(const std::shared_ptr<Port>& port) {
  port->acceptor.async_accept([this, port](const error_code& error, tcp::socket socket) {
    if (!port->acceptor.is_open()) return;
    if (error) return pause_accepting(port, error.message());
    accept_failing_ = false;
    accept_next(port);
    serve(Descriptor{socket.release()}, {});
  });
}

/// Pauses after a failure. File descriptors have probably run out, so retrying at once would spin.
void HttpServer::pause_accepting(const std::shared_ptr<Port>& port, const std::string& why) {
  if (!std::exchange(accept_failing_, true)) log_.warn("cannot accept", {{"error", why}});
  port->pause.expires_after(kAcceptPause);
  port->pause.async_wait([this, port](const error_code&) { accept_next(port); });
}

void HttpServer::serve(Descriptor descriptor, std::string received) {
  // The server itself holds one of the references.
  if (std::cmp_greater(slot_.use_count(), options_->connections_max)) return;
  ServerStream::Socket socket{io_};
  error_code error;
  // Asio uses the protocol only to open a socket, so this one also stands for IPv6.
  if (socket.assign(tcp::v4(), descriptor.get(), error)) return;
  const bool is_owner = is_from_owner(descriptor.release());
  const auto address = unmapped(socket.remote_endpoint(error).address());
  if (error || socket.set_option(tcp::no_delay(true), error)) return;
  ServerPeer peer{address.to_string(), is_owner, false, std::chrono::steady_clock::now()};
  const auto stream = std::make_shared<ServerStream>(std::move(socket), slot_);
  stream->put_back(std::move(received));
  stream->expire_after(options_->header_max);
  stream->start(options_->tls(), options_->allows_plain,
                [stream, peer, options = options_]() mutable {
                  peer.uses_tls = stream->uses_tls();
                  serve_requests(stream, peer, options);
                });
}

}  // namespace faultline::net
