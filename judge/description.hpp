#pragma once

#include <string>

#include "common/cluster/snapshot.hpp"

namespace faultline::judge {

/// Describes the cluster, and leaves out what is not known. For example: "5 nodes in 2 regions run
/// the database bank. Each of its 15 tables has 3 replicas." Pure.
[[nodiscard]] std::string description_of(const ClusterSnapshot& snapshot);

}  // namespace faultline::judge
