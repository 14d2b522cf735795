#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include "common/cluster/names.hpp"

namespace faultline {

/// Holds either the limits that a cluster must meet before a run begins, or its actual figures.
struct SteadyState {
  std::optional<std::int64_t> nodes_up;                ///< At least.
  std::optional<std::int64_t> can_lose_nodes;          ///< At least.
  std::optional<std::int64_t> ranges_without_quorum;   ///< At most.
  std::optional<std::int64_t> ranges_underreplicated;  ///< At most.
  FAULTLINE_FIELDS(nodes_up, can_lose_nodes, ranges_without_quorum, ranges_underreplicated);
};

/// Returns why `now` does not meet `wanted`, or "" if it does. A limit that `wanted` leaves out is
/// not checked; a figure that is unknown in `now` fails its check.
[[nodiscard]] std::string why_not_steady(const SteadyState& wanted, const SteadyState& now);

}  // namespace faultline
