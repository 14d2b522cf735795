#pragma once

#include <string>
#include <string_view>

#include "common/cluster/snapshot.hpp"

namespace faultline::cli {

/// Returns a warning, without a full stop, if a major upgrade may finalize itself, or else "". The
/// text depends only on the release that the cluster leaves, so it stays the same during a run.
/// `expected_version` is empty, or like "25.4", "v25.4.1" or "v26". The function is pure.
[[nodiscard]] std::string finalization_warning(const ClusterSnapshot& state,
                                               std::string_view expected_version);

}  // namespace faultline::cli
