#pragma once

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <vector>

#include "judge/sample.hpp"

namespace faultline::judge {

/// So that the last digits, which may differ between machines, are never written.
[[nodiscard]] inline double round_to(double value, int digits) {
  const double scale = std::pow(10.0, digits);
  return std::round(value * scale) / scale;
}

/// Clients are back at this share of their rate before.
inline constexpr double kBackAt = 0.8;

/// A load balancer sends it no clients, as long as another node serves.
template <class Node>
[[nodiscard]] bool is_avoided(const Node& node, const std::vector<Node>& all) {
  return !node.serving && std::ranges::any_of(all, &Node::serving);
}

/// What succeeded before the first fault, on average.
struct Baseline {
  std::optional<double> total;
  double failed = 0;  ///< Share that failed even then.
  std::map<NodeId, double> nodes;
  std::optional<double> p99_ms;
  std::map<NodeId, double> nodes_p99_ms;
};
/// Of the periods in which no other fault showed; of all if there are none. Empty if the
/// nodes counted no more than the exporter's own statements.
[[nodiscard]] Baseline baseline_of(const std::vector<const Sample*>& before);

/// One node's part of the failures of a period.
struct NodeShare {
  std::optional<double> failed;
  bool counted = true;  ///< False: a load balancer would send its clients to another node.
};

/// What clients did in one period, compared with the time before.
struct ClientRow {
  WallTime from;
  WallTime at;
  ClientsNow figures;
  std::int64_t tried = 0;   ///< Statements, as they were counted.
  std::int64_t failed = 0;  ///< Of these.
  /// With the clients of nodes that are cut off. Without sides it is that of `figures`.
  std::optional<double> all_failed_share = {};
  std::map<NodeId, NodeShare> nodes = {};
  std::vector<ClientSide> sides = {};

  /// Whether clients of one of these nodes fail, and are counted.
  [[nodiscard]] bool fails_on(const std::vector<NodeId>& some) const;
  [[nodiscard]] bool is_below() const { return figures.failed_share > 1 - kBackAt; }
};
/// The probe writes through every node; writes through one that a load balancer would avoid are
/// left out, as its clients would go elsewhere.
[[nodiscard]] ClientRow compare(const LoadRow& row, const Baseline& baseline);

/// The times in which clients had less than `kBackAt` of their rate.
class Dips {
 public:
  struct Longest {
    milliseconds time{0};                ///< From the start or end of a fault until they were back.
    std::optional<WallTime> open_since;  ///< They are not back: since that start or end.
  };

  void add(const ClientRow& row);
  /// `changes`: when faults began and ended. Empty: there were no figures.
  [[nodiscard]] std::optional<Longest> longest(WallTime started,
                                               const std::vector<WallTime>& changes) const;

 private:
  struct Dip {
    WallTime from;
    WallTime to;
    WallTime failing_until;  ///< When statements last failed before it, even if only a few.
  };
  std::vector<Dip> dips_;
  std::optional<WallTime> last_;
  WallTime failing_until_;
};

/// The same node by node, for reports.
class NodeMeter {
 public:
  /// `during`: a fault was open.
  void add(const LoadRow& row, bool during);
  [[nodiscard]] std::vector<report::NodeClients> nodes(const Baseline& baseline) const;

 private:
  struct Sums {
    std::vector<double> p99_ms;
    double errors = 0;
    std::optional<WallTime> silent_since;
    milliseconds gap{0};
  };
  std::map<NodeId, Sums> nodes_;
};

}  // namespace faultline::judge
