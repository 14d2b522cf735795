#include "judge/headline/headline.hpp"

#include <set>

#include "judge/nodes/maintenance.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

Headline Headlines::next(const ClusterSnapshot& snapshot, const Sample& sample) {
  auto found = words_of(situation_of(snapshot, sample), snapshot, sample);
  auto shown = found.now;
  const bool is_better = held_ && held_->now.code > shown.code && shown.tone != Tone::hurt;
  if (is_better && !ended_at_) ended_at_ = sample.at;
  if (is_better && sample.at >= *ended_at_ && sample.at - *ended_at_ < kGoodNewsAfter) {
    shown = held_->now;
    shown.title = *held_->past_title;
    shown.text = found.as_update;
  } else {
    ended_at_.reset();
    held_ = found.past_title ? std::optional{std::move(found)} : std::nullopt;
  }
  std::set<NodeId> all;
  for (const auto& one : snapshot.reservations) all.insert_range(unsafe_to_stop(one, snapshot));
  const std::vector unsafe{std::from_range, all};
  add_remarks(shown, unsafe, snapshot);
  const auto cover_with = [&](SituationCode code) {
    shown = words_of({.code = code, .unsafe = unsafe, .covered = &shown}, snapshot, sample).now;
  };
  if (shown.code == HeadlineCode::all_well && !unsafe.empty())
    cover_with(SituationCode::reserved_unsafe);
  // Lost writes never heal, so they come first for good.
  if (sample.ledger && sample.ledger->lost > 0) cover_with(SituationCode::writes_lost);
  return shown;
}

}  // namespace faultline::judge
