#include "exporter/sql/login.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <iomanip>
#include <memory>
#include <sstream>
#include <string_view>
#include <tuple>
#include <vector>

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include "common/base/files.hpp"
#include "common/base/text.hpp"
#include "common/input/secret.hpp"
#include "exporter/sql/access.hpp"
#include "exporter/sql/certificates.hpp"

#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

namespace faultline::sql {

namespace {

bool file_exists(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::exists(path, ignored);
}

std::string tls_parameter(const Login& login, const std::string& name) {
  const auto found = login.tls.find(name);
  return found == login.tls.end() ? "" : found->second;
}

/// Returns a private in-memory copy of a key file that libpq would refuse. The result is empty if
/// no copy is needed, or if none can be made; libpq then says what is wrong with the file.
Descriptor private_copy_of(const std::string& key_file) {
  struct stat status {};
  if (::stat(key_file.c_str(), &status) != 0) return {};
  if ((status.st_mode & 077U) == 0 && status.st_uid == ::geteuid()) return {};
  const auto key = read_file(key_file);
  Descriptor copy{::memfd_create("client key", MFD_CLOEXEC)};
  const bool is_made =
      key && copy && ::fchmod(copy.get(), 0600) == 0 &&
      ::write(copy.get(), key->data(), key->size()) == static_cast<ssize_t>(key->size());
  return is_made ? std::move(copy) : Descriptor{};
}

template <std::size_t kCount>
bool mentions(const std::string& text, const std::array<const char*, kCount>& words) {
  return std::any_of(words.begin(), words.end(),
                     [&](const char* word) { return text.contains(word); });
}

bool may_send_password(const Login& login) {
  return login.has_own_sslmode || login.sslmode() == "verify-full";
}

/// Returns advice if the login has neither a password nor a certificate; otherwise "".
std::string missing_credentials(const Login& login) {
  if (!login.password.empty() || client_certificate(login)) return "";
  if (login.certs_dir.empty()) {
    return std::string{
               "there is neither a password nor a client certificate; put one into the URL, or set "
               "--cockroach.password-file or --cockroach.certs-dir"} +
           (may_send_password(login) ? "" : "; PGPASSWORD and ~/.pgpass need a CA or an sslmode");
  }
  return login.certs_dir + " has neither client." + login.user +
         ".crt nor tls.crt; add the client's certificate, or set --cockroach.user or "
         "--cockroach.password-file";
}

/// Lists the files that take part in the handshake, and the setting that named them.
std::string certificate_advice(const Login& login, bool with_client) {
  std::vector<std::string> files;
  if (auto ca = authority_file(login); !ca.empty()) files.push_back(ca);
  if (const auto client = client_certificate(login); client && with_client) {
    files.insert(files.end(), {client->certificate, client->key});
  }
  for (auto& file : files) {
    if (const auto why = input::pem_problem(file, expiry_of_file(file)); !why.empty())
      file += " (" + why + ")";
  }
  const std::string given = login.certs_dir.empty() ? "the URL" : "--cockroach.certs-dir";
  return files.empty() ? given : listed(files) + " of " + given;
}

/// libpq gives no SQLSTATE for a failed login, only its own words or the server's.
ErrorCause cause_of_lost_connection(const std::string& what) {
  if (what.contains("server closed the connection unexpectedly")) {
    return ErrorCause::closed_by_server;
  }
  if (what.contains("not accepting clients")) return ErrorCause::draining;
  if (mentions(what, std::array{"target tenant", "cluster identifier", "RoutingFailed"})) {
    return ErrorCause::no_such_cluster;
  }
  return ErrorCause::other;
}

/// Classifies `what`, which is one line from libpq. The message does not include the address.
Error cause_of_failed_login(const std::string& what, const Login& login) {
  const bool by_url = login.tls.contains("sslmode");
  const auto denied = [](const std::string& why) { return Error{ErrorCode::unauthorized, why}; };
  if (what.contains("get-user-timeout") || what.contains("retrieving user account")) {
    return {.code = ErrorCode::timeout,
            .message = "the cluster could not look the user " + login.user +
                       " up in time, as happens without quorum: only root with a certificate can "
                       "log in then",
            .cause = ErrorCause::user_not_read};
  }
  // After a minute without quorum, the circuit breaker of the users' range fails a login at once.
  if (what.contains("replica unavailable"))
    return {.code = ErrorCode::unavailable, .message = what, .cause = ErrorCause::user_not_read};
  // These are PgBouncer's messages. Ignoring our options would be no remedy: they hold the timeouts
  // and make the session read-only, and a pooler may give each statement to another node.
  if (mentions(what, std::array{"unsupported startup parameter", "no such database", "pgbouncer",
                                "max_client_conn", "server_login_retry"})) {
    return denied("a connection pooler such as PgBouncer refused the login: " + what +
                  "; Faultline needs sessions of its own, so give it the address of a node or of a "
                  "TCP load balancer");
  }
  if (what.contains("secure mode")) {
    return denied(std::string{"the node runs in secure mode: "} +
                  (by_url ? "use sslmode=verify-full in the URL" : "set --cockroach.certs-dir"));
  }
  if (what.contains("does not support SSL")) {
    const bool has_password = !login.password.empty() || login.tls.contains("passfile");
    if (has_password && !login.has_own_sslmode && login.certs_dir.empty()) {
      return denied(
          "the node does not support TLS, and a password is not sent without it: remove "
          "the password, or use a URL with sslmode=disable");
    }
    return denied(std::string{"the node is insecure and does not support TLS: "} +
                  (by_url ? "use sslmode=disable in the URL" : "remove --cockroach.certs-dir"));
  }
  if (what.contains("requested user is")) {
    const auto client = client_certificate(login);
    return denied(what + ": check --cockroach.user and " +
                  (client ? client->certificate : "client." + login.user + ".crt"));
  }
  if (what.contains("no password supplied") || what.contains("valid client certificate")) {
    if (const auto missing = missing_credentials(login); !missing.empty()) {
      return denied("cannot log in as " + login.user + ": " + missing);
    }
  }
  if (mentions(what, std::array{"password", "authentication", "role \"", "login"})) {
    auto error = denied("login refused: " + what + "; check " +
                        (by_url ? "the user and the password or certificate of the URL"
                                : "--cockroach.user, --cockroach.password-file and "
                                  "--cockroach.certs-dir"));
    error.cause = ErrorCause::login_refused;
    return error;
  }
  if (mentions(what, std::array{"certificate", "private key", "host name", "alert"})) {
    const bool is_servers = what.contains("certificate verify failed");
    return denied(kCertificateProblem + what + "; check " +
                  (is_servers ? "the dates of the server's certificate, and " : "") +
                  certificate_advice(login, !is_servers));
  }
  return {.code = ErrorCode::unavailable, .message = what, .cause = cause_of_lost_connection(what)};
}

}  // namespace

std::string Login::sslmode() const {
  if (auto mode = tls_parameter(*this, "sslmode"); !mode.empty()) return mode;
  return certs_dir.empty() ? "disable" : "verify-full";
}

net::TlsFiles Login::http_trust() const {
  if (sslmode() == "disable") return {};
  const auto ca = tls_parameter(*this, "sslrootcert");
  return {.authority = ca.empty() ? certs_dir : ca,
          .peer_name = http_cert_name,
          .peer_name_advice =
              "if it is root's client certificate, as with the CockroachDB operator, set "
              "--cockroach.http-cert-name=root (in Helm, cockroachdb.httpCertName=root)"};
}

bool Login::operator==(const Login& other) const {
  const auto parts = [](const Login& login) {
    return std::tie(login.user, login.certs_dir, login.tls, login.key_password, login.options,
                    login.http_cert_name, login.has_own_sslmode);
  };
  return parts(*this) == parts(other) && password.current() == other.password.current();
}

std::optional<ClientCertificate> client_certificate(const Login& login) {
  if (auto certificate = tls_parameter(login, "sslcert"); !certificate.empty()) {
    auto key = tls_parameter(login, "sslkey");
    return ClientCertificate{certificate, key.empty() ? certificate : key};
  }
  if (login.certs_dir.empty() || !login.password.empty()) return std::nullopt;
  for (const auto& name : {"client." + login.user, std::string{"tls"}}) {
    const auto stem = login.certs_dir + "/" + name;
    if (file_exists(stem + ".crt")) return ClientCertificate{stem + ".crt", stem + ".key"};
  }
  return std::nullopt;
}

std::optional<std::string> user_of_certificate(const std::string& certs_dir) {
  if (certs_dir.empty() || file_exists(certs_dir + "/client.root.crt")) return std::nullopt;
  const std::unique_ptr<BIO, decltype(&::BIO_free)> file{
      ::BIO_new_file((certs_dir + "/tls.crt").c_str(), "r"), &::BIO_free};
  const std::unique_ptr<X509, decltype(&::X509_free)> certificate{
      file ? ::PEM_read_bio_X509(file.get(), nullptr, nullptr, nullptr) : nullptr, &::X509_free};
  ::ERR_clear_error();
  if (!certificate) return std::nullopt;
  std::array<char, 256> name{};
  ::X509_NAME_get_text_by_NID(::X509_get_subject_name(certificate.get()), NID_commonName,
                              name.data(), name.size());
  const std::string user{name.data()};
  // A node's own certificate names no SQL user.
  return user.empty() || user == "node" ? std::nullopt : std::optional{user};
}

std::string authority_file(const Login& login) {
  if (auto file = tls_parameter(login, "sslrootcert"); !file.empty()) return file;
  return login.certs_dir.empty() ? "" : login.certs_dir + "/ca.crt";
}

Credentials credentials_of(const Login& login) {
  Credentials made{login.tls, {}};
  auto& given = made.parameters;
  given["user"] = login.user;
  given["sslmode"] = login.sslmode();
  if (!login.password.empty()) given["password"] = login.password.current().reveal();
  if (!may_send_password(login)) given.insert({{"password", ""}, {"passfile", "/dev/null/none"}});
  if (login.sslmode() == "disable") return made;
  if (!login.certs_dir.empty()) given.try_emplace("sslrootcert", login.certs_dir + "/ca.crt");
  const auto client = client_certificate(login);
  if (!client) {
    // By default libpq presents ~/.postgresql/postgresql.crt if it exists, and CockroachDB refuses
    // another user's certificate whatever the password. An empty name selects that default, but a
    // path that cannot exist makes libpq present no certificate.
    given["sslcert"] = "/dev/null/none";
    return made;
  }
  made.key_copy = private_copy_of(client->key);
  given["sslcert"] = client->certificate;
  given["sslkey"] =
      made.key_copy ? "/proc/self/fd/" + std::to_string(made.key_copy.get()) : client->key;
  // Without one, OpenSSL would wait for the passphrase of an encrypted key on the terminal.
  given["sslpassword"] = login.key_password.empty() ? "none" : login.key_password.reveal();
  return made;
}

std::string as_keywords(const Parameters& parameters) {
  std::ostringstream text;
  for (const auto& [name, value] : parameters)
    text << name << '=' << std::quoted(value, '\'') << ' ';
  return text.str();
}

Error explain_login(const std::string& words, const std::string& address, const Login& login) {
  // Drop libpq's mention of the address, because we put the address in front ourselves.
  constexpr std::string_view kFailed = " failed: ";
  const auto failed = words.find(kFailed);
  const auto what =
      first_line(failed == std::string::npos ? words : words.substr(failed + kFailed.size()));
  auto error = cause_of_failed_login(what, login);
  const bool is_from_server =
      words.contains("FATAL:  " + what) || words.contains("ERROR:  " + what);
  if (error.code == ErrorCode::unavailable && failed != std::string::npos && is_from_server) {
    error.message.insert(0, "the server refused the connection: ");
    if (error.cause == ErrorCause::other) error.cause = ErrorCause::turned_away;
  }
  // Redact only libpq's text, so that a password such as "root" does not garble our own words.
  if (const auto at = error.message.find(what); at != std::string::npos) {
    error.message.replace(at, what.size(), login.password.current().redact(what));
  }
  error.message = address + ": " + error.message;
  return error;
}

bool is_turned_away(ErrorCause cause) {
  return cause == ErrorCause::turned_away || cause == ErrorCause::draining ||
         cause == ErrorCause::no_such_cluster || cause == ErrorCause::user_not_read;
}

bool is_login_refused(const Error& error) { return error.cause == ErrorCause::login_refused; }

}  // namespace faultline::sql
