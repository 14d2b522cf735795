#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/cluster/impact.hpp"

namespace faultline::report {

/// Counts the ranges that a fault would hit. The two counts differ if the forecast takes a
/// precaution, such as counting a node as unavailable although it still runs.
struct Bounds {
  std::int64_t least = 0;  ///< Without the precautions.
  std::int64_t most = 0;

  [[nodiscard]] bool is_exact() const { return least >= most; }
};

/// Returns how many ranges would lose quorum; none if that is not known.
[[nodiscard]] Bounds quorum_loss_of(const Impact& impact);

/// Says "would" only of the ranges that are certain to be hit: "8 ranges would lose quorum", "up to
/// 8 ranges may lose quorum" or "3 ranges would lose quorum, and up to 8 may". With a `total`, the
/// first count reads "8 of 78 ranges".
[[nodiscard]] std::string ranges_would(Bounds ranges, std::string_view predicate,
                                       std::optional<std::int64_t> total = {});

}  // namespace faultline::report
