#pragma once

#include <vector>

#include "cli/doctor/checks.hpp"
#include "common/cluster/ranges.hpp"

// What `doctor` says about stores, ranges and tables. All are pure.

namespace faultline::cli {

/// The stores that are missing; without the descriptors, why one seems to be.
[[nodiscard]] std::vector<Check> check_stores(const ClusterSnapshot& state);

/// What a read of the descriptors costs a node; a warning where they are many.
[[nodiscard]] std::vector<Check> check_scan_cost(const ClusterSnapshot& state);

/// Whether every table of /api/v1/ranges has its name.
[[nodiscard]] bool are_tables_named(const Ranges& ranges);
[[nodiscard]] Check missing_table_names();

}  // namespace faultline::cli
