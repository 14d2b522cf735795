#pragma once

#include <memory>
#include <string>

#include <openssl/types.h>

#include "cli/proxy/upstream.hpp"

namespace faultline::cli::proxy {

/// Offers TLS to the proxy's clients, with a self-signed certificate for 127.0.0.1 and localhost.
/// Its key is only in memory, so it ends with the process. Any thread may use it.
class ClientTls {
 public:
  [[nodiscard]] static Result<ClientTls> create();

  /// Makes the server's handshake. Returns null if it fails, is too late, or is interrupted.
  [[nodiscard]] std::shared_ptr<relay::Session> accept(const Peer& caller) const;

  /// Both return PEM. The list revokes nothing.
  [[nodiscard]] const std::string& certificate() const { return certificate_; }
  [[nodiscard]] const std::string& revocation_list() const { return revocation_list_; }

 private:
  std::shared_ptr<SSL_CTX> context_;
  std::string certificate_;
  std::string revocation_list_;
};

}  // namespace faultline::cli::proxy
