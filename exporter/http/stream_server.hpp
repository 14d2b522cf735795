#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/log.hpp"
#include "common/base/result.hpp"
#include "common/input/token_book.hpp"
#include "exporter/questions/clusters.hpp"
#include "exporter/recorder/recorder.hpp"
#include "exporter/reports/reports.hpp"
#include "exporter/websocket/hub_options.hpp"

namespace faultline::stream {

struct StreamOptions : HubOptions {
  /// host:port or [v6]:port; :port is every address, IPv6 and IPv4; port 0 takes a free one.
  std::vector<std::string> listen_addresses = {"127.0.0.1:8095"};
  std::string telemetry_path = "/metrics";
  /// As a browser sends them: scheme://host[:port].
  std::vector<std::string> allowed_origins = {};
  /// "name" or "name:port", besides localhost, IP addresses and the hosts of the origins.
  std::vector<std::string> allowed_hosts = {};
  /// TLS and logins, as exporter-toolkit has them; empty: neither.
  std::string web_config_file = {};
  std::optional<TokenBook> tokens = {};  ///< Empty: only the owner can change anything.
  bool allows_owner = false;             ///< The owner needs no token.
  bool enable_lifecycle = false;         ///< POST /-/reload is answered.
  std::string page_url = {};             ///< Where / links to; empty: the first of the origins.

  std::size_t clients_max = 10'000;      ///< WebSocket clients; one more is answered 503.
  std::size_t connections_max = 10'500;  ///< All connections; one more is closed at once.
  int send_buffer_bytes = 256 * 1024;    ///< The kernel's: how far back a slow client may read.
  milliseconds header_max{10'000};       ///< For the header of the first request.
  milliseconds idle_max{75'000};         ///< Until the next request on the same connection.
};

/// The text of GET /metrics. Called on the server's thread, so it must answer from
/// memory.
using RenderMetrics = std::function<std::string(const Collect&)>;

/// What is kept of the stream, and made from it. Both or neither; they outlive the server.
struct History {
  recorder::Recorder* recorder = nullptr;
  reports::Reports* reports = nullptr;
};

/// The exporter's server: the metrics, the WebSocket stream, the state and the
/// health pages, on one thread of its own. It reads the boards and nothing else, so
/// no client ever waits for the database, nor for another client.
class StreamServer {
 public:
  /// Listens when it returns. Fails with `invalid` (address or web config cannot be read) or
  /// `unavailable` (address in use). Call it before the first publication on the main cluster's
  /// board; the last one must be over before this goes. The clusters outlive this.
  [[nodiscard]] static Result<std::unique_ptr<StreamServer>> create(StreamOptions options,
                                                                    Clusters clusters,
                                                                    RenderMetrics render_metrics,
                                                                    Logger log,
                                                                    History history = {});
  /// Says goodbye to the clients, closes everything, joins; within 1 s.
  ~StreamServer();
  StreamServer(const StreamServer&) = delete;
  StreamServer& operator=(const StreamServer&) = delete;

  /// Reloads the targets file, and the web config even if it protects less than before (see
  /// watch_web). Open connections stay, and a failure leaves all as it was. The result goes to the
  /// log and to the metrics. Any thread.
  void reload();

  /// Returns the port of one of the addresses: the real one if 0 was asked for.
  [[nodiscard]] std::uint16_t port(std::size_t index = 0) const;

 private:
  class Impl;
  explicit StreamServer(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace faultline::stream
