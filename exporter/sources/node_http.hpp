#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "common/net/http_call.hpp"
#include "exporter/sources/transport.hpp"

namespace faultline::sources {

/// How to ask the nodes' HTTP ports: in clear, or with a certs dir over TLS, trusting the CA in
/// ca-ui.crt or else ca.crt, as `cockroach` does. The file is read again every minute, so that a
/// new CA needs no restart. /health and /_status/vars need no login. Any thread.
class NodeHttp {
 public:
  /// Both outlive this. `tls` is a `Login::http_trust`; without an authority there is no TLS.
  /// While `virtualised` is true, which outlives this too, the system virtual cluster is asked.
  NodeHttp(net::AddressBook& book, net::TlsFiles tls, const Clock& clock,
           const std::atomic<bool>* virtualised = nullptr, Transport* transport = nullptr)
      : book_(book),
        tls_(std::move(tls)),
        clock_(clock),
        virtualised_(virtualised),
        transport_(transport) {}

  /// GET `target`, on a connection that stays open. Fails with `invalid` without a usable CA.
  [[nodiscard]] Result<net::HttpRequest> request(const std::string& address,
                                                 const std::string& target,
                                                 std::size_t response_limit);
  /// Adds a call of `source` to `calls`, through the transport if there is one.
  void send(const std::string& source, net::Call call, net::Calls& calls) const;
  [[nodiscard]] net::AddressBook& book() const { return book_; }

  [[nodiscard]] bool is_secure() const { return !tls_.authority.empty(); }
  /// Whether this address is asked over TLS.
  [[nodiscard]] bool over_tls(const std::string& address) const;

  /// A secure node may serve HTTP in clear on its own machine. Pass true only when the node itself
  /// said so over SQL, which uses TLS: never after a failed handshake. Pass false on a redirect.
  void expect_clear(const std::string& address, bool is_clear);

 private:
  static constexpr milliseconds kReadCaEvery{60'000};

  [[nodiscard]] Result<std::shared_ptr<const net::TlsTrust>> trust();

  net::AddressBook& book_;
  const net::TlsFiles tls_;
  const Clock& clock_;
  const std::atomic<bool>* const virtualised_;
  Transport* const transport_;
  mutable std::mutex mutex_;  // Guards the rest.
  Result<std::shared_ptr<const net::TlsTrust>> trust_ = std::shared_ptr<const net::TlsTrust>{};
  SteadyTime read_due_ = SteadyTime::min();
  std::map<std::string, bool> in_clear_;
};

}  // namespace faultline::sources
