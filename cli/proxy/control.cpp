#include "cli/proxy/control.hpp"

#include <sstream>
#include <utility>

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <nlohmann/json.hpp>

#include "common/net/allowed_host.hpp"
#include "common/wire/json_read.hpp"
#include "common/wire/json_write.hpp"

namespace faultline::cli::proxy {

namespace {

namespace http = boost::beast::http;
using Asked = http::request<http::string_body>;
using Answer = std::pair<http::status, nlohmann::json>;

Answer refused_with(http::status status, const std::string& why) {
  return {status, {{"error", why}}};
}

Result<Asked> read_http(const Caller& caller, std::string received) {
  constexpr std::size_t kBodyMax = 64U << 10U;
  http::request_parser<http::string_body> parser;
  parser.body_limit(kBodyMax);
  parser.eager(true);
  while (!parser.is_done()) {
    const auto more = caller.read_some(kBodyMax);
    received += more;
    boost::beast::error_code error;
    received.erase(0, parser.put(boost::asio::buffer(received), error));
    if (more.empty() || received.size() > kBodyMax || (error && error != http::error::need_more))
      return Error{ErrorCode::malformed, "this is not an HTTP request of up to 64 KiB"};
  }
  return parser.release();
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

Answer answer_to(const Asked& request, Proxy& proxy) {
  using enum http::verb;
  const std::string target{request.target()};
  if (request.count(http::field::origin) > 0 ||
      !net::host_is_allowed(std::string{request[http::field::host]}, {}))
    return refused_with(http::status::forbidden, "a web page may not use the proxy");
  if (!is_secret(target, proxy.control_path()))
    return refused_with(http::status::forbidden, "use the URL in FAULTLINE_FAULT_URL");
  if (request.method() == put || request.method() == post) {
    const auto wanted = fault_in(request.body());
    if (!wanted) return refused_with(http::status::bad_request, wanted.error().message);
    proxy.arm(*wanted);
  } else if (request.method() == delete_) {
    proxy.disarm();
  } else if (request.method() != get) {
    return refused_with(http::status::method_not_allowed, "use PUT, GET or DELETE");
  }
  const auto fault = proxy.fault();
  return {http::status::ok,
          {{"armed", fault && fault->is_armed()},
           {"hits", wire::to_json(fault ? fault->hits() : ClientHits{})}}};
}

}  // namespace

void answer_control(Proxy& proxy, const Caller& caller, std::string received, bool is_stranger) {
  const auto request = read_http(caller, std::move(received));
  const auto [status, document] =
      is_stranger
          ? refused_with(http::status::forbidden, "the proxy serves only the user who started it")
      : request ? answer_to(*request, proxy)
                : refused_with(http::status::bad_request, request.error().message);
  const auto body = wire::dump(document) + "\n";
  std::ostringstream answer;
  answer << "HTTP/1.1 " << static_cast<unsigned>(status) << " " << status
         << "\r\nContent-Type: application/json\r\nConnection: close\r\nContent-Length: "
         << body.size() << "\r\n\r\n"
         << body;
  caller.write(answer.str());
}

}  // namespace faultline::cli::proxy
