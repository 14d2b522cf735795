#pragma once

#include "cli/workload/definition.hpp"
#include "cli/workload/history.hpp"
#include "common/net/http_call.hpp"

namespace faultline::cli::workload {

/// Builds the GET request of a check. Fails with `invalid`; the error never quotes the URL.
[[nodiscard]] Result<net::HttpRequest> request_of(const Check& check);

/// Runs an HTTP check once. It opens a new connection, as a new client would.
[[nodiscard]] Attempt attempt_http(const Check& check, net::HttpClient& client,
                                   milliseconds timeout);

}  // namespace faultline::cli::workload
