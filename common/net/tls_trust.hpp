#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "common/base/renewed.hpp"
#include "common/base/result.hpp"

struct ssl_ctx_st;  // OpenSSL's.

namespace faultline::net {

/// PEM files of a TLS client.
struct TlsFiles {
  std::string authority;         ///< The CA certificates to trust.
  std::string certificate = {};  ///< The client's own, with its chain; empty: none.
  std::string key = {};          ///< Of that certificate.
  /// The name that every peer's certificate must have in place of its host. That certificate may
  /// then be a client's. Empty: it must be a server's, for the host.
  std::string peer_name = {};
  std::string peer_name_advice = {};  ///< How the user sets that name; empty: there is no way.
  bool operator==(const TlsFiles&) const = default;
};

/// The CAs that a TLS client trusts, and its own certificate if it has one. Files that are renewed
/// are used from the next connection on. Any thread.
class TlsTrust {
 public:
  /// Fails with `invalid` and the file's name.
  [[nodiscard]] static Result<std::shared_ptr<const TlsTrust>> from_file(const std::string& file) {
    return from_files({file});
  }
  /// The same with a client certificate. Errors never contain any part of the key. A key with a
  /// passphrase is refused.
  [[nodiscard]] static Result<std::shared_ptr<const TlsTrust>> from_files(const TlsFiles& files);

  [[nodiscard]] const std::string& file() const { return files_.authority; }
  [[nodiscard]] const TlsFiles& files() const { return files_; }
  [[nodiscard]] bool has_certificate() const { return !files_.certificate.empty(); }
  /// Gives the context of one new connection these CAs and this certificate, and makes it verify
  /// the peer's name. Returns a reference to the context, or null if no certificate can be for
  /// `host`.
  [[nodiscard]] std::shared_ptr<ssl_ctx_st> configure(ssl_ctx_st* context,
                                                      const std::string& host) const;
  /// Returns the error of a connection that has failed, or nothing if TLS was not the cause.
  ///
  /// `reason` is libcurl's message.
  [[nodiscard]] std::optional<Error> explain(const ssl_ctx_st& context, const std::string& endpoint,
                                             const std::string& reason) const;

 private:
  TlsTrust(TlsFiles files, Renewed<std::shared_ptr<ssl_ctx_st>> context)
      : files_(std::move(files)), context_(std::move(context)) {}

  TlsFiles files_;
  Renewed<std::shared_ptr<ssl_ctx_st>> context_;
};

}  // namespace faultline::net
