#include "judge/incidents/phases.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "common/cluster/fault_kinds.hpp"
#include "common/report/tables.hpp"
#include "judge/words.hpp"

namespace faultline::judge {

namespace {

RecoveryPhase new_phase(PhaseCode code, const char* name, const char* if_not_needed,
                        std::string meaning) {
  return {code, PhaseState::not_needed, {}, name, if_not_needed, std::move(meaning)};
}

RecoveryPhase as_not_seen(const RecoveryPhase& phase, std::string why) {
  return {phase.code, PhaseState::not_seen, {}, phase.name, "not seen", std::move(why)};
}

/// Returns the phase as not seen if it may lie in an unseen period between `from` and `to`.
std::optional<RecoveryPhase> if_unseen(const RecoveryPhase& phase, const report::Report& report,
                                       WallTime from, WallTime to) {
  for (const auto& gap : report.unseen) {
    const bool matters = gap.what == UnseenPart::everything ||
                         (gap.what == UnseenPart::clients && phase.code == PhaseCode::clients_back);
    if (matters && gap.to > from && gap.from < to) return as_not_seen(phase, gap.sentence);
  }
  return std::nullopt;
}

}  // namespace

void Phases::Condition::add(WallTime at, bool wrong, bool fine) {
  if (wrong) {
    if (!wrong_at || (fine_since && at - *fine_since >= kGoodNewsAfter)) ++times;
    wrong_at = at;
    fine_since.reset();
  } else if (fine && wrong_at && !fine_since) {
    fine_since = at;
  }
}

RecoveryPhase Phases::Condition::date(RecoveryPhase phase, const report::Report& report) const {
  const bool running = report.state == report::State::running;
  const WallTime last = wrong_at.value_or(report.started_at);
  if (const auto unseen = if_unseen(phase, report, last, WallTime::max())) return *unseen;
  if (fine_since && (!running || report.to - *fine_since >= kGoodNewsAfter)) {
    phase.state = PhaseState::reached;
    phase.after = *fine_since - report.started_at;
    phase.text = report::offset_text(*phase.after);
    if (times > 1) phase.text += " (last of " + std::to_string(times) + " times)";
  } else if (running) {
    phase.state = PhaseState::not_yet;
    phase.text = wrong_at ? "not yet" : phase.text + " so far";
  } else if (wrong_at) {
    phase.state = PhaseState::not_reached;
    phase.text = "not by " + report::offset_text(report.to - report.started_at);
  }
  return phase;
}

void Phases::begin_after(const Sample& before) {
  away_before_.insert_range(std::views::keys(before.gone));
  away_before_.insert_range(std::views::keys(before.out_of_service));
}

void Phases::add(const Sample& sample) {
  const auto is_back = [&](NodeId id) {
    return std::ranges::binary_search(sample.up, id) && !sample.out_of_service.contains(id);
  };
  std::erase_if(away_before_, is_back);
  std::erase_if(away_, is_back);
  for (const auto& node : sample.gone) {
    if (!away_before_.contains(node.first)) away_.insert(node.first);
  }
  const auto old = std::ranges::count_if(
      away_before_, [&](NodeId id) { return sample.out_of_service.contains(id); });
  if (!noticed_at_ && std::ssize(sample.out_of_service) > old) noticed_at_ = sample.at;
  nodes_.add(sample.at, !away_.empty(), true);
  const bool behind = !away_.empty() || sample.awaiting_replicas() > 0 ||
                      sample.without_quorum > 0 || sample.catch_up.is_awaited();
  replicas_.add(sample.at, behind, sample.awaiting_replicas() == 0);
  catch_up_seen_ = !behind && (catch_up_seen_ || sample.catch_up.state == CatchUpState::caught_up);
  const bool suspect = (noticed_at_ || nodes_.wrong_at) && sample.not_live > old;
  trust_.add(sample.at, suspect || (trust_.wrong_at && !away_.empty()), true);
}

void Phases::add(const ClientRow& row) {
  if (row.all_failed_share == 0) clients_.fine_since = clients_.wrong_at;
  if (row.all_failed_share.value_or(0) <= 0) return;
  clients_.add(row.from, true, false);
  clients_.wrong_at = row.at;
}

RecoveryPhase Phases::noticed(const report::Report& report) const {
  auto phase = new_phase(
      PhaseCode::noticed, "Noticed", "all nodes stayed live",
      "when the cluster first stopped counting a node as live; its leases may move earlier");
  const WallTime until = noticed_at_.value_or(WallTime::max());
  if (const auto unseen = if_unseen(phase, report, report.started_at, until)) return *unseen;
  if (noticed_at_) {
    phase.state = PhaseState::reached;
    phase.after = *noticed_at_ - report.started_at;
    phase.text = report::offset_text(*phase.after);
  } else if (report.state == report::State::running) {
    phase.state = PhaseState::not_yet;
    phase.text = "not yet";
  } else if (nodes_.wrong_at) {
    return as_not_seen(phase, "no liveness record was seen to expire");
  }
  return phase;
}

/// The probe sees only its own ranges, so clients are not back while any data is unavailable.
RecoveryPhase Phases::clients_back(const report::Report& report, const Effect& effect) const {
  auto phase = new_phase(PhaseCode::clients_back, "Clients back", "none failed",
                         "when " + client_words(report.clients.source) + " stopped failing");
  if (!report.clients.failed_share) return as_not_seen(phase, "clients were not measured");
  if (std::ranges::any_of(report.faults, spares_node, &report::Fault::kind))
    phase.text = "none failed, apart from those that the faults hit";
  if (report.clients.all) phase.meaning += " on every side";
  Condition all = clients_;
  const auto also_wait_for = [&](const char* what, std::optional<WallTime> since) {
    phase.meaning += what;
    const bool is_fine = since && (all.fine_since || !all.wrong_at);
    all.fine_since = is_fine ? std::max(all.fine_since, since) : std::nullopt;
    all.wrong_at = all.wrong_at.value_or(report.started_at);
  };
  if (effect.without_quorum_max > 0)
    also_wait_for(" and every range had quorum", effect.quorum_since);
  if (effect.silent_at)
    also_wait_for(" and every table responded", effect.is_silent ? std::nullopt : effect.silent_at);
  return all.date(std::move(phase), report);
}

RecoveryPhase Phases::caught_up(const report::Report& report) const {
  auto phase = replicas_.date(
      new_phase(PhaseCode::caught_up, "Caught up", "no replica fell behind",
                "when the Raft metrics showed that every replica had the writes that it missed"),
      report);
  if (catch_up_seen_ || (!phase.after && phase.state != PhaseState::not_needed)) return phase;
  return as_not_seen(phase, "the Raft metrics did not show whether replicas were behind");
}

std::vector<RecoveryPhase> Phases::of(const report::Report& report, const Effect& effect) const {
  return {noticed(report), clients_back(report, effect),
          nodes_.date(new_phase(PhaseCode::node_back, "Node back", "none was down",
                                "when the nodes that were away were up again"),
                      report),
          caught_up(report),
          trust_.date(new_phase(PhaseCode::trusted_again, "Trusted again", "no node was suspect",
                                "when no node was suspect any more; a suspect node gets no leases"),
                      report)};
}

}  // namespace faultline::judge
