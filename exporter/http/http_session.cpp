#include "exporter/http/http_session.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include <boost/asio/steady_timer.hpp>

#include "common/api/exporter.hpp"
#include "common/base/text.hpp"
#include "common/net/allowed_host.hpp"
#include "common/net/tcp_socket.hpp"
#include "exporter/http/pages.hpp"
#include "exporter/http/question_pages.hpp"
#include "exporter/http/reservation_access.hpp"

namespace faultline::stream {

namespace {

constexpr std::chrono::seconds kWriteMax{30};
// How long an answer waits for evidence. A liveness record is renewed every 3 to 4.5 s.
constexpr milliseconds kEvidenceMost{8000};
constexpr std::chrono::seconds kUploadTime{120};
constexpr long kUploadsMax = 2;
/// How long a request waits for its turn: as long as any waits for evidence.
constexpr std::chrono::seconds kTurnMost{30};
/// Some clients close their direction right after the request, and still read a prompt answer.
constexpr std::chrono::seconds kAbandonedAfter{1};
constexpr std::string_view kProgram = "faultline-exporter";
/// A browser does not tell a page why its WebSocket failed, and sends no Origin with a plain GET.
/// With its origin in this header, a page asks whether it would get the stream.
constexpr std::string_view kAskingOrigin = "X-Faultline-Origin";

Reply too_many_waiting() {
  return problem(503, "busy", "too many requests are waiting; try again later");
}

net::ServerReply with_web_headers(Reply reply, const HttpContext& context) {
  const auto web = context.web.current();
  reply.headers.insert(reply.headers.end(), web->headers.begin(), web->headers.end());
  return to_server_reply(std::move(reply));
}

/// Answers one request. It lives while it waits for something.
class HttpSession final : public std::enable_shared_from_this<HttpSession> {
 public:
  HttpSession(std::shared_ptr<net::ServerRequest> request, HttpContext& context)
      : request_(std::move(request)), context_(context) {}

  void start() {
    const auto authorization = request_->header("Authorization");
    const auto gate = context_.web.current()->gate;
    const auto target = request_->target();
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

 private:
  [[nodiscard]] Caller identify(const Gate& gate, std::string_view authorization) const {
    const auto& tokens = context_.options.tokens;
    const auto token = presented_token(authorization, request_->header("Cookie"));
    const bool is_forwarded =
        std::ranges::any_of(request_->header_names(), net::is_header_of_proxy);
    return {request_->peer().address,
            std::string{request_->header("X-Forwarded-For")},
            gate.user_in(authorization),
            !token.empty(),
            tokens ? tokens->find(token) : std::nullopt,
            role_of_caller({token, request_->peer().is_owner && !is_forwarded}, tokens,
                           context_.options.allows_owner)};
  }

  void turn_away() {
    refuse(problem(401, "unauthorized", "basic authentication is required",
                   {{"WWW-Authenticate", "Basic realm=\"faultline-exporter\""}}));
  }

  void serve() {
    const std::string_view target = request_->target();
    const std::string_view path = target.substr(0, target.find('?'));
    const Request page{.method = request_->method(),
                       .path = path,
                       .accept_encoding = request_->header("Accept-Encoding"),
                       .if_none_match = request_->header("If-None-Match"),
                       .query = target.substr(std::min(target.size(), path.size() + 1)),
                       .host = request_->header("Host"),
                       .is_https = is_https(),
                       .waiting = waiting_,
                       .is_abandoned = [this, path] { return is_abandoned(path); }};
    if (page.is_abandoned()) return refuse(abandoned());
    if (!context_.routes.is_host_allowed(path, page.host)) {
      return refuse(foreign(net::host_refusal(kProgram, page.host, origin())));
    }
    const bool wants_stream =
        request_->wants_websocket() || !request_->header(kAskingOrigin).empty();
    if (path == kStreamPath && wants_stream && context_.routes.has_main()) return open_stream(page);
    if (path == kJudgementPath && page.method == "POST") return receive(page);
    if (!only_reads() && !resume_ && Routes::can_change(path)) {
      if (const auto refusal = refusal_of_change(page)) return refuse(*refusal);
    }
    if (Routes::is_report(path) && page.method == "POST") return receive(page);
    if (Routes::is_history(path)) return serve_aside(page);
    if (path == api::kOverviewPath) return serve_in_turn(context_.overviews, page);
    if (question_page(path) != nullptr) return ask(page);
    if (caller_) return change_reservations(page);
    Reply reply = resume_ ? resume_() : context_.routes.answer(page);
    if (reply.resume) resume_ = reply.resume;
    reply.is_pending ? serve_soon() : answer(std::move(reply));
  }

  /// Returns the refusal of a Host or an Origin, and logs it.
  [[nodiscard]] Reply foreign(const std::string& why) const {
    if (context_.refusals.is_due(why, std::chrono::steady_clock::now()))
      context_.log.warn("request refused", {{"reason", why}});
    return problem(403, "forbidden", why);
  }

  [[nodiscard]] Reply foreign_origin() const {
    return foreign(net::origin_refusal(kProgram, origin().value_or("")));
  }

  [[nodiscard]] std::optional<Reply> refusal_of_change(const Request& page) const {
    if (!is_origin_allowed(page)) return foreign_origin();
    const auto gate = context_.web.current()->gate;
    return refusal_of(identify(*gate, request_->header("Authorization")));
  }

  /// A proxy's header names the scheme that the client used first, if there are several proxies.
  [[nodiscard]] bool is_https() const {
    const auto forwarded = request_->header("X-Forwarded-Proto");
    if (!forwarded.empty()) return forwarded.starts_with("https");
    return context_.web.current()->tls != nullptr;
  }

  [[nodiscard]] bool has_body() const { return request_->body_size() != 0U; }

  [[nodiscard]] bool only_reads() const {
    return request_->method() == "GET" || request_->method() == "HEAD";
  }

  /// Returns whether nobody waits for the answer any more. What was asked to change is changed all
  /// the same. Any thread.
  [[nodiscard]] bool is_abandoned(std::string_view path) const {
    return (only_reads() || !Routes::can_change(path)) &&
           std::chrono::steady_clock::now() - waiting_.since > kAbandonedAfter &&
           request_->has_left();
  }

  void answer(Reply reply) {
    if (has_body() && only_reads())
      reply = problem(400, "body", "this route does not accept a request body");
    send(std::move(reply), only_reads());
  }

  void ask(const Request& page) {
    const auto then = [this, self = shared_from_this()](Reply reply) { answer(std::move(reply)); };
    if (!context_.questions.add(page, then)) refuse(too_many_waiting());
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
    timer_.expires_after(waiting_.pause());
    timer_.async_wait([this, self = shared_from_this()](boost::system::error_code) { serve(); });
  }

  /// Reads the body, which is a recording or the checks of a run, and then answers.
  void receive(Request page) {
    request_->expect_upload();
    if (!is_origin_allowed(page)) return refuse(foreign_origin());
    const bool is_recording = page.path == kJudgementPath;
    const auto bytes_max = is_recording ? kUploadMax : kChecksMax;
    const Reply too_large = is_recording ? upload_too_large() : checks_too_large();
    if (request_->body_size().value_or(0) > bytes_max) return refuse(too_large);
    if (!upload_ && context_.uploads.use_count() <= kUploadsMax) upload_ = context_.uploads;
    if (!upload_ || std::chrono::steady_clock::now() - waiting_.since > kUploadTime) {
      return refuse(problem(503, "busy", "other recordings are being evaluated; try again later"));
    }
    if (is_recording && context_.judged.use_count() > 1) return serve_soon();
    const auto slots = std::make_shared<std::pair<Slot, Slot>>(
        std::move(upload_), is_recording ? context_.judged : nullptr);
    request_->read_body({bytes_max, kUploadTime, with_web_headers(too_large, context_), slots},
                        [this, self = shared_from_this(), page]() mutable {
                          page.body = request_->body();
                          page.free_body = [this] { request_->free_body(); };
                          serve_aside(page);
                        });
  }

  [[nodiscard]] std::optional<std::string_view> origin() const {
    auto all = request_->headers("Origin");
    if (all.empty()) all = request_->headers(kAskingOrigin);
    return all.empty() ? std::nullopt : std::optional{all.front()};
  }

  /// Minutes of frames take longer to put together than a new frame may wait.
  void serve_aside(const Request& page) {
    Aside& aside = page.path.starts_with(kReportsPath) ? context_.reports : context_.history;
    if (!answer_on(aside, page)) refuse(too_many_waiting());
  }

  /// False: too much is waiting there.
  [[nodiscard]] bool answer_on(Aside& aside, const Request& page) {
    const auto reply = std::make_shared<Reply>();
    // What `page` looks at stays until this session has answered.
    return aside.run(
        [this, reply, page] {
          *reply = page.is_abandoned() ? abandoned() : context_.routes.answer(page);
        },
        [this, self = shared_from_this(), reply] {
          reply->is_pending ? serve_soon() : answer(std::move(*reply));
        });
  }

  void open_stream(const Request& page) {
    if (!is_origin_allowed(page)) return refuse(foreign_origin());
    if (context_.hub.client_count() >= context_.options.clients_max) {
      return refuse(problem(503, "too_many_clients", "too many clients are connected",
                            {{"Retry-After", "10"}}));
    }
    if (!request_->wants_websocket()) return answer(json_page(nlohmann::json::object()));
    std::string subprotocols;
    for (const auto offered : request_->headers("Sec-WebSocket-Protocol"))
      add_item(subprotocols, ",", offered);
    const auto protocol = judge_upgrade({.key = request_->header("Sec-WebSocket-Key"),
                                         .version = request_->header("Sec-WebSocket-Version"),
                                         .subprotocols = subprotocols});
    if (!protocol) {
      const auto& error = protocol.error();
      Reply reply = problem({error.code, error.field + ": " + error.message});
      reply.headers.emplace_back("Sec-WebSocket-Version", "13");
      return refuse(reply);
    }
    context_.hub.join(*request_, *protocol);
  }

  void refuse(Reply reply) { send(std::move(reply), false); }

  void send(Reply reply, bool keep_alive) {
    if (caller_)
      log_reservation_change(context_.log, *caller_, request_->method(), request_->target(), reply);
    auto response = with_web_headers(std::move(reply), context_);
    response.closes = !keep_alive;
    request_->respond(std::move(response));
  }

  const std::shared_ptr<net::ServerRequest> request_;
  HttpContext& context_;
  const Waiting waiting_{std::chrono::steady_clock::now(), kEvidenceMost};
  boost::asio::steady_timer timer_{context_.io};
  std::optional<Caller> caller_;   ///< Only if the request would change the reservations.
  std::function<Reply()> resume_;  ///< As in Reply.
  using Slot = std::shared_ptr<const int>;
  Slot upload_;  ///< Held while an upload waits for its turn.
};

}  // namespace

net::HttpServer::Options main_port_options(HttpContext& context) {
  const auto handle = [&context](std::shared_ptr<net::ServerRequest> request) {
    std::make_shared<HttpSession>(std::move(request), context)->start();
  };
  const auto refusal = [&context](int status, std::string_view code, std::string_view detail) {
    return with_web_headers(problem(status, code, detail), context);
  };
  return {.handle = handle,
          .refusal = refusal,
          .tls = [&context] { return context.web.current()->tls; },
          .connections_max = context.options.connections_max,
          .send_buffer_bytes = context.options.send_buffer_bytes,
          .header_max = context.options.header_max,
          .idle_max = context.options.idle_max,
          .write_max = kWriteMax};
}

}  // namespace faultline::stream
