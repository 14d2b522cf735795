#pragma once

#include <map>
#include <optional>
#include <vector>

#include "exporter/observe/evidence/node_record.hpp"
#include "exporter/observe/nodes/nodes.hpp"

namespace faultline::observe {

/// Finds the nodes that go down again and again, and so may do that while another node is stopped.
///
/// A node that has crashed three times within five minutes is not relied on until it has stayed up
/// for two minutes. A fault of chaosd, or a stop after a drain, is no crash. A yes still names
/// every node that has gone down three times in a quarter of an hour, as FaultlineNodeFlapping
/// does.
///
/// It is a plain value, which the observer keeps between its runs.
class CrashLoops {
 public:
  void follow(const Nodes& nodes, const Readings& readings, ObserverTime now);
  /// Returns what speaks against relying on the node, or nothing.
  [[nodiscard]] std::optional<Observation> observation_of(NodeId id, ObserverTime now) const;

 private:
  struct Stop {
    ObserverTime at;
    bool is_crash = true;
  };
  struct Watch {
    std::vector<Stop> stops;  ///< Oldest first.
    std::optional<ObserverTime>
        up_since;  ///< Empty until the node is up, and again after each stop.
    std::optional<ClusterTime> started_at;
    bool awaits_start = false;  ///< The stop before the next start is counted already.
    std::optional<ObserverTime> drained_at;
  };
  std::map<NodeId, Watch> watches_;
};

}  // namespace faultline::observe
