#include "tests/oracle/gate_kubernetes.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/text.hpp"
#include "tests/oracle/truth.hpp"

namespace faultline::oracle {

namespace {

using exporter::GateOperation;
using std::chrono::seconds;

/// The API server ends an eviction or a deletion after this time, including its admission.
constexpr int kRequestSecondsMax = 34;

std::string pod_name(int host) { return "host" + std::to_string(host); }

}  // namespace

Kubernetes::Kubernetes(const GateScenario& scenario, Findings& findings)
    : scenario_(scenario), findings_(findings) {
  for (int host = 1; host <= scenario.cluster.hosts; ++host) pods_[host] = {++uids_};
}

void Kubernetes::step() {
  now_ += scenario_.cluster.step;
  world_.advance(scenario_.cluster.step);
  for (auto& [host, pod] : pods_) run_kubelet(host, pod);
  replicas_.step(now_);
  for (const auto& [at, host, deletes] : scenario_.drains) {
    const auto operation = deletes ? GateOperation::deletion : GateOperation::eviction;
    if (at == now_) drains_.push_back({operation, host, pods_.at(host).uid});
  }
  std::erase_if(drains_, [&](const Request& one) { return has_ended(one); });
  for (auto& drain : drains_) send(drain);
  run_controller();
}

bool Kubernetes::is_done() const {
  const auto is_over = [&](const auto& one) { return one.at < now_; };
  return drains_.empty() && std::ranges::all_of(scenario_.drains, is_over) &&
         std::ranges::all_of(scenario_.rollouts, is_over) &&
         std::ranges::all_of(pods_, [&](const auto& each) {
           return each.second.revision == wanted_revision() && is_pod_ready(each.first);
         });
}

void Kubernetes::run_kubelet(int host, Pod& pod) {
  if (pod.stops_at && now_ >= *pod.stops_at) {
    if (world_.awake(host) != nullptr) check_stop(host, pod);
    // The drain of its machine ends a moment after the pod has gone, and then it is uncordoned.
    const auto pending = scenario_.pods_move ? dice_.seconds(1, 17) : dice_.seconds(10, 30);
    pod = {++uids_, wanted_revision(), now_ + pending};
    pod.changed_at = now_;
  }
  if (pod.starts_at && now_ >= *pod.starts_at) pod.starts_at.reset();
  const auto* lag = scenario_.spell(Trouble::status_lags, now_);
  if ((lag == nullptr || lag->which != host) && pod.status != true_status(host)) {
    pod.status = true_status(host);
    pod.changed_at = now_;
  }
  const bool is_replaced = pod.stops_at || pod.starts_at;
  if (is_replaced && scenario_.spell(Trouble::late_eviction, now_) != nullptr &&
      dice_.one_in(static_cast<int>(seconds{8} / scenario_.cluster.step)) &&
      evicted_late_.insert(host).second)
    drains_.push_back(
        {.operation = GateOperation::eviction, .host = host, .uid = pod.uid, .is_late = true});
  const bool runs = does_container_run(host) && template_of(host) != Template::wrong_command;
  if (runs == (world_.awake(host) != nullptr)) return;
  note("true: host " + std::to_string(host) + (runs ? " starts" : " stops"));
  if (!runs && !pod.starts_at) broke_at_ = now_;
  runs ? world_.start(host) : world_.kill(host);
}

void Kubernetes::check_stop(int host, const Pod& pod) {
  if (broke_at_ >= pod.asked_at) {
    ++findings_.counts["excluded: another node fails after the review has begun"];
  } else if (pod.was_hidden) {
    ++findings_.counts["excluded: a wrong status while the gate cannot see the nodes"];
  } else if (stopping_loses_quorum(world_, {world_.node_on(host)})) {
    findings_.broken.push_back("the stop of host " + std::to_string(host) + " at " +
                               time_text(now_) + " was let through, and loses a quorum");
  } else {
    ++findings_.counts["allowed stop"];
  }
}

/// It replaces the pods from the last to the first, and waits for each until it is ready.
void Kubernetes::run_controller() {
  if (rollout_ && has_ended(*rollout_)) rollout_.reset();
  int next = 0;
  for (int host = scenario_.cluster.hosts; host > 0 && next == 0; --host) {
    if (pods_.at(host).revision != wanted_revision()) next = host;
    if (next == 0 && !is_pod_ready(host)) break;
  }
  const bool is_under_way = rollout_ && rollout_->admission;
  if (next != 0 && pods_.at(next).stops_at) next = 0;
  if (!is_under_way && next == 0) rollout_.reset();
  if (!is_under_way && next != 0 && (!rollout_ || rollout_->host != next))
    rollout_ = {GateOperation::deletion, next, pods_.at(next).uid};
  if (rollout_) send(*rollout_);
}

/// A caller gives up when its pod has gone. A request that is under way has only the pod's name.
bool Kubernetes::has_ended(const Request& request) const {
  return request.is_over || (!request.admission && pods_.at(request.host).uid != request.uid);
}

void Kubernetes::send(Request& request) {
  if (now_ < request.next_at) return;
  auto& admission = request.admission;
  if (!admission) {
    request.began = now_;
    admit(request);
  }
  if (now_ > request.began + seconds{kRequestSecondsMax}) return refuse(request, "it times out");
  if (!request.acts_at) {
    if (!replicas_.follow(*admission)) return;
    if (!admission->denial.empty()) return refuse(request, admission->denial);
    if (admission->lacks_answer) return refuse(request, "no replica answers");
    if (!admission->open.empty()) ++findings_.counts["admitted while a replica is silent"];
    const bool is_slow = request.is_late || scenario_.spell(Trouble::api_slow, now_) != nullptr;
    const auto takes = dice_.seconds(request.is_late ? 28 : 0, kRequestSecondsMax);
    request.acts_at = is_slow ? request.began + takes : now_;
  }
  if (now_ >= *request.acts_at) carry_out(request);
}

/// Follows the conditions of the chart's webhooks.
void Kubernetes::admit(Request& request) {
  const auto& pod = pods_.at(request.host);
  const bool is_deletion = request.operation == GateOperation::deletion;
  exporter::Review review{"uid", request.operation, "crdb", pod_name(request.host), "ops"};
  review.is_of_stopped_pod = is_deletion && !pod.status.is_running;
  request.acts_at.reset();
  request.was_hidden = is_hidden(request.host);
  request.admission = is_deletion && pod.stops_at
                          ? GateReplicas::Admission{now_}
                          : replicas_.admit(review, !review.is_of_stopped_pod);
}

/// A deletion is admitted again if its pod has changed. An eviction is admitted only once.
void Kubernetes::carry_out(Request& request) {
  auto& pod = pods_.at(request.host);
  const bool is_eviction = request.operation == GateOperation::eviction;
  if (!is_eviction && pod.changed_at > request.admission->began) {
    ++findings_.counts["a deletion is admitted again"];
    return admit(request);
  }
  if (!pod.stops_at) {
    if (is_eviction && pod.status.is_running && !does_budget_allow(request.host))
      return refuse(request, "the budget refuses");
    note("pod " + pod_name(request.host) + (is_eviction ? " is evicted" : " is deleted"));
    if (request.is_late && world_.awake(request.host) != nullptr)
      ++findings_.counts["a late eviction stops a node that has started"];
    pod.stops_at = now_ + dice_.seconds(0, 8);
    pod.asked_at = request.admission->began;
    pod.was_hidden = request.was_hidden;
  }
  request.is_over = true;
}

/// The controller repeats a deletion ten times, and then pauses for twice as long as before.
void Kubernetes::refuse(Request& request, const std::string& answer) {
  if (std::exchange(request.last_answer, answer) != answer)
    note(pod_name(request.host) + ": " + answer);
  for (const auto* words : {"the budget refuses", "goes first", "cannot be read", "catching up",
                            "no replica answers", "must first be seen"}) {
    if (answer.contains(words)) ++findings_.counts[std::string{"refused: "} + words];
  }
  request.admission.reset();
  request.acts_at.reset();
  request.is_over = request.is_late;
  request.next_at = now_ + seconds{5};
  if (request.operation == GateOperation::deletion && ++request.denials % 10 == 0)
    request.next_at = now_ + milliseconds{5 << std::min(request.denials / 10, 17)};
}

exporter::PodList Kubernetes::list_pods() const {
  exporter::PodList list{{}, false};
  for (const auto& [host, pod] : pods_) {
    list.pods.push_back({.space = "crdb",
                         .name = pod_name(host),
                         .uid = std::to_string(pod.uid),
                         .labels = {exporter::GateOptions{}.pod_labels.front()},
                         .grace = seconds{60},
                         .is_terminating = pod.stops_at.has_value(),
                         .is_running = pod.status.is_running,
                         .is_ready = pod.status.is_ready,
                         .changed_at = time_text(pod.changed_at)});
  }
  return list;
}

/// A rollback returns to the first template, so the pods that still have that one stay.
std::size_t Kubernetes::wanted_revision() const {
  const auto begun =
      std::ranges::count_if(scenario_.rollouts, [&](auto& one) { return one.at <= now_; });
  return begun == 2 ? 0 : static_cast<std::size_t>(begun);
}

Template Kubernetes::template_of(int host) const {
  const auto* broken = scenario_.spell(Trouble::pod_breaks, now_);
  if (broken != nullptr && broken->which == host) return Template::missing_image;
  const auto revision = pods_.at(host).revision;
  return revision == 0 ? Template::good : scenario_.rollouts.at(revision - 1).to;
}

bool Kubernetes::does_container_run(int host) const {
  return !pods_.at(host).starts_at && template_of(host) != Template::missing_image;
}

Kubernetes::Status Kubernetes::true_status(int host) const {
  const auto* node = world_.awake(host);
  return {does_container_run(host), node != nullptr && is_ready(*node) &&
                                        !pods_.at(host).stops_at &&
                                        template_of(host) == Template::good};
}

/// Returns whether the pod's node runs although its status says otherwise, while neither replica of
/// the gate can see that. The pod then looks like one of a broken rollout, which must be let go.
bool Kubernetes::is_hidden(int host) const {
  const auto is_blind_at = [&](milliseconds at) {
    const auto* lost = scenario_.spell(Trouble::replica_lost, at);
    return (lost != nullptr && lost->which == GateScenario::kBoth) ||
           scenario_.spell(Trouble::connections_reset, at) != nullptr;
  };
  // Replicas that return need a moment to start and to read the cluster.
  return !pods_.at(host).status.is_running && world_.awake(host) != nullptr &&
         (is_blind_at(now_) || is_blind_at(now_ - seconds{10}));
}

bool Kubernetes::is_pod_ready(int host) const {
  return pods_.at(host).status.is_ready && !pods_.at(host).stops_at;
}

bool Kubernetes::does_budget_allow(int host) const {
  if (scenario_.spell(Trouble::budget_refuses, now_) != nullptr) return false;
  return !scenario_.has_budget || std::ranges::all_of(pods_, [&](const auto& each) {
    return each.first == host || is_pod_ready(each.first);
  });
}

}  // namespace faultline::oracle
