#include "judge/words.hpp"

#include <algorithm>

#include "common/base/text.hpp"
#include "common/cluster/marks.hpp"
#include "common/report/sentences.hpp"

namespace faultline::judge {

namespace {

std::string end_words(FaultKind kind, const NamedNodes& subject) {
  const FaultRow& row = row_of(kind);
  if (spares_node(kind)) return "the client fault on " + subject.name + " ends";
  if (row.share == Share::run) return subject.with("starts again", "start again");
  if (row.share == Share::freeze) return subject.with("runs again", "run again");
  return subject.with("is", "are") +
         (row.effect == NodeEffect::cuts ? " connected again" : " back to normal");
}

}  // namespace

std::string with_full_stop(std::string text) {
  if (!text.empty() && text.back() != '.') text += '.';
  return text;
}

std::string sentence(std::string text) { return capital(with_full_stop(std::move(text))); }

std::string joined(std::string_view separator, std::initializer_list<std::string> parts) {
  std::string text;
  for (const auto& one : parts) add_item(text, one.empty() ? "" : separator, one);
  return text;
}

std::string gone_word(NodeCode code) {
  // A node that is starting does not serve yet, so it is still called down.
  if (code == NodeCode::starting || code == NodeCode::restarting) return "down";
  if (code == NodeCode::cut_off) return "isolated";
  return code == NodeCode::unknown ? "not responding" : std::string{to_string(code)};
}

std::string gone_words(const std::map<NodeId, NodeCode>& gone, const std::vector<NodeView>& all,
                       bool is_past) {
  std::map<std::string, std::vector<NodeId>> by_word;
  for (const auto& [id, code] : gone) by_word[gone_word(code)].push_back(id);
  std::vector<std::string> parts;
  parts.reserve(by_word.size());
  for (const auto& [word, nodes] : by_word) {
    const auto who = named_nodes(nodes, all);
    parts.push_back((is_past ? who.with("was ", "were ") : who.with("is ", "are ")) + word);
  }
  return listed(parts, is_past ? " and " : ", ");
}

std::vector<FaultGroup> groups_of(const FaultGroup& faults, WallTime FaultView::*time) {
  std::vector<FaultGroup> groups;
  for (const auto* fault : faults) {
    const auto group = std::ranges::find_if(groups, [&](const FaultGroup& one) {
      return one.front()->kind == fault->kind &&
             std::chrono::abs(one.front()->expires_at - fault->expires_at) < kTogether &&
             std::chrono::abs(one.front()->*time - fault->*time) < kTogether;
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

std::string client_words(ClientSource source) {
  return source == ClientSource::probe ? "test writes" : "statements";
}

std::string no_quorum_words(std::int64_t ranges, bool at_least) {
  return (at_least ? "at least " : "") + report::count(ranges, "range has", "ranges have") +
         " no quorum";
}

std::string lacking_words(std::int64_t ranges) {
  return report::count(ranges, "range is", "ranges are") + " missing a replica";
}

std::string stale_words(std::int64_t stale, std::int64_t checked) {
  return report::with_commas(stale) + " of " + report::count(checked, "read", "reads") +
         (stale == 1 || checked == 1 ? " was stale" : " were stale");
}

std::string side_words(const Side& side, bool is_one, bool is_isolated, bool answers_reads,
                       bool has_quorum) {
  const auto* otherwise = is_isolated ? "isolated" : "on a side without a majority";
  const auto told = [&](std::string_view does) {
    return sentence(worded(
        "{name} {is|are} {where}" + std::string{does}, is_one,
        {{"name", side.name}, {"where", side.majority ? "on the majority side" : otherwise}}));
  };
  if (side.stale_reads > 0) return told(" and {has|have} returned stale data");
  if (side.state == SideState::serves && has_quorum) return told(" and {keeps|keep} serving");
  if (side.state == SideState::partly) return told(", and some writes fail there");
  if (side.state != SideState::refuses) return told("");
  if (answers_reads || side.majority) return told(", and no write succeeds there");
  return told(" and {rejects|reject} requests instead of returning stale data");
}

}  // namespace faultline::judge
