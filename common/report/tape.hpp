#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/recording/recording.hpp"
#include "common/report/incident.hpp"
#include "common/report/report.hpp"

namespace faultline::report {

/// Of one snapshot: its ranges and nodes.
struct Sample {
  WallTime at;
  std::string boot;
  bool available = false;        ///< By the verdict: every range has quorum and all replicas.
  bool settling = false;         ///< The counts are not judged yet.
  bool quorum_computed = false;  ///< By the range descriptors, every range has quorum.
  std::optional<std::int64_t> ranges;
  std::optional<std::int64_t> without_quorum;
  std::optional<std::int64_t> underreplicated;
  std::int64_t not_live = 0;     ///< Nodes that the cluster does not call live.
  std::optional<Writes> ledger;  ///< Since the start of this boot.
};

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
/// What clients did during one period.
struct LoadRow {
  WallTime at;       ///< The end of the period.
  WallTime seen_at;  ///< The snapshot that has it.
  milliseconds period{0};
  bool calm = true;  ///< No fault was open, and nothing had to heal.
  Load total;
  std::vector<NodeLoad> nodes;
};

struct SeenEvent {
  WallTime seen_at;
  Event event;
};

/// A recording as columns.
struct Tape {
  std::vector<Sample> samples;
  std::vector<LoadRow> probe;
  std::vector<LoadRow> traffic;
  std::vector<SeenEvent> events;
  std::vector<WallTime> damaged;                       ///< When a line could not be read.
  std::vector<std::pair<WallTime, Cluster>> clusters;  ///< Each time that it changed.

  /// What was recorded after `from` until `to`, and the sample as of `from`.
  [[nodiscard]] Tape cut(WallTime from, WallTime to) const;
};

/// Reads a recording line by line, as far as it can be read. One thread.
class TapeReader {
 public:
  void feed(std::string_view line);
  [[nodiscard]] const Tape& tape() const { return tape_; }
  [[nodiscard]] const IncidentLog& faults() const { return log_; }

 private:
  void add_snapshot(const nlohmann::json& snapshot);
  void add_faults(WallTime at, const nlohmann::json& snapshot);

  recording::Replay replay_;
  std::int64_t seq_ = -1;  ///< Of the last snapshot.
  IncidentLog log_;
  nlohmann::json faults_;  ///< As last listed: they rarely change.
  nlohmann::json runs_;
  Tape tape_;
};

}  // namespace faultline::report
