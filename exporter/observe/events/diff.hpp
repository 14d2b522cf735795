#pragma once

#include <array>
#include <map>
#include <string>
#include <vector>

#include "common/cluster/node_history.hpp"
#include "common/cluster/snapshot.hpp"
#include "common/cluster/states.hpp"
#include "exporter/observe/nodes/explaining_faults.hpp"

namespace faultline::observe {

/// Events since the start, by EventKind.
using EventCounts = std::array<std::int64_t, kNames<EventKind>.size()>;

/// What changed between two snapshots, for people, each with the open fault that explains it. Ids
/// are 0: the publisher counts. `before` is null for the first snapshot, which has no events.
/// Updates `known`, which stands in for what `before` does not know: liveness is unknown for some
/// seconds when the node that dies had the lease of the liveness range. Otherwise pure.
[[nodiscard]] std::vector<ClusterEvent> diff(const ClusterSnapshot* before,
                                             const ClusterSnapshot& after, NodeHistories& known);

/// How many ranges were last known to lack quorum, or a replica. Kept while it is not known.
struct RangeCounts {
  std::optional<std::int64_t> unavailable;
  std::optional<std::int64_t> underreplicated;
};
/// Ranges that lose quorum or replicas, and when all have them again. Updates `last`; else as
/// `diff`.
[[nodiscard]] std::vector<ClusterEvent> range_events(RangeCounts& last,
                                                     const ClusterSnapshot& snapshot);

/// "kill of crdb-2".
[[nodiscard]] std::string words_of(const FaultView& fault);

/// The last event of each node's container.
using ContainerEvents = std::map<NodeId, ClusterEvent>;

/// Links each event of a node without a cause of its own to the last event of its container, if
/// that explains it: bad follows bad for as long as it lasts, good follows good within a minute.
/// The events have their ids; those of containers are added to `containers`. Pure.
void link_causes(std::vector<ClusterEvent>& events, ContainerEvents& containers);

}  // namespace faultline::observe
