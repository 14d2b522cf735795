#pragma once

#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "cli/doctor/checks.hpp"

// What `doctor` says about stores, ranges and tables. `state` is a Snapshot. All are pure.

namespace faultline::cli {

/// Whether the descriptors are worth one read: a store seems to be missing, which only they can
/// prove, and they are few.
[[nodiscard]] bool needs_descriptors(const nlohmann::json& state);

/// The stores that are missing; without the descriptors, why one seems to be.
[[nodiscard]] std::vector<Check> check_stores(const nlohmann::json& state);

/// What a read of the descriptors costs a node; a warning where they are many.
[[nodiscard]] std::vector<Check> check_scan_cost(const nlohmann::json& state);

/// Whether every table of /api/v1/ranges has its name.
[[nodiscard]] bool are_tables_named(const nlohmann::json& ranges);
[[nodiscard]] Check missing_table_names();

}  // namespace faultline::cli
