#include "chaosd/http/api.hpp"

#include <algorithm>
#include <atomic>
#include <exception>
#include <memory>
#include <utility>

#include "chaosd/http/reply.hpp"
#include "chaosd/store/digest.hpp"
#include "common/base/text.hpp"
#include "common/base/url.hpp"
#include "common/metrics/registry.hpp"

namespace faultline::chaos {

namespace {

constexpr std::size_t kAuditTextMax = 300;
constexpr std::size_t kKeySizeMax = 128;

/// What makes two calls the same one.
std::string content_of(const HttpRequestIn& request) {
  std::string content = request.method + "\n" + request.path + "\n";
  for (const auto& [name, value] : request.query) content += name + "=" + value + "\n";
  return content + "\n" + request.body;
}

bool changes_something(const std::string& method) {
  return method != "GET" && method != "HEAD" && method != "OPTIONS";
}

bool is_json(const HttpRequestIn& request) {
  if (!request.content_type) return false;
  std::string type = lower(request.content_type->substr(0, request.content_type->find(';')));
  while (type.ends_with(' ')) type.pop_back();
  return type == "application/json";
}

/// What may stand in a header and in a log line as it is.
bool is_request_id(const std::string& text) {
  return !text.empty() && text.size() <= 64 && std::ranges::all_of(text, [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_' || c == '.';
  });
}

/// What may be an Idempotency-Key.
bool is_visible(const std::string& text) {
  return !text.empty() && text.size() <= kKeySizeMax &&
         std::ranges::all_of(text, [](char c) { return c > 0x20 && c < 0x7F; });
}

std::string shortened(std::string text) {
  if (text.size() > kAuditTextMax) text = text.substr(0, kAuditTextMax) + "…";
  return text;
}

void count_reply(const Reply& reply) {
  metrics::counter("faultline_chaosd_http_requests_total", {{"code", std::to_string(reply.status)}})
      .Increment();
}

}  // namespace

Result<std::optional<std::int64_t>> Call::number(const std::string& name, std::int64_t least,
                                                 std::int64_t most) const {
  const auto given = request.query.find(name);
  if (given == request.query.end()) return std::optional<std::int64_t>{};
  const auto number = parse_integer(given->second);
  if (number && *number >= least && *number <= most) return number;
  return Error{ErrorCode::invalid,
               name + " is \"" + given->second + "\"; use a whole number from " +
                   std::to_string(least) + " to " + std::to_string(most),
               "/" + name};
}

Result<bool> Call::open_only() const {
  const auto given = request.query.find("state");
  if (given == request.query.end() || given->second == "open") return true;
  if (given->second == "all") return false;
  return Error{ErrorCode::invalid, "state is \"" + given->second + "\"; use open or all", "/state"};
}

void answer_later(const Call& call, const Responder& respond, std::function<Reply()> answer) {
  call.parts.desk.submit([respond, answer = std::move(answer)] { respond(answer()); },
                         [respond](const Error& error) {
                           Reply reply = error_reply(error);
                           if (reply.status == 503) say_try_again(reply);
                           respond(std::move(reply));
                         });
}

Api::Api(ApiParts parts, AccessRules rules) : parts_(std::move(parts)), access_(std::move(rules)) {
  for (const auto& some :
       {fault_routes(), experiment_routes(), target_routes(), service_routes()}) {
    routes_.insert(routes_.end(), some.begin(), some.end());
  }
  for (const auto& route : routes_) router_.add(route.method, route.path);
}

Reply Api::no_route_reply(const HttpRequestIn& request) const {
  const std::string allowed = router_.allowed_methods(request.path);
  if (allowed.empty()) {
    return error_reply(
        {ErrorCode::not_found, "nothing is served at this path; see /api/chaos/v1/openapi.yaml"});
  }
  Reply reply = problem_reply(405, "method_not_allowed",
                              request.method + " is not allowed here; use " + allowed);
  reply.headers.emplace_back("Allow", allowed);
  return reply;
}

/// One request on its way to its reply; outlives the call, as the reply may come later.
struct Api::Handling {
  HttpRequestIn request;  ///< Without the body and the token.
  std::string id;
  Role role = Role::anyone;
  std::optional<OnceKey> once;  ///< In the book; empty: not there.
  std::atomic<bool> answered = false;
};

Status Api::check_mode(const Route& route, const HttpRequestIn& request) const {
  const ServiceMode mode = parts_.service.mode();
  if (!changes_something(request.method) || route.effect == Effect::none) return kDone;
  if (mode == ServiceMode::normal) return kDone;
  if (mode == ServiceMode::heal_only && route.effect == Effect::heals) return kDone;
  return Error{ErrorCode::forbidden, "this chaosd runs with --" + std::string{to_string(mode)} +
                                         ", which leaves this call out"};
}

std::optional<Reply> Api::known_reply(Handling& handling, const HttpRequestIn& request) const {
  if (!request.idempotency_key || !changes_something(request.method)) return std::nullopt;
  const std::string& key = *request.idempotency_key;
  if (!is_visible(key)) {
    return error_reply(
        {ErrorCode::invalid,
         "Idempotency-Key must be 1 to " + std::to_string(kKeySizeMax) + " visible characters",
         "/Idempotency-Key"});
  }
  // Callers of different roles do not see each other's answers.
  const OnceKey once{std::string{to_string(handling.role)} + " " + key,
                     sha256_hex(content_of(request))};
  auto known = book_.begin(once, parts_.clock.now().steady);
  if (!known) handling.once = once;
  return known;
}

std::optional<Reply> Api::dispatch(const HttpRequestIn& request, const Responder& respond,
                                   Handling& handling) const {
  if (const auto source = access_.check_source(request); !source) {
    const auto& why = source.error().message;
    if (refusals_.is_due(why, parts_.clock.now().steady))
      parts_.log.warn("request refused", {{"reason", why}});
    return error_reply(source.error());
  }
  // The server leaves the body out of the reply to HEAD.
  const auto match = router_.find(request.method == "HEAD" ? "GET" : request.method, request.path);
  if (!match) return no_route_reply(request);
  const Route& route = routes_.at(match->route);
  Call call{parts_, lesson_, request, percent_decoded(match->id).value_or("")};
  if (route.needs != Role::anyone) {
    const auto who = access_.identify(request);
    if (!who) return error_reply(who.error());
    handling.role = call.role = *who;
    if (*who < route.needs) return error_reply(access_.refusal(*who, route.needs));
  }
  if (const auto mode = check_mode(route, request); !mode) {
    return error_reply(mode.error());
  }
  if (!request.body.empty() && changes_something(request.method) && !is_json(request)) {
    return problem_reply(415, "unsupported_media_type",
                         "the body must come with Content-Type: application/json");
  }
  if (auto known = known_reply(handling, request)) return known;
  call.once = handling.once;
  route.handle(call, respond);
  return std::nullopt;
}

void Api::finish(Handling& handling, Reply reply, const Responder& respond) const {
  if (handling.answered.exchange(true)) return;
  if (handling.once) book_.finish(*handling.once, reply);
  count_reply(reply);
  if (changes_something(handling.request.method) && !reply.is_routine) write_audit(handling, reply);
  parts_.log.debug("request", {{"request_id", handling.id},
                               {"method", handling.request.method},
                               {"path", handling.request.path},
                               {"status", reply.status}});
  add_request_id(reply, handling.id);
  respond(std::move(reply));
}

std::string Api::next_id() const {
  return parts_.service.run() + "-" + std::to_string(next_request_++);
}

void Api::refuse(Reply reply, const Responder& respond) const {
  count_reply(reply);
  add_request_id(reply, next_id());
  respond(std::move(reply));
}

void Api::handle(const HttpRequestIn& request, const Responder& respond) const {
  const auto handling = std::make_shared<Handling>();
  handling->request = {request.method, request.path, request.query, {}, {}, {}, {}, "",
                       request.remote};
  handling->id =
      request.request_id && is_request_id(*request.request_id) ? *request.request_id : next_id();
  const Responder guarded = [this, handling, respond](Reply reply) {
    finish(*handling, std::move(reply), respond);
  };
  try {
    if (auto reply = dispatch(request, guarded, *handling)) guarded(std::move(*reply));
  } catch (const std::exception& exception) {
    parts_.log.error("request failed", {{"request_id", handling->id},
                                        {"method", request.method},
                                        {"path", request.path},
                                        {"error", exception.what()}});
    guarded(error_reply({ErrorCode::internal, exception.what()}));
  }
}

void Api::write_audit(const Handling& handling, const Reply& reply) const {
  const HttpRequestIn& request = handling.request;
  std::string path = request.path;
  // Only the parameters we know: a token that someone put into the address stays out.
  const char* separator = "?";
  for (const char* name : {"name", "duration_s"}) {
    const auto value = request.query.find(name);
    if (value == request.query.end()) continue;
    path += separator + std::string{name} + "=" + percent_encoded(value->second);
    separator = "&";
  }
  parts_.audit.append({parts_.clock.now().wall, std::string{to_string(handling.role)},
                       request.remote, request.method.substr(0, 16), shortened(path), reply.status,
                       shortened(reply.outcome), handling.id});
}

}  // namespace faultline::chaos
