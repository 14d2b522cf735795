#include "cli/view/survival_document.hpp"

#include <map>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "cli/view/advice_text.hpp"
#include "common/base/text.hpp"
#include "common/cluster/membership.hpp"
#include "common/cluster/node_names.hpp"
#include "common/cluster/node_status.hpp"
#include "common/report/sentences.hpp"

namespace faultline::cli {

namespace {

/// Returns "the loss of any one region and of any 2 nodes", or nothing if no loss was required.
std::string required_loss(const Survival& survival) {
  std::string losses;
  if (survival.require) losses = "of any one " + std::string{to_string(*survival.require)};
  if (survival.require_nodes)
    add_item(losses, " and ", "of any " + counted(*survival.require_nodes, "node"));
  return losses.empty() ? "" : "the loss " + losses;
}

/// Names the nodes that count as lost already, and tells maintenance from a failure.
std::vector<std::string> absences_in(const ClusterSnapshot& state) {
  const auto reserved = reserved_nodes(state);
  const auto down = ids_where(state.nodes, [&](const NodeView& node) {
    return is_member(node) && node.status.gone && !reserved.contains(node.id);
  });
  const std::string effect =
      " as lost already, so a no may end with that, and does not show that replicas are badly "
      "placed.";
  std::vector<std::string> sentences;
  if (!reserved.empty()) {
    sentences.push_back(nodes_with_verb({reserved.begin(), reserved.end()},
                                        "is reserved for maintenance and counts",
                                        "are reserved for maintenance and count") +
                        effect);
  }
  if (!down.empty())
    sentences.push_back(nodes_with_verb(down, "is down and counts", "are down and count") + effect);
  return sentences;
}

std::string survival_cell(const LevelSurvival& level) {
  if (level.survives != YesNo::no) return std::string{kAdviceWords.of(level.survives)};
  std::string places;
  for (const auto& place : level.lost_with) add_item(places, " or ", place);
  return places.empty() ? "does not survive: it has no quorum now" : "does not survive " + places;
}

report::Table databases_table(const Survival& survival) {
  report::Table table{"Each database, after the loss of any one",
                      {"Database", "Ranges", "Node", "Zone", "Region", "Can lose at once"},
                      {}};
  for (const auto& one : survival.databases) {
    table.rows.push_back({one.name.empty() ? "(name not known)" : one.name,
                          report::with_commas(one.ranges), survival_cell(one.node),
                          survival_cell(one.zone), survival_cell(one.region),
                          counted(one.can_lose_nodes, "node")});
  }
  return table;
}

report::Table places_table(const ClusterSnapshot& state) {
  std::map<std::pair<std::string, std::string>, std::string> nodes_by_place;
  for (const auto& node : state.nodes | std::views::filter(is_member)) {
    const std::pair place{place_name(region_of(node.locality)), place_name(zone_of(node.locality))};
    add_item(nodes_by_place[place], ", ", node_name(node.id));
  }
  const auto shown = [](const std::string& name) { return name.empty() ? "(none)" : name; };
  report::Table table{"The places that were counted", {"Region", "Zone", "Nodes"}, {}};
  for (const auto& [place, nodes] : nodes_by_place)
    table.rows.push_back({shown(place.first), shown(place.second), nodes});
  return table;
}

report::Table conditions_table(const Survival& survival) {
  report::Table table{"What the answer rests on", {"Condition", "State", "Evidence"}, {}};
  for (const auto& one : survival.conditions) {
    const auto state = one.checked == false ? "not checked" : kConditionWords.of(one.state);
    table.rows.push_back({one.claim, std::string{state}, one.evidence});
  }
  return table;
}

report::Table unchecked_table() {
  return {"What was not checked",
          {"Subject", "Why it matters"},
          {{"Load", "The other nodes may lack the CPU, memory or disk space to take over."},
           {"Localities",
            "They are what the nodes were started with. Two places may share a building, a power "
            "supply or a network."},
           {"Clients", "Applications and load balancers may not find the other nodes."},
           {"Later changes", "Replicas move, and new tables may be placed differently."},
           {"A real failure", "No node was stopped. The answer is computed from the replicas."}}};
}

}  // namespace

report::Document survival_document(const Survival& survival, const ClusterSnapshot& state) {
  const auto loss = required_loss(survival);
  const bool is_only_a_list = loss.empty() && survival.answer == YesNo::yes;
  auto answer = answer_line(survival, {});
  answer.pop_back();  // The line break.
  report::Document document{
      .title = loss.empty() ? "Which losses does the cluster survive?"
                            : "Does the cluster survive " + loss + "?",
      .origin = report::date_and_time(state.at) + ". " +
                (survival.origin ? origin_sentence(*survival.origin) : "") +
                (state.cluster.simulated ? " This is a simulated cluster." : ""),
      .result = is_only_a_list ? YesNo::nothing_checked : survival.answer,
      .result_words = is_only_a_list ? "No loss was required: " + survival.reason + "." : answer,
      .paragraphs = absences_in(state)};
  const auto closing = closing_lines(survival);
  for (const auto line : split(closing, '\n')) {
    if (!line.empty()) document.paragraphs.emplace_back(line);
  }
  for (const auto& table : {databases_table(survival), places_table(state),
                            conditions_table(survival), unchecked_table()}) {
    if (!table.rows.empty()) document.tables.push_back(table);
  }
  return document;
}

}  // namespace faultline::cli
