#include "exporter/http/reservation_access.hpp"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "common/api/codec.hpp"
#include "common/api/exporter.hpp"
#include "common/api/problem.hpp"
#include "common/api/reservations.hpp"
#include "common/base/log_field.hpp"
#include "common/base/text.hpp"
#include "common/base/url.hpp"
#include "common/cluster/node_names.hpp"

namespace faultline::stream {

namespace {

/// Leaves out an empty value.
std::string log_pair(std::string_view name, std::string_view value) {
  return value.empty() ? "" : log_field(name, value);
}

std::string log_pairs(const Reservation& reservation) {
  return " id=" + reservation.id + log_pair("nodes", node_names(reservation.nodes)) +
         " duration_ms=" + std::to_string((reservation.until - reservation.since).count()) +
         log_pair("holder", reservation.holder);
}

std::string log_pairs(const Caller& caller) {
  std::string token = caller.shows_token ? "unknown" : "";
  if (caller.token) {
    token = std::string{to_string(caller.token->role)} + " of line " +
            std::to_string(caller.token->line);
  }
  return " address=" + caller.address + log_pair("forwarded_for", caller.forwarded_for) +
         log_pair("login", caller.login) + log_pair("token", token);
}

/// Describes the outcome with selected parameters only, because the query may contain a token.
std::string outcome_of_change(bool releases, std::string_view path, Query& query,
                              const Reply& reply) {
  const auto document = nlohmann::json::parse(reply.body, nullptr, false);
  const auto reserved = api::decode<api::Reserved>(document);
  if (reserved.reservation) return "reserved" + log_pairs(*reserved.reservation);
  if (const auto changed = api::decode<api::ReservationList>(document).reservations;
      !changed.empty()) {
    const auto& one = changed.front();
    if (releases) return "released" + log_pairs(one);
    const bool is_new =
        parse_integer(query.one("duration_ms").value_or("")) == (one.until - one.since).count();
    return is_new ? "reserved by a renewal" + log_pairs(one) : "";
  }
  const auto why = " status=" + std::to_string(reply.status) +
                   log_pair("reason", api::decode<api::Problem>(document).detail);
  const auto below = path.substr(api::ReserveRequest::kPath.size());
  if (!below.empty())
    return (releases ? "release refused" : "renewal refused") + log_pair("id", below.substr(1)) +
           why;
  return "reservation refused" + log_pair("nodes", query.one("nodes").value_or("")) +
         log_pair("holder", query.one("holder").value_or("")) + why;
}

}  // namespace

std::string presented_token(std::string_view authorization, std::string_view cookies) {
  const auto prefix = std::string{api::kTokenCookie} + "=";
  for (const auto item : split(cookies, ';')) {
    const auto cookie = trimmed(item);
    if (!cookie.starts_with(prefix)) continue;
    const std::string value{cookie.substr(prefix.size())};
    return percent_decoded(value).value_or(value);
  }
  return std::string{bearer_token(authorization)};
}

std::optional<Reply> refusal_of(const Caller& caller) {
  if (caller.role >= Role::fault_operator) return std::nullopt;
  if (caller.token) {
    return problem(403, "forbidden", "this token can only read; use one with the role operator");
  }
  if (caller.role) return problem(403, "forbidden", kOnlyTheOwner);
  return problem(
      401, "unauthorized",
      caller.shows_token ? "the token is not valid" : "a token is needed to change anything",
      {{"WWW-Authenticate", "Bearer realm=\"faultline-exporter\""}});
}

std::string reservation_log_line(const Caller& caller, std::string_view method,
                                 std::string_view target, const Reply& reply) {
  const auto path = target.substr(0, target.find('?'));
  Query query{target.substr(std::min(target.size(), path.size() + 1))};
  const auto cluster = log_pair("target", query.one("target").value_or(""));
  const auto outcome = outcome_of_change(method == "DELETE", path, query, reply);
  return outcome.empty() ? "" : outcome + cluster + log_pairs(caller);
}

}  // namespace faultline::stream
