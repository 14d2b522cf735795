#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/cluster/explanations.hpp"
#include "common/cluster/snapshot.hpp"
#include "common/report/report.hpp"
#include "judge/headline/rebuild.hpp"

namespace faultline::judge {

/// The probe has figures every second. If they take this long, the exporter itself was stalled.
inline constexpr milliseconds kStoodStill{3'000};

/// A count that is empty when it is unknown.
using Count = std::optional<std::int64_t>;

/// Keeps `since` at the time from which a condition has held, and empty while it does not hold.
inline void note_since(std::optional<WallTime>& since, bool holds, WallTime now) {
  since = holds ? std::optional{since.value_or(now)} : std::nullopt;
}

/// Holds the statements per second, how many of them failed, and their latency.
struct Load {
  double rate = 0;
  double errors = 0;
  std::optional<double> p99_ms;
  [[nodiscard]] double succeeded() const { return rate - errors; }
};
/// Holds the load of the clients of one node.
struct NodeLoad {
  NodeId node_id;
  bool serving = true;  ///< A load balancer would send clients to it.
  Load load;
};
/// Holds the nodes on one side of a partition, whose clients cannot go to another side.
struct ClientSide {
  std::vector<NodeId> nodes;
  std::string where;  ///< Words such as "in region us", as in `SideAffected`.
};
/// Holds the load of clients during one period, in total and for each node.
struct LoadRow {
  ClientSource source = ClientSource::none;
  WallTime from;
  WallTime at;
  Load total;
  std::vector<NodeLoad> nodes;
  std::vector<ClientSide> sides = {};  ///< Set by the judge, for the probe's writes.
};

/// Says what the verdict knows of quorum. `settling` stands for its doubts that also arise while
/// every node takes part, and `unseen` for the others. `suspected` is an outage without a count.
enum class Quorum : std::uint8_t { counted, settling, suspected, unseen };

/// Holds the facts of one snapshot that an incident needs.
struct Sample {
  WallTime at;
  std::string boot;
  bool set_back = false;   ///< The clock went back since the previous sample.
  bool damaged = false;    ///< A recorded line since the previous sample could not be read.
  bool available = false;  ///< Every range has quorum and all replicas.
  bool calm = false;       ///< The cluster is at its best, and no fault is open.
  Quorum quorum = Quorum::unseen;
  Count without_quorum;          ///< Ranges without quorum; set only if `quorum` is `counted`.
  bool at_least = false;         ///< That count may miss ranges that the incident has cost.
  bool quorum_computed = false;  ///< By the range descriptors, every range has quorum.
  bool awaits_liveness = false;  ///< They would show that, if the nodes that respond were live.
  bool own_tables_lost = false;  ///< Only Faultline's own tables lack quorum, which does not count.
  std::optional<std::string> lacks;  ///< What keeps the cluster from being `available` for good.
  Count ranges;
  Count underreplicated;
  std::int64_t not_live = 0;        ///< Nodes that the cluster does not call live.
  std::map<NodeId, NodeCode> gone;  ///< The members that are gone.
  std::vector<NodeId> up;           ///< Nodes that are up beyond doubt.
  bool has_stray = false;           ///< A node may run but is not live, and no fault explains that.
  std::map<NodeId, NodeCode> out_of_service;  ///< The `not_live` nodes that are not back yet.
  std::map<NodeId, Symptom> symptoms;         ///< Of the nodes that are out of service.
  std::set<NodeId> troubled;  ///< Nodes that show trouble, leaving out what only chaosd reports.
  std::set<NodeId> stopped;   ///< Nodes that are gone, or have started a moment ago.
  std::set<NodeId> responding;
  /// The dead nodes that no range misses. A cluster may list them for years.
  std::set<NodeId> replaced;
  std::set<NodeId> missed;  ///< The nodes that are gone and not replaced.
  bool none_live = false;
  bool none_responds = false;  ///< Either the nodes are away, or we are cut off from them.
  bool has_witness = true;     ///< Some node that answers is known by the word of a live one.
  Outage outage;
  CatchUp catch_up;
  std::optional<std::string> cuts;  ///< Says who cannot connect to whom, once that has lasted.
  bool links_whole = false;         ///< All nodes are known to reach each other.
  std::optional<LedgerCounts> ledger;
  std::optional<LoadRow> load;  ///< The probe's load if the probe is on, else the nodes' own.
  report::Cluster cluster;
  report::Layout layout;
  std::shared_ptr<const AlertsView> alerts;   ///< Null if the exporter reads no alerts.
  std::optional<Partition> partition;         ///< Set by the judge.
  std::optional<RebuildSample> rebuild;       ///< Set by the judge.
  std::shared_ptr<const TableChecks> checks;  ///< Null if the exporter asks no tables.
  std::vector<report::Event> events;          ///< Added by the judge as they are heard.

  /// Returns whether the cluster is as well as it can be.
  [[nodiscard]] bool is_at_its_best() const { return available || lacks; }
  /// Returns how many ranges miss a replica that they can get.
  [[nodiscard]] Count awaiting_replicas() const { return lacks ? 0 : underreplicated; }
  [[nodiscard]] std::int64_t tables_silent() const { return checks ? checks->tables_silent : 0; }
  /// Returns whether data is computed or measured to be unavailable.
  [[nodiscard]] bool has_outage() const { return without_quorum > 0 || tables_silent() > 0; }
  /// Returns whether every range has quorum, though the gauges or a table may not show that yet.
  [[nodiscard]] bool seems_to_have_quorum() const {
    const bool lags =
        quorum == Quorum::settling || (quorum == Quorum::suspected && tables_silent() > 0);
    return without_quorum == 0 || (quorum_computed && lags);
  }
};

[[nodiscard]] inline bool has_more_ranges_hit(const Sample& before, const Sample& sample) {
  return sample.without_quorum > before.without_quorum.value_or(0) ||
         sample.underreplicated > before.underreplicated.value_or(0);
}

/// Returns the sample of a snapshot whose nodes have their status. `shift` is added to its times.
/// Pure.
[[nodiscard]] Sample sample_of(const ClusterSnapshot& snapshot, milliseconds shift);

/// Returns whether the sample shows the fault's effect on one of the `nodes` that it concerns, or
/// on any node if its target is not known as one. Pure.
[[nodiscard]] bool shows_effect(const Sample& sample, const FaultView& fault,
                                const std::vector<NodeView>& nodes);

}  // namespace faultline::judge
