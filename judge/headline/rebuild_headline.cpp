#include "judge/headline/rebuild_headline.hpp"

#include <utility>

#include "common/base/text.hpp"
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

}  // namespace

std::optional<Headline> rebuild_headline(const RebuildSample& sample,
                                         const ClusterSnapshot& snapshot, const std::string& who) {
  const Replacement& counts = sample.counts;
  const Rebuild& rebuild = sample.rebuild;
  if (!rebuild.stays_down) return std::nullopt;
  const auto nodes = named_nodes(rebuild.nodes, snapshot.nodes);
  const auto headline = [&](Tone tone, std::string title, const std::string& state) {
    const auto text = state + " " + margin_sentence(snapshot) + " " + sentence(rebuild.evidence);
    return Headline{HeadlineCode::node_down,    tone, false, std::move(title),
                    std::string{trimmed(text)}, {}};
  };
  const std::string tables_work = "Every table is available.";
  const auto is_down = capital(who) + "; every table is available";
  const auto ranges = snapshot.ranges_underreplicated.value_or(0);
  const auto lacking =
      ranges > 0 ? report::count(ranges, "range is missing", "ranges are missing") + " a replica."
                 : "";
  const auto placeless =
      counts.without_free_node > 0 ? " " + no_free_node_words(counts.without_free_node) + "." : "";
  switch (rebuild.stage) {
    case RebuildStage::waiting:
    case RebuildStage::copying: {
      // A node that is being decommissioned loses its replicas before it is dead.
      auto begun = sample.dead;
      for (const auto& lost : counts.lost) {
        if (!lost.back_at && lost.left < lost.replicas) begun.insert(lost.node_id);
      }
      if (rebuild.stage == RebuildStage::waiting && (counts.rebuilt == 0 || begun.empty()))
        return headline(Tone::risk, is_down, lacking + placeless);
      return headline(Tone::risk,
                      "The cluster is re-replicating the data of " +
                          named_nodes({begun.begin(), begun.end()}, snapshot.nodes).name,
                      tables_work + placeless);
    }
    case RebuildStage::rebuilt:
      if (snapshot.ranges_underreplicated != 0) return std::nullopt;
      return headline(Tone::none, "Fully replicated again, without " + nodes.name, "");
    case RebuildStage::partly:
      return headline(
          Tone::risk,
          report::count(counts.rebuilt, "replica is", "replicas are") + " re-replicated; " +
              report::count(counts.total - counts.rebuilt, "needs", "need") + " another node",
          tables_work);
    case RebuildStage::nowhere:
      if (sample.dead.size() < rebuild.nodes.size()) {
        return headline(Tone::risk, is_down,
                        "Bring " + nodes.name + " back: no other node can take " +
                            (nodes.is_one ? "its" : "their") + " replicas.");
      }
      return headline(
          Tone::risk,
          capital(nodes.with("is", "are")) + " dead, and re-replication needs another node",
          tables_work);
    case RebuildStage::unknown:
    case RebuildStage::no_quorum:
    case RebuildStage::returned: return std::nullopt;
  }
  return std::nullopt;
}

}  // namespace faultline::judge
