#pragma once

#include <set>
#include <string>
#include <vector>

#include "exporter/sources/gossip.hpp"
#include "exporter/sources/process.hpp"
#include "exporter/sources/roster.hpp"
#include "exporter/sql/open_connections.hpp"

namespace faultline::sources {

/// Returns the addresses that may lead to a draining node. A drain shows first in the node's
/// readiness check, and in its liveness record only when its clients have left. A node that is not
/// ready for another reason keeps our sessions: without quorum, new ones may be impossible.
///
/// An address that no node advertises may be a load balancer's if it belongs to no node, or is the
/// only one in `given`. Pure.
[[nodiscard]] sql::Drains find_drains(const std::vector<Member>& members,
                                      const ProcessPart& processes, const GossipView& gossip,
                                      const std::vector<std::string>& given);

/// Returns the SQL addresses that two nodes have advertised while both ran, as nodes do that name
/// their load balancer in --advertise-sql-addr. Pure.
[[nodiscard]] std::set<std::string> advertised_balancers(const GossipView& view);

}  // namespace faultline::sources
