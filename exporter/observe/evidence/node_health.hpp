#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "common/cluster/problem_kinds.hpp"
#include "exporter/observe/evidence/node_record.hpp"
#include "exporter/observe/readings/readings.hpp"

namespace faultline::observe {

/// Finds the nodes with a full store, or whose gauges show the `sign` of a kind of problem. A gauge
/// that was not read shows nothing. A node that goes down keeps its last trouble, which may be why.
///
/// It is a plain value, which the observer keeps between its runs.
class NodeHealth {
 public:
  [[nodiscard]] Observations follow(const std::vector<NodeView>& nodes, const Readings& readings,
                                    ObserverTime now);

 private:
  struct Watch {
    Observation seen;
    bool may_be_up = true;
    Observation trouble;                          ///< The last observation that failed.
    std::optional<ObserverTime> trouble_seen_at;  ///< Empty once later gauges were good.
    /// The last value of each count that must not grow, and when it last did.
    std::map<ProblemCode, std::pair<std::optional<std::int64_t>, std::optional<ObserverTime>>>
        counts;

    /// Returns whether the gauges, which may be null, show the kind's sign.
    bool shows(const ProblemKind& kind, const sources::NodeVars* vars, std::int64_t allowance,
               ObserverTime now);
  };
  std::map<NodeId, Watch> watches_;
};

}  // namespace faultline::observe
