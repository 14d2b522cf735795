#include "exporter/observe/evidence/node_record.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "common/base/text.hpp"

namespace faultline::observe {

std::vector<std::string> reasons_of(const std::vector<NodeRecord>& records,
                                    const std::vector<NodeId>& nodes,
                                    Observation NodeRecord::*observation) {
  using Group = std::pair<std::string, std::vector<NodeId>>;
  std::vector<Group> groups;
  for (const auto& record : records) {
    const auto& reason = (record.*observation).reason;
    if (reason.empty() || std::ranges::count(nodes, record.id) == 0) continue;
    auto group = std::ranges::find(groups, reason, &Group::first);
    if (group == groups.end()) group = groups.insert(group, Group{reason, {}});
    group->second.push_back(record.id);
  }
  std::vector<std::string> reasons;
  reasons.reserve(groups.size());
  constexpr std::string_view kMark = kTheseNodes;
  for (auto& [reason, those] : groups) {
    for (auto at = reason.find(kMark); at != std::string::npos; at = reason.find(kMark))
      reason.replace(at, kMark.size(), few_node_names(those));
    reasons.push_back(std::move(reason));
  }
  return reasons;
}

std::string few_node_names(const std::vector<NodeId>& nodes) {
  constexpr std::size_t kNamedMax = 5;
  return nodes.size() > kNamedMax ? counted(std::ssize(nodes), "node") : node_names(nodes);
}

}  // namespace faultline::observe
