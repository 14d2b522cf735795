#include "common/report/subjects.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/membership.hpp"
#include "common/report/sentences.hpp"

namespace faultline::report {

namespace {

/// Returns "region us" or "zone eu-b" if `nodes` are exactly that place, or else an empty string.
std::string whole_place_of(const std::set<NodeId>& nodes, const std::vector<NodeView>& all) {
  std::map<std::string, std::set<NodeId>> places;
  std::size_t members = 0;
  for (const auto& node : all) {
    if (!is_member(node) && !nodes.contains(node.id)) continue;
    ++members;
    std::string values;
    for (const auto tier : split(node.locality, ',')) {
      const auto equals = tier.find('=');
      if (equals == std::string_view::npos) break;
      values.append(values.empty() ? "" : "-").append(tier.substr(equals + 1));
      places[std::string{tier.substr(0, equals)} + " " + values].insert(node.id);
    }
  }
  const auto found = std::find_if(places.begin(), places.end(),
                                  [&](const auto& place) { return place.second == nodes; });
  return found == places.end() || nodes.size() == members ? "" : found->first;
}

}  // namespace

NamedNodes named_nodes(const std::vector<NodeId>& nodes, const std::vector<NodeView>& all) {
  constexpr std::size_t kNamedMax = 5;
  const std::set<NodeId> unique{nodes.begin(), nodes.end()};
  if (unique.size() > 1) {
    if (auto place = whole_place_of(unique, all); !place.empty()) return {std::move(place), true};
  }
  if (unique.size() > kNamedMax) return {std::to_string(unique.size()) + " nodes", false};
  return {node_names({unique.begin(), unique.end()}), unique.size() == 1};
}

std::string locality_words(const std::string& tiers) {
  if (tiers.starts_with('[')) return "a place that matches " + tiers;
  std::string words;
  for (const auto tier : split(tiers, ',')) add_item(words, ", ", tier);
  std::ranges::replace(words, '=', ' ');
  return words;
}

std::string localities_of(const std::vector<NodesNeeded>& needed) {
  std::vector<std::string> names;
  for (const auto& one : needed) {
    if (!one.locality.empty()) names.push_back(locality_words(one.locality));
  }
  return listed(names);
}

std::string more_nodes(const std::vector<NodesNeeded>& needed) {
  std::vector<std::string> parts;
  parts.reserve(needed.size());
  for (const auto& one : needed) parts.push_back(nodes_in(one.nodes, locality_words(one.locality)));
  return parts.empty() ? "a node" : listed(parts);
}

std::string nodes_in(std::int64_t nodes, const std::string& place) {
  return (nodes > 1 ? std::to_string(nodes) + " nodes" : "a node") +
         (place.empty() ? "" : " in " + place);
}

std::string table_words(const std::vector<std::string>& tables, std::int64_t number) {
  constexpr std::int64_t kNamedMax = 2;
  return number <= kNamedMax ? listed(tables) : count(number, "table", "tables");
}

std::string delay_words(const DelayedStop& stop) {
  return (stop.enforced ? "The gate delays " : "The gate only warns, and would have delayed ") +
         stop.pod + (stop.node_id ? " (" + faultline::node_name(*stop.node_id) + ")" : "");
}

}  // namespace faultline::report
