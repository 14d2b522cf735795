#include "judge/incidents/incident.hpp"

#include <algorithm>
#include <utility>

namespace faultline::judge {

namespace {

/// Returns the end time on the judge's axis. An end that was already `seen` does not move.
std::optional<WallTime> end_of(const std::optional<WallTime>& listed,
                               const std::optional<WallTime>& seen, WallTime began, JudgeTime now) {
  if (!listed) return std::nullopt;
  if (seen) return seen;
  return *listed < began ? now.at : now.local(*listed);
}

}  // namespace

FaultView starting_at(FaultView fault, WallTime began) {
  fault.expires_at += began - fault.created_at;
  if (fault.active_at) *fault.active_at += began - fault.created_at;
  fault.created_at = began;
  return fault;
}

bool belongs_to(const FaultView& fault, const ExperimentView& run) {
  return fault.experiment && fault.experiment->id == run.id && fault.experiment->run == run.run;
}

bool is_beside(const FaultView& fault, const ExperimentView& run, const Incident& incident) {
  const auto is_own = [&](const FaultView& one) { return belongs_to(one, run); };
  return !is_own(fault) && std::ranges::any_of(incident.faults, is_own);
}

std::string id_of(const ExperimentView& run) { return run.id + "." + std::to_string(run.run); }

FaultView as_of(const FaultView& listed, JudgeTime now) {
  auto fault = starting_at(listed, now.local_start(listed.created_at));
  fault.ended_at = end_of(fault.ended_at, {}, fault.created_at, now);
  return fault;
}

ExperimentView as_of(ExperimentView run, JudgeTime now) {
  run.started_at = now.local_start(run.started_at.value_or(now.at));
  run.ended_at = end_of(run.ended_at, {}, *run.started_at, now);
  return run;
}

std::string Incident::id() const {
  if (!runs.empty()) return id_of(runs.front());
  if (!faults.empty()) return faults.front().id.value;
  return std::string{kFailurePrefix} + std::to_string(to_ms(started_at));
}

std::optional<WallTime> Incident::ended_at() const {
  WallTime last = started_at;
  for (const auto& fault : faults) last = std::max(last, fault.ended_at.value_or(WallTime::max()));
  for (const auto& run : runs) last = std::max(last, run.ended_at.value_or(WallTime::max()));
  return last == WallTime::max() ? std::nullopt : std::optional{last};
}

std::vector<WallTime> Incident::changes() const {
  std::vector<WallTime> times;
  for (const auto& fault : faults) {
    times.push_back(fault.created_at);
    if (fault.ended_at) times.push_back(*fault.ended_at);
  }
  return times;
}

void Incident::update_checks(const ClusterSnapshot& snapshot) {
  for (auto& kept : runs) {
    const auto listed = std::ranges::find(snapshot.experiments, id_of(kept), id_of);
    if (listed == snapshot.experiments.end()) {
      give_up_on(kept.checks);
    } else if (!has_check(kept.checks, YesNo::no)) {  // chaosd forgets results when it restarts.
      kept.checks = listed->checks;
    }
  }
}

bool Incident::awaits_checks() const {
  return std::ranges::any_of(runs,
                             [](const auto& run) { return has_check(run.checks, YesNo::open); });
}

void Incident::update(const ClusterSnapshot& snapshot, JudgeTime now) {
  for (auto& kept : faults) {
    const auto listed = std::ranges::find(snapshot.faults, kept.id, &FaultView::id);
    if (listed == snapshot.faults.end()) {
      if (!kept.ended_at) kept.ended_at = std::max(now.at, kept.expires_at);
      continue;
    }
    auto fault = starting_at(*listed, kept.created_at);
    // An exporter that has just started does not know the target's node yet.
    if (!fault.node_id) fault.node_id = kept.node_id;
    const auto seen = is_open(kept.state) ? std::nullopt : kept.ended_at;
    fault.ended_at = end_of(fault.ended_at, seen, fault.created_at, now);
    kept = std::move(fault);
  }
  for (auto& kept : runs) {
    const auto listed = std::ranges::find(snapshot.experiments, id_of(kept), id_of);
    if (listed == snapshot.experiments.end()) {
      if (!kept.ended_at) kept.ended_at = now.at;
      continue;
    }
    ExperimentView run = *listed;
    run.started_at = kept.started_at;
    run.checks = kept.checks;
    const bool goes_on = kept.state == "running" || kept.state == "stopping";
    const auto seen = goes_on ? std::nullopt : kept.ended_at;
    run.ended_at = end_of(run.ended_at, seen, kept.started_at.value_or(now.at), now);
    kept = std::move(run);
  }
}

}  // namespace faultline::judge
