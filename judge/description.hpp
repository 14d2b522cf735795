#pragma once

#include <string>

#include "common/cluster/snapshot.hpp"

namespace faultline::judge {

/// "5 nodes in 2 regions run the database bank. Each of its 15 tables has 3 replicas." What is not
/// known is left out. Pure.
[[nodiscard]] std::string description_of(const ClusterSnapshot& snapshot);

}  // namespace faultline::judge
