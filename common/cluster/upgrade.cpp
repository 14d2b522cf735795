#include "common/cluster/upgrade.hpp"

#include <format>
#include <optional>
#include <set>

#include "common/base/text.hpp"

namespace faultline {

namespace {

std::optional<MajorRelease> major_release_of(std::string_view version) {
  if (version.starts_with('v')) version.remove_prefix(1);
  const auto parts = split(version, '.');
  const auto year = parts.empty() ? std::nullopt : parse_integer<int>(parts.front());
  if (!year) return std::nullopt;
  return MajorRelease{*year, parts.size() > 1 ? parse_integer<int>(parts[1]).value_or(0) : 0};
}

std::string name_of(MajorRelease one) { return std::format("{}.{}", one.first, one.second); }

}  // namespace

OpenUpgrade open_upgrade(const UpgradeSettings& settings, const std::vector<std::string>& versions,
                         std::string_view expected) {
  // No setting stops a version like "25.2-upgrading-to-25.3-step-004" any more.
  if (settings.active_version.value_or("").contains("-")) return {};
  std::set<MajorRelease> releases;
  for (const auto& version : versions) {
    if (const auto release = major_release_of(version)) releases.insert(*release);
  }
  auto active = major_release_of(settings.active_version.value_or(""));
  // Where the settings are not known, the oldest binary stands for the active release.
  if (!active && !releases.empty()) active = *releases.begin();
  if (const auto release = major_release_of(expected)) releases.insert(*release);
  if (!active || releases.empty()) return {};
  const auto newest = *releases.rbegin();
  const auto is_behind = [&](const std::optional<std::string>& version) {
    return major_release_of(version.value_or("")).value_or(newest) < newest;
  };
  const bool is_manual = settings.auto_upgrade_enabled == false;
  const bool is_preserved = settings.preserve_downgrade_option == name_of(*active);
  return {.active = *active,
          .newest = newest,
          .may_finalize = *active < newest && !is_manual && !is_preserved,
          .awaits_reset = is_behind(settings.preserve_downgrade_option),
          .awaits_version = is_manual && is_behind(settings.active_version)};
}

std::string finalization_warning(const OpenUpgrade& upgrade, std::string_view before) {
  if (!upgrade.may_finalize) return {};
  const auto from = name_of(upgrade.active);
  // The documentation prefers the first setting, which came with v23.2.
  const auto setting = upgrade.active >= MajorRelease{23, 2}
                           ? "cluster.auto_upgrade.enabled = false"
                           : "cluster.preserve_downgrade_option = '" + from + "'";
  return std::format(
      "This major upgrade may finalize itself once all nodes run the new release, and then there "
      "is no way back to v{}; to keep it, run `SET CLUSTER SETTING {};` before {}",
      from, setting, before);
}

// CockroachDB refuses to set the version while the downgrade option is set.
std::string how_to_finalize(const OpenUpgrade& upgrade) {
  std::string statements;
  if (upgrade.awaits_reset) statements = "RESET CLUSTER SETTING cluster.preserve_downgrade_option";
  if (upgrade.awaits_version)
    add_item(statements, " and then ",
             std::format("SET CLUSTER SETTING version = '{}'", name_of(upgrade.newest)));
  return statements;
}

}  // namespace faultline
