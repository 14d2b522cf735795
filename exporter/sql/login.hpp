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

/// Says who logs in, and how. Its files are read for each connection, so they may be renewed.
struct Login {
  std::string user = "root";
  RenewedSecret password = {};  ///< Empty: none.
  /// The directory with ca.crt and the client's certificate. It turns sslmode=verify-full on.
  std::string certs_dir = {};
  Parameters tls = {};       ///< A connection URL's TLS parameters. They override `certs_dir`.
  Secret key_password = {};  ///< The password of the client's key; empty: none.
  std::string options = {};  ///< Startup options of a connection URL, such as "-c cluster=system".
  std::string http_cert_name =
      {};  ///< The name in the nodes' HTTP certificate; empty: the host's name.
  bool has_own_sslmode = false;  ///< The sslmode in `tls` is the user's, and not our default.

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

/// Returns the URL's certificate and key or, if there is no password, those in the certs directory,
/// named as by `cockroach cert` (client.USER.crt) or by Kubernetes (tls.crt).
[[nodiscard]] std::optional<ClientCertificate> client_certificate(const Login& login);

/// Returns the file of the CA that the nodes' certificates are verified with, or an empty string.
[[nodiscard]] std::string authority_file(const Login& login);

/// Returns the user that tls.crt is for, if the certs directory has no certificate of root.
[[nodiscard]] std::optional<std::string> user_of_certificate(const std::string& certs_dir);

/// Holds what libpq is given for one connection.
struct Credentials {
  Parameters parameters;  ///< They include the secrets.
  /// libpq refuses a key that others may read, which is how Kubernetes mounts it. This is then a
  /// private copy in memory, which must stay open until the login is over.
  Descriptor key_copy;
};
/// Returns libpq's login parameters, from the current password and certificate files. libpq may
/// look for a password itself (PGPASSWORD, ~/.pgpass) only with verified TLS or the user's sslmode.
[[nodiscard]] Credentials credentials_of(const Login& login);

/// Writes parameters as libpq's keywords. Only in this form does an empty value keep libpq from
/// taking that of its variable.
[[nodiscard]] std::string as_keywords(const Parameters& parameters);

/// Turns libpq's message about a failed login into an error without secrets: `unauthorized` for
/// refused logins and certificates (with the flag or file to look at), `timeout` when the cluster
/// could not look the user up, and `unavailable` for the rest.
[[nodiscard]] Error explain_login(const std::string& words, const std::string& address,
                                  const Login& login);

/// Returns whether the server refused for its own reasons, such as a drain or too many clients.
[[nodiscard]] bool is_turned_away(ErrorCause cause);
/// Returns whether the server refused the user or the password, as opposed to a certificate.
[[nodiscard]] bool is_login_refused(const Error& error);

}  // namespace faultline::sql
