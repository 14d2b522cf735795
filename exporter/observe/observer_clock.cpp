#include "exporter/observe/observer_clock.hpp"

#include <chrono>
#include <optional>

#include "exporter/observe/nodes/liveness.hpp"

namespace faultline::observe {

ObserverClock::ObserverClock(const Clock& machine)
    : machine_(machine), began_(machine.steady()), began_at_(machine.wall()) {}

WallTime ObserverClock::wall() const {
  return began_at_ + std::chrono::floor<milliseconds>(machine_.steady() - began_);
}

milliseconds ObserverClock::set_by() const {
  constexpr milliseconds kStepLeast{50};
  // The thread may be interrupted between two reads of a clock, which is no step.
  const auto before = wall();
  const auto machine = machine_.wall();
  const auto after = wall();
  const auto own = machine - set_by_.load();
  if (own < before - kStepLeast || own > after + kStepLeast) set_by_ = machine - before;
  return set_by_.load();
}

void move_own_times(ClusterSnapshot& snapshot, milliseconds by) {
  const auto shift = [by](auto&... times) { ((times ? void(*times += by) : void()), ...); };
  snapshot.at += by;
  snapshot.verdict.since += by;
  shift(snapshot.verdict.native.read_at, snapshot.verdict.computed.read_at, snapshot.traffic.at);
  for (auto& cut : snapshot.connectivity.cuts) cut.since += by;
  if (auto& links = snapshot.connectivity.links) {
    for (auto& link : *links) link.since += by;
  }
  for (auto& source : snapshot.sources) {
    if (source.name != "probe") shift(source.read_at);
  }
  for (auto& node : snapshot.nodes) {
    auto& liveness = node.liveness;
    shift(liveness.since, liveness.read_at, liveness.disagreement_since);
    if (is_back(liveness)) shift(liveness.next_at);
    shift(node.process.since, node.process.read_at, node.container.read_at, node.ready_since);
    shift(node.replication.read_at, node.connectivity.read_at, node.traffic.at);
  }
  if (auto& checks = snapshot.table_checks) checks = shifted(*checks, by);
}

}  // namespace faultline::observe
