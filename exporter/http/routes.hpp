#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/log.hpp"
#include "exporter/http/pages.hpp"
#include "exporter/http/stream_server.hpp"

namespace faultline::stream {

/// What the routes look at; HEAD is a GET whose body is left out later.
struct Request {
  std::string_view method;
  std::string_view path;  ///< Without the query.
  std::string_view accept_encoding = {};
  std::string_view if_none_match = {};
  std::string_view query = {};  ///< What follows "?", still encoded.
  std::string_view host = {};   ///< By which name we were asked.
  bool is_https = false;        ///< The client uses TLS, up to us or up to a proxy before us.
  Waiting waiting = {};
  std::string_view body = {};  ///< Only a recording to judge and the checks of a run are read.
  std::function<void()> free_body = [] {};
  /// Returns whether nobody waits for the reply any more, so that long work can stop.
  std::function<bool()> is_abandoned = [] { return false; };
};

/// Every page but the stream, answered from memory. No I/O; one thread.
class Routes {
 public:
  using Reload = std::function<Status()>;

  /// `options` outlives this, as do the clusters and the history.
  Routes(const StreamOptions& options, Clusters clusters, RenderMetrics render_metrics, Logger log,
         Reload reload = {}, History history = {});

  [[nodiscard]] Reply answer(const Request& request);
  /// Whether a page is made from the recording, which takes too long for the server's thread. Any
  /// thread may answer it.
  [[nodiscard]] static bool is_history(std::string_view path);
  /// Whether a page is about reservations, whose changes wait for the disk. Any thread may answer
  /// it.
  [[nodiscard]] static bool is_reservation(std::string_view path);
  /// Whether a page is that of one report.
  [[nodiscard]] static bool is_report(std::string_view path);
  /// Whether a method other than GET and HEAD changes something at this path.
  [[nodiscard]] static bool can_change(std::string_view path);
  /// Whether a request under this name is answered: a page of another site could otherwise read by
  /// DNS rebinding. Beyond loopback, Prometheus may use any name outside the stream and the API.
  [[nodiscard]] bool is_host_allowed(std::string_view path, std::string_view host) const;
  /// Whether there is a main cluster, which the stream is about.
  [[nodiscard]] bool has_main() const { return clusters_.has_main; }
  /// Before the first request. The listen address may be a name, so only the server knows.
  void set_listens_beyond_loopback(bool does) { listens_beyond_loopback_ = does; }

 private:
  /// The one that ?target= names. Without a name the main one, if there is one and if `path` is
  /// about it.
  [[nodiscard]] Result<Subject> subject_of(std::string_view path, Query& query) const;
  [[nodiscard]] std::shared_ptr<const Targets> targets() const;
  [[nodiscard]] Reply page(const Request& request);
  [[nodiscard]] Reply metrics(Query& query) const;
  [[nodiscard]] Reply state(Cluster& cluster, std::string_view if_none_match);
  [[nodiscard]] Reply history(const Request& request, Query& query) const;
  [[nodiscard]] Reply reservations(const Request& request) const;
  [[nodiscard]] Reply counter(const Request& request) const;
  [[nodiscard]] Reply reload(std::string_view method) const;
  [[nodiscard]] Reply healthy() const;
  [[nodiscard]] Reply ready() const;
  [[nodiscard]] Reply landing() const;

  const StreamOptions& options_;
  std::vector<std::string> hosts_;
  const Clusters clusters_;
  const RenderMetrics render_metrics_;
  const Logger log_;
  const Reload reload_;
  const History history_;
  bool listens_beyond_loopback_ = false;
  SnapshotPtr state_of_;  // What state_text_ was written from.
  std::string state_text_;
};

/// Whether pages can be served under this path: absolute, plain, and not taken.
[[nodiscard]] Status check_telemetry_path(std::string_view path);

}  // namespace faultline::stream
