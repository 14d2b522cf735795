#pragma once

#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "common/base/result.hpp"
#include "common/cluster/fault.hpp"

namespace faultline::client {

struct ChaosFeed : ChaosView {
  std::vector<NodeId> next_nodes;  ///< The targets of the next steps of running experiments.
};

/// api::Events as the exporter needs them. A fault or a target that it cannot put into its snapshot
/// must not go unnoticed, so that fails with `invalid` and the JSON pointer of the field.
[[nodiscard]] Result<ChaosFeed> read_chaos_feed(const nlohmann::json& document);

}  // namespace faultline::client
