#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::net {

/// Whether a request with this Host header may be answered: localhost and its addresses with any
/// port, or one of `allowed`, each "name" (any port) or "name:port". A page of another site can let
/// its own name resolve to our address (DNS rebinding), but cannot change the Host that is sent.
[[nodiscard]] bool host_is_allowed(std::string_view host, const std::vector<std::string>& allowed);

/// Whether a page from `origin` may call: it was served under this Host, or is one of `allowed`.
/// Only browsers send an Origin, and only they can be used by a stranger's page, so a request
/// without one is allowed.
[[nodiscard]] bool origin_allowed(std::optional<std::string_view> origin, std::string_view host,
                                  const std::vector<std::string>& allowed);

/// "host" of "scheme://host:port". Allowing an origin allows that name with any port, because many
/// proxies pass the Host on without one.
[[nodiscard]] std::string_view host_of_origin(std::string_view origin);

/// "host" of "host:port", and "[v6]" of "[v6]:port".
[[nodiscard]] std::string_view without_port(std::string_view host);

}  // namespace faultline::net
