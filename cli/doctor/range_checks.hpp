#pragma once

#include <vector>

#include "cli/doctor/checks.hpp"
#include "common/cluster/ranges.hpp"

// The checks of `doctor` on stores, ranges and tables. All of these functions are pure.

namespace faultline::cli {

/// Reports the missing stores. Without the range descriptors, it warns if a store seems missing.
[[nodiscard]] std::vector<Check> check_stores(const ClusterSnapshot& state);

/// Reports what a scan of the range descriptors costs a node, as a warning if there are many.
[[nodiscard]] std::vector<Check> check_scan_cost(const ClusterSnapshot& state);

/// Returns whether the name of every table in /api/v1/ranges is known.
[[nodiscard]] bool are_tables_named(const Ranges& ranges);
/// Returns the warning that some table names cannot be read.
[[nodiscard]] Check missing_table_names();

}  // namespace faultline::cli
