#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "common/base/ids.hpp"

namespace faultline::sources {

/// Users' tables have ids from 100 on, and from 50 on if they were created before v22.1. From 50
/// on, only its name tells whose a table is: system tables that an upgrade adds get ordinary ids.
inline constexpr std::int64_t kSystemTableMax = 99;
inline constexpr std::int64_t kOldSystemTableMax = 49;
/// The key of a virtual cluster's table is its own id plus the cluster's id times this number.
inline constexpr std::int64_t kIdsPerTenant = std::int64_t{1} << 32U;
/// Stands in for a table id for all ranges that do not begin in a user's table.
inline constexpr std::int64_t kSystemRanges = 0;

/// Holds one range descriptor.
///
/// While a range swaps one voter for another it is in a joint configuration, and needs a majority
/// of its old voters too. The server lists the new ones only: an outgoing voter is in no column.
struct RangeRow {
  std::int64_t id = 0;
  std::string name;  ///< start_pretty.
  std::vector<StoreId> voters;
  std::vector<StoreId> others = {};  ///< The stores of the replicas that do not vote.
  bool moving = false;               ///< A replica is being added or removed: a learner.
};

/// Identifies a store by its index in `VoterGroups::stores`.
using Slot = std::uint16_t;

/// Describes the ranges whose replicas are on the same stores.
struct VoterGroup {
  std::span<const Slot> voters;
  std::span<const Slot> others;
  std::int64_t ranges = 0;
  bool moving = false;

  /// Returns the voters and then the others, which follow them in memory.
  [[nodiscard]] std::span<const Slot> replicas() const {
    return {voters.data(), voters.size() + others.size()};
  }
};

/// Counts the voting and the other replicas on one store.
struct StoreReplicas {
  StoreId id;
  std::int64_t voters = 0;
  std::int64_t others = 0;
  [[nodiscard]] std::int64_t all() const { return voters + others; }
};

/// Counts the ranges of one table in one VoterGroup.
struct TableShare {
  std::uint32_t group = 0;
  std::uint32_t ranges = 0;
  std::uint32_t example = 0;  ///< The id of the first such range; 0 if that range is in `named()`.
};

/// Identifies a single range, with its table and its VoterGroup.
struct KnownRange {
  std::int64_t id = 0;
  std::string name;  ///< Its first key up to table and index, or only up to the table.
  std::int64_t table = kSystemRanges;
  std::size_t group = 0;
};

/// Returns the range that `share.example` identifies, which must not be 0.
[[nodiscard]] KnownRange example_of(std::int64_t table, const TableShare& share);

/// Identifies the range that holds the first key of an index.
struct IndexStart {
  std::int64_t table = 0;
  std::int64_t range = 0;
  std::uint32_t index = 0;
  std::uint32_t group = 0;
};

/// Counts the ranges that begin in one table, in total and by VoterGroup.
struct TableGroups {
  std::int64_t ranges = 0;
  std::vector<TableShare> shares;
};

/// Stores the range descriptors as counts by table and set of replicas. In a cluster of 200 nodes
/// nearly every range of a table has a set of its own, so a count is kept in about 30 bytes.
class VoterGroups {
 public:
  static constexpr std::int64_t kNamedMax = 10'000;
  static constexpr std::int64_t kRangesMax = 5'000'000;

  VoterGroups() = default;
  /// Tables with a higher id count as users' tables, until `give_to_system` is called for them.
  explicit VoterGroups(std::int64_t system_table_max) : system_table_max_(system_table_max) {}

  /// Adds the next range in key order. Returns false if that would exceed `kRangesMax` ranges,
  /// 65,535 stores, or 255 replicas of the range.
  bool add(RangeRow range);
  /// Frees what only `add` needs.
  void shrink();
  /// Counts the ranges that begin in `table` as system ranges. Call it after the last `add`.
  void give_to_system(std::int64_t table);

  [[nodiscard]] std::int64_t ranges() const { return ranges_; }
  [[nodiscard]] std::size_t size() const { return rows_.size(); }
  [[nodiscard]] VoterGroup operator[](std::size_t group) const {
    const Row& row = rows_[group];
    const Slot* voters = slots_.data() + row.at;
    return {{voters, row.voters}, {voters + row.voters, row.others}, row.ranges, row.moving};
  }
  /// Returns one group for each number of voters, moving or not. While all stores are alike, a rule
  /// that only counts voters needs no other groups.
  [[nodiscard]] const std::vector<std::size_t>& samples() const { return samples_; }
  /// Returns the stores that have a replica.
  [[nodiscard]] const std::vector<StoreReplicas>& stores() const { return stores_; }
  [[nodiscard]] StoreReplicas replicas_on(StoreId store) const;
  /// Returns the tables in which ranges begin, by id, which is key order.
  [[nodiscard]] const std::map<std::int64_t, TableGroups>& tables() const { return tables_; }
  /// Returns the range that begins before `table` and holds its first rows, or all of them. Returns
  /// null if a range begins exactly where the table does.
  [[nodiscard]] const KnownRange* shared_range(std::int64_t table) const;
  /// Returns the last range that begins in `table`, which must be one of `tables()`.
  [[nodiscard]] const KnownRange& last_range(std::int64_t table) const {
    return ends_.at(table).last;
  }
  /// Returns where the first index of a table begins, and each other in which a range begins.
  [[nodiscard]] std::vector<IndexStart> index_starts(std::int64_t table) const;
  /// Returns the first `kNamedMax` ranges in key order, which include the system ranges.
  [[nodiscard]] const std::vector<KnownRange>& named() const { return named_; }
  /// Returns up to `most` ranges beyond `named()`: one for each wanted table and group.
  [[nodiscard]] std::vector<KnownRange> examples(
      const std::function<bool(std::int64_t table, std::size_t group)>& is_wanted,
      std::size_t most) const;

 private:
  struct Row {
    std::uint32_t at = 0;  ///< The index in `slots_` of the voters, which the others follow.
    std::uint32_t ranges = 0;
    std::uint8_t voters = 0;
    std::uint8_t others = 0;
    bool moving = false;
  };

  /// Describes the first and the last of the ranges that begin in one table.
  struct Ends {
    bool first_is_table_start = false;
    KnownRange last = {};
  };

  /// Notes that a range begins in an index: at its first key if `is_exact`, and otherwise later.
  void note_index_start(IndexStart start, bool is_exact);
  void append_slots(std::vector<StoreId> stores, std::int64_t StoreReplicas::*count);
  /// Merges the last group into an equal earlier one, if any, and returns the group's index.
  std::uint32_t merge_last();
  /// Returns the entry of `lookup_` that holds the group, or the free entry where it belongs.
  std::uint32_t& lookup_place(std::size_t group);

  std::int64_t system_table_max_ = kSystemTableMax;
  std::int64_t ranges_ = 0;
  std::vector<Row> rows_;
  std::vector<Slot> slots_;
  std::vector<std::size_t> samples_;
  std::vector<StoreReplicas> stores_;
  std::unordered_map<std::int64_t, Slot> slot_of_;
  std::map<std::int64_t, TableGroups> tables_;
  std::map<std::int64_t, Ends> ends_;  ///< By table, also of those that were given to the system.
  std::vector<KnownRange> named_;
  std::vector<IndexStart> index_starts_;  ///< In key order.
  IndexStart last_added_;
  std::vector<std::uint32_t> lookup_;      ///< A hash table of group + 1; 0 is a free place.
  std::vector<std::uint32_t> last_share_;  ///< By group: its latest index in a table's `shares`.
};

/// Checks whether a list of ranges covers all keys. CockroachDB reads descriptors in pages, and
/// ends the list where a page fails. Printed keys do not sort, so each end is matched with a start
/// instead. The keys hold users' values and never leave this class.
class KeyCoverage {
 public:
  void add(const std::string& start, const std::string& end) {
    // A range that was merged between two pages is listed again, with its new end.
    count(start == last_start_ ? last_end_ : start, -1);
    count(end, 1);
    last_start_ = start;
    last_end_ = end;
  }

  /// Returns whether some keys are in no range. Returns false if no range was added.
  [[nodiscard]] bool has_gap() const { return !last_end_.empty() && !unmatched_.empty(); }

 private:
  void count(const std::string& key, int ends) {
    const auto entry = unmatched_.try_emplace(key).first;
    entry->second += ends;
    if (entry->second == 0) unmatched_.erase(entry);
  }

  std::map<std::string, int> unmatched_{{"/Min", 1}, {"/Max", -1}};
  std::string last_start_;
  std::string last_end_;
};

}  // namespace faultline::sources
