#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/cluster/names.hpp"

namespace faultline {

// Where the ranges are: the answer of GET /api/v1/ranges, field by field as Ranges in
// schema/stream.schema.json.

/// moving: a replica is being added or removed.
FAULTLINE_ENUM(RangeState, healthy, underreplicated, unavailable, moving);

struct RangeView {
  std::int64_t id = 0;
  std::string table;
  std::vector<NodeId> replicas;  ///< Sorted.
  std::optional<NodeId> leaseholder;
  RangeState state = RangeState::healthy;
  std::vector<NodeId> voters = {};  ///< Those of `replicas` that count for quorum. Sorted.
  /// Those of `replicas` that were made in place of a node that is still down. Sorted.
  std::optional<std::vector<NodeId>> rebuilt_on = {};
  FAULTLINE_FIELDS(id, table, replicas, leaseholder, state, voters, kOnlyIfSet, rebuilt_on);
};

/// The counts are of the ranges that begin in the table, so each range is counted once.
struct TableRanges {
  std::string name;
  std::int64_t ranges = 0;
  std::int64_t underreplicated = 0;  ///< With a voter missing, quorum or not.
  std::int64_t unavailable = 0;      ///< Without quorum.
  std::map<NodeId, std::int64_t> replicas = {};
  std::optional<std::map<NodeId, std::int64_t>> leases = {};
  /// The range that begins before the table and holds its first rows, or all of them.
  std::optional<RangeView> shared_range = {};
  FAULTLINE_FIELDS(name, ranges, underreplicated, unavailable, replicas, leases, kOnlyIfSet,
                   shared_range);
};

struct Ranges {
  std::optional<std::int64_t> total;  ///< Empty: never read.
  std::optional<WallTime> read_at;
  std::optional<WallTime> leases_read_at;
  std::string reason;  ///< Why there is nothing, or why it may be wrong.
  std::vector<TableRanges> tables;
  std::vector<RangeView> ranges;  ///< In key order; empty if there are too many to list.
  FAULTLINE_FIELDS(total, read_at, leases_read_at, reason, tables, ranges);
};

/// reading: it was asked of the cluster just now; ask again. unknown: see `reason`.
FAULTLINE_ENUM(LeasesState, reading, known, unknown);

/// Who holds the leases of one table's ranges: the answer of GET /api/v1/leaseholders, field
/// by field schema/leaseholders.schema.json.
struct TableLeases {
  using State = LeasesState;
  struct Holder {
    NodeId node_id;
    std::int64_t leases = 0;
    FAULTLINE_FIELDS(node_id, leases);
  };

  std::string table;  ///< As database.schema.table.
  State state = State::reading;
  std::string reason = {};
  std::optional<WallTime> read_at = {};
  std::optional<std::int64_t> ranges = {};  ///< Of the table; known only.
  std::vector<Holder> nodes = {};           ///< Most leases first, then by id; known only.
  static constexpr int kVersion = 1;
  FAULTLINE_FIELDS(table, state, reason, read_at, ranges, nodes);
};

}  // namespace faultline
