#include "common/client/connection.hpp"

#include <algorithm>

#include "common/api/exporter.hpp"
#include "common/base/text.hpp"
#include "common/base/url.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::client {

namespace {

using nlohmann::json;

constexpr std::size_t kAnswerMost = 256U << 20U;

ErrorCode code_of(int status) {
  switch (status) {
    case 400: return ErrorCode::malformed;
    case 401: return ErrorCode::unauthorized;
    case 403: return ErrorCode::forbidden;
    case 404: return ErrorCode::not_found;
    case 409: return ErrorCode::conflict;
    case 422: return ErrorCode::invalid;
    case 501: return ErrorCode::unsupported;
    case 502:
    case 503:
    case 504: return ErrorCode::unavailable;
    default: return ErrorCode::upstream;
  }
}

bool asks_for_login(const net::HttpResponse& response) {
  const auto challenge = response.headers.find("www-authenticate");
  return response.status == 401 && challenge != response.headers.end() &&
         lower(challenge->second).starts_with("basic");
}

}  // namespace

Result<json> Connection::post(const std::string& path, const json& body, RequiredMembers shape,
                              milliseconds limit, int stop) {
  return call("POST", path, body.is_null() ? "" : wire::dump(body), shape, limit, stop);
}

Result<std::string> Connection::get_text(const std::string& path, milliseconds limit) {
  return send("GET", path, "", limit);
}

Result<json> Connection::call(const std::string& method, const std::string& path, std::string body,
                              RequiredMembers shape, milliseconds limit, int stop) {
  const auto answer = send(method, path, std::move(body), limit, stop);
  if (!answer) return answer.error();
  auto document = wire::parse_json(*answer);
  const auto is_there = [&](const Member& member) {
    const auto found = document->find(member.name);
    return found != document->end() && found->type() == member.type;
  };
  if (document && document->is_object() && std::ranges::all_of(shape, is_there)) return document;
  return another_program();
}

Error Connection::another_program(const std::string& detail) const {
  return {ErrorCode::upstream,
          "the server at " + service_.shown + " is not " + name_ + detail + "; set " + flag_};
}

Result<std::string> Connection::send(const std::string& method, const std::string& path,
                                     std::string body, milliseconds limit, int stop) {
  last_failure_ = {};
  const auto deadline = std::chrono::steady_clock::now() + limit;
  auto request = service_.request(path);
  request.response_limit = kAnswerMost;
  request.method = method;
  // Caddy adds the operator's token for requests that no foreign web page can send.
  request.headers.emplace_back("X-Faultline", "1");
  if (!body.empty()) request.headers.emplace_back("Content-Type", "application/json");
  request.body = std::move(body);
  const bool shows_token =
      !token_.empty() && (token_is_for_changes_ ? method != "GET" : !proxy_wants_login_);
  const bool as_cookie = shows_token && token_is_for_changes_ && service_.has_login();
  if (as_cookie) {
    request.headers.emplace_back("Cookie", std::string{api::kTokenCookie} + "=" +
                                               percent_encoded(token_.current().reveal()));
  }
  const bool as_bearer = shows_token && !as_cookie;
  auto first = request;
  if (as_bearer) {
    std::erase_if(first.headers, [](const auto& one) { return one.first == "Authorization"; });
    first.headers.emplace_back("Authorization", "Bearer " + token_.current().reveal());
  }
  std::optional<net::HttpClient> stoppable;
  net::HttpClient& client = stop < 0 ? client_ : stoppable.emplace(client_.book(), stop);
  auto response = client.call(first, deadline);
  if (as_bearer && service_.has_login() && response && asks_for_login(*response)) {
    proxy_wants_login_ = true;
    response = client.call(request, deadline);
  }
  if (!response) {
    last_failure_.no_answer = response.error();
    return no_answer(response.error());
  }
  if (response->status >= 200 && response->status <= 299) return std::move(response->body);
  last_failure_.status = response->status;
  return asks_for_login(*response) ? login_problem() : problem(*response);
}

Error Connection::no_answer(const Error& cause) const {
  const std::string where = " at " + service_.shown + " (" + cause.message + "); ";
  if (service_.is_https && cause.code == ErrorCode::upstream) {
    return {cause.code, "cannot connect to " + name_ + where + "check " + flag_ +
                            ", --ca-file, --cert-file and --key-file"};
  }
  // A connection that was not made is `unavailable`, and a slow lookup names the host.
  if (cause.code == ErrorCode::timeout && cause.message.starts_with("no response")) {
    return {cause.code, name_ + " does not respond" + where +
                            "it has accepted the connection, so it is busy or frozen; try again, "
                            "or set " +
                            flag_};
  }
  // Whoever has given an address of their own is not looking for the demo.
  const bool is_default = service_.endpoint == "localhost:8088";
  return {cause.code, name_ + " does not respond" + where +
                          (is_default ? "start it with `faultline demo` or `faultline up`, forward "
                                        "its port from Kubernetes, or set "
                                      : "check that it is running and can be reached, or set ") +
                          flag_};
}

Error Connection::login_problem() const {
  const std::string what = service_.has_login()
                               ? " rejects the login of " + service_.user + "; check "
                               : " asks for a login; give ";
  return {ErrorCode::unauthorized, name_ + " at " + service_.shown + what + flag_ + "-user and " +
                                       flag_ + "-password-file, or the login in the URL"};
}

Error Connection::problem(const net::HttpResponse& response) {
  if (auto read = received<api::Problem>(wire::parse_json(response.body))) {
    last_failure_.problem = std::move(*read);
  }
  const api::Problem& refusal = last_failure_.problem;
  std::string detail = refusal.detail;
  if (detail.empty()) {
    detail = "status " + std::to_string(response.status);
    if (response.status == 403) {
      return {ErrorCode::forbidden, "the request to " + name_ + " at " + service_.shown +
                                        " is refused (" + detail + "); check " + flag_ +
                                        ", and what a proxy in front of it allows"};
    }
    if (response.status != 401) return another_program(" (" + detail + ")");
  }
  Error error{code_of(response.status), name_ + ": " + detail};
  if (!refusal.errors.empty()) {
    error.message = detail;  // The input is wrong, so the daemon's name adds nothing.
    error.field = refusal.errors.front().pointer;
  }
  if (refusal.code == api::kPlanNotAccepted) {
    error.message = "the cluster has changed since the plan was shown; run the command again";
  }
  if (error.code == ErrorCode::unauthorized) {
    const auto token_flag = token_is_for_changes_ ? flag_ + "-token-file" : "--token-file";
    error.message += proxy_wants_login_
                         ? "; behind a login the proxy must add the token (FAULTLINE_CHAOS_TOKEN)"
                         : "; give the file of a valid token with " + token_flag;
  }
  error.message = token_.current().redact(error.message);
  return error;
}

}  // namespace faultline::client
