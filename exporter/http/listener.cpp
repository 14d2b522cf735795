#include "exporter/http/listener.hpp"

#include <algorithm>
#include <exception>
#include <tuple>

#include <boost/asio/ip/v6_only.hpp>

#include "common/base/clock.hpp"
#include "common/base/text.hpp"
#include "common/cluster/identity.hpp"
#include "common/net/allowed_host.hpp"

namespace faultline::stream {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

namespace {

constexpr int kBacklog = 4096;  // The kernel's limit; thousands of clients may reconnect at once.
constexpr milliseconds kAcceptPause{100};

/// Parses a listen address. Unlike net::parse_endpoint, it accepts port 0.
Result<tcp::endpoint> listen_endpoint(asio::io_context& io, const std::string& flag,
                                      const std::string& address) {
  const auto host_size = net::without_port(address).size();
  const auto port_text = address.substr(std::min(host_size + 1, address.size()));
  const auto port = parse_integer<std::uint16_t>(port_text);
  if (!port) {
    return Error{ErrorCode::invalid,
                 flag + " is \"" + address +
                     "\"; use host:port, as 127.0.0.1:8095, or :8095 for every address",
                 flag};
  }
  if (host_size == 0) return tcp::endpoint{tcp::v6(), *port};
  const std::string host{host_in(address)};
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

Status Listener::open(const std::string& flag, const std::vector<std::string>& addresses) {
  close();
  locals_.clear();
  for (const auto& address : addresses) {
    const auto endpoint = listen_endpoint(io_, flag, address);
    if (!endpoint) return endpoint.error();
    // [::] includes IPv4, unless 0.0.0.0 is given beside it.
    const auto all_of_v4 = "0.0.0.0:" + std::to_string(endpoint->port());
    auto error = bind(*endpoint, std::ranges::count(addresses, all_of_v4) > 0);
    // On a machine without IPv6, listen on every IPv4 address instead.
    if (address.starts_with(':') && error && error != asio::error::address_in_use)
      error = bind({tcp::v4(), endpoint->port()}, false);
    if (error) return cannot_listen(flag, address, error.message());
    locals_.push_back(ports_.back()->acceptor.local_endpoint());
  }
  return kDone;
}

void Listener::accept(Serve serve) {
  serve_ = std::move(serve);
  for (const auto& port : ports_) accept_next(port);
}

void Listener::close() {
  error_code ignored;
  for (const auto& port : std::exchange(ports_, {})) std::ignore = port->acceptor.close(ignored);
}

bool Listener::is_on_loopback() const {
  return std::ranges::all_of(locals_,
                             [](auto& one) { return unmapped(one.address()).is_loopback(); });
}

error_code Listener::bind(const tcp::endpoint& endpoint, bool is_v6_only) {
  error_code error;
  const auto port = std::make_shared<Port>(io_);
  auto& acceptor = port->acceptor;
  std::ignore = acceptor.open(endpoint.protocol(), error);
  if (!error) std::ignore = acceptor.set_option(tcp::acceptor::reuse_address(true), error);
  if (!error && endpoint.address() == asio::ip::address_v6::any())
    std::ignore = acceptor.set_option(asio::ip::v6_only(is_v6_only), error);
  // Accepted sockets inherit the buffer size.
  const asio::socket_base::send_buffer_size send_buffer(limits_.send_buffer_bytes);
  if (!error) std::ignore = acceptor.set_option(send_buffer, error);
  if (!error) std::ignore = acceptor.bind(endpoint, error);
  if (!error) std::ignore = acceptor.listen(kBacklog, error);
  if (!error) ports_.push_back(port);
  return error;
}

void Listener::run() {
  while (!io_.stopped()) {
    try {
      io_.run();
    } catch (const std::exception& error) {
      // One connection has failed, for example for lack of memory. The others go on.
      log_->error("stream handler failed error={}", error.what());
    }
  }
}

void Listener::accept_next(const std::shared_ptr<Port>& port) {
  port->acceptor.async_accept(
      port->peer, [this, port](const error_code& error, tcp::socket socket) {
        if (!port->acceptor.is_open()) return;
        if (error) return pause_accepting(port, error);
        accept_failing_ = false;
        // The listener itself holds one of the references.
        const auto connections = static_cast<std::size_t>(open_.use_count() - 1);
        if (connections < limits_.connections_max)
          serve_(std::move(socket), unmapped(port->peer.address()), open_);
        accept_next(port);
      });
}

/// Pauses after a failure. File descriptors have probably run out, so retrying at once would spin.
void Listener::pause_accepting(const std::shared_ptr<Port>& port, const error_code& error) {
  if (!accept_failing_) log_->warn("cannot accept error={}", error.message());
  accept_failing_ = true;
  port->pause.expires_after(kAcceptPause);
  port->pause.async_wait([this, port](const error_code& cancelled) {
    if (!cancelled) accept_next(port);
  });
}

}  // namespace faultline::stream
