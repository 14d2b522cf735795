#pragma once

#include <string>
#include <utility>
#include <vector>

#include "exporter/sources/placement.hpp"
#include "exporter/sources/zones.hpp"

namespace faultline::test {

/// Describes a number of ranges that have their replicas on the same stores.
struct Placed {
  std::vector<StoreId> voters;
  std::int64_t ranges = 0;
  std::vector<std::pair<std::int64_t, std::string>> named = {};  ///< Id and key of the first ones.
  std::vector<StoreId> others = {};
};

inline sources::PlacementPart with_ranges(sources::PlacementPart part,
                                          const std::vector<Placed>& all) {
  for (const auto& some : all) {
    for (std::size_t i = 0; i < static_cast<std::size_t>(some.ranges); ++i) {
      const auto [id, key] = i < some.named.size()
                                 ? some.named[i]
                                 : std::pair{1'000 + part.groups.ranges(), std::string{}};
      part.groups.add({id, key, some.voters, some.others});
    }
  }
  return part;
}

/// Gives the tables their names, by table id. A name has the form "bank.accounts".
inline void name_tables(sources::PlacementPart& part,
                        const std::map<std::int64_t, std::string>& names) {
  sources::TableNames tables;
  for (const auto& [id, name] : names) tables[id] = {name.substr(0, name.find('.')), name};
  part.names = std::make_shared<const sources::TableNames>(std::move(tables));
  part.names_known = sources::NamesKnown::visible;
}

/// Returns the statement that the server prints for fields such as "num_replicas = 5".
inline std::string zone_statement(const std::vector<std::string>& fields) {
  std::string text = "ALTER TABLE shop.public.orders CONFIGURE ZONE USING\n\tgc.ttlseconds = 600";
  for (const auto& field : fields) text += ",\n\t" + field;
  return text;
}

inline sources::ZonesPart::Config zone_config(const std::vector<std::string>& fields) {
  return std::make_shared<const sources::ZoneConfig>(
      sources::parse_zone_config(zone_statement(fields)).value());
}

/// Returns what an admin sees if every range is to have the replicas that it has, anywhere.
inline sources::ZonesPart unconstrained_zones() {
  return {.named = {{sources::kDefaultZone, std::make_shared<const sources::ZoneConfig>()}},
          .is_complete = true};
}

inline std::vector<StoreId> stores_at(const sources::VoterGroups& groups,
                                      std::span<const sources::Slot> slots) {
  std::vector<StoreId> stores;
  for (const auto slot : slots) stores.push_back(groups.stores()[slot].id);
  return stores;
}

}  // namespace faultline::test
