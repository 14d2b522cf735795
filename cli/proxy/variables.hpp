#pragma once

#include <map>
#include <string>

#include "cli/proxy/proxy.hpp"

namespace faultline::cli::proxy {

using Variables = std::map<std::string, std::string>;

/// Returns the variables that lead a command through the proxy. `url` is as the user gave it. A
/// client that `gets_only_url` lacks the variables that make it trust the proxy's certificate.
[[nodiscard]] Variables proxy_variables(const Proxy& proxy, const std::string& url,
                                        bool gets_only_url = false);
/// Returns the variables that lead a command past the proxy.
[[nodiscard]] Variables server_variables(const Proxy& proxy, const std::string& url);

}  // namespace faultline::cli::proxy
