#pragma once

#include <map>
#include <string>

#include "common/base/result.hpp"
#include "common/pgwire/client_fault.hpp"

namespace faultline::cli::proxy {

inline constexpr const char* kKindNames =
    "client.ambiguous, client.retry, client.reset, client.silence or client.drain";

using ProxyFault = ClientFault::Order;

/// The parameters of a fault by name, as the user wrote them. Each line of `exclude` is a text.
using FaultWords = std::map<std::string, std::string>;

/// Checks a kind and its parameters. Fails with `invalid` for any that it could not honour. Pure.
[[nodiscard]] Result<ProxyFault> read_proxy_fault(const std::string& kind, const FaultWords& words);

}  // namespace faultline::cli::proxy
