#pragma once

#include <memory>

#include "common/cluster/snapshot.hpp"
#include "exporter/sources/placement.hpp"

namespace faultline::observe {

/// Caches the count of the user's tables, which is made once for each read of the descriptors.
struct CountedContents {
  std::weak_ptr<const sources::PlacementPart> placement;
  Contents contents;
};

/// Counts the user's tables. `placement` is null if the descriptors are missing or too old. Pure.
[[nodiscard]] CountedContents count_contents(
    const CountedContents& before, const std::shared_ptr<const sources::PlacementPart>& placement);

}  // namespace faultline::observe
