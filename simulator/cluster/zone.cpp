#include "simulator/cluster/zone.hpp"

#include <algorithm>

#include "common/base/text.hpp"
#include "simulator/cluster/codec.hpp"
#include "simulator/cluster/layout.hpp"

namespace faultline::sim::cluster {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Zone, replicas, constraints, shares,
                                                is_unconstrained, gc_seconds, is_discarded)

void Zone::take_constraints(const Zone& other) {
  constraints = other.constraints;
  shares = other.shares;
  is_unconstrained = constraints.empty() && shares.empty();
}

std::vector<std::string> zone_keys(RangeNumber range, const std::string& database) {
  // RANGE system and DATABASE system are stored for their first ranges.
  if (range == kTimeSeriesRange + 1) range = kStatusRange;
  if (range == kDefaultZone ? database == "system"
                            : range > kSystemConfigRange && range <= kLastSystemRange) {
    range = kSystemConfigRange;
  }
  std::vector<std::string> keys;
  if (range != kDefaultZone) keys.push_back(row_key("zone", range));
  const bool is_of_user = range == kDefaultZone || range >= kFirstUserRange;
  if (is_of_user && !database.empty()) keys.push_back("zone/database/" + database);
  keys.push_back(row_key("zone", kDefaultZone));
  return keys;
}

std::optional<Zone> initial_zone(const std::string& key) {
  static const auto kInitial = [] {
    const auto entry = [](RangeNumber range, std::int64_t replicas, std::int64_t gc_seconds) {
      return std::pair{row_key("zone", range), Zone{replicas, {}, {}, true, gc_seconds}};
    };
    return std::map<std::string, Zone>{entry(kDefaultZone, 3, 14400), entry(kMetaRange, 5, 3600),
                                       entry(kLivenessRange, 5, 600), entry(kStatusRange, 5, 14400),
                                       entry(kSystemConfigRange, 5, 14400)};
  }();
  const auto found = kInitial.find(key);
  return found == kInitial.end() ? std::nullopt : std::optional(found->second);
}

namespace {

void inherit(Zone& zone, const Zone& parent) {
  if (zone.replicas == 0) zone.replicas = parent.replicas;
  if (zone.gc_seconds == 0) zone.gc_seconds = parent.gc_seconds;
  if (!zone.sets_constraints() && parent.sets_constraints()) zone.take_constraints(parent);
}

}  // namespace

std::optional<Zone> own_zone(const ZoneLookup& stored, const std::string& key) {
  auto zone = stored(key);
  if (!zone) return initial_zone(key);
  if (zone->is_discarded) return std::nullopt;
  if (const auto initial = initial_zone(key)) inherit(*zone, *initial);
  return zone;
}

Zone full_zone(const ZoneLookup& stored, const std::vector<std::string>& keys,
               std::int64_t factor) {
  Zone full;
  for (const std::string& key : keys) {
    auto own = own_zone(stored, key);
    if (own && factor > 0 && !stored(key)) own->replicas = factor;
    if (own) inherit(full, *own);
  }
  return full;
}

std::string encode_zone(const Zone& zone) { return to_text(zone); }

std::optional<Zone> decode_zone(std::string_view text) { return from_text<Zone>(text); }

bool allows(const Zone& zone, const std::string& locality) {
  return std::ranges::all_of(zone.constraints,
                             [&](const std::string& tier) { return matches(locality, tier); });
}

bool matches(std::string_view locality, std::string_view terms) {
  const auto tiers = split(locality, ',');
  return std::ranges::all_of(split(terms, ','), [&](std::string_view term) {
    const bool is_prohibited = term.starts_with('-');
    return (std::ranges::count(tiers, term.substr(is_prohibited ? 1 : 0)) == 0) == is_prohibited;
  });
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
