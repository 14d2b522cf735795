#include "judge/incidents/other_causes.hpp"

#include <algorithm>

#include "common/base/text.hpp"
#include "common/cluster/node_status.hpp"
#include "common/cluster/timings.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

namespace {

/// The exporter may see the effect of a fault up to this long before it hears of the fault.
constexpr milliseconds kFaultIsHeardWithin{3'000};
/// The nodes may report a broken link for this long after a node has gone.
constexpr milliseconds kEffectShowsWithin = timings::kRecordExpiredAfter;

/// Returns whether the code is observed on the process. Other codes are the cluster's opinion.
bool is_of_process(NodeCode code) {
  return code == NodeCode::paused || code == NodeCode::down || code == NodeCode::silent ||
         code == NodeCode::restarting || code == NodeCode::draining;
}

StoryLine cause_line(WallTime at, LineCode code, const std::string& what) {
  return {at, code, Tone::risk, "Another cause, which no fault of this run explains: " + what};
}

}  // namespace

/// Returns whether the fault explains the absence. A fault on an unknown node may be on any node.
bool OtherCauses::is_due_to(const FaultView& fault, NodeId node, const Absence& absence) {
  const auto role = fault.node_id.value_or(node) == node ? FaultRole::target : FaultRole::other;
  return fault.created_at <= absence.since + kFaultIsHeardWithin &&
         explains(fault, role, absence.symptom, absence.well_at) != Fit::no;
}

/// Updates `absent_`. While the liveness range has no leaseholder, no node is live. So the
/// cluster's opinion of a node counts only when it has lasted while other nodes were up.
void OtherCauses::follow_nodes(const Sample* before, const Sample& sample, WallTime started) {
  auto away = sample.gone;
  for (const auto& node : sample.out_of_service) {
    if (node.second == NodeCode::draining) away.insert(node);
  }
  std::erase_if(absent_, [&](const auto& node) {
    const bool is_owed = node.second.is_own && !node.second.is_settled;
    return !is_owed && !away.contains(node.first) &&
           std::ranges::binary_search(sample.up, node.first);
  });
  for (const auto& [id, code] : away) {
    const Absence first{before != nullptr ? before->at : started, sample.at, sample.at};
    const auto [kept, is_new] = absent_.try_emplace(id, first);
    Absence& absence = kept->second;
    // A node that was lost long ago has no replicas any more.
    absence.is_settled |= is_new && before != nullptr && before->gone.contains(id) &&
                          before->underreplicated == 0 && before->without_quorum == 0;
    if (sample.up.empty()) absence.alone_since = sample.at;
    if (!is_of_process(absence.code) || code == NodeCode::paused) {
      absence.code = code;
      if (sample.symptoms.contains(id)) absence.symptom = sample.symptoms.at(id);
    }
    absence.is_own |=
        is_of_process(code) || sample.at - absence.alone_since >= timings::kLivenessLapseMax;
  }
}

/// Blames a link only if no fault of the incident can break the connections of a running node.
bool OtherCauses::finds_broken_link(const Sample& sample, const Incident& incident) {
  const auto spares_links = [](const FaultView& fault) {
    return stops_node(fault.kind) ||
           explains(fault, FaultRole::target, Symptom::cut, fault.created_at) == Fit::no;
  };
  const bool is_broken =
      sample.cuts && nodes_.empty() && std::ranges::all_of(incident.faults, spares_links);
  note_since(link_broken_since_, is_broken, sample.at);
  return is_broken && sample.at - *link_broken_since_ > kEffectShowsWithin;
}

std::vector<StoryLine> OtherCauses::add(const Sample* before, const Sample& sample,
                                        const Incident& incident) {
  follow_nodes(before, sample, incident.started_at);
  std::vector<StoryLine> lines;
  for (auto& node : absent_) {
    Absence& absence = node.second;
    if (absence.is_settled || !absence.is_own) continue;
    absence.is_settled = std::ranges::any_of(incident.faults, [&](const FaultView& fault) {
      return is_due_to(fault, node.first, absence);
    });
    if (absence.is_settled || sample.at - absence.since < kFaultIsHeardWithin) continue;
    absence.is_settled = true;
    nodes_.try_emplace(node.first, absence.code);
    lines.push_back(cause_line(absence.since, LineCode::node_gone,
                               gone_words({{node.first, absence.code}}, {}, true)));
    lines.back().nodes = {node.first};
  }
  if (!has_broken_link_ && finds_broken_link(sample, incident)) {
    has_broken_link_ = true;
    lines.push_back(cause_line(*link_broken_since_, LineCode::cut, *sample.cuts));
  }
  for (const auto& line : lines) since_ = std::min(since_.value_or(line.at), line.at);
  return lines;
}

std::string OtherCauses::words() const {
  std::string text = gone_words(nodes_, {}, true);
  if (has_broken_link_) add_item(text, " and ", "a link between nodes was broken");
  return text;
}

}  // namespace faultline::judge
