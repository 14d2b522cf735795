#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/cluster/ranges.hpp"
#include "exporter/config/config.hpp"
#include "exporter/metrics/certificates.hpp"
#include "exporter/metrics/page.hpp"
#include "exporter/observer.hpp"
#include "exporter/questions/clusters.hpp"
#include "exporter/sources/transport.hpp"

namespace faultline::exporter {

struct Collectors;

/// What all watched clusters share; outlives them.
struct Shared {
  net::AddressBook& book;
  const Clock& clock;
  const CollectorConfig& collect;
  std::string reservations_dir = {};         ///< The folder that the user has named, if any.
  std::string reservations_config_map = {};  ///< If there is one, it replaces the folder.
  Renewed<kube::Login> kubernetes = Renewed<kube::Login>{};
  std::string state_dir = {};     ///< Keeps the reservations if neither of those is named.
  std::string recorder_dir = {};  ///< Keeps them only if there is no other place.
  sources::Transport* transport = nullptr;  ///< Null: the sources ask the nodes directly.
};

/// Everything that monitors one cluster. Each source reads on its own thread and wakes the
/// observer, which publishes a snapshot on the board and updates the roster of nodes that the
/// sources ask.
class WatchedCluster final : public stream::Cluster {
 public:
  /// An empty `name`: the main one. Nothing runs yet. It takes over the reservations of `replaced`.
  WatchedCluster(const std::string& name, ClusterConfig config, const Shared& shared,
                 const WatchedCluster* replaced = nullptr);
  /// Stops, and waits for the current reads, which end at their deadline.
  ~WatchedCluster() override;
  WatchedCluster(const WatchedCluster&) = delete;
  WatchedCluster& operator=(const WatchedCluster&) = delete;

  void start();
  /// In place of `start`: reads `source` once, if there is one of that name, and lets the observer
  /// look, all on the caller's thread.
  void step(std::string_view source);
  /// Asks all threads to end, without waiting. Nothing is published afterwards.
  void stop();

  [[nodiscard]] const ClusterConfig& config() const { return config_; }
  [[nodiscard]] observe::EventCounts event_counts() const { return observer_.event_counts(); }
  [[nodiscard]] judge::Judge& judge() { return observer_.judge(); }
  [[nodiscard]] observe::Readings readings() const;
  /// The gate calls this whenever its list changes. Any thread.
  void show_delayed_stops(std::vector<DelayedStop> stops) {
    observer_.show_delayed_stops(std::move(stops));
  }

  /// Identifies this run: clients start again when it changes.
  [[nodiscard]] const std::string& boot() const override { return boot_; }
  [[nodiscard]] observe::SnapshotBoard& board() override { return board_; }
  void look() override;
  [[nodiscard]] std::string render_metrics(const stream::Collect& collect) const override;
  [[nodiscard]] bool over_tls(const std::string& address) const override;
  /// Has processes, gossip and whatever else the question lacks read at once, a few times a second
  /// at most. The caller watches from now on.
  void read_again(const questions::ImpactQuestion& question) override;
  [[nodiscard]] std::vector<NodeId> next_nodes() const override;
  [[nodiscard]] questions::Reservations& reservations() override { return *reservations_; }
  [[nodiscard]] const Clock& clock() const override { return clock_; }
  void publish_soon() override { news_.ring(); }
  [[nodiscard]] Result<TableLeases> leaseholders(const std::string& table) override;
  [[nodiscard]] std::optional<AlertsView> alerts(const AlertLabels& match) const override;
  [[nodiscard]] sources::RangeLeasesPtr range_leases(bool read) override;
  void follow_ranges(const sources::FollowedRanges& ranges) override;
  [[nodiscard]] sources::Counter* counter() override;

 private:
  const ClusterConfig config_;
  const bool has_counter_;
  const Clock& clock_;
  const std::string boot_;
  sources::Roster roster_;
  poll::Wakeup news_;
  const std::unique_ptr<Collectors> collectors_;
  observe::SnapshotBoard board_;
  const std::shared_ptr<questions::Reservations> reservations_;
  observe::Observer observer_;
  mutable metrics::LastScrape last_scrape_;
  const Renewed<std::string> certificate_metrics_ = metrics::watch_certificates(config_.login);
};

}  // namespace faultline::exporter
