#pragma once

#include <optional>

namespace faultline {

/// Returns a copy of the value that `map` has for `key`, if it has one.
template <class Map>
[[nodiscard]] std::optional<typename Map::mapped_type> value_at(const Map& map,
                                                                const typename Map::key_type& key) {
  const auto found = map.find(key);
  return found == map.end() ? std::nullopt : std::optional{found->second};
}

}  // namespace faultline
