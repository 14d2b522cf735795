#include "exporter/kubernetes/eviction_gate.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/pod_name.hpp"
#include "exporter/observe/standing.hpp"

namespace faultline::exporter {

namespace {

using enum GateResult;

constexpr auto kOverrideLabel = "io.faultline.gate=off";
constexpr std::chrono::seconds kGateWaitsForEvidence{8};
/// In addition to the pod's grace period.
constexpr std::chrono::minutes kGateReservesFor{10};
/// The API server gives up on a request by then, so a yes that is older can no longer act.
constexpr std::chrono::minutes kYesIsUsedWithin{1};
/// A drain sends all evictions of a machine at once. Those of the database get this head start.
constexpr std::chrono::seconds kOwnPodGoesAfter{3};
constexpr std::chrono::minutes kOwnPodWaitsAtMost{10};

std::string evictions_holder(const Review& review) {
  return "Kubernetes (evictions by " + review.user + ")";
}

api::ReserveRequest request_for(const Review& review, const Pod& pod, NodeId node) {
  const bool is_rollout = review.operation == GateOperation::deletion;
  return {
      .nodes = {node},
      .duration =
          kGateReservesFor + std::min<std::chrono::seconds>(pod.grace, std::chrono::hours{1}),
      .holder = is_rollout ? "Kubernetes (rollout of " + pod.owner + ")" : evictions_holder(review),
      .pod_uid = pod.uid};
}

/// A drain prints this every five seconds, so it names the nodes that are gone, and not the ranges.
std::string what_is_awaited(const Impact& answer, const CatchUp& catch_up) {
  if (answer.answer != ImpactAnswer::no || answer.reasons.size() < 2) return answer.answer_sentence;
  std::vector<std::string> gone;
  for (std::size_t i = 1; i < answer.reasons.size(); ++i)
    gone.push_back(answer.reasons[i].sentence);
  const auto reason = "ranges would have no quorum while " + listed(gone);
  return reason +
         (catch_up.nodes.empty() ? "" : "; " + node_names(catch_up.nodes) + " must catch up first");
}

/// Whether the name alone shows that no node runs in the pod.
bool is_no_nodes_name(const std::string& name, const ClusterSnapshot& snapshot) {
  return !snapshot.nodes.empty() && std::ranges::all_of(snapshot.nodes, [&](const NodeView& node) {
    const auto known = pod_name_of(node);
    return !known.space.empty() && known.pod != name;
  });
}

}  // namespace

EvictionGate::EvictionGate(GateOptions options, questions::Cluster& cluster, Pods& pods,
                           GateHistory& history)
    : options_(std::move(options)), cluster_(cluster), pods_(pods), history_(history) {}

std::optional<GateAnswer> EvictionGate::attempt(Case& one) {
  const auto& review = one.review;
  const auto found = find(one);
  if (!found) return std::nullopt;
  auto answer =
      found->result == denied ? refusal(review, found->reason) : GateAnswer{found->result};
  if (answer.result == overridden) {
    answer.sentence = "Faultline has not checked whether pod " + review.pod +
                      " can stop, because it has the label " + kOverrideLabel;
  }
  if (review.is_dry_run) return answer;
  DelayedStop stop;
  stop.pod = review.pod;
  stop.reason = found->reason;
  stop.holder =
      review.operation == GateOperation::eviction ? evictions_holder(review) : "Kubernetes";
  if (one.request) {
    stop.node_id = one.request->nodes.front();
    stop.holder = one.request->holder;
  }
  history_.add(review, answer.result, std::move(stop),
               one.request ? one.request->pod_uid.value_or("") : "");
  return answer;
}

GateAnswer EvictionGate::refusal(const Review& review, const std::string& reason) const {
  const auto why = " pod " + review.pod + " because " + reason;
  if (!options_.enforces()) return {would_deny, "Faultline would delay" + why};
  return {denied, "Faultline delays" + why + "; to override, run `kubectl -n " + review.space +
                      " label pod " + review.pod + " " + kOverrideLabel + "`"};
}

std::optional<EvictionGate::Finding> EvictionGate::find(Case& one) {
  if (one.review.operation == GateOperation::other) return Finding{passed};
  if (one.review.full_name() == options_.own_pod) return weigh_own_pod(one);
  if (one.review.space != options_.space) return Finding{passed};
  auto found = one.request ? std::nullopt : look_at_pod(one);
  return found || !one.request ? found : ask(one, *one.request);
}

/// Empty: the case now has its request.
std::optional<EvictionGate::Finding> EvictionGate::look_at_pod(Case& one) {
  const auto pod = pods_.get(one.review.space, one.review.pod);
  const auto snapshot = latest();
  if (!pod) {
    if (pod.error().code == ErrorCode::not_found || is_no_nodes_name(one.review.pod, *snapshot))
      return Finding{passed};
    return Finding{denied, "it cannot be read (" + pod.error().message + ")"};
  }
  if (pod->labels.contains(kOverrideLabel)) return Finding{overridden};
  if (pod->is_terminating || !pod->is_running) return Finding{passed};
  // Jobs and clients often have the database's labels, and other pods may get a node's old address.
  const bool has_labels = std::ranges::all_of(
      options_.pod_labels, [&](const auto& each) { return pod->labels.contains(each); });
  const bool keeps_no_data = pod->owner_kind == "Job" || pod->owner_kind == "ReplicaSet";
  const bool is_database =
      (has_labels && !keeps_no_data) ||
      node_in_pod(has_labels ? *pod : Pod{pod->space, pod->name}, *snapshot, options_.domain);
  return is_database ? look_at_node(one, *pod, *snapshot) : Finding{passed};
}

std::optional<EvictionGate::Finding> EvictionGate::look_at_node(Case& one, const Pod& pod,
                                                                const ClusterSnapshot& snapshot) {
  if (snapshot.nodes.empty()) return Finding{denied, "nothing has been read from the cluster yet"};
  const auto node = node_in_pod(pod, snapshot, options_.domain);
  const bool has_not_joined =
      !node && node.error().code == ErrorCode::not_found && observe::any_answers(snapshot);
  // Being unready is not enough, because such a node may still vote.
  if (!pod.is_ready && (node ? !may_run(node->id) : has_not_joined)) return Finding{passed};
  if (!node) return Finding{denied, node.error().message};
  if (node->liveness.state == Liveness::decommissioned) return Finding{passed};

  // A pod that was deleted past the gate may serve until its grace period is over.
  const auto others = pods_.list(options_.space, options_.pod_labels);
  if (!others)
    return Finding{denied, "the other pods cannot be read (" + others.error().message + ")"};
  for (const auto& other : *others) {
    if (!other.is_terminating) continue;
    if (const auto its = node_in_pod(other, snapshot, options_.domain); its && its->up != false)
      one.leaving.push_back({its->id, ReasonCode::draining});
  }
  one.request = request_for(one.review, pod, node->id);
  return std::nullopt;
}

std::optional<EvictionGate::Finding> EvictionGate::ask(const Case& one,
                                                       const api::ReserveRequest& request) {
  const questions::AskOptions how{one.arrived, kGateWaitsForEvidence, false, one.leaving};
  questions::Attempt<Impact> answer;
  if (!options_.enforces() || one.review.is_dry_run) {
    answer = questions::ask(cluster_, api::ImpactRequest{request.nodes, ImpactFault::stop}, how);
  } else if (const auto reserved = questions::ask(cluster_, request, how)) {
    answer = *reserved ? Result<Impact>{(*reserved)->impact} : reserved->error();
  } else {
    asked_at_ = cluster_.clock().steady();
  }
  if (!answer) return std::nullopt;
  if (!*answer) return Finding{denied, answer->error().message};
  if ((*answer)->answer == ImpactAnswer::yes) return Finding{allowed};
  return Finding{denied, what_is_awaited(**answer, latest()->healing.catch_up)};
}

/// Evictions pass unchecked while there is no exporter, so its pod leaves when nothing goes on.
std::optional<EvictionGate::Finding> EvictionGate::weigh_own_pod(const Case& one) {
  if (!options_.enforces() || history_.waited(one.review) >= kOwnPodWaitsAtMost)
    return Finding{passed};
  const auto why = why_exporter_is_needed(one);  // The first call has the reservations read.
  if (cluster_.clock().steady() - one.arrived < kOwnPodGoesAfter) return std::nullopt;
  if (why.empty()) return Finding{passed};
  const auto pod = pods_.get(one.review.space, one.review.pod);
  if (pod && pod->labels.contains(kOverrideLabel)) return Finding{overridden};
  if (pod && pod->is_terminating) return Finding{passed};
  return Finding{denied, "it runs the gate, and " + why};
}

std::string EvictionGate::why_exporter_is_needed(const Case& one) {
  if (auto why = cluster_.reservations().why_unknown(one.arrived); !why.empty()) return why;
  for (const auto& reservation : cluster_.reservations().list()) {
    for (const auto node : reservation.nodes) {
      // A node that is down may be unable to return before the drain has ended.
      if (may_run(node))
        return node_name(node) + " is reserved until it has restarted and caught up";
    }
  }
  const auto snapshot = latest();
  const auto& catch_up = snapshot->healing.catch_up;
  if (!catch_up.nodes.empty()) return catch_up.sentence;
  const bool is_asked = asked_at_ >= one.arrived || history_.has_others_than(one.review);
  return is_asked ? "a pod of the database waits for its turn" : "";
}

/// The gate never learns whether a disruption budget or another webhook has refused after its yes.
void EvictionGate::tidy_up() {
  history_.forget_old();
  const auto now = cluster_.clock().steady();
  if (now >= abandoned_due_ && history_.has_abandoned()) {
    abandoned_due_ = now + std::chrono::minutes{1};
    if (const auto pods = pods_.list(options_.space, options_.pod_labels))
      history_.forget_gone(*pods);
  }
  const auto before = std::exchange(granted_, {});
  for (const auto& record : cluster_.reservations().book().standing()) {
    if (!record.pod_uid) continue;
    const auto same = std::ranges::find(before, record, &Granted::record);
    auto& one = granted_.emplace_back(
        same != before.end() ? *same : Granted{record, now + kYesIsUsedWithin});
    if (now < one.check_at) continue;
    one.check_at = now + kYesIsUsedWithin;
    const auto pods = pods_.list(options_.space, options_.pod_labels);
    const auto stays = [&](const Pod& pod) {
      return pod.uid == record.pod_uid && !pod.is_terminating;
    };
    if (pods && std::ranges::any_of(*pods, stays)) cluster_.reservations().end({record, "unused"});
  }
}

bool EvictionGate::may_run(NodeId node) const {
  const auto basis = cluster_.board().basis();
  return !basis || std::ranges::none_of(basis->nodes, [&](const observe::Footing& one) {
    return one.id == node && one.is_surely_down;
  });
}

SnapshotPtr EvictionGate::latest() const {
  auto snapshot = cluster_.board().latest();
  return snapshot ? snapshot : std::make_shared<const ClusterSnapshot>();
}

}  // namespace faultline::exporter
