#include "exporter/admission/gate_server.hpp"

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

#include "common/poll/poller.hpp"
#include "exporter/http/listener.hpp"
#include "exporter/http/tls_pump.hpp"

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
constexpr milliseconds kAttemptEvery{100};
/// A review at this path is always allowed. It shows the API server that some replica answers.
constexpr auto kPresencePath = "/present";
constexpr poll::Cadence kPodsCadence{milliseconds{10'000}, milliseconds{10'000},
                                     milliseconds{5000}};
constexpr poll::Cadence kNotesCadence{milliseconds{2000}, milliseconds{2000}, milliseconds{5000}};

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
    if (parser_.get().target().starts_with(kPresencePath))
      return send(http::status::ok, review_response(*review, {}));
    review->address = peer_;
    case_ = {std::move(review).value(), std::chrono::steady_clock::now(), due_at_};
    attempt();
  }

  void attempt() {
    if (!reply_.empty()) return;
    if (const auto found = context_.gate.look(case_)) return answer(*found);
    if (case_.request && !std::exchange(is_asking_, true)) ask();
    pause_.expires_after(kAttemptEvery);
    pause_.async_wait([self = shared_from_this()](error_code) { self->attempt(); });
  }

  void ask() {
    asio::post(context_.decider,
               [self = shared_from_this(), one = case_, home = pause_.get_executor()]() mutable {
                 const bool is_late = std::chrono::steady_clock::now() >= one.due;
                 auto found = is_late ? std::nullopt : self->context_.gate.ask(one);
                 asio::post(home, [back = std::move(self), found = std::move(found)] {
                   back->is_asking_ = false;
                   if (found) back->answer(*found);
                 });
               });
  }

  /// A yes that comes too late is neither sent nor counted, and its reservation ends as unused.
  void answer(const EvictionGate::Finding& found) {
    if (!reply_.empty()) return;
    send(http::status::ok, review_response(case_.review, context_.gate.conclude(case_, found)));
  }

  void send(http::status status, const std::string& body) {
    reply_ = "HTTP/1.1 " + std::to_string(static_cast<unsigned>(status)) + " " +
             std::string{http::obsolete_reason(status)} +
             "\r\nConnection: close\r\nContent-Type: " +
             (status == http::status::ok ? "application/json" : "text/plain; charset=utf-8") +
             "\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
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
  asio::steady_timer pause_{stream_.get_executor()};
  std::string peer_;
  stream::ConnectionSlot slot_;
  const SteadyTime due_at_;
  ReviewContext& context_;
  std::shared_ptr<const int> large_;
  boost::beast::flat_buffer buffer_{16U << 10U};
  http::request_parser<http::string_body> parser_;
  EvictionGate::Case case_;
  bool is_asking_ = false;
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

class RunningGate final : public GateServer, public KubernetesView {
 public:
  RunningGate(const GateOptions& options, questions::Cluster& cluster,
              const Renewed<kube::Login>& logins, net::AddressBook& book, GateHistory::Show show,
              Renewed<stream::TlsContext> tls)
      : options_(options),
        tls_(std::move(tls)),
        pod_source_(logins, options.space, book),
        note_source_(logins, options.config_map, book),
        pods_("pods", pod_source_, cluster.clock(), kPodsCadence, {}, log_),
        notes_("replicas", note_source_, cluster.clock(), kNotesCadence, {}, log_),
        history_(cluster.clock(), options.space, std::move(show), log_),
        gate_(options, cluster, *this, history_) {}
  ~RunningGate() override { io_.stop(); }
  RunningGate(const RunningGate&) = delete;
  RunningGate& operator=(const RunningGate&) = delete;

  Status start() {
    // An address that cannot be used ends the program now, and not when the gate is ready.
    if (auto open = open_port(); !open) return open;
    listener_.close();
    pods_.start();
    if (options_.replicas() > 1) notes_.start();
    tidy_up();
    thread_ = std::jthread{[this] { listener_.run(); }};
    return kDone;
  }

  [[nodiscard]] metrics::GateStats stats() const override { return history_.stats(); }
  [[nodiscard]] poll::Reading<PodList> pods() const override { return pods_.latest(); }
  void read_pods_soon() override { pods_.hurry(); }
  [[nodiscard]] std::vector<ReplicaNote> exchange(const ReplicaNote& own) override {
    note_source_.publish(own);
    const auto others = notes_.latest().part;
    return others ? *others : std::vector<ReplicaNote>{};
  }

 private:
  Status open_port() { return listener_.open("--gate.listen-address", options_.listen_address); }

  void tidy_up() {
    tidy_.expires_after(std::chrono::seconds{1});
    tidy_.async_wait([this](error_code) { tidy_up(); });
    gate_.tidy_up();
    if (gate_.is_ready() == is_open_) return;
    is_open_ = gate_.is_ready() && open_port();
    if (is_open_) return accept();
    listener_.close();
    log_->warn("gate takes no reviews address={}", options_.listen_address);
  }

  void accept() {
    log_->info("gate accepts reviews mode={} address={}", options_.mode, options_.listen_address);
    listener_.accept([this](asio::ip::tcp::socket socket, const asio::ip::address& peer,
                            stream::ConnectionSlot slot) {
      const auto due_at = std::chrono::steady_clock::now() + EvictionGate::kAnswersWithin;
      stream::serve_tls(
          std::move(socket), std::move(slot), *tls_.current(),
          {kReviewTravelsFor, kReviewTravelsFor},
          [this, peer, due_at](asio::ip::tcp::socket clear, stream::ConnectionSlot passed_on) {
            std::make_shared<ReviewSession>(std::move(clear), peer.to_string(),
                                            std::move(passed_on), due_at, context_)
                ->read();
          });
    });
  }

  const Logger log_ = make_logger("exporter.gate");
  const GateOptions options_;
  const Renewed<stream::TlsContext> tls_;
  PodSource pod_source_;
  NoteSource note_source_;
  poll::Poller<PodList> pods_;
  poll::Poller<std::vector<ReplicaNote>> notes_;
  bool is_open_ = false;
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
                                                       const Renewed<kube::Login>& logins,
                                                       net::AddressBook& book,
                                                       GateHistory::Show show) {
  const auto tls = watch_gate_certificate(options);
  if (!tls) return tls.error();
  auto server =
      std::make_unique<RunningGate>(options, cluster, logins, book, std::move(show), *tls);
  if (const auto started = server->start(); !started) return started.error();
  return std::unique_ptr<GateServer>{std::move(server)};
}

}  // namespace faultline::exporter
