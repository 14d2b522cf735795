#pragma once

#include <memory>
#include <string>

#include <openssl/types.h>

#include "cli/proxy/upstream.hpp"
#include "common/base/descriptor.hpp"

namespace faultline::cli::proxy {

/// Offers TLS to the proxy's clients, with a self-signed certificate for 127.0.0.1 and localhost.
/// Its key and its files are only in memory, so they end with the process. Any thread may use it.
class ClientTls {
 public:
  [[nodiscard]] static Result<ClientTls> create();

  /// Makes the server's handshake. Returns null if it fails, is too late, or `stop` is readable.
  [[nodiscard]] std::shared_ptr<relay::Session> accept(int socket, Deadline deadline,
                                                       int stop) const;

  /// Returns the path of a file with the certificate.
  [[nodiscard]] std::string certificate_file() const;
  /// Returns the path of a file with the certificate and those that Node.js was given before.
  [[nodiscard]] std::string node_file() const;
  /// Returns the path of a file with the certificate and those that OpenSSL trusted before.
  [[nodiscard]] std::string system_file() const;

 private:
  std::shared_ptr<SSL_CTX> context_;
  Descriptor certificate_file_;
  Descriptor node_file_;
  Descriptor system_file_;
};

}  // namespace faultline::cli::proxy
