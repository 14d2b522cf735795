#include "common/net/allowed_host.hpp"

#include <algorithm>

#include <strings.h>

#include "common/base/text.hpp"

namespace faultline::net {

std::string_view without_port(std::string_view host) {
  if (host.starts_with('[')) return host.substr(0, std::min(host.find(']') + 1, host.size()));
  return host.substr(0, std::min(host.find(':'), host.size()));
}

std::string_view host_of_origin(std::string_view origin) {
  const auto slashes = origin.find("://");
  return slashes == std::string_view::npos ? "" : without_port(origin.substr(slashes + 3));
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

bool origin_allowed(std::optional<std::string_view> origin, std::string_view host,
                    const std::vector<std::string>& allowed) {
  if (!origin) return true;
  const std::string page = lower(*origin);
  if (std::ranges::any_of(allowed, [&](const auto& one) { return lower(one) == page; })) {
    return true;
  }
  const bool is_https = page.starts_with("https://");
  if (host.empty() || (!is_https && !page.starts_with("http://"))) return false;
  // Either may leave the scheme's own port out.
  const auto with_port = [&](const std::string& name) {
    return without_port(name) == name ? name + (is_https ? ":443" : ":80") : name;
  };
  return with_port(page.substr(page.find("//") + 2)) == with_port(lower(host));
}

}  // namespace faultline::net
