#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "common/cluster/snapshot.hpp"
#include "exporter/observe/evidence/node_record.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

/// Finds the nodes whose own gauges show that they are overloaded or about to fail: by their
/// storage, their clock or their open files. A gauge that was not read shows nothing. A node that
/// goes down keeps its last trouble, which may be why it did.
///
/// It is a plain value, which the observer keeps between its runs.
class NodeHealth {
 public:
  void follow(const std::vector<NodeView>& nodes, const Readings& readings, ObserverTime now);
  [[nodiscard]] Observation observation_of(NodeId id) const;

 private:
  struct Watch {
    Observation seen;
    bool may_be_up = true;
    Observation trouble;                          ///< The last observation that failed.
    std::optional<ObserverTime> trouble_seen_at;  ///< Empty once later gauges were good.
    std::optional<std::int64_t> slow_disk_operations;
    std::optional<ObserverTime> disk_was_slow_at;
  };
  std::map<NodeId, Watch> watches_;
};

}  // namespace faultline::observe
