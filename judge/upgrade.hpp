#pragma once

#include "common/cluster/snapshot.hpp"

namespace faultline::judge {

/// Completes a snapshot that was read from a recording, so that no rule needs to know its release.
/// It gets its nodes' statuses, and what an older release did not record: the states of its links,
/// and the result of the rule for quorum. That is never better than the recorded verdict. Pure.
void upgrade(ClusterSnapshot& snapshot);

}  // namespace faultline::judge
