#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/renewed.hpp"
#include "common/base/result.hpp"
#include "common/net/http_call.hpp"

namespace faultline::net {

/// The file with the system's CA certificates on Debian and Ubuntu.
inline constexpr const char* kSystemCaFile = "/etc/ssl/certs/ca-certificates.crt";

/// Describes an HTTP server, possibly under a path of a proxy, and how to log in to it. Any thread.
struct HttpService {
  std::string endpoint;   ///< The host and port, as in HttpRequest.
  std::string path = {};  ///< The path prefix without a trailing slash; usually empty.
  bool is_https = false;
  std::string shown = {};  ///< Its URL without user and password, for messages.
  std::string user = {};
  RenewedSecret password = {};
  std::shared_ptr<const TlsTrust> trust = {};  ///< Must be set if `is_https`.
  RenewedSecret token = {};                    ///< A bearer token, in place of a login.
  using Headers = std::vector<std::pair<std::string, Secret>>;
  Renewed<Headers> headers = Renewed<Headers>{};  ///< They are sent with every request.

  /// Parses http[s]://[USER[:PASSWORD]@]HOST[:PORT][/PATH]. Fails with `invalid` and a message that
  /// says what is allowed and never quotes `text`.
  [[nodiscard]] static Result<HttpService> from_url(std::string_view text,
                                                    const std::string& example);

  [[nodiscard]] bool has_login() const { return !user.empty() && !password.empty(); }
  /// Returns a GET request for JSON, with the login or the token, and the headers. `target` must
  /// begin with a slash.
  [[nodiscard]] HttpRequest request(const std::string& target) const;
  /// Returns `error` without the secrets of a request, which a server may quote in its answer.
  [[nodiscard]] Error redacted(Error error) const;
};

/// Returns the path of the system's CA file under `root`, wherever the distribution keeps it. If
/// there is none, it returns kSystemCaFile under `root`, so that an error can name a path.
[[nodiscard]] std::string find_system_ca_file(const std::string& root = "");

}  // namespace faultline::net
