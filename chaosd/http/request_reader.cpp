#include "chaosd/http/request_reader.hpp"

#include <algorithm>
#include <cctype>
#include <utility>

#include <boost/asio/buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include "chaosd/http/reply.hpp"
#include "common/base/text.hpp"
#include "common/base/url.hpp"
#include "common/net/tcp_socket.hpp"

namespace faultline::chaos {

namespace {

namespace http = boost::beast::http;

constexpr std::string_view kHeadEnd = "\r\n\r\n";

Reply malformed(const std::string& why) { return error_reply({ErrorCode::malformed, why}); }

Reply refusal_for(const boost::beast::error_code& bad) {
  if (bad != http::error::body_limit)
    return malformed("the request is not valid HTTP: " + bad.message());
  return error_reply({ErrorCode::too_large,
                      "the body is over " + std::to_string(RequestReader::kBodyMax) + " bytes"});
}

/// Beast joins folded lines, and waits for the end of a head whose lines end in a bare LF.
bool has_bad_line(std::string_view head) {
  for (auto at = head.find('\n'); at != head.npos; at = head.find('\n', at + 1)) {
    if (at == 0 || head[at - 1] != '\r') return true;
    if (at + 1 < head.size() && (head[at + 1] == ' ' || head[at + 1] == '\t')) return true;
  }
  return false;
}

std::optional<Reply> read_target(std::string_view target, HttpRequestIn& request) {
  request.path = target.substr(0, target.find('?'));
  const auto query = parse_query(target.substr(std::min(request.path.size() + 1, target.size())));
  const auto decoded = percent_decoded(target);
  if (!query || !decoded) return malformed("the address has an invalid escape; write % as %25");
  // No name of ours has one, and it would reach the log and the audit.
  if (std::ranges::any_of(*decoded, [](unsigned char c) { return c < 0x20 || c == 0x7F; }))
    return malformed("the address has a control character");
  for (const auto& item : *query) {
    if (!request.query.emplace(item.name, item.value).second)
      return malformed("the parameter " + item.name + " is given twice");
  }
  return std::nullopt;
}

}  // namespace

class RequestReader::Parser : public http::request_parser<http::string_body> {};

RequestReader::RequestReader() : parser_(std::make_shared<Parser>()) {
  parser_->header_limit(2 * kHeadMax);
  parser_->body_limit(kBodyMax);
}

std::optional<Reply> RequestReader::read_head(const std::string& head) {
  boost::beast::error_code bad;
  parser_->put(boost::asio::buffer(head), bad);
  if (bad) return refusal_for(bad);

  HttpRequestIn request;
  std::optional<std::string> length;
  std::optional<std::string> encoding;
  const std::pair<const char*, std::optional<std::string>*> wanted[]{
      {"Host", &request.host},
      {"Origin", &request.origin},
      {"Content-Type", &request.content_type},
      {"Content-Length", &length},
      {"Transfer-Encoding", &encoding},
      {"Authorization", &request.authorization},
      {"Idempotency-Key", &request.idempotency_key},
      {"X-Request-Id", &request.request_id}};
  const auto& fields = parser_->get();
  for (const auto& [name, value] : wanted) {
    const auto [first, last] = fields.equal_range(name);
    if (first == last) continue;
    if (std::next(first) != last) return malformed(std::string{name} + " is given twice");
    value->emplace(first->value());
  }
  for (const auto& field : fields) {
    if (net::is_header_of_proxy(field.name_string())) request.is_forwarded = true;
  }
  if (encoding && lower(*encoding) != "chunked") {
    return problem_reply(411, "malformed",
                         "this Transfer-Encoding is not supported; send Content-Length");
  }
  if (encoding && (length || fields.version() < 11)) {
    return malformed("a chunked body needs HTTP/1.1 and no Content-Length");
  }
  // Beast also takes a list of equal numbers.
  if (length && !parse_integer(*length)) return malformed("Content-Length is not a number");
  request.method = fields.method_string();
  if (!fields.target().starts_with('/')) return malformed("the request target is not a path");
  if (auto refusal = read_target(fields.target(), request)) return refusal;
  request_ = std::move(request);
  fields_count_ = std::distance(fields.begin(), fields.end());
  return std::nullopt;
}

ReadResult RequestReader::read(std::string_view bytes) {
  received_ += bytes;
  if (!request_) {
    const auto end = received_.find(kHeadEnd);
    const auto head = std::string_view{received_}.substr(0, end);
    // At once, as a client that speaks TLS, or ends its lines in another way, sends no more.
    if (std::isalpha(static_cast<unsigned char>(received_.front())) == 0 || has_bad_line(head)) {
      return malformed("the request is not valid HTTP");
    }
    if (head.size() > kHeadMax) {
      return problem_reply(431, "too_large",
                           "the headers are over " + std::to_string(kHeadMax) + " bytes");
    }
    if (end == received_.npos) return {};
    if (auto refusal = read_head(received_.substr(0, end + kHeadEnd.size()))) return *refusal;
    received_.erase(0, end + kHeadEnd.size());
  }
  return read_body();
}

ReadResult RequestReader::read_body() {
  while (!parser_->is_done()) {
    if (received_.empty()) return {};
    boost::beast::error_code bad;
    received_.erase(0, parser_->put(boost::asio::buffer(received_), bad));
    if (bad == http::error::need_more && received_.size() <= kHeadMax) return {};
    if (bad) return refusal_for(bad);
  }
  if (!received_.empty())
    return malformed("the body is longer than Content-Length, or another request follows");
  auto& message = parser_->get();
  if (std::distance(message.begin(), message.end()) != fields_count_)
    return malformed("trailers are not supported");
  request_->body = std::move(message.body());
  return std::move(*request_);
}

}  // namespace faultline::chaos
