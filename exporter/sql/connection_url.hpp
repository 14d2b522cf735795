#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/base/secret.hpp"
#include "exporter/sql/login.hpp"

namespace faultline::sql {

/// Holds the parts of a URL such as postgresql://user:password@host:26257/db?sslmode=verify-full.
/// The parts that the URL leaves out are empty.
struct ConnectionUrl {
  std::vector<std::string> addresses;  ///< host:port, at least one.
  std::string user;
  Secret password;
  Parameters tls;  ///< libpq's ssl* parameters, except sslpassword.
  Secret key_password;
  std::string options;
  std::string database = {};  ///< The exporter ignores this; its sessions use `system`.
  std::string scheme = {};
  Parameters for_driver = {};  ///< Only of an application's URL: all that is not about the login.
};

/// Returns whether the text is meant as a URL or as libpq's keywords, even if it is malformed.
[[nodiscard]] bool is_url(std::string_view text);

/// Parses a URL or libpq's keywords. Relative paths start at `folder`. Fails with `invalid` and a
/// clause that says what is expected, and quotes nothing that may be part of the password.
[[nodiscard]] Result<ConnectionUrl> parse_connection_url(std::string_view text,
                                                         const std::filesystem::path& folder = {});

/// Parses the URL of an application, which may name a driver in its scheme and have parameters for
/// that driver. Drivers have another default port than CockroachDB has.
[[nodiscard]] Result<ConnectionUrl> parse_application_url(std::string_view text,
                                                          const std::string& default_port);

/// Returns whether the text begins like libpq's keyword form: "host=n1 user=root".
[[nodiscard]] bool has_keywords(std::string_view text);

/// Converts libpq's keywords to a URL. Fails with `invalid`, quoting no part of the text. Pure.
[[nodiscard]] Result<std::string> url_of_keywords(std::string_view text);

}  // namespace faultline::sql
