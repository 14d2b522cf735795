#pragma once

#include <string>
#include <vector>

#include "chaosd/nethold/ruleset.hpp"

namespace faultline::nethold::netlink {

/// The name of the counter in which a table counts the packets that its rules acted on.
inline constexpr const char* kCounterName = "met";

/// Returns the messages of one transaction that append the rules to their chains. The chains and
/// the counter must exist by then. The function is pure.
[[nodiscard]] std::string add_rules(const std::string& table, const std::vector<Chain>& chains);

}  // namespace faultline::nethold::netlink
