#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/cluster/table_checks.hpp"
#include "exporter/observe/impact_basis.hpp"
#include "exporter/observe/quorum/opinions.hpp"

namespace faultline::observe {

/// Holds what is kept of one checked key from one run of the observer to the next.
struct KeyMemory {
  std::optional<WallTime> outage_since;     ///< The start of its last silence that was an outage.
  std::optional<WallTime> disagrees_since;  ///< Since when it contradicts the computed quorum.
};
using TableMemory = std::map<std::string, KeyMemory>;

/// Holds the meaning of the table checks.
struct MeasuredTables {
  std::optional<TableChecks> checks = {};  ///< Empty if the source is off.
  std::vector<std::string> silent = {};    ///< The names of all silent tables, sorted.
  TableEvidence evidence = {};
  TableMemory kept = {};
};

/// Decides which tables answer, pause or are silent, and compares that with the computed quorum.
/// `now` and the times of the result are by the observer's clock. Pure.
[[nodiscard]] MeasuredTables measure_tables(const TableMemory& before, const Readings& readings,
                                            const Opinions& opinions,
                                            const std::vector<NodeRecord>& nodes, WallTime now);

}  // namespace faultline::observe
