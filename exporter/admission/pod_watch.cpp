#include "exporter/admission/pod_watch.hpp"

#include <utility>

#include "exporter/observe/nodes/standing.hpp"

namespace faultline::exporter {

namespace {

/// The times in it reveal a change that began and ended between two lists.
std::string state_of(const Pod& pod) {
  return pod.uid + (pod.is_ready ? " ready " : " unready ") + pod.changed_at;
}

}  // namespace

void PodWatch::follow(const DatabasePods& database, bool sees_nodes, SteadyTime now) {
  const auto before = std::exchange(seen_since_, {});
  for (const auto& [pod, node] : database.pods) {
    const bool serves = pod.is_ready || (sees_nodes && node && observe::is_up(*node));
    if (!serves || !pod.is_running) continue;
    const auto known = before.find(state_of(pod));
    seen_since_[state_of(pod)] = known == before.end() ? now : known->second;
  }
}

std::string PodWatch::doubt_about(const Pod& other, const Pod& stopping,
                                  SteadyTime listed_at) const {
  if (other.is_terminating) return "is terminating";
  const auto seen = seen_since_.find(state_of(other));
  if (seen == seen_since_.end() || (!other.is_ready && stopping.is_ready)) return "is not ready";
  if (listed_at >= seen->second + kWatchesFor) return {};
  return "must first be seen to serve for " + std::to_string(kWatchesFor.count()) + " seconds";
}

}  // namespace faultline::exporter
