#pragma once

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/text.hpp"

namespace faultline {

/// Returns whether `locality` has every one of `tiers`, such as "zone=b".
[[nodiscard]] inline bool has_tiers(std::string_view locality,
                                    const std::vector<std::string>& tiers) {
  const auto own = split(locality, ',');
  return std::ranges::all_of(
      tiers, [&](std::string_view tier) { return std::ranges::count(own, tier, trimmed) > 0; });
}

/// Cuts a locality such as "cloud=gce,region=eu,zone=a,rack=7" after its first tier with one of
/// `keys`, so that zones of the same name in two regions differ. Returns "" if no tier matches.
[[nodiscard]] inline std::string locality_up_to(std::string_view locality,
                                                std::initializer_list<std::string_view> keys) {
  std::string tiers;
  for (const auto tier : split(locality, ',')) {
    tiers.append(tiers.empty() ? "" : ",").append(trimmed(tier));
    // Kubernetes' labels are used as keys, too: topology.kubernetes.io/zone.
    const auto key = trimmed(tier.substr(0, tier.find('=')));
    if (std::ranges::count(keys, lower(key.substr(key.rfind('/') + 1))) > 0) return tiers;
  }
  return "";
}

[[nodiscard]] inline std::string zone_of(std::string_view locality) {
  auto zone = locality_up_to(locality, {"zone", "az", "availability-zone", "availability_zone"});
  return zone.empty() ? locality_up_to(locality, {"datacenter", "dc"}) : zone;
}

/// Returns only the region's tier, as "region=eu": CockroachDB identifies a region by name alone.
[[nodiscard]] inline std::string region_of(std::string_view locality) {
  const auto tiers = locality_up_to(locality, {"region"});
  return tiers.substr(tiers.rfind(',') + 1);
}

}  // namespace faultline
