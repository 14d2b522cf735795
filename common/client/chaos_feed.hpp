#pragma once

#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "common/base/result.hpp"
#include "common/cluster/fault.hpp"

namespace faultline::client {

/// Holds what the exporter reads from chaosd's event feed.
struct ChaosFeed : ChaosView {
  std::vector<NodeId> next_nodes;  ///< The targets of the next steps of running experiments.
};

/// Reads api::Events for the exporter. A fault or a target that does not fit into a snapshot must
/// not go unnoticed, so it fails with `invalid` and the JSON pointer of the field.
[[nodiscard]] Result<ChaosFeed> read_chaos_feed(const nlohmann::json& document);

}  // namespace faultline::client
