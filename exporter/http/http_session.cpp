#include "exporter/http/http_session.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include <boost/asio/buffer.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/buffers_to_string.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http.hpp>
#include <boost/beast/websocket/rfc6455.hpp>

#include "common/net/allowed_host.hpp"
#include "exporter/http/reservation_access.hpp"

namespace faultline::stream {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = boost::beast::http;
using beast::error_code;

namespace {

constexpr std::uint32_t kHeaderMax = 8192;
constexpr std::size_t kDrainMax = 64 * 1024;
constexpr std::chrono::seconds kWriteMax{30};
constexpr std::chrono::seconds kDrainTime{1};
// How long an answer waits for evidence. A liveness record is renewed every 3 to 4.5 s. Our own
// programs say how long they wait; those of earlier releases do not, and give up after 500 ms.
constexpr milliseconds kEvidenceMost{8000};
constexpr milliseconds kEvidenceMostOfOurs{300};
constexpr std::chrono::seconds kUploadTime{120};
constexpr long kUploadsMax = 2;
/// How long a change of the reservations waits for its turn: as long as any waits for evidence.
constexpr std::chrono::seconds kTurnMost{30};

Reply foreign_origin() {
  return problem(403, "forbidden", "this Origin is not allowed; add it with --web.allow-origin");
}

Reply too_many_waiting() {
  return problem(503, "busy", "too many requests are waiting; try again later");
}

std::string_view to_view(beast::string_view text) { return {text.data(), text.size()}; }

class HttpSession : public std::enable_shared_from_this<HttpSession> {
 public:
  HttpSession(asio::ip::tcp::socket socket, asio::ip::address peer, ConnectionSlot slot,
              HttpContext& context)
      : stream_(std::move(socket)),
        peer_(std::move(peer)),
        slot_(std::move(slot)),
        context_(context) {}

  void read(milliseconds patience) {
    parser_.emplace();
    parser_->header_limit(kHeaderMax);
    parser_->body_limit(UINT64_MAX);  // Only `receive` reads a body, and it has a limit.
    stream_.expires_after(patience);
    http::async_read_header(
        stream_, buffer_, *parser_,
        [self = shared_from_this()](error_code error, std::size_t) { self->on_read(error); });
  }

 private:
  void on_read(error_code error) {
    if (error == http::error::end_of_stream) return drain();
    if (error == http::error::header_limit) {
      return refuse(
          problem(431, "header_too_large", "the request headers are over the limit of 8192 bytes"));
    }
    // Other errors of the parser mean that it is not HTTP; of the socket, that the client has gone.
    const bool no_http = error.category() == http::make_error_code({}).category();
    if (error && !no_http) return;
    if (error) return refuse(problem(400, "malformed", "not HTTP: " + error.message()));
    const auto& request = parser_->get();
    if (request.version() == 11 && request.count(http::field::host) != 1) {
      return refuse(problem(400, "malformed", "there must be one Host header"));
    }
    const bool is_ours = request[http::field::user_agent] == "faultline";
    waiting_ = {std::chrono::steady_clock::now(), is_ours ? kEvidenceMostOfOurs : kEvidenceMost};
    const auto authorization = to_view(request[http::field::authorization]);
    const auto gate = context_.web.current()->gate;
    const auto target = to_view(request.target());
    if (Routes::is_reservation(target.substr(0, target.find('?'))) && !only_reads()) {
      caller_ = identify(*gate, authorization);
    }
    if (const auto known = gate->knows(authorization)) return *known ? serve() : turn_away();
    const auto right = std::make_shared<bool>(false);
    const bool taken = context_.logins.run(
        [gate, right, text = std::string{authorization}] { *right = gate->check(text); },
        [self = shared_from_this(), right] { *right ? self->serve() : self->turn_away(); });
    if (!taken) refuse(problem(503, "too_many_logins", "too many logins are being checked"));
  }

  [[nodiscard]] Caller identify(const Gate& gate, std::string_view authorization) const {
    const auto& request = parser_->get();
    const auto& tokens = context_.options.tokens;
    const auto token = presented_token(authorization, to_view(request[http::field::cookie]));
    return {peer_.to_string(), std::string{to_view(request["X-Forwarded-For"])},
            gate.user_in(authorization), !token.empty(),
            tokens ? tokens->find(token) : std::nullopt};
  }

  void turn_away() {
    Reply reply = problem(401, "unauthorized", "basic authentication is required");
    reply.headers.emplace_back("WWW-Authenticate", "Basic realm=\"faultline-exporter\"");
    refuse(reply);
  }

  void serve() {
    const auto& request = parser_->get();
    const std::string_view target = to_view(request.target());
    const std::string_view path = target.substr(0, target.find('?'));
    const Request page{.method = to_view(request.method_string()),
                       .path = path,
                       .accept_encoding = to_view(request[http::field::accept_encoding]),
                       .if_none_match = to_view(request[http::field::if_none_match]),
                       .query = target.substr(std::min(target.size(), path.size() + 1)),
                       .host = to_view(request[http::field::host]),
                       .waiting = waiting_};
    if (!context_.routes.is_host_allowed(path, page.host)) {
      return refuse(problem(403, "forbidden",
                            "this Host is not allowed here; add it with "
                            "--web.allow-host of faultline-exporter"));
    }
    if (path == kStreamPath && beast::websocket::is_upgrade(request) &&
        context_.routes.has_main()) {
      return upgrade();
    }
    if (path == kJudgementPath && request.method() == http::verb::post) return receive(page);
    if (Routes::is_history(path)) return serve_aside(page);
    if (caller_) return change_reservations(page, *caller_);
    Reply reply = context_.routes.answer(page);
    reply.is_pending ? serve_soon() : answer(std::move(reply));
  }

  [[nodiscard]] bool has_body() const {
    return parser_->chunked() || parser_->content_length().value_or(0) > 0;
  }

  [[nodiscard]] bool only_reads() const {
    const auto method = parser_->get().method();
    return method == http::verb::get || method == http::verb::head;
  }

  void answer(Reply reply) {
    if (has_body() && only_reads())
      reply = problem(400, "body", "this route does not accept a request body");
    // Such a body was not read, so what follows it cannot be found.
    send(std::move(reply), parser_->get().keep_alive() && !has_body() && only_reads());
  }

  void change_reservations(Request page, const Caller& caller) {
    if (!is_origin_allowed(page)) return refuse(foreign_origin());
    if (context_.options.tokens) {
      if (const auto refusal = refusal_of(caller)) return refuse(*refusal);
    }
    page.accept_encoding = {};  // The log's line is made from the reply.
    if (has_body() && page.query.empty() && page.method == "POST") {
      return refuse(problem(
          400, "body", "the body is not read; use parameters, as ?nodes=3&duration_ms=600000"));
    }
    if (answer_on(context_.reservations, page)) return;
    const bool may_wait = std::chrono::steady_clock::now() - waiting_.since < kTurnMost;
    may_wait ? serve_soon() : refuse(too_many_waiting());
  }

  [[nodiscard]] bool is_origin_allowed(const Request& page) const {
    return net::origin_allowed(origin(), page.host, context_.options.allowed_origins);
  }

  void serve_soon() {
    const SteadyTime::duration pause = (std::chrono::steady_clock::now() - waiting_.since) / 8;
    timer_.expires_after(
        std::clamp<SteadyTime::duration>(pause, milliseconds{5}, milliseconds{150}));
    timer_.async_wait([self = shared_from_this()](error_code) { self->serve(); });
  }

  /// Reads the body, which is a recording, and has it judged.
  void receive(Request page) {
    drain_most_ = SIZE_MAX;  // A browser reads no refusal before it has sent everything.
    if (!is_origin_allowed(page)) return refuse(foreign_origin());
    if (parser_->content_length().value_or(0) > kUploadMax) return refuse(upload_too_large());
    if (context_.uploads.use_count() > kUploadsMax) {
      return refuse(problem(503, "busy", "other recordings are being judged; try again later"));
    }
    upload_ = context_.uploads;
    parser_->body_limit(kUploadMax);
    buffer_.reserve(buffer_.max_size());
    stream_.expires_after(kUploadTime);
    http::async_read(stream_, buffer_, *parser_,
                     [self = shared_from_this(), page](error_code error, std::size_t) mutable {
                       if (error == http::error::body_limit)
                         return self->refuse(upload_too_large());
                       if (error)
                         return self->refuse(problem(400, "malformed", "the body is cut off"));
                       page.body = self->parser_->get().body();
                       self->serve_aside(page);
                     });
  }

  [[nodiscard]] std::optional<std::string_view> origin() const {
    const auto found = parser_->get().find(http::field::origin);
    return found == parser_->get().end() ? std::nullopt : std::optional{to_view(found->value())};
  }

  /// Minutes of frames take longer to put together than a new frame may wait.
  void serve_aside(const Request& page) {
    if (!answer_on(context_.history, page)) refuse(too_many_waiting());
  }

  /// False: too much is waiting there.
  [[nodiscard]] bool answer_on(Aside& aside, const Request& page) {
    const auto reply = std::make_shared<Reply>();
    // What `page` looks at stays until this session has answered.
    return aside.run([&routes = context_.routes, reply, page] { *reply = routes.answer(page); },
                     [self = shared_from_this(), reply] {
                       reply->is_pending ? self->serve_soon() : self->answer(std::move(*reply));
                     });
  }

  void upgrade() {
    const auto& request = parser_->get();
    std::string subprotocols;
    const auto range = request.equal_range(http::field::sec_websocket_protocol);
    for (auto field = range.first; field != range.second; ++field) {
      if (!subprotocols.empty()) subprotocols += ',';
      subprotocols += to_view(field->value());
    }
    const auto protocol =
        judge_upgrade({.host = to_view(request[http::field::host]),
                       .origin = origin(),
                       .key = to_view(request[http::field::sec_websocket_key]),
                       .version = to_view(request[http::field::sec_websocket_version]),
                       .subprotocols = subprotocols},
                      context_.options.allowed_origins);
    if (!protocol) {
      const auto& error = protocol.error();
      Reply reply = problem({error.code, error.field + ": " + error.message});
      reply.headers.emplace_back("Sec-WebSocket-Version", "13");
      return refuse(reply);
    }
    if (context_.hub.stats().clients >= context_.options.clients_max) {
      Reply reply = problem(503, "too_many_clients", "too many clients are connected");
      reply.headers.emplace_back("Retry-After", "10");
      return refuse(reply);
    }
    head_ = switching_protocols(to_view(request[http::field::sec_websocket_key]), *protocol);
    stream_.expires_after(kWriteMax);
    asio::async_write(
        stream_, asio::buffer(head_),
        [self = shared_from_this(), protocol = *protocol](error_code error, std::size_t) {
          if (!error) self->hand_over(protocol);
        });
  }

  void hand_over(Protocol protocol) {
    const auto unread = beast::buffers_to_string(buffer_.data());
    context_.hub.join(stream_.release_socket(), std::move(slot_), protocol, unread);
  }

  void refuse(Reply reply) { send(std::move(reply), false); }

  void send(Reply reply, bool keep_alive) {
    if (const auto caller = std::exchange(caller_, std::nullopt)) {
      const auto& request = parser_->get();
      const auto line = reservation_log_line(*caller, to_view(request.method_string()),
                                             to_view(request.target()), reply);
      if (!line.empty()) context_.log->info("{}", line);
    }
    http::fields headers;  // So that those of the web config replace ours.
    headers.set(http::field::server, "faultline-exporter");
    headers.set("X-Content-Type-Options", "nosniff");
    headers.set(http::field::cache_control, "no-store");
    if (!reply.content_type.empty()) headers.set(http::field::content_type, reply.content_type);
    for (const auto& [name, value] : reply.headers) headers.set(name, value);
    const auto web = context_.web.current();
    for (const auto& [name, value] : web->headers) headers.set(name, value);
    if (!keep_alive) headers.set(http::field::connection, "close");
    if (reply.status != 304) {
      headers.set(http::field::content_length, std::to_string(reply.body.size()));
    }
    const auto status = http::int_to_status(static_cast<unsigned>(reply.status));
    head_ = "HTTP/1.1 " + std::to_string(reply.status) + ' ' +
            std::string{to_view(http::obsolete_reason(status))} + "\r\n";
    for (const auto& field : headers) {
      head_.append(to_view(field.name_string())).append(": ");
      head_.append(to_view(field.value())).append("\r\n");
    }
    head_ += "\r\n";
    body_ = parser_->get().method() == http::verb::head ? std::string{} : std::move(reply.body);
    stream_.expires_after(kWriteMax);
    asio::async_write(stream_, std::array{asio::buffer(head_), asio::buffer(body_)},
                      [self = shared_from_this(), keep_alive](error_code error, std::size_t) {
                        if (error) return;
                        if (keep_alive) return self->read(self->context_.options.idle_max);
                        self->drain();
                      });
  }

  /// Hangs up once the other side has: closing on unread bytes would reset the
  /// connection, and the answer with it.
  void drain() {
    error_code ignored;
    stream_.socket().shutdown(asio::ip::tcp::socket::shutdown_send, ignored);
    stream_.expires_after(kDrainTime);
    drain_some();
  }

  void drain_some() {
    buffer_.clear();
    stream_.async_read_some(buffer_.prepare(4096),
                            [self = shared_from_this()](error_code error, std::size_t count) {
                              self->drained_ += count;
                              if (!error && self->drained_ < self->drain_most_) self->drain_some();
                            });
  }

  beast::tcp_stream stream_;
  asio::steady_timer timer_{stream_.get_executor()};
  Waiting waiting_;               ///< Of this request.
  std::optional<Caller> caller_;  ///< Only while a request would change the reservations.
  asio::ip::address peer_;
  ConnectionSlot slot_;
  HttpContext& context_;
  beast::flat_buffer buffer_{kHeaderMax + 8192};
  std::optional<http::request_parser<http::string_body>> parser_;
  std::string head_;  // Of the answer.
  std::string body_;
  std::size_t drained_ = 0;
  std::size_t drain_most_ = kDrainMax;
  std::shared_ptr<const int> upload_;  ///< Until the connection ends, which it does after a POST.
};

}  // namespace

void serve_http(asio::ip::tcp::socket socket, const asio::ip::address& peer, ConnectionSlot slot,
                HttpContext& context) {
  std::make_shared<HttpSession>(std::move(socket), peer, std::move(slot), context)
      ->read(context.options.header_max);
}

}  // namespace faultline::stream
