#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/base/result.hpp"

namespace boost::asio::ssl {
class context;  // NOLINT(readability-identifier-naming)
}  // namespace boost::asio::ssl

namespace faultline::net {

/// Says how a server speaks TLS. The fields have the names of exporter-toolkit's web config.
struct TlsSettings {
  std::string cert_file = {};
  std::string key_file = {};
  std::string min_version = "TLS12";  ///< TLS12 or TLS13, as the next.
  std::string max_version = "TLS13";
  std::string client_ca_file = {};     ///< Who signs clients' certificates; empty: none is asked.
  bool client_must_have_cert = false;  ///< Otherwise only a certificate that is given is checked.
  std::vector<std::string> cipher_suites = {};  ///< By their IANA names; empty: OpenSSL's.
  std::vector<std::string> curves = {};         ///< By OpenSSL's names; empty: OpenSSL's.
  std::string source = {};                      ///< Comes before the name of a field in an error.
  std::string flag = {};                        ///< The `field` of an error.
};

using TlsContext = std::shared_ptr<boost::asio::ssl::context>;

/// Reads the certificates and the key. Fails with `invalid` and the file's name.
[[nodiscard]] Result<TlsContext> make_tls_context(const TlsSettings& config);

}  // namespace faultline::net
