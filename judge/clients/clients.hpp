#pragma once

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <vector>

#include "judge/sample.hpp"

namespace faultline::judge {

/// Rounds `value`, so that the last digits, which may differ between machines, are never written.
[[nodiscard]] inline double round_to(double value, int digits) {
  const double scale = std::pow(10.0, digits);
  return std::round(value * scale) / scale;
}

/// Returns a duration as reports store it, in seconds with one decimal.
[[nodiscard]] inline double in_seconds(milliseconds time) {
  return round_to(static_cast<double>(time.count()) / 1'000, 1);
}

/// Clients count as recovered once they reach this share of their rate before the fault.
inline constexpr double kBackAt = 0.8;

/// Returns whether a load balancer would avoid `node`: it does not serve, and another node does.
template <class Node>
[[nodiscard]] bool is_avoided(const Node& node, const std::vector<Node>& all) {
  return !node.serving && std::ranges::any_of(all, &Node::serving);
}

/// Holds the average rates of successful statements, and the latencies, before the first fault.
struct Baseline {
  std::optional<double> total;
  double failed = 0;  ///< The share of statements that failed even then.
  std::map<NodeId, double> nodes;
  std::optional<double> p99_ms;
  std::map<NodeId, double> nodes_p99_ms;
};
/// Returns the baseline of the periods in which no other fault showed, or of all if there are no
/// such periods. It is empty if the nodes counted no more than the exporter's own statements.
[[nodiscard]] Baseline baseline_of(const std::vector<const Sample*>& before);

/// Holds the share of one node's statements that failed in a period.
struct NodeShare {
  std::optional<double> failed;
  bool counted = true;  ///< False if a load balancer would send its clients to another node.
};

/// Holds what clients did in one period, compared with the baseline.
struct ClientRow {
  WallTime from;
  WallTime at;
  ClientsNow figures;
  std::int64_t tried = 0;   ///< The number of statements that were counted.
  std::int64_t failed = 0;  ///< How many of those statements failed.
  /// The failed share including nodes that are cut off. Without sides it equals that of `figures`.
  std::optional<double> all_failed_share = {};
  std::map<NodeId, NodeShare> nodes = {};
  std::vector<ClientSide> sides = {};

  /// Returns whether any of these nodes is counted and has clients that fail.
  [[nodiscard]] bool fails_on(const std::vector<NodeId>& some) const;
  [[nodiscard]] bool is_below() const { return figures.failed_share > 1 - kBackAt; }
};
/// Compares one period with the baseline. The probe writes through every node, but writes through a
/// node that a load balancer would avoid are left out, because its clients would go elsewhere.
[[nodiscard]] ClientRow compare(const LoadRow& row, const Baseline& baseline);

/// Tracks the periods in which clients had less than `kBackAt` of their baseline rate.
class Dips {
 public:
  /// Describes the longest time that clients needed to recover.
  struct Longest {
    milliseconds time{0};                ///< From a fault's start or end until clients recovered.
    std::optional<WallTime> open_since;  ///< That start or end, if clients have not recovered.
  };

  void add(const ClientRow& row);
  /// Returns the longest dip, or nothing without figures. `changes` are fault starts and ends.
  [[nodiscard]] std::optional<Longest> longest(WallTime started,
                                               const std::vector<WallTime>& changes) const;

 private:
  struct Dip {
    WallTime from;
    WallTime to;
    WallTime failing_until;  ///< When statements last failed before this dip, even if only a few.
  };
  std::vector<Dip> dips_;
  std::optional<WallTime> last_;
  WallTime failing_until_;
};

/// Adds up the errors, latency and longest time without a success of each node, for reports.
class NodeMeter {
 public:
  /// Adds one period. `during` says that a fault was open in it.
  void add(const LoadRow& row, bool during);
  [[nodiscard]] std::vector<report::NodeClients> nodes(const Baseline& baseline) const;

 private:
  struct Sums {
    std::vector<double> p99_ms;
    std::optional<double> p99_worst_ms;  ///< Of all periods, also those after the faults.
    double errors = 0;
    std::optional<WallTime> silent_since;
    milliseconds gap{0};
  };
  std::map<NodeId, Sums> nodes_;
};

}  // namespace faultline::judge
