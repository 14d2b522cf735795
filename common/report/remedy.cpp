#include <algorithm>
#include <format>
#include <ranges>
#include <set>
#include <string>

#include "common/report/answer.hpp"

namespace faultline::report {

std::string remedy_for(const std::set<NodeId>& lost, const Report& report) {
  if (lost.empty()) return "";
  const Layout layout = report.layout.value_or(Layout{});
  const auto nodes = std::ssize(layout.nodes);
  if (std::ssize(lost) == nodes) return "No number of replicas survives the loss of every node.";
  const auto down_before = std::ranges::count_if(
      layout.nodes, [&](const auto& node) { return !node.up && !lost.contains(node.node_id); });
  if (down_before > 0) return "Other nodes were down before, so bring such nodes back sooner.";
  for (const auto level : {SurvivalLevel::region, SurvivalLevel::zone}) {
    const auto places = nodes_by_place(layout, level);
    if (lost.size() == 1 || !std::ranges::contains(std::views::values(places), lost)) continue;
    return std::format("To survive the loss of a {}, {}.", to_string(level),
                       std::ssize(places) < needed_to_survive(1)
                           ? std::format("add a third {}", to_string(level))
                           : "keep fewer than half of each range's replicas in it");
  }
  const auto needed = needed_to_survive(std::ssize(lost));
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
