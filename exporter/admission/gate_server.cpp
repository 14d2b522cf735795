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

#include "common/input/token_book.hpp"
#include "common/net/http_server.hpp"
#include "common/poll/poller.hpp"
#include "exporter/http/pages.hpp"

namespace faultline::exporter {

namespace {

namespace asio = boost::asio;
using boost::system::error_code;

/// A review of a deletion holds the pod. Only a few may be large, which bounds the memory.
constexpr std::uint64_t kReviewBytesMax = 1U << 20U;
constexpr std::uint64_t kSmallReviewBytes = 64U << 10U;
constexpr long kLargeReviewsMax = 8;
constexpr std::size_t kReviewsMax = 500;
/// The API server waits this long for an answer.
constexpr std::chrono::seconds kReviewTravelsFor{15};
constexpr milliseconds kAttemptEvery{100};
constexpr auto kJson = "application/json";
constexpr poll::Cadence kPodsCadence{milliseconds{10'000}, milliseconds{10'000},
                                     milliseconds{5000}};
constexpr poll::Cadence kNotesCadence{milliseconds{2000}, milliseconds{2000}, milliseconds{5000}};

/// What all reviews share.
struct ReviewContext {
  EvictionGate& gate;
  const RenewedSecret& token;
  asio::io_context& io;
  asio::thread_pool& decider;
  std::shared_ptr<const int> large = std::make_shared<const int>();  ///< Each such review holds it.
};

net::ServerReply review_refusal(int status, std::string_view code, std::string_view detail) {
  return stream::to_server_reply(stream::problem(status, code, detail));
}

/// Answers one review.
class ReviewSession final : public std::enable_shared_from_this<ReviewSession> {
 public:
  ReviewSession(std::shared_ptr<net::ServerRequest> request, ReviewContext& context)
      : request_(std::move(request)), context_(context) {}

  void start() {
    if (request_->method() != "POST")
      return refuse(405, "method_not_allowed", "use POST with an AdmissionReview");
    net::ServerRequest::BodyLimits limits{
        kReviewBytesMax, kReviewTravelsFor,
        review_refusal(413, "too_large", "the review is over the limit of 1 MiB")};
    const auto bytes = request_->body_size().value_or(kReviewBytesMax);
    if (bytes > kSmallReviewBytes && bytes <= kReviewBytesMax) {
      if (context_.large.use_count() > kLargeReviewsMax)
        return refuse(503, "busy", "too many large reviews are waiting");
      limits.slot = context_.large;
    }
    request_->read_body(std::move(limits), [self = shared_from_this()] { self->begin(); });
  }

 private:
  void refuse(int status, std::string_view code, std::string_view detail) {
    request_->respond(review_refusal(status, code, detail));
  }

  void begin() {
    auto review = read_review(request_->body());
    if (!review) return refuse(400, "malformed", review.error().message);
    const std::string target{request_->target()};
    review->has_token = equal_in_constant_time(target.substr(0, target.find('?')),
                                               "/review/" + context_.token.current().reveal());
    review->address = request_->peer().address;
    case_ = {std::move(review).value(), std::chrono::steady_clock::now(),
             request_->peer().connected_at + EvictionGate::kAnswersWithin};
    attempt();
  }

  /// Looks for an answer from memory, again and again, while the other thread asks for a
  /// reservation.
  void attempt() {
    if (is_answered_) return;
    if (const auto found = context_.gate.look(case_)) return answer(*found);
    if (case_.request && !std::exchange(is_asking_, true)) ask();
    timer_.expires_after(kAttemptEvery);
    timer_.async_wait([this, self = shared_from_this()](error_code) { attempt(); });
  }

  void ask() {
    asio::post(context_.decider, [this, self = shared_from_this(), one = case_,
                                  home = timer_.get_executor()]() mutable {
      const bool is_late = std::chrono::steady_clock::now() >= one.due;
      auto found = is_late ? std::nullopt : context_.gate.ask(one);
      asio::post(home, [this, back = std::move(self), found = std::move(found)] {
        is_asking_ = false;
        if (found) answer(*found);
      });
    });
  }

  /// A yes that comes too late is neither sent nor counted, and its reservation ends as unused.
  void answer(const EvictionGate::Finding& found) {
    if (std::exchange(is_answered_, true)) return;
    const auto body = review_response(case_.review, context_.gate.conclude(case_, found));
    request_->respond(stream::to_server_reply({200, kJson, body}));
  }

  const std::shared_ptr<net::ServerRequest> request_;
  ReviewContext& context_;
  asio::steady_timer timer_{context_.io};
  EvictionGate::Case case_;
  bool is_asking_ = false;
  bool is_answered_ = false;
};

Result<Renewed<net::TlsContext>> watch_gate_certificate(const GateOptions& options) {
  return Renewed<net::TlsContext>::create([options](const WatchFile& watch) {
    for (const auto& file : {options.cert_file, options.key_file, options.client_ca_file}) {
      if (!file.empty()) watch(file);
    }
    return net::make_tls_context({.cert_file = options.cert_file,
                                  .key_file = options.key_file,
                                  .client_ca_file = options.client_ca_file,
                                  .client_must_have_cert = true,
                                  .source = "the gate's "});
  });
}

/// The gate's port and threads, with what it reads from Kubernetes.
class RunningGate final : public GateServer, public KubernetesView {
 public:
  RunningGate(const GateOptions& options, questions::Cluster& cluster,
              const Renewed<kube::Login>& logins, net::AddressBook& book, GateHistory::Show show,
              Renewed<net::TlsContext> tls, RenewedSecret token)
      : options_(options),
        tls_(std::move(tls)),
        token_(std::move(token)),
        pod_source_(logins, options.space, book),
        note_source_(logins, options.config_map, book),
        clock_(cluster.clock()),
        pods_("pods", pod_source_, clock_, kPodsCadence, {}, log_),
        notes_("replicas", note_source_, clock_, kNotesCadence, {}, log_),
        history_(cluster.clock(), options.space, std::move(show), log_),
        gate_(options, cluster, *this, history_) {}
  ~RunningGate() override { io_.stop(); }
  RunningGate(const RunningGate&) = delete;
  RunningGate& operator=(const RunningGate&) = delete;

  Status start() {
    // An address that cannot be used ends the program now, and not when the gate is ready.
    if (auto open = open_port(); !open) return open;
    server_.close();
    pods_.start();
    if (options_.replicas() > 1) notes_.start();
    tidy_up();
    thread_ = std::jthread{[this] { server_.run(); }};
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
  Status open_port() { return server_.open("--gate.listen-address", {options_.listen_address}); }

  void tidy_up() {
    tidy_.expires_after(std::chrono::seconds{1});
    tidy_.async_wait([this](error_code) { tidy_up(); });
    gate_.tidy_up();
    if (gate_.is_ready() == is_open_) return;
    is_open_ = gate_.is_ready() && open_port();
    if (is_open_) {
      log_.info("gate accepts reviews",
                {{"mode", options_.mode}, {"address", options_.listen_address}});
      return;
    }
    server_.close();
    log_.warn("gate does not accept reviews", {{"address", options_.listen_address}});
  }

  /// A connection carries one review, so that Kubernetes chooses an exporter anew for each.
  net::HttpServer::Options port_options() {
    const auto handle = [this](std::shared_ptr<net::ServerRequest> request) {
      std::make_shared<ReviewSession>(std::move(request), context_)->start();
    };
    return {.handle = handle,
            .refusal = review_refusal,
            .tls = [this] { return *tls_.current(); },
            .connections_max = kReviewsMax,
            .send_buffer_bytes = 64 * 1024,
            .header_max = kReviewTravelsFor,
            .write_max = kReviewTravelsFor,
            .drain_max = kReviewTravelsFor,
            .drain_bytes = SIZE_MAX};
  }

  const Logger log_ = make_logger("exporter.gate");
  const GateOptions options_;
  const Renewed<net::TlsContext> tls_;
  const RenewedSecret token_;
  PodSource pod_source_;
  NoteSource note_source_;
  const ObserverClock clock_;
  poll::Poller<PodList> pods_;
  poll::Poller<std::vector<ReplicaNote>> notes_;
  bool is_open_ = false;
  GateHistory history_;
  EvictionGate gate_;
  ReviewContext context_{gate_, token_, io_, decider_};
  asio::io_context io_{1};
  net::HttpServer server_{io_, port_options(), log_};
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
  const auto token = RenewedSecret::from_file("gate.token-file", options.token_file);
  if (!token) return token.error();
  auto server =
      std::make_unique<RunningGate>(options, cluster, logins, book, std::move(show), *tls, *token);
  if (const auto started = server->start(); !started) return started.error();
  return std::unique_ptr<GateServer>{std::move(server)};
}

}  // namespace faultline::exporter
