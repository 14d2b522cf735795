#include "exporter/admission/eviction_gate.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <memory>
#include <ranges>
#include <set>
#include <string_view>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/node_names.hpp"
#include "exporter/observe/nodes/standing.hpp"

namespace faultline::exporter {

namespace {

using enum GateResult;
using std::chrono::minutes;
using std::chrono::seconds;

constexpr seconds kGateWaitsForEvidence{8};
/// If the pods cannot be listed in this time, a pod's name decides if it may be a database pod.
constexpr seconds kNameDecidesAfter{4};
/// A reservation by the gate lasts this long, plus the pod's grace period.
constexpr minutes kGateReservesFor{10};
/// The API server gives up on a request within this time, so an older yes cannot stop a pod.
constexpr minutes kYesIsUsedWithin{1};
/// A review without the token accepts a reservation this young, which outlasts the request.
constexpr seconds kYesIsFreshFor{15};
/// A pod that is still there so long after its first yes was refused by a budget or a webhook.
constexpr seconds kYesSeemsUnusedAfter{10};
/// A replica that cannot decide for this long leaves the reviews to the other replica.
constexpr seconds kStepsBackAfter{30};

constexpr auto kRepairHelps = "waiting helps only if that is temporary, so run `faultline doctor`";
constexpr auto kBudgetRefuses = "probably because a disruption budget refuses the eviction";

std::string holder_of(const Review& review, const std::string& owner) {
  if (review.user.ends_with(":statefulset-controller") && !owner.empty())
    return "Kubernetes (rollout of " + owner + ")";
  return "Kubernetes (" + std::string{to_string(review.operation)} + "s by " + review.user + ")";
}

api::ReserveRequest request_for(const Review& review, const Pod& pod, std::vector<NodeId> nodes) {
  return {.nodes = std::move(nodes),
          .duration = kGateReservesFor + std::min<seconds>(pod.grace, std::chrono::hours{1}),
          .holder = holder_of(review, pod.owner),
          .pod_uid = pod.uid};
}

/// Returns the nodes that may run in a pod.
std::vector<NodeId> nodes_in(const DatabasePod& found, const DatabasePods& database) {
  return found.node ? std::vector{found.node->id} : database.unplaced;
}

/// Returns whether a pod that cannot be read is named like a database pod, ignoring its ordinal.
bool may_be_database(const EvictionGate::Case& one, const ClusterSnapshot& snapshot,
                     const GateOptions& options) {
  const auto is_alike = [&](std::string_view name) {
    const auto stem = [](std::string_view text) {
      return text.substr(0, text.find_last_not_of("0123456789") + 1);
    };
    return stem(name) == stem(one.review.pod);
  };
  return has_database_name(one.review.pod, options) ||
         std::ranges::any_of(one.database.pods,
                             [&](auto& each) { return is_alike(each.pod.name); }) ||
         std::ranges::any_of(snapshot.nodes,
                             [&](auto& node) { return is_alike(pod_name_of(node).pod); });
}

api::GateProblem problem_of(api::GateProblemKind kind, const std::string& sentence) {
  return {std::string{to_string(kind)}, sentence};
}

/// Returns problems that name the nodes that Kubernetes could stop without asking the gate. Pure.
std::vector<api::GateProblem> unseen_pods(const PodList& list, const DatabasePods& database,
                                          const ClusterSnapshot& snapshot,
                                          const GateOptions& options) {
  std::vector<api::GateProblem> problems;
  const auto add = [&](const std::string& sentence) {
    problems.push_back(problem_of(api::GateProblemKind::unseen_pods, sentence));
  };
  const bool is_overridden = list.is_overridden && *list.is_overridden;
  if (!list.is_overridden) {
    add("the gate cannot tell whether the label " + std::string{kOverrideLabel} +
        " turns it off, because the namespace " + options.space + " cannot be read (" +
        list.is_overridden.error().message + ")");
  }
  std::vector<NodeId> unnamed;
  std::vector<NodeId> unchecked;
  int guessed = 0;  // One node without a known pod is found by elimination.
  for (const auto& [pod, node] : database.pods) {
    if (!node) guessed = 1;
    if (!node || pod.is_terminating) continue;
    if (!has_database_name(pod.name, options)) unnamed.push_back(node->id);
    if (is_overridden || pod.labels.contains(kOverrideLabel)) unchecked.push_back(node->id);
  }
  auto unplaced = database.unplaced;
  std::erase_if(unplaced,
                [&](NodeId id) { return !observe::is_up(*find_node(snapshot.nodes, id)); });
  for (auto* nodes : {&unnamed, &unchecked}) std::ranges::sort(*nodes);
  if (!unnamed.empty()) {
    add("the pods of " + node_names(unnamed) +
        " can be stopped unchecked while the gate is down, " + "because they are not named after " +
        listed(options.pod_names) + "; correct the Helm value cockroachdb.podNames");
  }
  if (!unchecked.empty()) {
    add("the gate does not check " + node_names(unchecked) + ", because " +
        (is_overridden ? "the namespace " + options.space + " has" : "their pods have") +
        " the label " + kOverrideLabel);
  }
  if (std::ssize(unplaced) > guessed) {
    add("the gate finds no pod for " + node_names(unplaced) + " in the namespace " + options.space +
        "; check the Helm values cockroachdb.namespace, cockroachdb.podLabels and gate.domain, "
        "and let each node advertise its pod's name or address");
  }
  return problems;
}

/// Returns a problem for each replica that cannot decide, and another if only one replica is ready
/// although more are `wanted`. The first note is this replica's own. Pure.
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
                   "only one replica of the gate is known to be ready, so drains and "
                   "rollouts are blocked if its machine fails"));
  }
  return problems;
}

}  // namespace

EvictionGate::EvictionGate(GateOptions options, questions::Cluster& cluster,
                           KubernetesView& kubernetes, GateHistory& history)
    : options_(std::move(options)),
      cluster_(cluster),
      kubernetes_(kubernetes),
      history_(history),
      is_ready_(options_.replicas() == 1) {}

std::optional<EvictionGate::Finding> EvictionGate::look(Case& one) {
  if (one.review.operation == GateOperation::other || one.review.space != options_.space)
    return Finding{passed};
  one.request.reset();
  auto found = look_at_pod(one);
  if (found || cluster_.clock().steady() < one.due) return found;
  if (one.request && !one.review.has_token)
    return Finding{denied, "no review with the gate's token has reserved its node in time"};
  return Finding{denied, one.is_pod_read ? "it could not decide in time"
                                         : "the pods could not be read in time"};
}

std::optional<EvictionGate::Finding> EvictionGate::look_at_pod(Case& one) {
  const auto reading = kubernetes_.pods();
  const PodList none;
  const auto& list = reading.part ? *reading.part : none;
  const auto snapshot = latest();
  one.is_pod_read = reading.health.ok && reading.health.began >= one.arrived;
  one.database = find_database(list, *snapshot, options_);
  const auto& pods = one.database.pods;
  const auto found =
      std::ranges::find_if(pods, [&](auto& each) { return each.pod.name == one.review.pod; });
  if (found != pods.end()) {
    one.pod_uid = found->pod.uid;
  } else if (one.is_pod_read || std::ranges::count(list.pods, one.review.pod, &Pod::name) > 0) {
    return Finding{passed};
  }
  want_pods(reading);
  if (!one.is_pod_read) {
    const bool has_failed = reading.reads > 0 && !reading.health.ok;
    const bool is_slow =
        cluster_.clock().steady() >= std::min(one.due, one.arrived + kNameDecidesAfter);
    const bool may_run = !one.review.is_of_stopped_pod && may_be_database(one, *snapshot, options_);
    if ((has_failed || is_slow) && !may_run) return Finding{passed};
    if (!has_failed) return std::nullopt;
    return Finding{denied, "it cannot be read (" + reading.health.error + ")", kRepairHelps};
  }
  if (found->pod.labels.contains(kOverrideLabel)) return Finding{overridden};
  // A pod's status can lag without limit, so a node that is seen to be up counts for more.
  const bool sees_nodes = why_it_cannot_decide().empty();
  const auto now = cluster_.clock().steady();
  const bool is_down = found->node && is_surely_down(found->node->id);
  const bool is_up = (sees_nodes && found->node && observe::is_up(*found->node)) ||
                     (!is_down && watch_.was_up_despite_status(found->pod, now));
  if (found->pod.is_terminating || !(found->pod.is_running || is_up)) return Finding{passed};
  watch_.follow(one.database, sees_nodes, now);
  return look_at_node(one, *found, reading.health.began);
}

std::optional<EvictionGate::Finding> EvictionGate::look_at_node(Case& one, const DatabasePod& found,
                                                                SteadyTime listed_at) {
  const auto& [pod, node] = found;
  if (node && !is_member(*node)) return Finding{passed};
  if (auto why = why_it_cannot_decide(); !why.empty()) return Finding{denied, why, kRepairHelps};
  auto nodes = nodes_in(found, one.database);
  std::erase_if(nodes, [&](NodeId id) { return is_surely_down(id); });
  if (!node && node.error().code == ErrorCode::conflict)
    return Finding{denied, node.error().message, "waiting does not help"};
  // Being unready is not enough, because such a node may still vote. Live nodes must say, after the
  // review has arrived, that no node runs in the pod.
  if (nodes.empty() && (!node || !pod.is_ready)) {
    const auto basis = cluster_.board().basis();
    if (!basis || !basis->liveness_known)
      return Finding{denied,
                     "its container is running, and no live node reports that its node is down",
                     kRepairHelps};
    if (basis->looks.gossip >= one.arrived) return Finding{passed};
    cluster_.read_again({.nodes = {}, .from = {}, .asked = one.arrived});
    return std::nullopt;
  }
  if (node) nodes = {node->id};

  // An unused yes is not renewed, so its reservation expires and the waiting pod gets its turn.
  const auto own = reservation_of(pod.uid);
  const bool has_had_its_turn =
      !own || cluster_.clock().wall() >= own->since + kYesSeemsUnusedAfter;
  if (const auto next = history_.waiting_behind(pod.uid); next && has_had_its_turn) {
    return Finding{denied, std::string{"its last approval was not used, "} + kBudgetRefuses +
                               ", so pod " + *next + " goes first"};
  }
  one.doubts.clear();
  for (const auto& other : one.database.pods) {
    const auto doubt = watch_.doubt_about(other.pod, pod, listed_at);
    if (doubt.empty() || other.pod.uid == pod.uid) continue;
    for (const auto id : nodes_in(other, one.database))
      one.doubts[id] = "pod " + other.pod.name + " " + doubt;
  }
  one.request = request_for(one.review, pod, std::move(nodes));
  return std::nullopt;
}

std::optional<EvictionGate::Finding> EvictionGate::ask(const Case& one) const {
  if (!one.request) return std::nullopt;
  questions::AskOptions how{
      .asked = one.arrived, .wait_max = kGateWaitsForEvidence, .shares_nodes = true};
  for (const auto& [id, doubt] : one.doubts) {
    if (!is_surely_down(id)) how.absences.push_back({id, ReasonCode::pod_may_stop});
  }
  questions::Attempt<Impact> answer;
  if (!options_.enforces() || !one.review.has_effects()) {
    answer =
        questions::ask(cluster_, api::ImpactRequest{one.request->nodes, ImpactFault::stop}, how);
  } else if (const auto reserved = questions::ask(cluster_, *one.request, how)) {
    answer = *reserved ? Result<Impact>{(*reserved)->impact} : reserved->error();
  }
  if (!answer) return std::nullopt;
  if (!*answer) return Finding{denied, answer->error().message, kRepairHelps};
  if ((*answer)->answer != YesNo::yes) return explain_denial(one, **answer);
  if (!options_.enforces() || one.review.is_dry_run || one.review.has_token)
    return Finding{allowed};
  // The webhook that fails closed has no token, because Kubernetes prints its URL in errors. Its
  // review waits until that of another webhook, about the same request, has reserved the node.
  const auto stored = reservation_of(one.pod_uid);
  if (stored && stored->until + kYesIsFreshFor >= cluster_.clock().wall() + one.request->duration)
    return Finding{allowed};
  return std::nullopt;
}

/// A drain prints the denial every five seconds, so it names the missing nodes, not the ranges.
EvictionGate::Finding EvictionGate::explain_denial(const Case& one, const Impact& answer) const {
  Finding found{denied, answer.answer_sentence};
  std::vector<std::string> sentences;
  std::vector<NodeId> gone;
  for (std::size_t i = 1; i < answer.reasons.size(); ++i) {
    sentences.push_back(answer.reasons[i].sentence);
    gone.insert(gone.end(), answer.reasons[i].nodes.begin(), answer.reasons[i].nodes.end());
  }
  if (answer.answer == YesNo::no && !gone.empty()) {
    found.reason = "ranges would have no quorum while " + listed(sentences);
    if (const auto behind = latest()->healing.catch_up.nodes; !behind.empty())
      found.reason += "; " + node_names(behind) + " must catch up first";
  }
  std::set<std::string> doubts;
  for (const auto& reason : answer.reasons) {
    if (reason.code != ReasonCode::pod_may_stop) continue;
    for (const auto id : reason.nodes) doubts.insert(one.doubts.at(id));
  }
  for (const auto& doubt : doubts) found.reason += "; " + doubt;
  for (const auto& [pod, node] : one.database.pods) {
    if (pod.uid == one.pod_uid) {
      if (node) continue;
      found.reason = "it may run " + node_names(answer.nodes) + ", as " + node.error().message +
                     ", and " + found.reason;
    } else if (node && node->up == false && std::ranges::count(gone, node->id) > 0) {
      found.reason += "; " + node_name(node->id) + " is down in pod " + pod.name;
      found.outlook = "waiting helps if that pod recovers";
    } else if (const auto yes = reservation_of(pod.uid); yes && !pod.is_terminating) {
      found.behind.push_back(pod.uid);
      if (answer.at < yes->since + kYesSeemsUnusedAfter) continue;
      found.reason += "; pod " + pod.name + " has not used its approval, " + kBudgetRefuses +
                      ", and gives up its turn in about a minute";
    }
  }
  const bool is_guess = answer.answer == YesNo::no && answer.nodes.size() > 1 && gone.empty();
  if (is_guess || answer.waiting_is_useless) found.outlook = "waiting does not help";
  return found;
}

GateAnswer EvictionGate::conclude(const Case& one, const Finding& found) {
  const auto& review = one.review;
  const bool is_eviction = review.operation == GateOperation::eviction;
  GateAnswer answer{found.result};
  const auto why = " pod " + review.pod + " because " + found.reason + "; " + found.outlook;
  if (found.result == overridden) {
    answer.sentence = "Faultline has not checked whether pod " + review.pod +
                      " can stop, because it has the label " + kOverrideLabel;
  } else if (found.result == denied && !options_.enforces()) {
    answer = {would_deny, "Faultline would delay" + why};
  } else if (found.result == denied) {
    // Kubernetes itself reads the label of a namespace, and that of a pod that is deleted.
    const auto command = is_eviction && !one.is_pod_read
                             ? "label namespace " + review.space
                             : "-n " + review.space + " label pod " + review.pod;
    answer.sentence = "Faultline delays" + why + "; to override, run `kubectl " + command + " " +
                      kOverrideLabel + "`";
    answer.retry_after = retry_after(one);
  }
  if (!review.has_effects() || review.operation == GateOperation::other) return answer;
  DelayedStop stop;
  stop.pod = review.pod;
  stop.reason = found.reason;
  stop.holder = holder_of(review, "");
  for (const auto& [pod, node] : one.database.pods) {
    if (pod.name != review.pod) continue;
    stop.holder = holder_of(review, pod.owner);
    if (node) stop.node_id = node->id;
  }
  history_.add(review, answer.result,
               {.stop = std::move(stop), .uid = one.pod_uid, .behind = found.behind});
  return answer;
}

/// Drains retry by themselves, and a person should read the reason at once. But a controller would
/// double its delay after each denial, and the command of a rolling restart, which has reserved the
/// node, has to outlast PodWatch.
std::optional<seconds> EvictionGate::retry_after(const Case& one) const {
  if (one.review.operation != GateOperation::deletion) return std::nullopt;
  for (const auto& record : cluster_.reservations().table().standing()) {
    const auto& nodes = record.reservation.nodes;
    if (!record.pod_uid && one.request &&
        std::ranges::find_first_of(nodes, one.request->nodes) != nodes.end())
      return seconds{10};
  }
  if (one.review.user.starts_with("system:")) return seconds{5};
  return std::nullopt;
}

void EvictionGate::tidy_up() {
  const auto pods = kubernetes_.pods();
  end_reservations(pods);
  const auto now = cluster_.clock().wall();
  const ReplicaNote own{options_.replica_name(), now, is_ready_, why_it_cannot_decide(),
                        history_.own_waiting()};
  auto notes = kubernetes_.exchange(own);
  std::erase_if(notes, [&](const ReplicaNote& note) { return note.has_expired(now); });
  history_.follow(notes, pods.part.get());
  follow_readiness(own.cannot_decide.empty(), notes);

  notes.insert(notes.begin(), own)->is_ready = is_ready_;
  auto problems = failing_replicas(notes, options_.replicas());
  if (pods.health.ok) {
    const auto snapshot = latest();
    const auto database = find_database(*pods.part, *snapshot, options_);
    watch_.follow(database, own.cannot_decide.empty(), cluster_.clock().steady());
    for (auto& problem : unseen_pods(*pods.part, database, *snapshot, options_))
      problems.push_back(std::move(problem));
  }
  history_.set_problems(std::move(problems));
}

/// A restart is the approved one only if the pod is gone. In the same pod, it was a crash.
///
/// The gate never learns whether a disruption budget or another webhook has refused after its yes.
/// It is sure of that only when the yes is too old to act, and the pod is still there afterwards.
void EvictionGate::end_reservations(const poll::Reading<PodList>& pods) {
  const auto now = cluster_.clock().steady();
  const auto basis = cluster_.board().basis();
  const auto before = std::exchange(granted_, {});
  for (const auto& record : cluster_.reservations().table().standing()) {
    if (!record.pod_uid) continue;
    const auto same = std::ranges::find(before, record, &Granted::record);
    const auto seen_at = same != before.end() ? same->seen_at : now;
    granted_.push_back({record, seen_at});
    const questions::StoppedStarts approved{
        std::from_range, std::views::zip(record.reservation.nodes, record.started)};
    if (basis && questions::is_work_done(record.reservation, approved, *basis)) {
      if (pods.health.began >= seen_at &&
          !std::ranges::contains(pods.part->pods, *record.pod_uid, &Pod::uid)) {
        cluster_.reservations().end({record, "restarted"});
        continue;
      }
      want_pods(pods);
    }
    if (const auto check_at = seen_at + kYesIsUsedWithin; pods.health.began >= check_at) {
      if (pods.part->stays(*record.pod_uid)) cluster_.reservations().end({record, "unused"});
    } else if (now >= check_at) {
      want_pods(pods);
    }
  }
}

/// Kubernetes asks every ready replica, and one denial is enough. So a replica that cannot decide
/// must not be ready while the other can. If neither can, both stay, so that a denial has a reason
/// and a pod that is down can still be evicted.
void EvictionGate::follow_readiness(bool can_decide, const std::vector<ReplicaNote>& others) {
  const auto now = cluster_.clock().steady();
  if (can_decide) could_decide_at_ = now;
  if (!could_decide_at_) return;
  is_ready_ = now < *could_decide_at_ + kStepsBackAfter ||
              std::ranges::none_of(others, [](const ReplicaNote& other) {
                return other.is_ready && other.cannot_decide.empty();
              });
}

/// Returns why this replica cannot decide, or an empty string if it can.
std::string EvictionGate::why_it_cannot_decide() const {
  constexpr seconds kReservationsAgeMax{15};
  if (const auto pods = kubernetes_.pods(); !pods.health.ok)
    return "the pods cannot be read (" + pods.health.error + ")";
  const auto snapshot = latest();
  const auto basis = cluster_.board().basis();
  for (const auto& source : snapshot->sources) {
    const bool is_missed = source.name == "gossip"
                               ? source.stale
                               : source.name == "placement" && basis && basis->looks.ranges_refused;
    if (is_missed) return "the database cannot be read (" + source.error + ")";
  }
  if (snapshot->nodes.empty()) return "nothing has been read from the cluster yet";
  const auto now = cluster_.clock().steady();
  return cluster_.reservations().why_unknown(now - kReservationsAgeMax);
}

/// Returns whether live nodes report the node as down.
bool EvictionGate::is_surely_down(NodeId id) const {
  const auto basis = cluster_.board().basis();
  return basis && std::ranges::any_of(basis->nodes, [&](const observe::NodeRecord& node) {
           return node.id == id && node.state == observe::NodeState::down;
         });
}

std::optional<Reservation> EvictionGate::reservation_of(const std::string& pod_uid) const {
  for (const auto& record : cluster_.reservations().table().standing()) {
    if (record.pod_uid == pod_uid) return record.reservation;
  }
  return std::nullopt;
}

/// Has the pods listed again. However many reviews wait, that happens at most once a second, and
/// takes at most half of the time.
void EvictionGate::want_pods(const poll::Reading<PodList>& pods) {
  const auto now = cluster_.clock().steady();
  if (now < next_pods_) return;
  const milliseconds took{std::llround(pods.health.took_ms.value_or(0))};
  next_pods_ = now + std::max<milliseconds>(seconds{1}, 2 * took);
  kubernetes_.read_pods_soon();
}

SnapshotPtr EvictionGate::latest() const {
  auto snapshot = cluster_.board().latest();
  return snapshot ? snapshot : std::make_shared<const ClusterSnapshot>();
}

}  // namespace faultline::exporter
