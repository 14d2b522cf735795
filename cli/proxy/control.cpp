#include "cli/proxy/control.hpp"

#include <utility>

#include <boost/asio/executor_work_guard.hpp>
#include <nlohmann/json.hpp>

#include "cli/proxy/proxy.hpp"
#include "common/net/allowed_host.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::cli::proxy {

namespace {

net::ServerReply json_reply(int status, const nlohmann::json& document) {
  return {status, {{"Content-Type", "application/json"}}, wire::dump(document) + "\n"};
}

net::ServerReply refused_with(int status, const std::string& why) {
  return json_reply(status, {{"error", why}});
}

net::ServerReply unreadable_request() {
  return refused_with(400, "this is not an HTTP request of up to 64 KiB");
}

Result<ProxyFault> fault_in(const std::string& body) {
  const auto document = wire::parse_json(body);
  if (!document || !document->is_object())
    return Error{ErrorCode::malformed,
                 R"(send JSON such as {"kind": "client.ambiguous", "count": 1})"};
  FaultWords words;
  for (const auto& [name, value] : document->items()) {
    if (value.is_structured()) return Error{ErrorCode::invalid, name + " must be a single value"};
    if (name != "kind" && !value.is_null())
      words[name] = value.is_string() ? value.get<std::string>() : value.dump();
  }
  return read_proxy_fault(wire::text_at(*document, "kind"), words);
}

net::ServerReply answer_to(const net::ServerRequest& request, Proxy& proxy) {
  if (proxy.knows_users() && !request.peer().is_owner)
    return refused_with(403, "the proxy serves only the user who started it");
  if (!request.headers("Origin").empty() || !net::host_is_allowed(request.header("Host"), {}))
    return refused_with(403, "a web page may not use the proxy");
  if (!is_secret(request.target(), proxy.control_path()))
    return refused_with(403, "use the URL in FAULTLINE_FAULT_URL");
  if (request.method() == "PUT" || request.method() == "POST") {
    const auto wanted = fault_in(request.body());
    if (!wanted) return refused_with(400, wanted.error().message);
    proxy.arm(*wanted);
  } else if (request.method() == "DELETE") {
    proxy.disarm();
  } else if (request.method() != "GET") {
    return refused_with(405, "use PUT, GET or DELETE");
  }
  const auto fault = proxy.fault();
  return json_reply(200, {{"armed", fault && fault->is_armed()},
                          {"hits", wire::to_json(fault ? fault->hits() : ClientHits{})}});
}

net::HttpServer::Options control_options(Proxy& proxy) {
  constexpr std::size_t kBodyMax = 64U << 10U;
  const auto handle = [&proxy](const std::shared_ptr<net::ServerRequest>& request) {
    request->read_body({kBodyMax, kLoginLimit, unreadable_request()},
                       [request, &proxy] { request->respond(answer_to(*request, proxy)); });
  };
  return {.handle = handle,
          .refusal = [](int, std::string_view, std::string_view) { return unreadable_request(); },
          .connections_max = 256,
          .header_max = kLoginLimit,
          .write_max = kLoginLimit};
}

}  // namespace

Control::Control(Proxy& proxy)
    : server_(io_, control_options(proxy), make_logger("proxy.control")),
      thread_([this, waits = boost::asio::make_work_guard(io_)] { server_.run(); }) {}

}  // namespace faultline::cli::proxy
