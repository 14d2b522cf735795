#pragma once

#include <string>
#include <utility>
#include <vector>

#include "exporter/sources/placement.hpp"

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

inline std::vector<StoreId> stores_at(const sources::VoterGroups& groups,
                                      std::span<const sources::Slot> slots) {
  std::vector<StoreId> stores;
  for (const auto slot : slots) stores.push_back(groups.stores()[slot].id);
  return stores;
}

}  // namespace faultline::test
