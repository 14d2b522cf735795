#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.hpp"
#include "common/base/secret.hpp"
#include "exporter/sql/login.hpp"

namespace faultline::sql {

/// What a URL such as postgresql://user:password@host:26257/db?sslmode=verify-full says. What it
/// leaves out is empty.
struct ConnectionUrl {
  std::vector<std::string> addresses;  ///< host:port, at least one.
  std::string user;
  Secret password;
  Parameters tls;  ///< libpq's ssl* parameters, but for sslpassword.
  Secret key_password;
  std::string options;
  std::string database = {};  ///< The exporter's sessions are in `system` all the same.
};

/// Whether the text is meant as a URL or as libpq's keywords, right or wrong.
[[nodiscard]] bool is_url(std::string_view text);

/// Relative paths are in `folder`. Fails with `invalid` and the end of a sentence that says what
/// is expected, and repeats nothing that may be a part of the password.
[[nodiscard]] Result<ConnectionUrl> parse_connection_url(std::string_view text,
                                                         const std::filesystem::path& folder = {});

}  // namespace faultline::sql
