#include "exporter/kubernetes/gate_server.hpp"

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http.hpp>

#include "exporter/stream/listener.hpp"
#include "exporter/stream/tls_pump.hpp"

namespace faultline::exporter {

namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using boost::system::error_code;

/// A review of a deletion holds the pod. Only a few may be large, which bounds the memory.
constexpr std::uint64_t kReviewBytesMax = 1U << 20U;
constexpr std::uint64_t kSmallReviewBytes = 64U << 10U;
constexpr long kLargeReviewsMax = 8;
constexpr std::size_t kReviewsMax = 500;
/// The API server waits this long, and then lets an eviction through. So it does if we hang up.
constexpr std::chrono::seconds kReviewTravelsFor{15};
/// From the start of the connection, because the API server's time runs from there.
constexpr std::chrono::seconds kReviewIsDueAfter{11};
constexpr milliseconds kAttemptEvery{100};

struct ReviewContext {
  EvictionGate& gate;
  asio::thread_pool& decider;
  std::shared_ptr<const int> large = std::make_shared<const int>();  ///< Each such review holds it.
};

/// One connection, for one review. Kubernetes then chooses an exporter anew for each.
class ReviewSession : public std::enable_shared_from_this<ReviewSession> {
 public:
  ReviewSession(asio::ip::tcp::socket socket, std::string peer, stream::ConnectionSlot slot,
                SteadyTime due_at, ReviewContext& context)
      : stream_(std::move(socket)),
        peer_(std::move(peer)),
        slot_(std::move(slot)),
        due_at_(due_at),
        context_(context) {}

  void read() {
    parser_.body_limit(UINT64_MAX);
    stream_.expires_after(kReviewTravelsFor);
    http::async_read_header(stream_, buffer_, parser_,
                            [self = shared_from_this()](error_code error, std::size_t) {
                              error ? self->refuse(error) : self->read_body();
                            });
  }

 private:
  void read_body() {
    if (parser_.get().method() != http::verb::post)
      return send(http::status::method_not_allowed, "use POST with an AdmissionReview\n");
    const auto bytes = parser_.content_length().value_or(kReviewBytesMax);
    if (bytes > kReviewBytesMax) return refuse(http::error::body_limit);
    if (bytes > kSmallReviewBytes) {
      if (context_.large.use_count() > kLargeReviewsMax)
        return send(http::status::service_unavailable, "too many large reviews are waiting\n");
      large_ = context_.large;
    }
    parser_.body_limit(kReviewBytesMax);
    http::async_read(stream_, buffer_, parser_,
                     [self = shared_from_this()](error_code error, std::size_t) {
                       error ? self->refuse(error) : self->begin();
                     });
  }

  void refuse(const error_code& error) {
    if (error == http::error::body_limit)
      return send(http::status::payload_too_large, "the review is over the limit of 1 MiB\n");
    send(http::status::bad_request, "the request cannot be read: " + error.message() + "\n");
  }

  void begin() {
    auto review = read_review(parser_.get().body());
    if (!review) return send(http::status::bad_request, review.error().message + "\n");
    review->address = peer_;
    case_ = {std::move(review).value(), std::chrono::steady_clock::now()};
    due_.expires_at(due_at_);
    due_.async_wait([self = shared_from_this()](error_code) {
      self->answer(self->context_.gate.refusal(self->case_.review, "it could not decide in time"));
    });
    attempt();
  }

  void attempt() {
    asio::post(context_.decider, [self = shared_from_this(), home = due_.get_executor()]() mutable {
      auto& one = self->case_;
      const bool is_late = std::chrono::steady_clock::now() >= self->due_at_;
      auto found = is_late ? std::nullopt : self->context_.gate.attempt(one);
      asio::post(home, [back = std::move(self), found = std::move(found)] {
        found ? back->answer(*found) : back->attempt_soon();
      });
    });
  }

  void attempt_soon() {
    if (!reply_.empty()) return;
    pause_.expires_after(kAttemptEvery);
    pause_.async_wait([self = shared_from_this()](error_code) { self->attempt(); });
  }

  void answer(const GateAnswer& found) {
    if (reply_.empty()) send(http::status::ok, review_response(case_.review, found));
  }

  void send(http::status status, const std::string& body) {
    reply_ = "HTTP/1.1 " + std::to_string(static_cast<unsigned>(status)) + " " +
             std::string{http::obsolete_reason(status)} +
             "\r\nConnection: close\r\nContent-Type: " +
             (status == http::status::ok ? "application/json" : "text/plain; charset=utf-8") +
             "\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
    due_.cancel();
    stream_.expires_after(kReviewTravelsFor);
    asio::async_write(stream_, asio::buffer(reply_),
                      [self = shared_from_this()](error_code, std::size_t) { self->discard(); });
  }

  /// Closing on unread bytes would reset the connection, and the reply with it.
  void discard() {
    buffer_.clear();
    stream_.async_read_some(buffer_.prepare(buffer_.max_size()),
                            [self = shared_from_this()](error_code error, std::size_t) {
                              if (!error) self->discard();
                            });
  }

  boost::beast::tcp_stream stream_;
  asio::steady_timer due_{stream_.get_executor()};
  asio::steady_timer pause_{stream_.get_executor()};
  std::string peer_;
  stream::ConnectionSlot slot_;
  const SteadyTime due_at_;
  ReviewContext& context_;
  std::shared_ptr<const int> large_;
  boost::beast::flat_buffer buffer_{16U << 10U};
  http::request_parser<http::string_body> parser_;
  EvictionGate::Case case_;  // The decider changes all but its review.
  std::string reply_;
};

Result<Renewed<stream::TlsContext>> watch_gate_certificate(const GateOptions& options) {
  return Renewed<stream::TlsContext>::create([options](const WatchFile& watch) {
    for (const auto& file : {options.cert_file, options.key_file, options.client_ca_file}) {
      if (!file.empty()) watch(file);
    }
    return stream::make_tls_context({.cert_file = options.cert_file,
                                     .key_file = options.key_file,
                                     .client_ca_file = options.client_ca_file,
                                     .client_must_have_cert = true,
                                     .source = "the gate's "});
  });
}

class RunningGate final : public GateServer {
 public:
  RunningGate(const GateOptions& options, questions::Cluster& cluster, std::unique_ptr<Pods> pods,
              GateHistory::Show show, Renewed<stream::TlsContext> tls)
      : tls_(std::move(tls)),
        pods_(std::move(pods)),
        history_(cluster.clock(), std::move(show), log_),
        gate_(options, cluster, *pods_, history_) {}
  ~RunningGate() override { io_.stop(); }
  RunningGate(const RunningGate&) = delete;
  RunningGate& operator=(const RunningGate&) = delete;

  Status start(const GateOptions& options) {
    if (auto open = listener_.open("--gate.listen-address", options.listen_address); !open)
      return open;
    log_->info("gate accepts reviews mode={} address={}", options.mode, options.listen_address);
    listener_.accept([this](asio::ip::tcp::socket socket, const asio::ip::address& peer,
                            stream::ConnectionSlot slot) {
      const auto due_at = std::chrono::steady_clock::now() + kReviewIsDueAfter;
      stream::serve_tls(
          std::move(socket), std::move(slot), *tls_.current(),
          {kReviewTravelsFor, kReviewTravelsFor},
          [this, peer, due_at](asio::ip::tcp::socket clear, stream::ConnectionSlot passed_on) {
            std::make_shared<ReviewSession>(std::move(clear), peer.to_string(),
                                            std::move(passed_on), due_at, context_)
                ->read();
          });
    });
    tidy_up_soon();
    thread_ = std::jthread{[this] { listener_.run(); }};
    return kDone;
  }

  [[nodiscard]] metrics::GateStats stats() const override { return history_.stats(); }

 private:
  void tidy_up_soon() {
    tidy_.expires_after(std::chrono::seconds{1});
    tidy_.async_wait([this](error_code) {
      asio::post(decider_, [this] {
        gate_.tidy_up();
        asio::post(io_, [this] { tidy_up_soon(); });
      });
    });
  }

  const Logger log_ = make_logger("exporter.gate");
  const Renewed<stream::TlsContext> tls_;
  const std::unique_ptr<Pods> pods_;
  GateHistory history_;
  EvictionGate gate_;
  ReviewContext context_{gate_, decider_};
  asio::io_context io_{1};
  stream::Listener listener_{io_, {.connections_max = kReviewsMax}, log_};
  asio::steady_timer tidy_{io_};
  // Last, so that the others outlive them.
  asio::thread_pool decider_{1};
  std::jthread thread_;
};

}  // namespace

Result<std::unique_ptr<GateServer>> GateServer::create(const GateOptions& options,
                                                       questions::Cluster& cluster,
                                                       std::unique_ptr<Pods> pods,
                                                       GateHistory::Show show) {
  const auto tls = watch_gate_certificate(options);
  if (!tls) return tls.error();
  auto server =
      std::make_unique<RunningGate>(options, cluster, std::move(pods), std::move(show), *tls);
  if (const auto started = server->start(options); !started) return started.error();
  return std::unique_ptr<GateServer>{std::move(server)};
}

}  // namespace faultline::exporter
