#include "common/cluster/advice.hpp"

#include <algorithm>
#include <tuple>

namespace faultline {

std::vector<DatabaseSurvival> fold_alike(const std::vector<DatabaseSurvival>& all) {
  constexpr std::size_t kListedMax = 20;
  if (all.size() <= kListedMax) return all;
  const auto answers = [](const DatabaseSurvival& one) {
    return std::tuple{one.can_lose_nodes, one.node.survives, one.zone.survives,
                      one.region.survives};
  };
  std::vector<DatabaseSurvival> folded;
  for (const auto& one : all) {
    const auto first = std::ranges::find(folded, answers(one), answers);
    if (first == folded.end()) {
      folded.push_back(one);
    } else {
      ++first->alike;
    }
  }
  return folded;
}

}  // namespace faultline
