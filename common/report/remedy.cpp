#include <algorithm>
#include <format>
#include <map>
#include <set>
#include <string>

#include "common/cluster/node_names.hpp"
#include "common/report/answer.hpp"

namespace faultline::report {

namespace {

/// Returns the number of regions or zones if `lost` is exactly one of several, and otherwise 0.
std::int64_t places_around(const std::set<NodeId>& lost, const Layout& layout,
                           SurvivalLevel level) {
  std::map<std::string, std::set<NodeId>> places;
  for (const auto& node : layout.nodes) {
    const auto tiers =
        level == SurvivalLevel::zone ? zone_of(node.locality) : region_of(node.locality);
    places[place_name(tiers)].insert(node.node_id);
  }
  const bool is_one =
      std::ranges::any_of(places, [&](const auto& one) { return one.second == lost; });
  return is_one && places.size() > 1 ? std::ssize(places) : 0;
}

}  // namespace

std::string remedy_for(const std::set<NodeId>& lost, const Report& report) {
  constexpr std::int64_t kPlacesNeeded = 3;
  if (lost.empty()) return "";
  const Layout layout = report.layout.value_or(Layout{});
  const auto nodes = std::ssize(layout.nodes);
  if (std::ssize(lost) == nodes) return "No number of replicas survives the loss of every node.";
  const auto down_before = std::ranges::count_if(
      layout.nodes, [&](const auto& node) { return !node.up && !lost.contains(node.node_id); });
  if (down_before > 0) return "Other nodes were down before, so bring such nodes back sooner.";
  for (const auto level : {SurvivalLevel::region, SurvivalLevel::zone}) {
    const auto places = lost.size() > 1 ? places_around(lost, layout, level) : 0;
    if (places == 0) continue;
    return std::format("To survive the loss of a {}, {}.", to_string(level),
                       places < kPlacesNeeded
                           ? std::format("add a third {}", to_string(level))
                           : "keep fewer than half of each range's replicas in it");
  }
  const auto needed = (2 * std::ssize(lost)) + 1;
  const auto loss = lost.size() == 1 ? "one node" : std::format("{} nodes at once", lost.size());
  const bool lacks_nodes = nodes > 0 && nodes < needed;
  if (layout.replicas_min >= needed && !lacks_nodes)
    return std::format("Run `faultline survival` to find the ranges with fewer than {} voters.",
                       needed);
  return std::format("To survive the loss of {}, use {} replicas (num_replicas = {}){}.", loss,
                     needed, needed,
                     lacks_nodes ? std::format(" on at least {} nodes", needed) : "");
}

}  // namespace faultline::report
