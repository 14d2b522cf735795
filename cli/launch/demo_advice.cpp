#include "cli/launch/demo_advice.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>

#include "cli/launch/demo_cluster.hpp"
#include "common/base/log.hpp"
#include "common/base/text.hpp"

namespace faultline::cli::launch {

namespace {

/// Returns whether the range has voters in both of two regions, or under half in each of three.
bool is_spread(const RangeView& range, int nodes_count) {
  std::map<std::string, std::size_t> regions;
  std::size_t most = 0;
  for (const NodeId voter : range.voters) {
    if (voter.value < 1 || voter.value > nodes_count) return false;
    const auto locality = demo_locality(static_cast<int>(voter.value), nodes_count);
    most = std::max(most, ++regions[locality.substr(0, locality.find(','))]);
  }
  if (range.voters.size() % 2 == 0) return false;
  return nodes_count <= kTwoRegionsNodesMax ? regions.size() > 1 : most * 2 < range.voters.size();
}

}  // namespace

std::optional<std::string> demo_advice(const Ranges& ranges, int nodes_count,
                                       const std::string& command) {
  std::map<std::pair<NodeId, NodeId>, int> tables;
  for (const RangeView& range : ranges.ranges) {
    if (!is_spread(range, nodes_count)) return std::nullopt;
    if (!range.table.starts_with("bank.") || range.voters.size() != 3) continue;
    for (const NodeId first : range.voters) {
      for (const NodeId second : range.voters) {
        if (NodeId{1} < first && first < second) ++tables[{first, second}];
      }
    }
  }
  const auto most =
      std::ranges::max_element(tables, {}, [](const auto& one) { return one.second; });
  if (most == tables.end()) return std::nullopt;
  return fmt::format(
      "\n  The replicas are in place. In the web UI:\n"
      "    1. Kill {0}. Some seconds later the cluster notices. No range loses its quorum.\n"
      "    2. Kill {1}. Ranges with two of three replicas on {0} and {1} lose their quorum.\n"
      "    3. Start {0}. Quorum is back in seconds. Every fault also ends at its deadline.\n"
      "  Ask:      {2} can-i stop {0} {1}\n\n",
      node_name(most->first.first), node_name(most->first.second), command);
}

}  // namespace faultline::cli::launch
