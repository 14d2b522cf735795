#include "chaosd/http/request.hpp"

#include "common/net/allowed_host.hpp"
#include "common/net/source_refusal.hpp"

namespace faultline::chaos {

Status AccessRules::check_source(const HttpRequestIn& request) const {
  if (!request.host || request.host->empty()) {
    return Error{ErrorCode::malformed, "the request has no Host"};
  }
  constexpr std::string_view kProgram = "faultline-chaosd";
  auto names = hosts;
  for (const auto& origin : origins) names.emplace_back(net::host_of_origin(origin));
  if (!net::host_is_allowed(*request.host, names)) {
    return Error{ErrorCode::forbidden, net::host_refusal(kProgram, *request.host, request.origin)};
  }
  if (net::origin_allowed(request.origin, *request.host, origins)) return kDone;
  return Error{ErrorCode::forbidden, net::origin_refusal(kProgram, request.origin.value_or(""))};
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
