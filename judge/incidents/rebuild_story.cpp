#include "judge/incidents/rebuild_story.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "common/report/sentences.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

void RebuildStory::begin_after(const Sample& before) {
  (void)lines_for(before, {});
  dead_before_ = dead_;
}

std::vector<StoryLine> RebuildStory::add(const Sample& sample, const std::vector<NodeView>& nodes) {
  if (sample.rebuild && sample.rebuild->rebuild.stage != RebuildStage::unknown) {
    const Replacement& counts = sample.rebuild->counts;
    for (const auto& lost : counts.lost) {
      if (lost.back_at || dead_before_.contains(lost.node_id)) continue;
      NodeRecord& record = records_[lost.node_id];
      const auto rebuilt = lost.replicas - lost.left;
      record.is_needed |= rebuilt > 0 || sample.rebuild->dead.contains(lost.node_id);
      if (lost.left == 0 && rebuilt > 0 && counts.confirmed) {
        if (!record.result.done_at) record.result.done_at = sample.at;
      } else {
        record.result = {std::nullopt, lost.left > 0 ? sample.at : record.result.unfinished_at};
      }
    }
  }
  return lines_for(sample, nodes);
}

std::vector<StoryLine> RebuildStory::lines_for(const Sample& sample,
                                               const std::vector<NodeView>& nodes) {
  std::vector<StoryLine> lines;
  for (const auto id : sample.up) dead_.erase(id);
  if (!sample.rebuild || sample.rebuild->rebuild.stage == RebuildStage::unknown) return lines;
  const Replacement& counts = sample.rebuild->counts;
  const Rebuild& rebuild = sample.rebuild->rebuild;

  if (rebuild.stage == RebuildStage::waiting && counts.rebuilt == 0) written_.clear();
  std::vector<NodeId> newly_dead;
  std::ranges::copy_if(sample.rebuild->dead, std::back_inserter(newly_dead),
                       [&](NodeId id) { return dead_.insert(id).second; });
  if (!newly_dead.empty()) {
    if (counts.rebuilt == 0) written_.clear();
    const auto who = capital(named_nodes(newly_dead, nodes).with("is", "are"));
    lines.push_back(
        {sample.at, LineCode::node_dead, Tone::none, who + " declared dead", newly_dead});
  }
  const auto write = [&](LineCode code, Tone tone, std::int64_t count, std::string sentence,
                         const std::vector<std::int64_t>& values,
                         const std::vector<NodeId>& named = {}) {
    if (!written_.emplace(code, values, named).second) return;
    lines.push_back({sample.at, code, tone, std::move(sentence), rebuild.nodes, {}, count});
  };
  const auto left = counts.total - counts.rebuilt;
  const auto stage = rebuild.stage;
  const bool runs = stage == RebuildStage::waiting || stage == RebuildStage::copying;
  const bool ran = std::exchange(is_running_, runs && sample.underreplicated != 0);
  if (runs && counts.rebuilt > 0) {
    write(LineCode::copying, Tone::none, counts.rebuilt, "The first replica is re-replicated", {});
  } else if (stage == RebuildStage::rebuilt || stage == RebuildStage::partly) {
    write(LineCode::rebuilt, Tone::none, counts.rebuilt, are_rebuilt_words(counts.rebuilt),
          {counts.rebuilt});
  } else if (stage == RebuildStage::returned && ran && left > 0) {
    write(LineCode::copying, Tone::none, counts.rebuilt,
          "Re-replication stops after " + report::with_commas(counts.rebuilt) + " of " +
              report::count(counts.total, "replica", "replicas") + ", because " + rebuild.outlook,
          {counts.rebuilt, counts.total}, rebuild.nodes);
  }
  if (stage == RebuildStage::partly || (stage == RebuildStage::nowhere && !dead_.empty()))
    write(LineCode::no_free_node, Tone::risk, left, no_free_node_words(left), {left});
  if (const auto& writes = sample.rebuild->writes;
      writes && sample.ledger && sample.ledger->lost == 0)
    write(LineCode::writes_proven, Tone::none, 0, rebuild.evidence,
          {writes->lost, writes->acknowledged});
  return lines;
}

RebuildResult RebuildStory::result_for(const Incident& incident, const ExperimentView* run) const {
  RebuildResult all;
  std::optional<WallTime> last_down_at;
  bool any_unfinished = false;
  for (const auto& fault : incident.faults) {
    const auto found = records_.find(fault.node_id.value_or(NodeId{}));
    if (found == records_.end() || (run != nullptr && !belongs_to(fault, *run))) continue;
    const NodeRecord& record = found->second;
    last_down_at = std::max(last_down_at, record.result.unfinished_at);
    if (!record.is_needed) continue;
    all.done_at = std::max(all.done_at, record.result.done_at);
    all.unfinished_at = std::max(all.unfinished_at, record.result.unfinished_at);
    any_unfinished = any_unfinished || !record.result.done_at;
  }
  if (any_unfinished) all.done_at.reset();
  if (!all.unfinished_at) all.unfinished_at = last_down_at;
  return all;
}

}  // namespace faultline::judge
