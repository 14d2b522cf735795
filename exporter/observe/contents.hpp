#pragma once

#include <memory>

#include "common/cluster/snapshot.hpp"
#include "exporter/sources/placement.hpp"

namespace faultline::observe {

/// The user's tables are counted once for each read of the descriptors.
struct CountedContents {
  std::weak_ptr<const sources::PlacementPart> placement;
  Contents contents;
};

/// `placement` is null if there are no descriptors, or they are too old. Pure.
[[nodiscard]] CountedContents count_contents(
    const CountedContents& before, const std::shared_ptr<const sources::PlacementPart>& placement);

}  // namespace faultline::observe
