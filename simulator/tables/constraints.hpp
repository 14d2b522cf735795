#pragma once

#include <string>

#include "simulator/cluster/zone.hpp"

namespace faultline::sim::tables {

/// Reads a list, "[+region=eu, -zone=a]", or a map, "{'+region=eu,+zone=a': 1, +region=us: 2}".
/// Throws if the text is neither.
[[nodiscard]] cluster::Zone parse_constraints(const std::string& text);
/// Returns the zone's constraints as the SQL string that the server shows.
[[nodiscard]] std::string constraints_sql(const cluster::Zone& zone);

}  // namespace faultline::sim::tables
