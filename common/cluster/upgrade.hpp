#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/cluster/snapshot.hpp"

namespace faultline {

// CockroachDB finalizes a major upgrade once all members are live on a later release than the
// active one, unless a setting holds it back. That cannot be undone. `versions` are the nodes'
// build tags, such as "v25.2.1". All functions are pure.

inline constexpr std::string_view kLastRestart = "the last node restarts";

/// Returns a warning, without a full stop, if an upgrade may finalize itself, or else "". The nodes
/// may be about to get the version `expected`. `before` is the last moment to prevent that.
[[nodiscard]] std::string finalization_warning(const UpgradeSettings& settings,
                                               const std::vector<std::string>& versions,
                                               std::string_view expected = {},
                                               std::string_view before = kLastRestart);

/// Returns the statements that finalize an upgrade, or "" if no setting holds one back.
[[nodiscard]] std::string how_to_finalize(const UpgradeSettings& settings,
                                          const std::vector<std::string>& versions);

}  // namespace faultline
