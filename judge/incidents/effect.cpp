#include "judge/incidents/effect.hpp"

#include <algorithm>

namespace faultline::judge {

void Effect::add(const Sample& sample, bool after_gap) {
  if (after_gap) lost_at_ = seems_back_ = std::nullopt;
  if (lost_at_) without_quorum += sample.at - *lost_at_;
  const bool is_lost = sample.without_quorum > 0 || (lost_at_ && !sample.seems_to_have_quorum());
  lost_at_ = is_lost ? std::optional{sample.at} : std::nullopt;
  is_silent = sample.tables_silent() > 0;
  if (is_silent) silent_at = sample.at;
  if (sample.has_outage()) {
    tables_max = std::max(tables_max, sample.outage.tables_unavailable);
    for (const auto& table : sample.outage.tables) {
      if (tables.size() < kTablesMax) tables.insert(table);
    }
  }
  if (sample.ranges && (without_quorum_max <= 0 || sample.without_quorum > without_quorum_max))
    ranges = sample.ranges;
  if (sample.without_quorum > 0) add_loss(sample);
  if (sample.without_quorum == 0 && !quorum_since) quorum_since = seems_back_.value_or(sample.at);
  note_since(seems_back_, !sample.without_quorum && sample.seems_to_have_quorum(), sample.at);
  without_quorum_max = std::max(without_quorum_max, sample.without_quorum);
  underreplicated_max = std::max(underreplicated_max, sample.underreplicated);
  own_tables_lost |= sample.own_tables_lost;
  lacks = sample.underreplicated > 0 ? sample.lacks : std::nullopt;
  if (sample.underreplicated > 0) replicated_since.reset();
  if (sample.underreplicated == 0 && sample.quorum == Quorum::counted && !replicated_since) {
    replicated_since = sample.at;
  }
}

void Effect::add_loss(const Sample& sample) {
  quorum_since.reset();
  count_varied |= without_quorum_max > 0 && without_quorum_max != sample.without_quorum;
  if (sample.without_quorum > without_quorum_max) at_least = sample.at_least;
  uncounted |= sample.at_least;
  system.insert(sample.outage.system.begin(), sample.outage.system.end());
}

void Effect::add(const ClientRow& row) {
  all_clients.add(row);
  p99_max_ms = std::max(p99_max_ms, row.figures.p99_ms);
  if (!row.figures.p99_ms) without_p99 += row.at - row.from;
  tried += row.tried;
  failed += row.failed;
  const auto& share = row.figures.failed_share;
  failed_share_max = std::max(failed_share_max, share);
  if (share.value_or(0) <= 0) return;
  affected += row.at - row.from;
  failed_ms_ += *share * static_cast<double>((row.at - row.from).count());
}

std::optional<double> Effect::failed_share() const {
  if (!failed_share_max) return std::nullopt;
  return affected.count() > 0 ? round_to(failed_ms_ / static_cast<double>(affected.count()), 3) : 0;
}

}  // namespace faultline::judge
