#include "chaosd/http/request.hpp"

#include "common/net/allowed_host.hpp"

namespace faultline::chaos {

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
  const std::string authorization = request.authorization.value_or("");
  const Credential caller{bearer_token(authorization),
                          request.is_owners_socket && !request.is_forwarded};
  if (const auto role = role_of_caller(caller, tokens, allows_owner)) return *role;
  return Error{ErrorCode::unauthorized,
               request.authorization ? "the token is not valid"
                                     : "a token is needed: send Authorization: Bearer TOKEN"};
}

Error AccessRules::refusal(Role has, Role needs) const {
  if (!tokens && needs == Role::fault_operator) return {ErrorCode::forbidden, kOnlyTheOwner};
  return {ErrorCode::forbidden, "this needs the role " + std::string{to_string(needs)} +
                                    "; the caller is " + std::string{to_string(has)} +
                                    ", so send a token with that role (faultline --token-file)"};
}

}  // namespace faultline::chaos
