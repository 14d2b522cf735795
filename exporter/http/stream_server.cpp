#include "exporter/http/stream_server.hpp"

#include <string>
#include <thread>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>

#include "common/metrics/registry.hpp"
#include "common/net/http_server.hpp"
#include "exporter/http/http_session.hpp"
#include "exporter/http/web.hpp"

namespace faultline::stream {

namespace asio = boost::asio;

namespace {

/// Shows in the metrics whether the files were loaded, at the start or by a reload.
void show_load(bool has_worked) {
  metrics::gauge("faultline_config_last_reload_successful").Set(has_worked ? 1 : 0);
  if (!has_worked) return;
  metrics::gauge("faultline_config_last_reload_success_timestamp_seconds")
      .Set(static_cast<double>(to_ms(SystemClock{}.wall())) / 1000);
}

}  // namespace

class StreamServer::Impl {
 public:
  Impl(StreamOptions options, Clusters clusters, RenderMetrics render_metrics, Logger log,
       History history)
      : options_(std::move(options)),
        log_(log),
        clusters_(std::move(clusters)),
        hub_(io_, options_, clusters_.main, history.recorder, log),
        routes_(
            options_, clusters_, std::move(render_metrics), log, [this] { return reload(); },
            history) {}

  ~Impl() {
    asio::post(io_, [this] {
      server_.close();
      hub_.say_goodbye();
      io_.stop();
    });
  }
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  Status start() {
    auto web = watch_web(options_.web_config_file);
    if (!web) return web.error();
    web_ = std::move(web).value();
    show_load(true);
    with_tls_ = web_.current()->tls != nullptr;
    if (auto open = server_.open("--web.listen-address", options_.listen_addresses); !open)
      return open;
    routes_.set_listens_beyond_loopback(!server_.is_on_loopback());
    clusters_.main.board().subscribe(
        [this](const SnapshotPtr& snapshot, const std::vector<ClusterEvent>& events) {
          hub_.publish(snapshot, events);
        });
    thread_ = std::jthread{[this] { run(); }};
    return kDone;
  }

  Status reload() {
    auto status = load_files();
    show_load(static_cast<bool>(status));
    if (status) {
      log_.info("reloaded");
    } else {
      log_.error("reload failed", {{"error", status.error().message}});
    }
    return status;
  }

  [[nodiscard]] std::uint16_t port(std::size_t index) const { return server_.port(index); }

 private:
  Status load_files() {
    auto web = watch_web(options_.web_config_file);
    if (!web) return web.error();
    if ((web->current()->tls != nullptr) != with_tls_) {
      return Error{ErrorCode::invalid,
                   "--web.config.file: tls_server_config cannot be added or removed by a reload; "
                   "restart the exporter",
                   "--web.config.file"};
    }
    if (clusters_.read_targets) {
      const auto set_targets = clusters_.read_targets();
      if (!set_targets) return set_targets.error();
      (*set_targets)();
    }
    asio::post(io_, [this, fresh = std::move(web).value()] { web_ = fresh; });
    return kDone;
  }

  void run() {
    server_.run();
    // A goodbye waits for the message before it, which takes a few more turns of the loop.
    const auto end = std::chrono::steady_clock::now() + milliseconds{500};
    io_.restart();
    while (std::chrono::steady_clock::now() < end && io_.poll_one() > 0) continue;
  }

  const StreamOptions options_;
  const Logger log_;
  const Clusters clusters_;
  asio::io_context io_{1};
  Hub hub_;
  Routes routes_;
  Renewed<Web> web_;       // The server's thread, once it runs.
  bool with_tls_ = false;  // As at the start.
  HttpContext context_{io_,  options_,   routes_,    hub_,       web_,
                       log_, Aside{io_}, Aside{io_}, Aside{io_}, Aside{io_}};
  net::HttpServer server_{io_, main_port_options(context_), log_};
  std::jthread thread_;  // Last: the others outlive it.
};

Result<std::unique_ptr<StreamServer>> StreamServer::create(StreamOptions options, Clusters clusters,
                                                           RenderMetrics render_metrics, Logger log,
                                                           History history) {
  const auto path = check_telemetry_path(options.telemetry_path);
  if (!path) return path.error();
  auto impl = std::make_unique<Impl>(std::move(options), std::move(clusters),
                                     std::move(render_metrics), std::move(log), history);
  if (const auto started = impl->start(); !started) return started.error();
  return std::unique_ptr<StreamServer>{new StreamServer{std::move(impl)}};
}

StreamServer::StreamServer(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
StreamServer::~StreamServer() = default;

void StreamServer::reload() { (void)impl_->reload(); }
std::uint16_t StreamServer::port(std::size_t index) const { return impl_->port(index); }

}  // namespace faultline::stream
