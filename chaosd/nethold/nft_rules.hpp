#pragma once

#include <string>
#include <vector>

#include "chaosd/nethold/ruleset.hpp"

namespace faultline::nethold::netlink {

/// The table's counter of the packets that its rules acted on.
inline constexpr const char* kCounterName = "met";

/// The messages of one transaction that append the rules to their chains. The chains and the
/// counter must exist by then. Pure.
[[nodiscard]] std::string add_rules(const std::string& table, const std::vector<Chain>& chains);

}  // namespace faultline::nethold::netlink
