#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/cluster/snapshot.hpp"

namespace faultline {

// CockroachDB finalizes a major upgrade once all members are live on a later release than the
// active one, unless a setting holds it back. That cannot be undone. `versions` are the nodes'
// build tags, such as "v25.2.1". All functions are pure.

/// Holds the year and the number, which is 0 if only the year was given. CockroachDB calls v25.2
/// and v25.3 different major releases.
using MajorRelease = std::pair<int, int>;

/// Says whether an upgrade from `active` to `newest` may finalize itself, or what holds it back.
struct OpenUpgrade {
  MajorRelease active = {};
  MajorRelease newest = {};
  bool may_finalize = false;
  bool awaits_reset = false;    ///< The downgrade option is set.
  bool awaits_version = false;  ///< Automatic upgrades are off.
  [[nodiscard]] bool is_held() const { return awaits_reset || awaits_version; }
};
/// The nodes may be about to get the version `expected`.
[[nodiscard]] OpenUpgrade open_upgrade(const UpgradeSettings& settings,
                                       const std::vector<std::string>& versions,
                                       std::string_view expected = {});

/// Returns a warning, without a full stop, if an upgrade may finalize itself, or else "".
/// `before` is the last moment to prevent that.
[[nodiscard]] std::string finalization_warning(const OpenUpgrade& upgrade,
                                               std::string_view before = "the last node restarts");

/// Returns the statements that finalize an upgrade, or "" if no setting holds one back.
[[nodiscard]] std::string how_to_finalize(const OpenUpgrade& upgrade);

}  // namespace faultline
