#pragma once

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "exporter/sources/placement.hpp"

namespace faultline::sources {

/// The most keys that are checked, however many tables there are.
inline constexpr std::size_t kTableKeysMax = 32;

/// A set of keys, by their positions in `KeyChoice::keys`.
using KeySet = std::bitset<kTableKeysMax>;

/// The first key of an index. It stands for the range that holds it, and has no value of any row.
struct TableKey {
  std::string hex;
  std::int64_t table = 0;
  std::size_t group = 0;  ///< The replicas of its range, in `KeyChoice::placement`.
};

/// A table with an index that begins in the range of a chosen key. Small tables share a range.
struct CoveredTable {
  std::int64_t id = 0;
  std::int64_t ranges = 0;
  KeySet keys;
};

/// Says which keys are checked, and how much of the user's data they stand for.
struct KeyChoice {
  std::shared_ptr<const PlacementPart> placement;
  std::vector<TableKey> keys = {};
  std::vector<CoveredTable> tables = {};  ///< Named tables and the keys' own tables come first.
  std::int64_t tables_total = 0;
  std::int64_t ranges_total = 0;
  std::vector<std::string> not_found = {};  ///< The named tables that the placement lacks.
};

/// Returns the first key of an index in CockroachDB's encoding, as hexadecimal digits. Pure.
[[nodiscard]] std::string index_key(std::int64_t table, std::int64_t index);

/// Chooses one key for each range in which an index of a user's table begins.
///
/// If there are too many, the `named` tables come first. Then come ranges with different sets of
/// voters, because ranges with the same voters lose their quorum together. `current` has the keys
/// that are checked now, and says whether each is failing. They are preferred, because only a key
/// that has answered can show an outage. Pure.
[[nodiscard]] KeyChoice choose_keys(std::shared_ptr<const PlacementPart> placement,
                                    const std::vector<std::string>& named,
                                    const std::map<std::string, bool>& current);

}  // namespace faultline::sources
