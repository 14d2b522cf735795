#include "exporter/http/reservation_access.hpp"

#include <algorithm>
#include <vector>

#include <nlohmann/json.hpp>

#include "common/api/codec.hpp"
#include "common/api/exporter.hpp"
#include "common/api/problem.hpp"
#include "common/api/reservations.hpp"
#include "common/base/text.hpp"
#include "common/base/url.hpp"
#include "common/cluster/node_names.hpp"

namespace faultline::stream {

namespace {

using LogFields = std::vector<LogField>;

/// Leaves out an empty value.
void add_text(LogFields& fields, const char* key, std::string_view value) {
  if (!value.empty()) fields.emplace_back(key, cut_for_log(value));
}

void add_reservation(LogFields& fields, const Reservation& reservation) {
  fields.emplace_back("id", reservation.id);
  add_text(fields, "nodes", node_names(reservation.nodes));
  fields.emplace_back("duration_ms", (reservation.until - reservation.since).count());
  add_text(fields, "holder", reservation.holder);
}

void add_caller(LogFields& fields, const Caller& caller) {
  std::string token = caller.shows_token ? "unknown" : "";
  if (caller.token) {
    token = std::string{to_string(caller.token->role)} + " of line " +
            std::to_string(caller.token->line);
  }
  fields.emplace_back("address", caller.address);
  add_text(fields, "forwarded_for", caller.forwarded_for);
  add_text(fields, "login", caller.login);
  add_text(fields, "token", token);
}

/// Returns the message, or null if there is nothing to log. It adds selected parameters only,
/// because the query may contain a token.
const char* add_outcome(LogFields& fields, bool releases, std::string_view path, Query& query,
                        const Reply& reply) {
  const auto document = nlohmann::json::parse(reply.body, nullptr, false);
  if (const auto reserved = api::decode<api::Reserved>(document).reservation) {
    add_reservation(fields, *reserved);
    return "reserved";
  }
  if (const auto changed = api::decode<api::ReservationList>(document).reservations;
      !changed.empty()) {
    const auto& one = changed.front();
    add_reservation(fields, one);
    if (releases) return "released";
    const bool is_new =
        parse_integer(query.one("duration_ms").value_or("")) == (one.until - one.since).count();
    return is_new ? "reserved by a renewal" : nullptr;
  }
  const auto below = path.substr(api::ReserveRequest::kPath.size());
  if (below.empty()) {
    add_text(fields, "nodes", query.one("nodes").value_or(""));
    add_text(fields, "holder", query.one("holder").value_or(""));
  } else {
    add_text(fields, "id", below.substr(1));
  }
  fields.emplace_back("status", reply.status);
  add_text(fields, "reason", api::decode<api::Problem>(document).detail);
  if (below.empty()) return "reservation refused";
  return releases ? "release refused" : "renewal refused";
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

void log_reservation_change(const Logger& log, const Caller& caller, std::string_view method,
                            std::string_view target, const Reply& reply) {
  const auto path = target.substr(0, target.find('?'));
  Query query{target.substr(std::min(target.size(), path.size() + 1))};
  LogFields fields;
  const char* const message = add_outcome(fields, method == "DELETE", path, query, reply);
  if (message == nullptr) return;
  add_text(fields, "target", query.one("target").value_or(""));
  add_caller(fields, caller);
  log.write(Logger::Level::info, message, fields);
}

}  // namespace faultline::stream
