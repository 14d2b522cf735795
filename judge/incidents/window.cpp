#include "judge/incidents/window.hpp"

#include <algorithm>

#include "common/cluster/membership.hpp"
#include "judge/incidents/reason_words.hpp"

namespace faultline::judge {

namespace {

/// Returns the first fault that has not ended by `at`.
std::optional<Obstacle> still_open(const std::vector<FaultView>& faults, WallTime at) {
  const auto open = std::ranges::find_if(
      faults, [&](const FaultView& one) { return !one.ended_at || one.ended_at > at; });
  if (open == faults.end()) return std::nullopt;
  return Obstacle{.code = ObstacleCode::fault_open, .fault = &*open};
}

}  // namespace

std::optional<Obstacle> trouble_of(const Sample& sample, bool clients_fail, bool is_planned) {
  using enum ObstacleCode;
  if (sample.without_quorum > 0) return Obstacle{no_quorum, *sample.without_quorum};
  if (sample.tables_silent() > 0) return Obstacle{tables_silent, sample.tables_silent()};
  if (sample.quorum == Quorum::suspected) return Obstacle{quorum_suspected};
  if (clients_fail) return Obstacle{clients_below};
  if (sample.awaiting_replicas() > 0) return Obstacle{underreplicated, *sample.underreplicated};
  if (sample.catch_up.state == CatchUpState::behind) return Obstacle{catching_up};
  const auto away = sample.not_live - (is_planned ? 0 : std::ssize(sample.replaced));
  if (away > 0) return Obstacle{not_live, away};
  if (sample.none_responds && !is_planned) return Obstacle{none_responds};
  return std::nullopt;
}

std::optional<Obstacle> why_not_healed(const Sample& sample, const ClusterSnapshot& snapshot) {
  using enum ObstacleCode;
  if (const auto fault = still_open(snapshot.faults, WallTime::max())) return fault;
  if (const auto trouble = trouble_of(sample, false)) return trouble;
  for (const auto& node : snapshot.nodes) {
    if (is_member(node) && (node.status.gone || node.status.unsure))
      return Obstacle{.code = node_unsure, .node = node.id};
  }
  if (sample.cuts) return Obstacle{cut};
  if (sample.catch_up.is_awaited()) return Obstacle{catching_up};
  if (!sample.is_at_its_best())
    return Obstacle{.code = not_available, .verdict = &snapshot.verdict};
  if (sample.without_quorum == 0 && sample.awaiting_replicas() == 0) return std::nullopt;
  return Obstacle{replication_unknown};
}

void Window::check_end(const Sample& sample, const Incident& incident) {
  const auto ended = incident.ended_at();
  if (!ended) return;
  const bool stays_well = well_since && !sample.set_back && sample.at - to < kWellFor / 2 &&
                          sample.is_at_its_best() && !sample.catch_up.is_awaited() &&
                          !trouble_of(sample, false, incident.is_planned());
  if (stays_well && !awaited && !stays_open && sample.at > *well_since + kWellFor) {
    end(std::max(to, *well_since + kWellFor), Ending::healed);
  } else if (incident.lacks_faults() && sample.at > std::max(*ended, from) + kHeardLate) {
    end(to, Ending::no_fault);  // What is still wrong gets its own report.
  } else if (!incident.faults.empty() && sample.at > *ended + kLimit) {
    end(*ended + kLimit, Ending::limit_reached);
  } else if (!incident.is_planned() && sample.at > *ended + kUnplannedLimit) {
    end(to, Ending::day_over);
  }
}

void Window::add(const Sample& sample, const Incident& incident, bool clients_below,
                 bool after_gap) {
  to = sample.at;
  const auto ended = incident.ended_at();
  const bool is_over = ended && sample.at >= *ended;
  auto obstacle = trouble_of(sample, clients_below, incident.is_planned());
  if (obstacle && is_over) wrong_at = sample.at;
  if (!obstacle && sample.catch_up.is_awaited()) obstacle = {ObstacleCode::catching_up};
  if (!obstacle && !sample.is_at_its_best() && (incident.is_planned() || !sample.without_quorum))
    obstacle = {ObstacleCode::not_available};
  if (after_gap) fine_since.reset();
  note_since(fine_since, !obstacle, sample.at);
  well_since = is_over && fine_since ? std::max(fine_since, ended) : std::nullopt;
  if (!is_over)
    obstacle =
        still_open(incident.faults, sample.at).value_or(Obstacle{ObstacleCode::scenario_runs});
  if (!obstacle && awaited) obstacle = {*awaited};
  reason = obstacle_words(obstacle.value_or(Obstacle{ObstacleCode::just_healed}), sample);
  if (!obstacle && !stays_open && sample.at - *well_since >= kWellFor)
    end(sample.at, Ending::healed);
}

void Window::end(WallTime at, Ending why) {
  to = at;
  state = well_since ? report::State::complete : report::State::incomplete;
  reason = well_since ? "" : ending_words(why) + ": " + reason;
}

}  // namespace faultline::judge
