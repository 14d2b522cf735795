#include "exporter/http/http_session.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include <boost/asio/buffer.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/buffers_to_string.hpp>
#include <boost/beast/websocket/rfc6455.hpp>

#include "common/api/exporter.hpp"
#include "common/net/allowed_host.hpp"
#include "common/net/tcp_socket.hpp"
#include "exporter/http/http_connection.hpp"
#include "exporter/http/reservation_access.hpp"

namespace faultline::stream {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = boost::beast::http;
using beast::error_code;

namespace {

constexpr std::size_t kDrainMax = 64 * 1024;
constexpr std::chrono::seconds kWriteMax{30};
constexpr std::chrono::seconds kDrainTime{1};
// How long an answer waits for evidence. A liveness record is renewed every 3 to 4.5 s.
constexpr milliseconds kEvidenceMost{8000};
constexpr std::chrono::seconds kUploadTime{120};
constexpr long kUploadsMax = 2;
/// How long a request waits for its turn: as long as any waits for evidence.
constexpr std::chrono::seconds kTurnMost{30};

Reply foreign_origin() {
  return problem(403, "forbidden", "this Origin is not allowed; add it with --web.allow-origin");
}

Reply too_many_waiting() {
  return problem(503, "busy", "too many requests are waiting; try again later");
}

class HttpSession final : public HttpConnection {
 public:
  HttpSession(asio::ip::tcp::socket socket, Peer peer, ConnectionSlot slot, HttpContext& context)
      : HttpConnection(std::move(socket), std::move(slot),
                       {context.options.idle_max, kWriteMax, kDrainTime, kDrainMax, true}),
        peer_(std::move(peer)),
        context_(context) {}

 private:
  void on_request() override {
    const auto& request = parser_->get();
    resume_ = {};
    waiting_ = {std::chrono::steady_clock::now(), kEvidenceMost};
    const std::string_view authorization = request[http::field::authorization];
    const auto gate = context_.web.current()->gate;
    const std::string_view target = request.target();
    if (Routes::is_reservation(target.substr(0, target.find('?'))) && !only_reads()) {
      caller_ = identify(*gate, authorization);
    }
    if (const auto known = gate->knows(authorization)) return *known ? serve() : turn_away();
    const auto right = std::make_shared<bool>(false);
    const bool taken = context_.logins.run(
        [gate, right, text = std::string{authorization}] { *right = gate->check(text); },
        [this, self = shared_from_this(), right] { *right ? serve() : turn_away(); });
    if (!taken) refuse(problem(503, "too_many_logins", "too many logins are being checked"));
  }

  [[nodiscard]] Caller identify(const Gate& gate, std::string_view authorization) const {
    const auto& request = parser_->get();
    const auto& tokens = context_.options.tokens;
    const auto token = presented_token(authorization, request[http::field::cookie]);
    const bool is_forwarded = std::any_of(request.begin(), request.end(), [](const auto& field) {
      return net::is_header_of_proxy(field.name_string());
    });
    return {peer_.address.to_string(),
            std::string{request["X-Forwarded-For"]},
            gate.user_in(authorization),
            !token.empty(),
            tokens ? tokens->find(token) : std::nullopt,
            role_of_caller({token, peer_.is_owner && !is_forwarded}, tokens,
                           context_.options.allows_owner)};
  }

  void turn_away() {
    refuse(problem(401, "unauthorized", "basic authentication is required",
                   {{"WWW-Authenticate", "Basic realm=\"faultline-exporter\""}}));
  }

  void serve() {
    const auto& request = parser_->get();
    const std::string_view target = request.target();
    const std::string_view path = target.substr(0, target.find('?'));
    const Request page{.method = request.method_string(),
                       .path = path,
                       .accept_encoding = request[http::field::accept_encoding],
                       .if_none_match = request[http::field::if_none_match],
                       .query = target.substr(std::min(target.size(), path.size() + 1)),
                       .host = request[http::field::host],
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
    if (!only_reads() && !resume_ && Routes::can_change(path)) {
      if (const auto refusal = refusal_of_change(page)) return refuse(*refusal);
    }
    if (Routes::is_history(path)) return serve_aside(page);
    if (path == api::kOverviewPath) return serve_in_turn(context_.overviews, page);
    if (caller_) return change_reservations(page);
    Reply reply = resume_ ? resume_() : context_.routes.answer(page);
    if (reply.resume) resume_ = reply.resume;
    reply.is_pending ? serve_soon() : answer(std::move(reply));
  }

  [[nodiscard]] std::optional<Reply> refusal_of_change(const Request& page) const {
    if (!is_origin_allowed(page)) return foreign_origin();
    const auto gate = context_.web.current()->gate;
    return refusal_of(identify(*gate, parser_->get()[http::field::authorization]));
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

  void change_reservations(Request page) {
    page.accept_encoding = {};  // The log's line is made from the reply.
    if (has_body() && page.query.empty() && page.method == "POST") {
      return refuse(problem(
          400, "body", "the body is not read; use parameters, as ?nodes=3&duration_ms=600000"));
    }
    serve_in_turn(context_.reservations, page);
  }

  /// Answers on `aside`. While too much is waiting there, the request waits here.
  void serve_in_turn(Aside& aside, const Request& page) {
    if (answer_on(aside, page)) return;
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
    timer_.async_wait([this, self = shared_from_this()](error_code) { serve(); });
  }

  /// Reads the body, which is a recording, and has it judged.
  void receive(Request page) {
    limits_.drain_bytes = SIZE_MAX;  // A browser reads no refusal before it has sent everything.
    if (!is_origin_allowed(page)) return refuse(foreign_origin());
    if (parser_->content_length().value_or(0) > kUploadMax) return refuse(upload_too_large());
    if (context_.uploads.use_count() > kUploadsMax) {
      return refuse(problem(503, "busy", "other recordings are being evaluated; try again later"));
    }
    upload_ = context_.uploads;
    read_body(kUploadMax, kUploadTime, upload_too_large(), [this, page]() mutable {
      page.body = parser_->get().body();
      serve_aside(page);
    });
  }

  [[nodiscard]] std::optional<std::string_view> origin() const {
    const auto found = parser_->get().find(http::field::origin);
    if (found == parser_->get().end()) return std::nullopt;
    return found->value();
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
                     [this, self = shared_from_this(), reply] {
                       reply->is_pending ? serve_soon() : answer(std::move(*reply));
                     });
  }

  void upgrade() {
    const auto& request = parser_->get();
    std::string subprotocols;
    const auto range = request.equal_range(http::field::sec_websocket_protocol);
    for (auto field = range.first; field != range.second; ++field) {
      if (!subprotocols.empty()) subprotocols += ',';
      subprotocols += field->value();
    }
    const auto protocol = judge_upgrade({.host = request[http::field::host],
                                         .origin = origin(),
                                         .key = request[http::field::sec_websocket_key],
                                         .version = request[http::field::sec_websocket_version],
                                         .subprotocols = subprotocols},
                                        context_.options.allowed_origins);
    if (!protocol) {
      const auto& error = protocol.error();
      Reply reply = problem({error.code, error.field + ": " + error.message});
      reply.headers.emplace_back("Sec-WebSocket-Version", "13");
      return refuse(reply);
    }
    if (context_.hub.stats().clients >= context_.options.clients_max) {
      return refuse(problem(503, "too_many_clients", "too many clients are connected",
                            {{"Retry-After", "10"}}));
    }
    head_ = switching_protocols(request[http::field::sec_websocket_key], *protocol);
    stream_.expires_after(kWriteMax);
    asio::async_write(
        stream_, asio::buffer(head_),
        [this, self = shared_from_this(), protocol = *protocol](error_code error, std::size_t) {
          if (!error) hand_over(protocol);
        });
  }

  void hand_over(Protocol protocol) {
    const auto unread = beast::buffers_to_string(buffer_.data());
    context_.hub.join(stream_.release_socket(), std::move(slot_), protocol, unread);
  }

  void send(Reply reply, bool keep_alive) override {
    if (const auto caller = std::exchange(caller_, std::nullopt)) {
      const auto& request = parser_->get();
      const auto line =
          reservation_log_line(*caller, request.method_string(), request.target(), reply);
      if (!line.empty()) context_.log->info("{}", line);
    }
    const auto web = context_.web.current();
    reply.headers.insert(reply.headers.end(), web->headers.begin(), web->headers.end());
    HttpConnection::send(std::move(reply), keep_alive);
  }

  Waiting waiting_;                ///< Of this request.
  std::optional<Caller> caller_;   ///< Only while a request would change the reservations.
  std::function<Reply()> resume_;  ///< As in Reply, for this request.
  Peer peer_;
  HttpContext& context_;
  std::shared_ptr<const int> upload_;  ///< Until the connection ends, which it does after a POST.
};

}  // namespace

void serve_http(asio::ip::tcp::socket socket, const Peer& peer, ConnectionSlot slot,
                HttpContext& context) {
  std::make_shared<HttpSession>(std::move(socket), peer, std::move(slot), context)
      ->read(context.options.header_max);
}

}  // namespace faultline::stream
