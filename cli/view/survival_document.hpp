#pragma once

#include "common/cluster/advice.hpp"
#include "common/cluster/snapshot.hpp"
#include "common/report/document.hpp"

namespace faultline::cli {

/// Writes the answer of `survival` down for readers who cannot ask the cluster: with its date, the
/// places that it counted, and what it did not check. `state` was read right after the answer.
[[nodiscard]] report::Document survival_document(const Survival& survival,
                                                 const ClusterSnapshot& state);

}  // namespace faultline::cli
