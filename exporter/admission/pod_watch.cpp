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
  std::erase_if(last_up_, [&](const auto& each) { return now >= each.second + kWatchesFor; });
  for (const auto& [pod, node] : database.pods) {
    const bool is_up = sees_nodes && node && observe::is_up(*node);
    if (is_up && !pod.is_running) last_up_[pod.uid] = now;
    if (!(pod.is_ready || is_up) || !pod.is_running) continue;
    const auto known = before.find(state_of(pod));
    seen_since_[state_of(pod)] = known == before.end() ? now : known->second;
  }
}

bool PodWatch::was_up_despite_status(const Pod& pod, SteadyTime now) const {
  const auto seen = last_up_.find(pod.uid);
  return seen != last_up_.end() && now < seen->second + kWatchesFor;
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
