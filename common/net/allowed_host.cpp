#include "common/net/allowed_host.hpp"

#include <algorithm>

#include <strings.h>

namespace faultline::net {

std::string_view without_port(std::string_view host) {
  if (host.starts_with('[')) return host.substr(0, std::min(host.find(']') + 1, host.size()));
  return host.substr(0, std::min(host.find(':'), host.size()));
}

std::string_view bare_host(std::string_view host) {
  const auto name = without_port(host);
  return name.starts_with('[') && name.ends_with(']') ? name.substr(1, name.size() - 2) : name;
}

bool host_is_allowed(std::string_view host, const std::vector<std::string>& allowed) {
  const auto name = without_port(host);
  const auto port = host.substr(name.size());
  const bool is_port =
      port.starts_with(':') && port.find_first_not_of("0123456789", 1) == port.npos;
  if (!port.empty() && !is_port) return false;
  const auto is = [](std::string_view one, std::string_view other) {
    return one.size() == other.size() && ::strncasecmp(one.data(), other.data(), one.size()) == 0;
  };
  // With any port: a proxy may pass on the one that it was called by.
  if (is(name, "localhost") || name == "127.0.0.1" || name == "[::1]") return true;
  return std::any_of(allowed.begin(), allowed.end(),
                     [&](const std::string& known) { return is(known, host) || is(known, name); });
}

}  // namespace faultline::net
