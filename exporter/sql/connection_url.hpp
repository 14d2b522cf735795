#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/result.hpp"
#include "common/base/secret.hpp"
#include "exporter/sql/login.hpp"

namespace faultline::sql {

/// Holds the parts of a URL such as postgresql://user:password@host:26257/db?sslmode=verify-full.
/// The parts that the URL leaves out are empty.
struct ConnectionUrl {
  /// host:port, at least one. In an application's URL, a host may be the folder of a Unix socket.
  std::vector<std::string> addresses;
  std::string user;
  Secret password;
  Parameters tls;  ///< libpq's ssl* parameters, except sslpassword.
  Secret key_password;
  std::string options;
  std::string database = {};  ///< The exporter ignores this; its sessions use `system`.
  /// An application's parameters as it wrote them, with names in lower case and without secrets.
  Parameters written = {};
  bool skips_verification = false;  ///< It asks for TLS, and says that any certificate will do.
};

/// Splits one of a URL's addresses. An IPv6 address loses its brackets.
[[nodiscard]] std::pair<std::string, std::string> host_and_port(const std::string& address);

/// Returns whether the text is meant as a URL or as libpq's keywords, even if it is malformed.
[[nodiscard]] bool is_url(std::string_view text);

/// Parses a URL or libpq's keywords. Relative paths start at `folder`. Fails with `invalid` and a
/// clause that says what is expected, and quotes nothing that may be part of the password.
[[nodiscard]] Result<ConnectionUrl> parse_connection_url(std::string_view text,
                                                         const std::filesystem::path& folder = {});

/// Returns the URL for a child process, in which a file that is a pipe gives way to this program's
/// copy of it. A text that cannot be parsed stays as it is.
[[nodiscard]] std::string with_pipes_kept(std::string_view text);

/// Parses the URL of an application, which may name a driver in its scheme and have parameters for
/// that driver. Drivers have another default port than CockroachDB has. Without a host, it means
/// what it means to psql: PGHOST, or else the local server.
[[nodiscard]] Result<ConnectionUrl> parse_application_url(std::string_view text,
                                                          const std::string& default_port);

/// Has new values for parameters, by their names in lower case. No value removes the parameter.
using UrlChanges = std::map<std::string, std::optional<std::string>>;

/// Returns an application's URL or keywords, which have been parsed, with the first address and the
/// password of `to`. `changes` apply to the parameters that it has. Every other byte stays.
[[nodiscard]] std::string redirected_url(std::string_view text, const ConnectionUrl& to,
                                         UrlChanges changes);

/// Returns whether the text begins like libpq's keyword form: "host=n1 user=root".
[[nodiscard]] bool has_keywords(std::string_view text);

/// Converts libpq's keywords to a URL. Fails with `invalid`, quoting no part of the text. Pure.
[[nodiscard]] Result<std::string> url_of_keywords(std::string_view text);

}  // namespace faultline::sql
