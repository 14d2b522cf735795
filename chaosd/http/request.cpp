#include "chaosd/http/request.hpp"

#include <algorithm>
#include <utility>

#include "common/base/encodings.hpp"
#include "common/net/allowed_host.hpp"

namespace faultline::chaos {

Result<std::string> percent_decode(std::string_view text, bool plus_is_space) {
  std::string spaced{text};
  if (plus_is_space) std::ranges::replace(spaced, '+', ' ');
  auto decoded = percent_decoded(spaced);
  if (!decoded) return Error{ErrorCode::malformed, "the address has an invalid %-escape"};
  if (std::ranges::any_of(*decoded, [](unsigned char c) { return c < 0x20 || c == 0x7F; })) {
    return Error{ErrorCode::malformed, "the address has a control character"};
  }
  return std::move(*decoded);
}

Status AccessRules::check_source(const HttpRequestIn& request) const {
  if (!request.host || request.host->empty()) {
    return Error{ErrorCode::malformed, "the request has no Host"};
  }
  if (!net::host_is_allowed(*request.host, hosts)) {
    return Error{ErrorCode::forbidden, "this Host is not allowed; add it with --web.allow-host"};
  }
  if (net::origin_allowed(request.origin, *request.host, origins)) return kDone;
  return Error{ErrorCode::forbidden,
               "requests from this Origin are not allowed; add it with --web.allow-origin"};
}

Result<Role> AccessRules::identify(const HttpRequestIn& request) const {
  if (!tokens) return Role::fault_operator;
  const Error refused{ErrorCode::unauthorized,
                      request.authorization
                          ? "the token is not valid"
                          : "a token is needed: send Authorization: Bearer TOKEN, or call the web "
                            "UI's address with the header X-Faultline: 1"};
  if (!request.authorization) return refused;
  const auto role = tokens->role_of(bearer_token(*request.authorization));
  if (!role) return refused;
  return *role;
}

}  // namespace faultline::chaos
