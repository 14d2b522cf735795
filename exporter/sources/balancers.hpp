#pragma once

#include <set>
#include <string>

#include "exporter/sources/gossip.hpp"

namespace faultline::sources {

/// Returns the SQL addresses that two nodes have advertised while both ran, as nodes do that name
/// their load balancer in --advertise-sql-addr. Pure.
[[nodiscard]] std::set<std::string> advertised_balancers(const GossipView& view);

}  // namespace faultline::sources
