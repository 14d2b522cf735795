#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "common/report/report.hpp"

namespace faultline::judge {

/// The probe has figures every second. If they take so long, the exporter itself stood still.
inline constexpr milliseconds kStoodStill{3'000};

/// Empty: unknown.
using Count = std::optional<std::int64_t>;

/// Statements per second, and those that failed.
struct Load {
  double rate = 0;
  double errors = 0;
  std::optional<double> p99_ms;
  [[nodiscard]] double succeeded() const { return rate - errors; }
};
struct NodeLoad {
  NodeId node_id;
  bool serving = true;  ///< A load balancer would send clients to it.
  Load load;
};
/// The nodes on one side of a partition, whose clients cannot go to another side.
struct ClientSide {
  std::vector<NodeId> nodes;
  std::string where;  ///< As in `SideAffected`.
};
/// What clients did during one period.
struct LoadRow {
  ClientSource source = ClientSource::none;
  WallTime from;
  WallTime at;
  Load total;
  std::vector<NodeLoad> nodes;
  std::vector<ClientSide> sides = {};  ///< Set by the judge, for the probe's writes.
};

/// What is known of quorum. `settling`: the nodes answer, and do not agree yet. `suspected`: writes
/// hang, and nothing shows which range they wait for.
enum class Quorum : std::uint8_t { counted, settling, suspected, unseen };

/// What an incident needs of one snapshot.
struct Sample {
  WallTime at;
  std::string boot;
  bool set_back = false;   ///< The clock went back since the sample before.
  bool damaged = false;    ///< A line since the sample before could not be read.
  bool available = false;  ///< Every range has quorum and all replicas.
  bool calm = false;       ///< And no fault is open.
  Quorum quorum = Quorum::unseen;
  Count without_quorum;          ///< Only if `quorum` is counted.
  bool at_least = false;         ///< By the nodes' gauges, which miss some.
  bool quorum_computed = false;  ///< By the range descriptors, every range has quorum.
  Count ranges;
  Count underreplicated;
  std::int64_t not_live = 0;        ///< Nodes that the cluster does not call live.
  std::map<NodeId, NodeCode> gone;  ///< Without those that are decommissioned.
  std::vector<NodeId> up;           ///< Beyond doubt.
  bool has_stray = false;           ///< A node answers and is not live, and no fault explains that.
  std::map<NodeId, NodeCode> out_of_service;  ///< Of `not_live`, those that are not back yet.
  bool none_live = false;
  Outage outage;
  CatchUp catch_up;
  std::optional<std::string> cuts;  ///< Who cannot connect to whom; empty optional: unknown.
  std::optional<LedgerCounts> ledger;
  std::optional<LoadRow> load;  ///< The probe's if it is on, else the nodes' own.
  report::Cluster cluster;
  std::optional<Partition> partition;  ///< Set by the judge.
};

/// Needs the status of the nodes. `shift` is added to the times. `has_sides`: see `sides_of`. Pure.
[[nodiscard]] Sample sample_of(const ClusterSnapshot& snapshot, milliseconds shift, bool has_sides);

/// What the ledger of `sample` had counted by the sample before, which may be null. The counts
/// begin at 0 with each start of the exporter. Needs a ledger. Pure.
[[nodiscard]] LedgerCounts counted_before(const Sample* before, const Sample& sample);

}  // namespace faultline::judge
