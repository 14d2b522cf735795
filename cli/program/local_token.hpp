#pragma once

#include <string>

#include "common/net/http_service.hpp"

namespace faultline::cli {

/// Returns the file with the token that this user's `up` or `demo`, or a Debian package, has
/// generated for the daemon ("exporter" or "chaosd") at `service`. Returns "" if something else
/// listens there, or if this user cannot read the file.
///
/// With a file, `service` is changed to 127.0.0.1, so that no listener on ::1 gets the token.
[[nodiscard]] std::string local_token_file(const std::string& daemon, net::HttpService& service);

}  // namespace faultline::cli
