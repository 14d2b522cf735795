#pragma once

#include <array>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "common/api/exporter.hpp"
#include "common/cluster/advice.hpp"
#include "exporter/safety/impact.hpp"

namespace faultline::questions {

inline constexpr std::array kSurvivalLevels{SurvivalLevel::node, SurvivalLevel::zone,
                                            SurvivalLevel::region};

/// Returns whether all databases survive a loss at `level`; `unknown` if there are no databases.
[[nodiscard]] YesNo all_survive(const std::vector<DatabaseSurvival>& databases,
                                SurvivalLevel level);

/// Answers whether the databases of `goal` survive the loss of a node, a zone or a region. Fails
/// with `invalid` for a database that the cluster does not have. `question` names no nodes. Pure.
[[nodiscard]] Result<Survival> survival(const ImpactBasis& basis, const ImpactQuestion& question,
                                        const api::SurvivalRequest& goal, WallTime now);

/// Says for the snapshots, and so for reports, which single losses the cluster would survive. It
/// computes that once for each read of the descriptors. Only the observer's thread calls it.
class LossForecast {
 public:
  /// Returns a row for each node, zone and region, or nothing unless every member is up.
  [[nodiscard]] std::vector<PlaceLoss> now(const ImpactBasis& basis);

 private:
  std::weak_ptr<const sources::PlacementPart> placement_;
  observe::StoreOwners stores_;
  std::map<NodeId, std::string> localities_;
  std::vector<PlaceLoss> losses_;
};

/// Caches what each database survives for scrapes, which seldom find a change. Any thread may call.
class SurvivalGauges {
 public:
  /// Returns the survival of each database, or an empty list if unknown. `basis` may be null.
  [[nodiscard]] std::vector<DatabaseSurvival> now(const ImpactBasis* basis, WallTime now);

 private:
  std::mutex mutex_;  // Guards the rest.
  std::weak_ptr<const sources::PlacementPart> placement_;
  observe::StoreOwners stores_;
  std::map<NodeId, std::string> localities_;  ///< The localities of the nodes that were up.
  std::vector<DatabaseSurvival> databases_;
};

}  // namespace faultline::questions
