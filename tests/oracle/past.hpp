#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "exporter/sql/sql_session.hpp"
#include "tests/oracle/world.hpp"

namespace faultline::oracle {

// These functions add a history's `Past` to what the nodes answer. The former node exists only in
// gossip and in the gauges, as it does in a real cluster, so the truth does not depend on it.

inline constexpr model::NodeNumber kFormerNode = 9;

/// Returns the former node's row of gossip, if the history has such a node.
[[nodiscard]] std::optional<sql::Row> gossip_of_former_node(const World& world,
                                                            const std::string& now);

/// Returns the start time that gossip shows. The first processes of a cluster with a past are old.
[[nodiscard]] model::Time shown_start(const World& world, model::Time started_at);

/// Describes the process whose gauges are read.
struct Counting {
  model::NodeNumber node = 0;
  model::Time started_at = 0;
  model::Time at = 0;
};

/// The most Raft log entries that noise adds to the backlog of a store.
inline constexpr std::int64_t kNoiseEntriesMax = 14;

/// Returns what the past adds to a gauge: failed connections to the former node, or noise.
[[nodiscard]] std::int64_t share_of_past(const World& world, std::string_view gauge,
                                         const Counting& counting);

/// Formats a time of the simulator as SQL shows it, in whole seconds.
[[nodiscard]] std::string timestamp_text(model::Time time);

}  // namespace faultline::oracle
