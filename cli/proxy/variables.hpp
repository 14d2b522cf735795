#pragma once

#include <map>
#include <string>

#include "cli/proxy/proxy.hpp"

namespace faultline::cli::proxy {

using Variables = std::map<std::string, std::string>;

/// Returns the variables that lead a command through the proxy.
[[nodiscard]] Variables proxy_variables(const Proxy& proxy);
/// Returns the variables that lead a command past the proxy. `url` is as the user gave it.
[[nodiscard]] Variables server_variables(const Proxy& proxy, const std::string& url);

}  // namespace faultline::cli::proxy
