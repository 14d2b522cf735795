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

}  // namespace faultline::sim::cluster
