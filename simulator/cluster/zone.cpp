#include "simulator/cluster/zone.hpp"

#include <algorithm>

#include "simulator/cluster/codec.hpp"

namespace faultline::sim::cluster {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Zone, replicas, constraints, shares)

std::string encode_zone(const Zone& zone) { return to_text(zone); }

std::optional<Zone> decode_zone(std::string_view text) { return from_text<Zone>(text); }

bool allows(const Zone& zone, const std::string& locality) {
  return std::ranges::all_of(zone.constraints,
                             [&](const std::string& tier) { return has_tier(locality, tier); });
}

bool has_tier(std::string_view locality, std::string_view tier) {
  for (std::size_t from = 0; from < locality.size();) {
    const auto end = std::min(locality.find(',', from), locality.size());
    if (locality.substr(from, end - from) == tier) return true;
    from = end + 1;
  }
  return false;
}

std::int64_t diversity_score(std::string_view one, std::string_view other) {
  const auto take_value = [](std::string_view& rest) {
    const auto tier = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(tier.size() + 1, rest.size()));
    return tier.substr(tier.find('=') + 1);
  };
  std::int64_t tiers = 0, shared = 0;
  for (; !one.empty() && !other.empty(); ++tiers) {
    if (take_value(one) == take_value(other) && shared == tiers) ++shared;
  }
  return kDiversityMax * (tiers + 1 - shared) / (tiers + 1);
}

}  // namespace faultline::sim::cluster
