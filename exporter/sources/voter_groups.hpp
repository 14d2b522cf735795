#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/base/ids.hpp"

namespace faultline::sources {

/// Users' tables have ids from 100 on, and from 50 on if they were created before v22.1. From 50
/// on, only its name tells whose a table is: system tables that an upgrade adds get ordinary ids.
inline constexpr std::int64_t kSystemTableMax = 99;
inline constexpr std::int64_t kOldSystemTableMax = 49;
/// A table of a virtual cluster has this, times the id of that cluster, added to its own id.
inline constexpr std::int64_t kIdsPerTenant = std::int64_t{1} << 32U;
/// In place of a table's id, for all ranges that begin in no table of a user.
inline constexpr std::int64_t kSystemRanges = 0;

/// One range descriptor.
///
/// While a range swaps one voter for another it is in a joint configuration, and needs a majority
/// of its old voters too. The server lists the new ones only: an outgoing voter is in no column.
struct RangeRow {
  std::int64_t id = 0;
  std::string name;  ///< start_pretty.
  std::vector<StoreId> voters;
  std::vector<StoreId> others = {};  ///< Their replicas do not vote.
  bool moving = false;               ///< A replica is being added or removed: a learner.
};

/// A store, as its place in `VoterGroups::stores`.
using Slot = std::uint16_t;

/// Ranges whose replicas are on the same stores.
struct VoterGroup {
  std::span<const Slot> voters;
  std::span<const Slot> others;
  std::int64_t ranges = 0;
  bool moving = false;
};

struct StoreReplicas {
  StoreId id;
  std::int64_t voters = 0;
  std::int64_t others = 0;
};

/// The ranges of one table in one group.
struct TableShare {
  std::uint32_t group = 0;
  std::uint32_t ranges = 0;
  std::uint32_t example = 0;  ///< The id of the first of them; 0 if that one is kept by name.
};

struct KnownRange {
  std::int64_t id = 0;
  std::string name;  ///< Its first key up to table and index, or only up to the table.
  std::int64_t table = kSystemRanges;
  std::size_t group = 0;
};

/// The share's `example`, which is not 0.
[[nodiscard]] KnownRange example_of(std::int64_t table, const TableShare& share);

struct TableGroups {
  std::int64_t ranges = 0;
  std::vector<TableShare> shares;
};

/// The range descriptors as counts by table and set of replicas. In a cluster of 200 nodes nearly
/// every range of a table has a set of its own, so a count is kept in about 30 bytes.
class VoterGroups {
 public:
  static constexpr std::int64_t kNamedMax = 10'000;
  static constexpr std::int64_t kRangesMax = 5'000'000;

  VoterGroups() = default;
  /// Tables above that id count as users', until `give_to_system`.
  explicit VoterGroups(std::int64_t system_table_max) : system_table_max_(system_table_max) {}

  /// In key order. False: over `kRangesMax`, 65,535 stores, or 255 replicas of the range.
  bool add(RangeRow range);
  /// Frees what only `add` needs.
  void shrink();
  /// After the last `add`: the ranges that begin in that table count as the system's.
  void give_to_system(std::int64_t table);

  [[nodiscard]] std::int64_t ranges() const { return ranges_; }
  [[nodiscard]] std::size_t size() const { return rows_.size(); }
  [[nodiscard]] VoterGroup operator[](std::size_t group) const {
    const Row& row = rows_[group];
    const Slot* voters = slots_.data() + row.at;
    return {{voters, row.voters}, {voters + row.voters, row.others}, row.ranges, row.moving};
  }
  /// Those with a replica.
  [[nodiscard]] const std::vector<StoreReplicas>& stores() const { return stores_; }
  [[nodiscard]] StoreReplicas replicas_on(StoreId store) const;
  /// The tables in which ranges begin. By id, which is key order.
  [[nodiscard]] const std::map<std::int64_t, TableGroups>& tables() const { return tables_; }
  /// The range that begins before that table and holds its first rows, or all of them. Null: a
  /// range begins exactly where the table does.
  [[nodiscard]] const KnownRange* shared_range(std::int64_t table) const;
  /// The last range that begins in that table, which is one of `tables`.
  [[nodiscard]] const KnownRange& last_range(std::int64_t table) const {
    return ends_.at(table).last;
  }
  /// The first `kNamedMax` in key order, so those of the system among them.
  [[nodiscard]] const std::vector<KnownRange>& named() const { return named_; }
  /// Of the later ranges, `most` that are in such groups: one for each table and group.
  [[nodiscard]] std::vector<KnownRange> examples(
      const std::function<bool(std::int64_t table, std::size_t group)>& is_wanted,
      std::size_t most) const;

 private:
  struct Row {
    std::uint32_t at = 0;  ///< In `slots_`: the voters, then the others.
    std::uint32_t ranges = 0;
    std::uint8_t voters = 0;
    std::uint8_t others = 0;
    bool moving = false;
  };

  /// Of the ranges that begin in one table.
  struct Ends {
    bool first_is_table_start = false;
    KnownRange last = {};
  };

  void append_slots(std::vector<StoreId> stores, std::int64_t StoreReplicas::*count);
  /// The group that equals the last one, which is removed if there is another.
  std::uint32_t merge_last();
  /// Where in `lookup_` that group is, or belongs.
  std::uint32_t& lookup_place(std::size_t group);

  std::int64_t system_table_max_ = kSystemTableMax;
  std::int64_t ranges_ = 0;
  std::vector<Row> rows_;
  std::vector<Slot> slots_;
  std::vector<StoreReplicas> stores_;
  std::map<StoreId, Slot> slot_of_;
  std::map<std::int64_t, TableGroups> tables_;
  std::map<std::int64_t, Ends> ends_;  ///< By table, also of those that were given to the system.
  std::vector<KnownRange> named_;
  std::vector<std::uint32_t> lookup_;      ///< A hash table of group + 1; 0 is a free place.
  std::vector<std::uint32_t> last_share_;  ///< By group: where in its table's shares it was last.
};

}  // namespace faultline::sources
