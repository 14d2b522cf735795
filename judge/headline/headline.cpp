#include "judge/headline/headline.hpp"

#include <set>

#include "judge/nodes/maintenance.hpp"
#include "judge/words.hpp"

namespace faultline::judge {
namespace {

/// Warns of reserved nodes that are not safe to stop. The warning replaces a headline of good news.
Headline with_unsafe_reservations(Headline now, const ClusterSnapshot& snapshot) {
  std::set<NodeId> all;
  for (const auto& one : snapshot.reservations) all.insert_range(unsafe_to_stop(one, snapshot));
  if (all.empty()) return now;
  const std::vector<NodeId> nodes{all.begin(), all.end()};
  const auto warning = nodes_with_verb(nodes, "is", "are") + " reserved, but not safe to stop";
  if (now.code == HeadlineCode::all_well)
    return {HeadlineCode::node_leaving,  Tone::risk, false, warning,
            "Every table is available.", nodes};
  add_item(now.text, " ", warning + ".");
  return now;
}

/// Adds the progress of each decommissioning. That of a node that is down is its re-replication.
Headline with_decommissioning(Headline now, const ClusterSnapshot& snapshot) {
  if (now.tone == Tone::hurt) return now;
  for (const auto& node : snapshot.nodes) {
    if (node.status.code != NodeCode::leaving || !node.ranges.has_value()) continue;
    add_item(now.text, " ",
             node_name(node.id) + " has " + report::count(*node.ranges, "replica", "replicas") +
                 " left to move.");
  }
  return now;
}

/// Puts lost writes first for good, as they never heal, and adds what is wrong `now` to the text.
Headline with_loss(Headline now, const Sample& sample) {
  const auto lost = sample.ledger ? sample.ledger->lost : 0;
  if (lost == 0) return now;
  std::string text =
      "The database acknowledged these test writes, but a later read did not find them.";
  if (now.code != HeadlineCode::all_well) text += " Now: " + now.title + ".";
  if (now.code == HeadlineCode::quorum_lost) text += " " + now.text;
  return {HeadlineCode::writes_lost,
          Tone::hurt,
          false,
          report::count(lost, "acknowledged write was", "acknowledged writes were") + " lost",
          std::move(text),
          std::move(now.nodes)};
}

}  // namespace

Headline Headlines::next(const ClusterSnapshot& snapshot, const Sample& sample) {
  auto found = words_of(situation_of(snapshot, sample), snapshot, sample);
  auto shown = found.now;
  const bool is_better = held_ && held_->now.code > shown.code && shown.tone != Tone::hurt;
  if (is_better && !ended_at_) ended_at_ = sample.at;
  if (is_better && sample.at >= *ended_at_ && sample.at - *ended_at_ < kGoodNewsAfter) {
    shown = held_->now;
    shown.title = held_->past_title;
    shown.text = "Now: " + sentence(found.now.title);
  } else {
    ended_at_.reset();
    held_ = found.past_title.empty() ? std::nullopt : std::optional{std::move(found)};
  }
  return with_loss(with_unsafe_reservations(with_decommissioning(shown, snapshot), snapshot),
                   sample);
}

}  // namespace faultline::judge
