#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/view/table.hpp"
#include "common/cluster/snapshot.hpp"

namespace faultline::cli {

// All pure. Times are counted from the snapshot's, so this machine's clock does not matter.

/// Headline, unavailable tables, nodes, open faults, sources whose data is old, and the incident.
[[nodiscard]] std::string status_text(const ClusterSnapshot& state, Paint paint,
                                      const std::string& origin = {});

/// One sentence each for the headline, every node and every fault, without ages:
/// what is in the next list and not in this one has changed.
[[nodiscard]] std::vector<std::string> status_facts(const ClusterSnapshot& state);

/// "222 acknowledged writes of the probe were lost".
[[nodiscard]] std::string lost_writes_text(std::int64_t lost);

/// "n3 for ops@host (r-4f09c2d1e7a8)".
[[nodiscard]] std::string reservation_text(const Reservation& reservation);

}  // namespace faultline::cli
