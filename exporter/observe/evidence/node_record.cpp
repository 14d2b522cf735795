#include "exporter/observe/evidence/node_record.hpp"

#include <algorithm>
#include <tuple>

namespace faultline::observe {

std::set<NodeId> possible_nodes(const std::vector<NodeRecord>& records) {
  return ids_where<std::set>(records, &NodeRecord::may_be_up);
}

std::vector<Fact> facts_of(const std::vector<NodeRecord>& records, const std::vector<NodeId>& nodes,
                           Observation NodeRecord::*observation) {
  const auto all_but_nodes = [](const Fact& fact) {
    return std::tie(fact.code, fact.count, fact.total, fact.parts, fact.quote, fact.names,
                    fact.time, fact.problem);
  };
  std::vector<Fact> facts;
  for (const auto& record : records) {
    if (!std::ranges::contains(nodes, record.id)) continue;
    for (const auto& fact : (record.*observation).facts) {
      const auto same = std::ranges::find(facts, all_but_nodes(fact), all_but_nodes);
      if (same == facts.end()) {
        facts.push_back(fact);
      } else if (fact.nodes.size() == 1 &&
                 !std::ranges::contains(same->nodes, fact.nodes.front())) {
        same->nodes.push_back(fact.nodes.front());
      }
    }
  }
  return facts;
}

}  // namespace faultline::observe
