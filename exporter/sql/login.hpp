#pragma once

#include <map>
#include <optional>
#include <string>

#include "common/base/descriptor.hpp"
#include "common/base/renewed.hpp"
#include "common/base/result.hpp"
#include "common/base/secret.hpp"
#include "common/net/tls_trust.hpp"

namespace faultline::sql {

/// libpq's parameters by name, such as sslmode.
using Parameters = std::map<std::string, std::string>;

/// Who logs in, and how. Its files are looked at for each connection, so they may be renewed.
struct Login {
  std::string user = "root";
  RenewedSecret password = {};  ///< Empty: none.
  /// With ca.crt and the client's certificate. Turns sslmode=verify-full on.
  std::string certs_dir = {};
  Parameters tls = {};       ///< Of a connection URL. They take precedence over `certs_dir`.
  Secret key_password = {};  ///< Of the client's key; empty: none.
  std::string options = {};  ///< Startup options of a connection URL, such as "-c cluster=system".
  std::string http_cert_name =
      {};  ///< Of the certificate on the nodes' HTTP ports; empty: the host.

  [[nodiscard]] std::string sslmode() const;
  /// Returns what the nodes' HTTPS pages are checked with. Its `authority` is a certs directory or
  /// the file of a CA; empty: none.
  [[nodiscard]] net::TlsFiles http_trust() const;
  [[nodiscard]] bool operator==(const Login& other) const;
};

struct ClientCertificate {
  std::string certificate;
  std::string key;
};

/// The files that the client presents: those of the URL, else without a password those of the certs
/// directory, named as `cockroach cert` does (client.USER.crt) or as Kubernetes does (tls.crt).
[[nodiscard]] std::optional<ClientCertificate> client_certificate(const Login& login);

/// The user that tls.crt is for, if the certs directory has no certificate of root.
[[nodiscard]] std::optional<std::string> user_of_certificate(const std::string& certs_dir);

/// What libpq is given for one connection.
struct Credentials {
  Parameters parameters;  ///< With the secrets.
  /// libpq refuses a key that others may read, which is how Kubernetes mounts it. This is then a
  /// private copy in memory, which must stay open until the login is over.
  Descriptor key_copy;
};
[[nodiscard]] Credentials credentials_of(const Login& login);

/// Why a login did not come about, out of libpq's words: `unauthorized` for refused logins and
/// certificates (with the flag or file to look at), `timeout` when the cluster could not look the
/// user up, `unavailable` for the rest. Without secrets.
[[nodiscard]] Error explain_login(const std::string& words, const std::string& address,
                                  const Login& login);

/// Whether the server refused a login for a reason of its own, such as a drain or too many clients.
[[nodiscard]] bool is_turned_away(ErrorCause cause);
/// Whether a login that failed so may work on the next node of a load balancer.
[[nodiscard]] bool may_another_node_accept(const Error& error);

/// Whether it says that the server refused the user or the password; a certificate is another
/// matter.
[[nodiscard]] bool is_login_refused(const Error& error);

}  // namespace faultline::sql
