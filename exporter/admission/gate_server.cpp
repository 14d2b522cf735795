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
#include "common/poll/poller.hpp"
#include "exporter/http/http_connection.hpp"
#include "exporter/http/listener.hpp"
#include "exporter/http/tls_pump.hpp"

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
  asio::thread_pool& decider;
  std::shared_ptr<const int> large = std::make_shared<const int>();  ///< Each such review holds it.
};

/// Serves one connection, which carries one review. Kubernetes then chooses an exporter anew for
/// each.
class ReviewSession final : public stream::HttpConnection {
 public:
  ReviewSession(asio::ip::tcp::socket socket, std::string peer, stream::ConnectionSlot slot,
                SteadyTime due_at, ReviewContext& context)
      : HttpConnection(std::move(socket), std::move(slot),
                       {.write = kReviewTravelsFor, .drain = kReviewTravelsFor}),
        peer_(std::move(peer)),
        due_at_(due_at),
        context_(context) {}

 private:
  void on_request() override {
    if (parser_->get().method_string() != "POST")
      return refuse(stream::problem(405, "method_not_allowed", "use POST with an AdmissionReview"));
    const auto too_large =
        stream::problem(413, "too_large", "the review is over the limit of 1 MiB");
    const auto bytes = parser_->content_length().value_or(kReviewBytesMax);
    if (bytes > kReviewBytesMax) return refuse(too_large);
    if (bytes > kSmallReviewBytes) {
      if (context_.large.use_count() > kLargeReviewsMax)
        return refuse(stream::problem(503, "busy", "too many large reviews are waiting"));
      large_ = context_.large;
    }
    read_body(kReviewBytesMax, kReviewTravelsFor, too_large, [this] { begin(); });
  }

  void begin() {
    auto review = read_review(parser_->get().body());
    if (!review) return refuse(stream::problem(400, "malformed", review.error().message));
    const std::string target{parser_->get().target()};
    review->has_token = equal_in_constant_time(target.substr(0, target.find('?')),
                                               "/review/" + context_.token.current().reveal());
    review->address = peer_;
    case_ = {std::move(review).value(), std::chrono::steady_clock::now(), due_at_};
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
    send({200, kJson, review_response(case_.review, context_.gate.conclude(case_, found))}, false);
  }

  std::string peer_;
  const SteadyTime due_at_;
  ReviewContext& context_;
  std::shared_ptr<const int> large_;
  EvictionGate::Case case_;
  bool is_asking_ = false;
  bool is_answered_ = false;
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

/// The gate's port and threads, with what it reads from Kubernetes.
class RunningGate final : public GateServer, public KubernetesView {
 public:
  RunningGate(const GateOptions& options, questions::Cluster& cluster,
              const Renewed<kube::Login>& logins, net::AddressBook& book, GateHistory::Show show,
              Renewed<stream::TlsContext> tls, RenewedSecret token)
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
  Status open_port() { return listener_.open("--gate.listen-address", {options_.listen_address}); }

  void tidy_up() {
    tidy_.expires_after(std::chrono::seconds{1});
    tidy_.async_wait([this](error_code) { tidy_up(); });
    gate_.tidy_up();
    if (gate_.is_ready() == is_open_) return;
    is_open_ = gate_.is_ready() && open_port();
    if (is_open_) return accept();
    listener_.close();
    log_->warn("gate does not accept reviews address={}", options_.listen_address);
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
                ->read(kReviewTravelsFor);
          });
    });
  }

  const Logger log_ = make_logger("exporter.gate");
  const GateOptions options_;
  const Renewed<stream::TlsContext> tls_;
  const RenewedSecret token_;
  PodSource pod_source_;
  NoteSource note_source_;
  const ObserverClock clock_;
  poll::Poller<PodList> pods_;
  poll::Poller<std::vector<ReplicaNote>> notes_;
  bool is_open_ = false;
  GateHistory history_;
  EvictionGate gate_;
  ReviewContext context_{gate_, token_, decider_};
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
  const auto token = RenewedSecret::from_file("gate.token-file", options.token_file);
  if (!token) return token.error();
  auto server =
      std::make_unique<RunningGate>(options, cluster, logins, book, std::move(show), *tls, *token);
  if (const auto started = server->start(); !started) return started.error();
  return std::unique_ptr<GateServer>{std::move(server)};
}

}  // namespace faultline::exporter
