#include "judge/incidents/coverage.hpp"

#include <algorithm>
#include <utility>

#include "common/cluster/timings.hpp"
#include "judge/incidents/reason_words.hpp"

namespace faultline::judge {

namespace {

/// During an incident there is a snapshot every second, so a pause longer than this is a gap.
constexpr milliseconds kGapWhileBusy{5'000};
/// Figures come once a second, so a pause this short does not count as unseen.
constexpr milliseconds kBetweenLooks{2'000};
/// If no node is live for longer than this, the liveness range may have lost its quorum in a
/// partition that nobody has reported.
constexpr milliseconds kLapseMax = timings::kLivenessLapseMax;

/// Returns why the time between two samples is a gap, if it is one.
std::optional<UnseenCause> why_gap(const Sample& before, const Sample& sample,
                                   const Incident& incident) {
  if (before.boot != sample.boot) return UnseenCause::restarted;
  const auto& id = sample.cluster.cluster_id;
  if (id && before.cluster.cluster_id.value_or(*id) != id) return UnseenCause::other_cluster;
  if (sample.set_back) return UnseenCause::clock_set_back;
  const auto pause = sample.at - before.at;
  if (sample.damaged && pause > kBetweenLooks) return UnseenCause::damaged;
  // Without the probe, an idle exporter publishes rarely until a fault begins.
  WallTime busy = before.calm && !before.ledger ? sample.at : before.at;
  bool missed = false;
  for (const auto& fault : incident.faults) {
    if (fault.created_at <= before.at || fault.created_at > sample.at) continue;
    busy = std::min(busy, fault.created_at);
    missed |= fault.active_at && fault.ended_at && *fault.ended_at <= sample.at;
  }
  const auto blind = sample.at - std::max(busy, incident.started_at);
  const bool gap = pause > kGap || blind > kGapWhileBusy ||
                   (before.ledger && blind >= kStoodStill) || (missed && pause > kBetweenLooks);
  return gap ? std::optional{UnseenCause::nothing_recorded} : std::nullopt;
}

}  // namespace

bool is_gap(const Sample& before, const Sample& sample) {
  return why_gap(before, sample, Incident{}).has_value();
}

bool is_partly_seen(const std::vector<UnseenPeriod>& unseen) {
  return std::ranges::count(unseen, UnseenPart::writes, &UnseenPeriod::what) < std::ssize(unseen);
}

bool Coverage::add(const Sample* before, const Sample& sample, const Incident& incident) {
  const auto began_earlier =
      incident.faults.empty() ? UnseenCause::run_began_earlier : UnseenCause::fault_began_earlier;
  const auto why = before != nullptr ? why_gap(*before, sample, incident) : began_earlier;
  if (why) {
    const WallTime from = before != nullptr ? std::max(before->at, started_) : started_;
    end_doubt(from);
    add(from, sample.at, UnseenPart::everything, *why);
    clients_until_ = std::max(clients_until_, sample.at);
  }
  // If the doubt ends in a count of ranges without quorum, it was the start of that outage.
  if (sample.without_quorum > 0) doubt_since_.reset();
  const bool lapses = sample.quorum == Quorum::settling && sample.none_live;
  note_since(lapse_since_, lapses, sample.at);
  const bool is_long_lapse = lapses && sample.at - *lapse_since_ >= kLapseMax;
  // Tables answer some seconds after their quorum is back, which casts no doubt on that quorum.
  is_in_outage_ = sample.without_quorum > 0 || (is_in_outage_ && sample.has_outage());
  const bool is_suspected = sample.quorum == Quorum::suspected &&
                            !(is_in_outage_ && (sample.quorum_computed || sample.awaits_liveness));
  suspected_ = (doubt_since_ && suspected_) || is_suspected;
  if (sample.quorum == Quorum::unseen || is_suspected) {
    const bool began_in_doubt = !why && before->at <= started_ && before->quorum == Quorum::unseen;
    if (!doubt_since_) doubt_since_ = began_in_doubt ? started_ : sample.at;
  } else if (is_long_lapse) {
    if (!doubt_since_) doubt_since_ = lapse_since_;
  } else {
    end_doubt(sample.at);
  }
  follow_stray(sample, before != nullptr ? before->at : sample.at, incident);
  return why.has_value();
}

/// Marks quorum as unseen if a node without a fault stays not live while others are live. When the
/// lease of the liveness range moves, all records expire within 3 s of each other, so such a node
/// has another cause. It may have been cut off since its last renewal, while it counted as up.
/// The same holds if it is still not live when the longest such lapse would be over. Time in which
/// no range has quorum does not count for that, because an isolated node could lose no more.
void Coverage::follow_stray(const Sample& sample, WallTime before, const Incident& incident) {
  constexpr milliseconds kAloneMax{4'000};
  const bool is_all_lost = sample.without_quorum > 0 && sample.without_quorum == sample.ranges;
  if (!is_all_lost) lapsed_for_ += sample.at - before;
  if (!unwitnessed_since_) lapsed_for_ = {};
  if (std::exchange(had_witness_, sample.has_witness) && !sample.has_witness && !unwitnessed_since_)
    unwitnessed_since_ = sample.at;
  if (sample.has_witness && !sample.has_stray) unwitnessed_since_.reset();
  if (sample.up.empty()) none_up_at_ = sample.at;
  note_since(stray_since_, sample.has_stray, sample.at);
  is_stray_told_ &= sample.has_stray;
  if (!stray_since_ || is_stray_told_) return;
  if (sample.at - std::max(*stray_since_, none_up_at_) <= kAloneMax && lapsed_for_ <= kLapseMax)
    return;
  is_stray_told_ = true;
  // A lapse hides which record expired for another cause.
  const WallTime expired_at = std::min(*stray_since_, unwitnessed_since_.value_or(*stray_since_));
  const WallTime from = std::max(expired_at - timings::kRecordHoldsMax, started_);
  const auto was_open = [&](const FaultView& fault) {
    return fault.ended_at.value_or(sample.at) > from;
  };
  if (std::ranges::none_of(incident.faults, was_open)) return;
  add(from, sample.at, UnseenPart::quorum, UnseenCause::stray_node);
}

void Coverage::add(const ClientRow& row) {
  if (!row.figures.failed_share) return;
  if (row.from - clients_until_ > kBetweenLooks) {
    add(clients_until_, row.from, UnseenPart::clients, UnseenCause::not_measured);
  }
  clients_until_ = std::max(clients_until_, row.at);
}

void Coverage::finish(WallTime to, WallTime healed, ClientSource source) {
  end_doubt(to);
  if (source != ClientSource::none && healed - clients_until_ > kBetweenLooks) {
    add(clients_until_, healed, UnseenPart::clients, UnseenCause::not_measured);
  }
}

void Coverage::end_doubt(WallTime to) {
  if (doubt_since_ && (suspected_ || to - *doubt_since_ > kBetweenLooks)) {
    add(*doubt_since_, to, UnseenPart::quorum,
        suspected_ ? UnseenCause::outage_suspected : UnseenCause::nodes_unknown);
  }
  doubt_since_.reset();
}

void Coverage::add(WallTime from, WallTime to, UnseenPart what, UnseenCause why) {
  const auto same = std::ranges::count(unseen_, what, &UnseenPeriod::what);
  if (static_cast<std::size_t>(same) >= kUnseenMax) return;
  unseen_.push_back({from, to, what, unseen_words(what, why, from - started_, to - started_)});
}

}  // namespace faultline::judge
