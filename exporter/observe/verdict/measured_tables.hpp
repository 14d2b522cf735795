#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/cluster/table_checks.hpp"
#include "exporter/observe/evidence/node_record.hpp"
#include "exporter/observe/quorum/opinions.hpp"

namespace faultline::observe {

/// Holds what is kept of one checked key from one run of the observer to the next.
struct KeyMemory {
  std::optional<ObserverTime> outage_since;  ///< The start of its last silence that was an outage.
  std::optional<ObserverTime> disagrees_since;  ///< Since when it contradicts the computed quorum.
  /// When the present loss of quorum was first computed: that of its range, or else of any range.
  std::optional<ObserverTime> loss_seen_at;
  bool is_lost = false;  ///< Its own range has no quorum.
};
using TableMemory = std::map<std::string, KeyMemory>;

/// Holds what the table checks mean for a safety answer. A fact is empty if it concerns no table.
struct TableEvidence {
  std::optional<Fact> measured = {};  ///< Says how many tables are measured.
  std::optional<Fact> paused = {};    ///< Says which tables did not answer their last check.
  std::optional<Fact> silent = {};    ///< Says which have not for long, and through which nodes.
  SteadyTime checked_at = SteadyTime::max();  ///< As in `TableChecks`, but by the steady clock.
  std::set<std::string> keys_without_quorum = {};  ///< By the computation.
};

/// Holds the meaning of the table checks.
struct MeasuredTables {
  std::optional<TableChecks> checks = {};  ///< Empty if the source is off.
  TableEvidence evidence = {};
  TableMemory kept = {};
};

/// Decides which tables answer, pause or are silent, and compares that with the computed quorum.
/// Pure.
[[nodiscard]] MeasuredTables measure_tables(const TableMemory& before, const Readings& readings,
                                            const Opinion& computed, const StoreOwners& owners,
                                            const std::vector<NodeRecord>& nodes, ObserverTime now);

}  // namespace faultline::observe
