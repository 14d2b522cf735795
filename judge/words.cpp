#include "judge/words.hpp"

#include <algorithm>
#include <set>

#include "common/base/text.hpp"
#include "common/cluster/membership.hpp"
#include "common/report/sentences.hpp"

namespace faultline::judge {

namespace {

/// Returns "region us" or "zone eu-b" if `nodes` are exactly that place, or else an empty string.
std::string place_of(const std::set<NodeId>& nodes, const std::vector<NodeView>& all) {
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

std::string word_of(NodeCode code) {
  // A node that is starting does not serve yet, so it is still called down.
  if (code == NodeCode::starting || code == NodeCode::restarting) return "down";
  if (code == NodeCode::cut_off) return "cut off";
  return code == NodeCode::unknown ? "not answering" : std::string{to_string(code)};
}

std::map<std::string, std::vector<NodeId>> nodes_by_word(const std::map<NodeId, NodeCode>& gone) {
  std::map<std::string, std::vector<NodeId>> all;
  for (const auto& [id, code] : gone) all[word_of(code)].push_back(id);
  return all;
}

std::string end_words(FaultKind kind, const NamedNodes& subject) {
  const FaultRow& row = row_of(kind);
  if (spares_node(kind)) return "the clients of " + subject.name + " are left alone again";
  if (row.share == Share::run) return subject.with("starts again", "start again");
  if (row.share == Share::freeze) return subject.with("runs again", "run again");
  return subject.with("is", "are") +
         (row.effect == NodeEffect::cuts ? " connected again" : " back to normal");
}

}  // namespace

std::string sentence(std::string text) {
  if (!text.empty() && text.back() != '.') text += '.';
  return capital(std::move(text));
}

NamedNodes named_nodes(const std::vector<NodeId>& nodes, const std::vector<NodeView>& all) {
  constexpr std::size_t kNamedMax = 5;
  const std::set<NodeId> unique{nodes.begin(), nodes.end()};
  if (unique.size() > 1) {
    if (auto place = place_of(unique, all); !place.empty()) return {std::move(place), true};
  }
  if (unique.size() > kNamedMax) return {std::to_string(unique.size()) + " nodes", false};
  return {node_names({unique.begin(), unique.end()}), unique.size() == 1};
}

std::string gone_words(const std::map<NodeId, NodeCode>& gone, const std::vector<NodeView>& all) {
  std::string text;
  for (const auto& [word, nodes] : nodes_by_word(gone)) {
    add_item(text, ", ", named_nodes(nodes, all).with("is", "are") + " " + word);
  }
  return text;
}

std::string past_gone_words(const std::map<NodeId, NodeCode>& gone) {
  std::vector<std::string> parts;
  for (const auto& [word, nodes] : nodes_by_word(gone)) {
    parts.push_back(named_nodes(nodes, {}).with("was", "were") + " " + word);
  }
  return listed(parts);
}

std::vector<FaultGroup> groups_of(const FaultGroup& faults) {
  std::vector<FaultGroup> groups;
  for (const auto* fault : faults) {
    const auto group = std::find_if(groups.begin(), groups.end(), [&](const FaultGroup& one) {
      return one.front()->kind == fault->kind &&
             std::chrono::abs(one.front()->expires_at - fault->expires_at) < kTogether;
    });
    (group == groups.end() ? groups.emplace_back() : *group).push_back(fault);
  }
  return groups;
}

StoryLine line_of(const FaultGroup& group, LineCode code, WallTime at,
                  const std::vector<NodeView>& all) {
  StoryLine line{at, code, Tone::did, ""};
  std::vector<std::string> names;
  for (const auto* fault : group) {
    line.faults.push_back(fault->id);
    if (fault->node_id) line.nodes.push_back(*fault->node_id);
    names.push_back(report::node_name(*fault));
  }
  const auto subject = line.nodes.size() == group.size()
                           ? named_nodes(line.nodes, all)
                           : NamedNodes{listed(names), names.size() == 1};
  const auto& first = *group.front();
  line.sentence = code == LineCode::fault_ended
                      ? end_words(first.kind, subject)
                      : std::string{row_of(first.kind).words.order} + " " + subject.name;
  // Capitalize only if all targets are known nodes: a container's name must keep its case.
  if (line.nodes.size() == group.size()) line.sentence = capital(line.sentence);
  return line;
}

std::string delay_of(const FaultGroup& group) {
  const auto& delay = group.front()->delay;
  const bool is_shared =
      std::ranges::all_of(group, [&](const FaultView* fault) { return fault->delay == delay; });
  return delay && is_shared ? report::with_commas(delay->count()) + " ms" : "";
}

std::string table_words(const std::vector<std::string>& tables, std::int64_t number) {
  constexpr std::int64_t kNamedMax = 2;
  return number <= kNamedMax ? listed(tables) : report::count(number, "table", "tables");
}

std::string client_words(ClientSource source) {
  return source == ClientSource::probe ? "the probe's writes" : "statements";
}

std::string ranges_have(const Sample& sample) {
  return (sample.at_least ? "at least " : "") +
         report::count(sample.without_quorum.value_or(0), "range has", "ranges have");
}

std::string delay_words(const DelayedStop& stop) {
  return (stop.enforced ? "The gate delays " : "The gate only warns, and would have delayed ") +
         stop.pod + (stop.node_id ? " (" + node_name(*stop.node_id) + ")" : "");
}

}  // namespace faultline::judge
