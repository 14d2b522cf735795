#pragma once

#include <array>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/api/questions.hpp"
#include "common/cluster/advice.hpp"
#include "exporter/safety/impact.hpp"

namespace faultline::questions {

inline constexpr std::array kSurvivalLevels{SurvivalLevel::node, SurvivalLevel::zone,
                                            SurvivalLevel::region};

/// Which losses each database survives, beside those of the nodes that are not in `up`; by name,
/// without the probe's. None survives a loss that takes the meta or the liveness range. Needs
/// descriptors. Pure.
[[nodiscard]] std::vector<DatabaseSurvival> survival_of(const ImpactBasis& basis,
                                                        const std::set<NodeId>& up);
/// Unknown also if there are none.
[[nodiscard]] AdviceAnswer all_survive(const std::vector<DatabaseSurvival>& databases,
                                       SurvivalLevel level);

/// Fails with `invalid` for a database that the cluster does not have. `question` names no nodes.
/// Pure.
[[nodiscard]] Result<Survival> survival(const ImpactBasis& basis, const ImpactQuestion& question,
                                        const api::SurvivalRequest& goal, WallTime now);

/// `survival_of` for scrapes, which seldom find anything changed. Any thread.
class SurvivalGauges {
 public:
  /// None: it is not known. `basis` may be null.
  [[nodiscard]] std::vector<DatabaseSurvival> now(const ImpactBasis* basis, WallTime now);

 private:
  std::mutex mutex_;  // Guards the rest.
  std::weak_ptr<const sources::PlacementPart> placement_;
  observe::StoreOwners stores_;
  std::map<NodeId, std::string> localities_;  ///< Of the nodes that were up.
  std::vector<DatabaseSurvival> databases_;
};

}  // namespace faultline::questions
