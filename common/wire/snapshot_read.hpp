#pragma once

#include <nlohmann/json_fwd.hpp>

#include "common/cluster/snapshot.hpp"

namespace faultline::wire {

/// Reads a snapshot that any release has written. A field that is missing or of another type keeps
/// its default, which means unknown. An unreadable item of a list is left out. Never throws.
[[nodiscard]] ClusterSnapshot read_snapshot(const nlohmann::json& snapshot);

}  // namespace faultline::wire
