#include "exporter/admission/gate_problems.hpp"

#include <algorithm>

#include "common/base/text.hpp"
#include "exporter/observe/standing.hpp"

namespace faultline::exporter {

namespace {

api::GateProblem problem_of(api::GateProblemKind kind, const std::string& sentence) {
  return {std::string{to_string(kind)}, sentence};
}

}  // namespace

std::vector<api::GateProblem> unseen_pods(const PodList& list, const ClusterSnapshot& snapshot,
                                          const GateOptions& options) {
  std::vector<api::GateProblem> problems;
  const auto add = [&](const std::string& sentence) {
    problems.push_back(problem_of(api::GateProblemKind::unseen_pods, sentence));
  };
  const auto database = find_database(list, snapshot, options);
  std::vector<NodeId> unlabelled;
  std::vector<NodeId> overridden;
  std::vector<NodeId> replaced_unasked;
  int guessed = 0;  // One node without a known pod is found by elimination.
  for (const auto& [pod, node, has_labels] : database.pods) {
    if (!node) guessed = 1;
    if (!node || pod.is_terminating) continue;
    if (!has_labels) unlabelled.push_back(node->id);
    if (pod.owner_kind == "DaemonSet" || pod.owner_kind == "ReplicaSet")
      replaced_unasked.push_back(node->id);
    if (list.is_overridden || pod.labels.contains(kOverrideLabel)) overridden.push_back(node->id);
  }
  auto unplaced = database.unplaced;
  std::erase_if(unplaced, [&](NodeId id) {
    return !observe::is_up(*observe::find_node(snapshot.nodes, id));
  });
  for (auto* nodes : {&unlabelled, &replaced_unasked, &overridden}) std::ranges::sort(*nodes);
  if (!unlabelled.empty()) {
    add("the gate does not see rollouts of " + node_names(unlabelled) + ", whose pods lack " +
        listed(options.pod_labels) + "; correct the Helm value cockroachdb.podLabels");
  }
  if (!replaced_unasked.empty()) {
    add("the gate does not see rollouts of " + node_names(replaced_unasked) +
        ", whose pods belong to a DaemonSet or a Deployment; use `faultline rolling-restart` for "
        "them");
  }
  if (!overridden.empty()) {
    add("the gate does not check " + node_names(overridden) + ", because " +
        (list.is_overridden ? "the namespace " + options.space + " has" : "their pods have") +
        " the label " + kOverrideLabel);
  }
  if (std::ssize(unplaced) > guessed) {
    add("the gate finds no pod for " + node_names(unplaced) + " in the namespace " + options.space +
        "; check the Helm values cockroachdb.namespace, cockroachdb.podLabels and gate.domain, "
        "and let each node advertise its pod's name or address");
  }
  return problems;
}

std::vector<api::GateProblem> failing_replicas(const std::vector<ReplicaNote>& notes, int wanted) {
  using enum api::GateProblemKind;
  std::vector<api::GateProblem> problems;
  const auto ready = std::ranges::count(notes, true, &ReplicaNote::is_ready);
  for (const auto& note : notes) {
    // In an upgrade, a third replica starts while two still answer.
    const bool is_spare = &note != &notes.front() && !note.is_ready && ready >= wanted;
    if (note.cannot_decide.empty() || is_spare) continue;
    const auto who = wanted == 1 ? "the gate" : "the gate's replica " + note.replica;
    problems.push_back(
        problem_of(cannot_decide, who + " cannot decide, because " + note.cannot_decide));
  }
  if (ready == 1 && wanted > 1) {
    problems.push_back(
        problem_of(one_replica,
                   "only one replica of the gate is known to be ready, so evictions pass "
                   "unchecked if its machine fails"));
  }
  return problems;
}

}  // namespace faultline::exporter
