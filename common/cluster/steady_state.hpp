#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include "common/cluster/names.hpp"

namespace faultline {

/// The figures that must hold before a run begins, or those of a cluster.
struct SteadyState {
  std::optional<std::int64_t> nodes_up;                ///< At least.
  std::optional<std::int64_t> can_lose_nodes;          ///< At least.
  std::optional<std::int64_t> ranges_without_quorum;   ///< At most.
  std::optional<std::int64_t> ranges_underreplicated;  ///< At most.
  FAULTLINE_FIELDS(nodes_up, can_lose_nodes, ranges_without_quorum, ranges_underreplicated);
};

/// Empty: it holds. What `wanted` leaves out is not checked; what is unknown `now` does not hold.
[[nodiscard]] std::string why_not_steady(const SteadyState& wanted, const SteadyState& now);

}  // namespace faultline
