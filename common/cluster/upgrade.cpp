#include "common/cluster/upgrade.hpp"

#include <format>
#include <optional>
#include <set>

#include "common/base/text.hpp"

namespace faultline {

namespace {

/// Holds the year and the number, which is 0 if only the year was given. CockroachDB calls v25.2
/// and v25.3 different major releases.
using MajorRelease = std::pair<int, int>;

std::optional<MajorRelease> major_release_of(std::string_view version) {
  if (version.starts_with('v')) version.remove_prefix(1);
  const auto parts = split(version, '.');
  const auto year = parts.empty() ? std::nullopt : parse_integer<int>(parts.front());
  if (!year) return std::nullopt;
  return MajorRelease{*year, parts.size() > 1 ? parse_integer<int>(parts[1]).value_or(0) : 0};
}

std::set<MajorRelease> releases_of(const std::vector<std::string>& versions) {
  std::set<MajorRelease> releases;
  for (const auto& version : versions) {
    if (const auto release = major_release_of(version)) releases.insert(*release);
  }
  return releases;
}

/// No setting stops a version like "25.2-upgrading-to-25.3-step-004" any more.
bool is_finalizing(const UpgradeSettings& settings) {
  return settings.active_version.value_or("").contains("-");
}

}  // namespace

std::string finalization_warning(const UpgradeSettings& settings,
                                 const std::vector<std::string>& versions,
                                 std::string_view expected, std::string_view before) {
  auto releases = releases_of(versions);
  auto active = major_release_of(settings.active_version.value_or(""));
  // Where the settings are not known, the oldest binary stands for the active release.
  if (!active && !releases.empty()) active = *releases.begin();
  if (const auto release = major_release_of(expected)) releases.insert(*release);
  if (is_finalizing(settings) || !active || releases.upper_bound(*active) == releases.end())
    return {};
  const auto from = std::format("{}.{}", active->first, active->second);
  if (settings.preserve_downgrade_option == from || settings.auto_upgrade_enabled == false)
    return {};
  // The documentation prefers the first setting, which came with v23.2.
  const auto setting = *active >= MajorRelease{23, 2}
                           ? "cluster.auto_upgrade.enabled = false"
                           : "cluster.preserve_downgrade_option = '" + from + "'";
  return std::format(
      "This major upgrade may finalize itself once all nodes run the new release, and then there "
      "is no way back to v{}; to keep it, run `SET CLUSTER SETTING {};` before {}",
      from, setting, before);
}

// CockroachDB refuses to set the version while the downgrade option is set.
std::string how_to_finalize(const UpgradeSettings& settings,
                            const std::vector<std::string>& versions) {
  const auto releases = releases_of(versions);
  if (releases.empty() || is_finalizing(settings)) return {};
  const auto newest = *releases.rbegin();
  const auto is_behind = [&](const std::optional<std::string>& version) {
    return major_release_of(version.value_or("")).value_or(newest) < newest;
  };
  std::string statements;
  if (is_behind(settings.preserve_downgrade_option))
    statements = "RESET CLUSTER SETTING cluster.preserve_downgrade_option";
  if (settings.auto_upgrade_enabled == false && is_behind(settings.active_version))
    add_item(statements, " and then ",
             std::format("SET CLUSTER SETTING version = '{}.{}'", newest.first, newest.second));
  return statements;
}

}  // namespace faultline
