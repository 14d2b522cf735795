#pragma once

#include "exporter/sql/connection_url.hpp"

namespace faultline::cli::proxy {

/// One of the servers that a URL names.
struct Host {
  std::string address;  ///< Its name and its port.
  std::string number;   ///< Its hostaddr. Unless that is empty, it is dialled in place of the name.
  bool operator==(const Host&) const = default;
};

[[nodiscard]] std::vector<Host> hosts_of(const sql::ConnectionUrl& url);
/// Returns an option of libpq from the URL, or else from its variable, such as PGREQUIREAUTH.
[[nodiscard]] std::string option_of(const sql::ConnectionUrl& url, const std::string& name);
/// Checks the options that the proxy carries out in place of libpq, or cannot honour at all.
[[nodiscard]] Status check_options(const sql::ConnectionUrl& url);
/// Returns the file of CAs that libpq takes if a URL names none, or nothing.
[[nodiscard]] std::string libpq_roots();
/// Returns whether a value of require_auth allows a method, such as "md5".
[[nodiscard]] bool allows(std::string_view require_auth, const std::string& method);

}  // namespace faultline::cli::proxy
