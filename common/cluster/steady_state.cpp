#include "common/cluster/steady_state.hpp"

#include <array>
#include <tuple>

namespace faultline {

std::string why_not_steady(const SteadyState& wanted, const SteadyState& now) {
  const std::array limits{
      std::tuple{"nodes_up", &SteadyState::nodes_up, true},
      std::tuple{"can_lose_nodes", &SteadyState::can_lose_nodes, true},
      std::tuple{"ranges_without_quorum", &SteadyState::ranges_without_quorum, false},
      std::tuple{"ranges_underreplicated", &SteadyState::ranges_underreplicated, false}};
  for (const auto& [name, figure, at_least] : limits) {
    const auto limit = wanted.*figure;
    const auto found = now.*figure;
    if (!limit) continue;
    if (!found) {
      return std::string{"the steady state cannot be checked: the exporter does not know "} + name;
    }
    if (at_least ? *found >= *limit : *found <= *limit) continue;
    return std::string{"the steady state is not met: "} + name + " is " + std::to_string(*found) +
           " and must be at " + (at_least ? "least " : "most ") + std::to_string(*limit);
  }
  return "";
}

}  // namespace faultline
