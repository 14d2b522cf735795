#include "cli/restart/finalization.hpp"

#include <compare>
#include <optional>
#include <set>

#include "common/base/text.hpp"

namespace faultline::cli {

namespace {

/// Identifies a major release. CockroachDB calls v25.2 and v25.3 different major releases.
struct MajorRelease {
  int year = 0;
  int number = 0;  ///< 0: only the year was given.
  auto operator<=>(const MajorRelease&) const = default;
};

std::optional<MajorRelease> major_release_of(std::string_view version) {
  if (version.starts_with('v')) version.remove_prefix(1);
  const auto parts = split(version, '.');
  const auto year = parts.empty() ? std::nullopt : parse_integer<int>(parts.front());
  if (!year) return std::nullopt;
  return MajorRelease{*year, parts.size() > 1 ? parse_integer<int>(parts[1]).value_or(0) : 0};
}

}  // namespace

// CockroachDB finalizes once all nodes are live on a later release than the active one, unless
// cluster.preserve_downgrade_option names the active one or cluster.auto_upgrade.enabled is false.
// Where the settings are not known, the oldest binary stands for the active release.
std::string finalization_warning(const ClusterSnapshot& state, std::string_view expected_version) {
  const auto& settings = state.cluster.upgrade;
  const auto active_version = settings.active_version.value_or("");
  // A version like "25.2-upgrading-to-25.3-step-004" is already finalizing; no setting stops that.
  if (active_version.find('-') != std::string::npos) return {};

  std::set<MajorRelease> releases;
  for (const auto& node : state.nodes) {
    if (node.liveness.state == Liveness::decommissioned) continue;
    if (const auto release = major_release_of(node.version)) releases.insert(*release);
  }
  auto active = major_release_of(active_version);
  if (!active && !releases.empty()) active = *releases.begin();
  if (const auto expected = major_release_of(expected_version)) releases.insert(*expected);
  if (!active || releases.upper_bound(*active) == releases.end()) return {};

  const auto from = std::to_string(active->year) + "." + std::to_string(active->number);
  if (settings.preserve_downgrade_option == from || settings.auto_upgrade_enabled == false) {
    return {};
  }
  // The documentation prefers the first setting, which came with v23.2.
  const auto setting = *active >= MajorRelease{23, 2}
                           ? "cluster.auto_upgrade.enabled = false"
                           : "cluster.preserve_downgrade_option = '" + from + "'";
  return "This major upgrade may finalize itself once all nodes run the new release, and then "
         "there is no way back to v" +
         from + "; to keep it, run `SET CLUSTER SETTING " + setting +
         ";` before the last node restarts";
}

}  // namespace faultline::cli
