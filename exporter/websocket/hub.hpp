#pragma once

#include <cstddef>
#include <memory>
#include <mutex>
#include <string_view>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "common/base/clock.hpp"
#include "common/base/log.hpp"
#include "common/metrics/registry.hpp"
#include "exporter/observe/snapshot_board.hpp"
#include "exporter/questions/clusters.hpp"
#include "exporter/recorder/recorder.hpp"
#include "exporter/websocket/hub_options.hpp"
#include "exporter/websocket/publication.hpp"
#include "exporter/websocket/ranges_news.hpp"
#include "exporter/websocket/ws_client.hpp"

namespace faultline::stream {

/// All WebSocket clients, and what goes round among them. A broadcast goes out in
/// batches, so that new connections and scrapes get their turn in between. The
/// server's thread.
class Hub {
 public:
  /// All outlive this, but for the thread of `io`, which has stopped. `recorder` may be null.
  Hub(boost::asio::io_context& io, const HubOptions& options, Cluster& cluster,
      recorder::Recorder* recorder, Logger log);

  /// Has it broadcast. If the stream falls behind, snapshots replace one another and events add up.
  /// Any thread.
  void publish(const SnapshotPtr& snapshot, const std::vector<ClusterEvent>& events);
  [[nodiscard]] std::size_t client_count() const { return clients_.size() - gone_; }
  /// Accepts a request to upgrade.
  void join(net::ServerRequest& request, Protocol protocol);
  void say_goodbye();

  // For the clients.
  [[nodiscard]] const HubOptions& options() const { return options_; }
  [[nodiscard]] const Publication* current() const { return current_.get(); }
  /// The ranges now, for a client that begins to watch them.
  [[nodiscard]] const RangesNews& ranges();
  [[nodiscard]] Frame heartbeat() const;
  void count_sent(std::size_t bytes);
  void count_dropped(std::string_view why);
  void left();

 private:
  /// What was published and not yet broadcast.
  struct News {
    SnapshotPtr snapshot;  ///< Null: none.
    std::vector<ClusterEvent> events;
    std::vector<SnapshotPtr> passed;  ///< Before it. Clients skip them; the recording does not.
  };
  struct Round {
    bool active = false;
    bool news = false;      ///< current_ goes round. Without either, only a sign of life.
    bool ranges = false;    ///< A change of ranges_ goes round.
    std::size_t next = 0;   ///< Into clients_.
    std::size_t count = 0;  ///< Who joined later has it already.
    Frame heartbeat = {};
  };
  void broadcast();
  [[nodiscard]] bool update_ranges();
  void follow_ranges();
  void record_passed(const News& news, const Publication* before, bool ranges_changed);
  void record(const Publication& publication, bool ranges_changed,
              const std::vector<ClusterEvent>& events);
  void begin_round(bool news, bool ranges = false);
  void send_batch();
  void greet(WsClient& client);
  [[nodiscard]] bool has_v1_clients() const;
  [[nodiscard]] bool has_range_watchers() const;
  void remove_gone();
  void await_tick();
  void tick();

  boost::asio::io_context& io_;
  const HubOptions& options_;
  Cluster& cluster_;
  recorder::Recorder* recorder_;
  Logger log_;
  prometheus::Gauge& connected_ = metrics::gauge("faultline_stream_clients");
  prometheus::Counter& dropped_ = metrics::counter("faultline_stream_clients_dropped_total");
  prometheus::Counter& messages_sent_ = metrics::counter("faultline_stream_messages_sent_total");
  prometheus::Counter& bytes_sent_ = metrics::counter("faultline_stream_bytes_sent_total");
  std::mutex mutex_;  // Guards news_.
  News news_;
  std::unique_ptr<Publication> current_;
  RangesNews ranges_;  // Up to date while there is a recorder, or a client that watches them.
  std::int64_t last_event_id_ = 0;  // Of the events that have gone round.
  std::vector<std::shared_ptr<WsClient>> clients_;
  std::size_t gone_ = 0;  // Of these; removed between rounds.
  Round round_;
  SteadyTime quiet_since_;
  boost::asio::steady_timer timer_;
  bool awaits_leaseholder_ = false;  // Of a range that a client follows.
  bool ticking_ = false;             // Only while there are clients.
};

}  // namespace faultline::stream
