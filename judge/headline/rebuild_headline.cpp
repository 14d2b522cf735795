#include "judge/headline/rebuild_headline.hpp"

#include "common/cluster/marks.hpp"
#include "common/report/sentences.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

namespace {

/// Says whether another node may be lost. It may not while any node has yet to catch up.
std::string margin_sentence(const ClusterSnapshot& snapshot) {
  const auto& margin = snapshot.verdict.can_lose_nodes;
  if (margin == 0) return "Do not stop another node.";
  if (!margin || snapshot.healing.catch_up.is_awaited())
    return "Another node may not be safe to stop yet.";
  return "The cluster can lose another node.";
}

/// Returns the title and the text of the stage, with their marks. Not every stage has any.
Remark words_of_stage(const RebuildSample& sample, bool has_begun, bool is_whole) {
  constexpr auto kIsDown = "{who}; every table is available";
  const auto stage = sample.rebuild.stage;
  if (stage == RebuildStage::waiting && !has_begun) return {kIsDown, "{lacking}{placeless}"};
  if (stage == RebuildStage::waiting || stage == RebuildStage::copying)
    return {"The cluster is re-replicating the data of {begun}", "{tables}{placeless}"};
  if (stage == RebuildStage::rebuilt && is_whole)
    return {"Fully replicated again, without {nodes}"};
  if (stage == RebuildStage::partly)
    return {"{done} re-replicated; {rest} another node", "{tables}"};
  if (stage != RebuildStage::nowhere) return {};
  if (sample.dead.size() < sample.rebuild.nodes.size())
    return {kIsDown, "Bring {nodes} back: no other node can take {its|their} replicas."};
  return {"{nodes} {is|are} dead, and re-replication needs another node", "{tables}"};
}

}  // namespace

std::optional<Headline> rebuild_headline(const RebuildSample& sample,
                                         const ClusterSnapshot& snapshot, const std::string& who) {
  const Replacement& counts = sample.counts;
  // A node that is being decommissioned loses its replicas before it is dead.
  auto begun = sample.dead;
  for (const auto& lost : counts.lost) {
    if (!lost.back_at && lost.left < lost.replicas) begun.insert(lost.node_id);
  }
  const auto& ranges = snapshot.ranges_underreplicated;
  const auto words = words_of_stage(sample, counts.rebuilt != 0 && !begun.empty(), ranges == 0);
  if (!sample.rebuild.stays_down || words.title.empty()) return std::nullopt;
  const auto nodes = named_nodes(sample.rebuild.nodes, snapshot.nodes);
  const Marks marks{
      {"who", who},
      {"nodes", nodes.name},
      {"tables", "Every table is available."},
      {"begun", named_nodes({std::from_range, begun}, snapshot.nodes).name},
      {"done", report::count(counts.rebuilt, "replica is", "replicas are")},
      {"rest", report::count(counts.total - counts.rebuilt, "needs", "need")},
      {"lacking",
       ranges > 0 ? report::count(*ranges, "range is", "ranges are") + " missing a replica." : ""},
      {"placeless", counts.without_free_node > 0
                        ? " " + no_free_node_words(counts.without_free_node) + "."
                        : ""}};
  const auto text = joined(" ", {worded(words.text, nodes.is_one, marks), margin_sentence(snapshot),
                                 sentence(sample.rebuild.evidence)});
  const auto tone = sample.rebuild.stage == RebuildStage::rebuilt ? Tone::none : Tone::risk;
  return Headline{HeadlineCode::node_down,
                  tone,
                  false,
                  capital(worded(words.title, nodes.is_one, marks)),
                  text,
                  {}};
}

}  // namespace faultline::judge
