#pragma once

#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "common/cluster/timings.hpp"
#include "common/poll/poller.hpp"
#include "exporter/sources/gateway_session.hpp"
#include "exporter/sources/vars_text.hpp"

namespace faultline::sources {

/// Holds the cluster settings that Faultline uses. An empty one was not read, or does not exist.
struct ClusterSettings {
  /// The table is in the node's memory, whereas SHOW CLUSTER SETTING version needs a quorum. It
  /// also has the settings that SHOW ALL hides.
  static constexpr auto kStatement =
      "SELECT variable, value FROM crdb_internal.cluster_settings WHERE variable IN ("
      "'server.time_until_store_dead', 'server.time_after_store_suspect', 'version', "
      "'cluster.preserve_downgrade_option', 'cluster.auto_upgrade.enabled')";

  std::optional<milliseconds> time_until_store_dead;
  std::optional<milliseconds> time_after_store_suspect;
  UpgradeSettings upgrade;
};

/// Parses the rows of `kStatement`. A failure gives empty settings, as the privilege is optional.
[[nodiscard]] ClusterSettings parse_settings(const Result<sql::Rows>& rows);

struct StoreStatus : StoreView {
  NodeId node;
  std::vector<std::string> attributes = {};
};

/// What a node last wrote about itself.
struct NodeStatus {
  NodeId node;
  ClusterTime updated_at;
  std::map<NodeId, double> latency_ms;  ///< Round trips to its peers.
  milliseconds age{0};                  ///< When it was read.
  NodeVars gauges = {};  ///< Those of its stores are read only while some node is out of reach.
};

/// Every node's and store's own account, without those of nodes that have stopped writing:
/// their last rows stay for ever.
struct KvStatusPart : ClusterSettings {
  std::vector<NodeStatus> nodes;
  std::vector<StoreStatus> stores;
  milliseconds read_every{0};  ///< The status is read no more often than this.
};

/// Disks and round trips can wait for the observer's next look.
[[nodiscard]] inline bool is_news(const KvStatusPart& /*before*/, const KvStatusPart& /*now*/) {
  return false;
}

/// `rows` as of the database's clock in their fourth column.
[[nodiscard]] Result<std::vector<NodeStatus>> parse_node_status(const sql::Rows& rows);
/// Adds the gauges of each store, if the rows have them, to its node among `nodes`.
[[nodiscard]] Result<std::vector<StoreStatus>> parse_store_status(const sql::Rows& rows,
                                                                  std::span<NodeStatus> nodes = {});

/// Reads kv_node_status and kv_store_status for all sources of a cluster. For each of these two
/// statements a node scans the status of all nodes, and also the liveness range (`nodesHelper` in
/// pkg/server/status.go), which can hold up heartbeats. No other statement of ours touches that
/// range, so this class alone keeps us to one scan in five seconds. It never selects the whole of
/// the columns metrics, args and env, which are long or secret. Any thread.
class StatusTables {
 public:
  static const std::string kNodesStatement;
  static const std::string kStoresStatement;
  static const std::string kGaugesStatement;  ///< The stores with their Raft gauges.
  static constexpr milliseconds kReadEvery{10'000};
  static constexpr std::size_t kTooManyNodes = 100;  ///< Then only the stores are read.

  struct Answer {
    SteadyTime asked_at;
    Result<std::vector<NodeStatus>> nodes;
    Result<std::vector<StoreStatus>> stores;
    ClusterSettings settings = {};  ///< Read only with the nodes.
  };
  /// `current`: the session is in the middle of another read, and must stay with its node.
  enum class Gateway : unsigned char { any, current };

  struct Options {
    bool reads_nodes = true;  ///< Otherwise only the stores are read.
    /// Otherwise the stores' gauges are read only while some node does not give its page.
    bool always_gauges = false;
    int watchers = 1;  ///< So many exporters share the limit.
  };

  /// `roster` and `clock` outlive this.
  StatusTables(const Roster& roster, const ObserverClock& clock, Options options)
      : roster_(roster), clock_(clock), options_(options) {}

  [[nodiscard]] milliseconds read_every() const { return kReadEvery * options_.watchers; }
  /// Returns how long it is from now until the read that may follow `last`.
  [[nodiscard]] milliseconds until_turn_after(const Answer& last) const;
  /// Returns the last answer, good or bad, unless it is time for the next. Then it asks through
  /// `session`, or waits for another thread that does.
  [[nodiscard]] std::shared_ptr<const Answer> read(GatewaySession& session, Gateway gateway,
                                                   Deadline deadline);

 private:
  [[nodiscard]] Answer ask(GatewaySession& session, Gateway gateway, Deadline deadline) const;

  const Roster& roster_;
  const ObserverClock& clock_;
  const Options options_;
  std::mutex mutex_;  // Guards all below; not held while asking.
  std::condition_variable answered_;
  bool is_asking_ = false;
  std::shared_ptr<const Answer> last_;
  std::string cluster_id_;  ///< Of `last_`.
};

/// Tier T3: the status tables and the settings. Slower above 20 nodes and off above 100, where each
/// answer is megabytes in the gateway.
class KvStatusSource final : public poll::Source<KvStatusPart> {
 public:
  static constexpr milliseconds kStaleAfter = 3 * timings::kStatusWrittenEvery;
  static constexpr milliseconds kPauseOfMany{60'000};

  /// All outlive this.
  KvStatusSource(GatewaySession& session, StatusTables& tables, const Roster& roster,
                 const Clock& clock)
      : session_(session), tables_(tables), roster_(roster), clock_(clock) {}

  [[nodiscard]] Result<KvStatusPart> read(Deadline deadline) override;
  [[nodiscard]] std::optional<std::string> gateway() const override { return session_.gateway(); }

 private:
  GatewaySession& session_;
  StatusTables& tables_;
  const Roster& roster_;
  const Clock& clock_;
};

}  // namespace faultline::sources
