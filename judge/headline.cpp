#include "judge/headline.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "common/report/sentences.hpp"
#include "judge/clients.hpp"
#include "judge/headline_rules.hpp"
#include "judge/node_status.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

namespace {

/// Rewords a held headline as past, because the figures shown beside it are those of `now`.
Headline as_held(Headline held, const Headline& now, const HeadlineFacts& facts) {
  const auto& computed = facts.snapshot.verdict.computed;
  const bool has_quorum =
      facts.sample.without_quorum.value_or(computed.ranges_unavailable.value_or(1)) == 0;
  const bool still_down = held.code <= HeadlineCode::leases_moving && held.nodes == facts.nodes;
  if (held.code > now.code && held.code >= HeadlineCode::node_down && has_quorum && !still_down) {
    held.text = "That was a moment ago. The latest readings are better; checking that this lasts.";
    if (held.code == HeadlineCode::quorum_lost) held.title = "Quorum was lost";
  }
  return held;
}

/// Returns whether a held headline is wrong by now: it has an old count of an ongoing outage, calls
/// tables available while that is unknown, or calls a node down that is back.
bool is_refuted(const Headline& held, const HeadlineFacts& facts) {
  if (held.code == HeadlineCode::quorum_lost) return facts.sample.without_quorum > 0;
  if (held.code == HeadlineCode::replicas_missing)
    return facts.snapshot.judgement.tables_with_quorum == Availability::unknown;
  const auto is_back = [&](NodeId id) {
    return std::ranges::count(facts.sample.catch_up.nodes, id) > 0 &&
           std::ranges::binary_search(facts.sample.up, id);
  };
  return (held.code == HeadlineCode::node_down || held.code == HeadlineCode::leases_moving) &&
         std::ranges::any_of(held.nodes, is_back);
}

/// Puts lost writes first for good, as they never heal, and adds what is wrong `now` to the text.
Headline with_loss(Headline now, const Sample& sample) {
  const auto lost = sample.ledger ? sample.ledger->lost : 0;
  if (lost == 0) return now;
  std::string text =
      "The database confirmed them to the probe, and a later read did not find them.";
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

Headline Headlines::next(const ClusterSnapshot& snapshot, const Sample& sample,
                         const Reconnection& reconnection) {
  const auto source = snapshot.judgement.clients.source;
  const auto failed = snapshot.judgement.all_clients->failed_share;
  // Some statements of an application always fail.
  const double normal = source == ClientSource::probe ? 0 : 1 - kBackAt;
  HeadlineFacts facts{snapshot, sample, shown_, reconnection, source, failed > normal};
  name_nodes(facts);
  const Headline found = headline_of(facts);

  // Catching up is measured, so this good news does not wait: the next restart may begin at once.
  const bool have_caught_up = std::exchange(awaits_nodes_, !sample.catch_up.nodes.empty()) &&
                              found.code < HeadlineCode::not_known;

  // A headline was true until the next one came. The `not_known` of start-up is not held.
  if (!recent_.empty()) recent_.back().until = sample.at;
  std::erase_if(recent_, [&](const Candidate& old) {
    // Once a partition has ended, `Reconnection` has newer evidence than its held headline.
    if (old.of_cut && !reconnection.nodes().empty()) return true;
    if (have_caught_up && old.headline.code == HeadlineCode::replicas_missing) return true;
    if (is_refuted(old.headline, facts)) return true;
    return !knows_ || old.until > sample.at || sample.at - old.until >= kGoodNewsAfter;
  });
  knows_ = knows_ || found.code != HeadlineCode::not_known;
  const auto weight = std::ssize(found.nodes);
  const bool is_cut = sample.partition || !reconnection.awaited().empty();
  recent_.push_back({found, weight, sample.at, is_cut && found.code <= HeadlineCode::clients_fail});
  shown_ = std::max_element(recent_.rbegin(), recent_.rend(), [](const auto& a, const auto& b) {
             return std::tie(a.headline.code, a.weight) < std::tie(b.headline.code, b.weight);
           })->headline;
  return with_loss(as_held(shown_, found, facts), sample);
}

std::vector<StoryLine> expected_next(const ClusterSnapshot& snapshot) {
  std::vector<StoryLine> lines;
  FaultGroup open;
  for (const auto& fault : snapshot.faults) {
    if (is_open(fault.state)) open.push_back(&fault);
  }
  std::stable_sort(open.begin(), open.end(),
                   [](const auto* a, const auto* b) { return a->expires_at < b->expires_at; });
  auto lost = snapshot.ranges_unavailable.value_or(0);
  for (const auto& group : groups_of(open)) {
    const auto& last = *group.back();
    auto line = line_of(group, LineCode::fault_ended, last.expires_at, snapshot.nodes);
    if (!ends_as_planned(last, snapshot)) {
      line.code = LineCode::fault_overdue;
      line.tone = Tone::risk;
      line.sentence = "Cannot tell when the " + report::describe(last) +
                      " ends: " + (last.reason.empty() ? "chaosd does not answer" : last.reason);
    }
    for (const auto& step : snapshot.outlook) {
      const bool is_its = std::count(step.faults.begin(), step.faults.end(), last.id) > 0;
      if (!is_its || step.ranges_unavailable >= lost) continue;
      lost = step.ranges_unavailable;
      line.count = lost;
      line.sentence +=
          lost == 0 ? ", quorum expected"
                    : ", " + report::count(lost, "range", "ranges") + " still without quorum";
    }
    lines.push_back(std::move(line));
  }
  const auto& healing = snapshot.healing;
  if (healing.state != HealingState::healed && healing.done_at > snapshot.at) {
    lines.push_back(
        {*healing.done_at, LineCode::replicas_back, Tone::none, "All replicas expected"});
  }
  std::stable_sort(lines.begin(), lines.end(),
                   [](const StoryLine& a, const StoryLine& b) { return a.at < b.at; });
  return lines;
}

}  // namespace faultline::judge
