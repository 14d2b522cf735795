#include "exporter/admission/pods.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/identity.hpp"
#include "common/cluster/node_names.hpp"
#include "common/wire/json_read.hpp"
#include "exporter/observe/nodes/standing.hpp"

namespace faultline::exporter {

namespace {

using wire::list_at;
using wire::text_at;

/// The namespace is read only to see whether its label turns the gate off, so it is read seldom.
constexpr std::chrono::seconds kNamespaceIsReadEvery{10};

std::set<std::string> labels_in(const nlohmann::json& object) {
  std::set<std::string> labels;
  for (const auto& label : wire::at(object, "metadata/labels").items()) {
    if (label.value().is_string())
      labels.insert(label.key() + "=" + label.value().get<std::string>());
  }
  return labels;
}

/// Returns the state of the database's container if it runs, or null. CockroachDB's chart,
/// manifests and operators name it `db` or `cockroachdb`. Our chart's webhook for deletions repeats
/// this rule, so that it holds while the exporter is down.
const nlohmann::json* running_database(const nlohmann::json& statuses) {
  const auto is_database = [](const nlohmann::json& status) {
    const auto name = text_at(status, "name");
    return name == "db" || name == "cockroachdb";
  };
  const bool is_named = std::any_of(statuses.begin(), statuses.end(), is_database);
  for (const auto& status : statuses) {
    const auto& running = wire::at(status, "state/running");
    if ((!is_named || is_database(status)) && running.is_object()) return &running;
  }
  return nullptr;
}

bool advertises(const NodeView& node, const Pod& pod, const std::string& domain) {
  const auto [name, space] = pod_name_of(node);
  return name == pod.name && (space.empty() || space == pod.space) &&
         (domain.empty() || host_in(node.address).ends_with("." + domain));
}

}  // namespace

Result<Pod> pod_in(const nlohmann::json& object) {
  Pod pod{text_at(object, "metadata/namespace"), text_at(object, "metadata/name"),
          text_at(object, "metadata/uid"), labels_in(object)};
  if (pod.uid.empty())
    return Error{ErrorCode::upstream, "the Kubernetes API server's response is not a pod"};
  for (const auto& ip : list_at(object, "status/podIPs")) pod.ips.push_back(text_at(ip, "ip"));
  for (const auto& owner : list_at(object, "metadata/ownerReferences")) {
    if (!wire::is_true_at(owner, "controller")) continue;
    pod.owner_kind = text_at(owner, "kind");
    pod.owner = text_at(owner, "name");
  }
  pod.grace = std::chrono::seconds{
      wire::number_at(object, "spec/terminationGracePeriodSeconds").value_or(0)};
  pod.is_terminating = !text_at(object, "metadata/deletionTimestamp").empty();
  // A pod is still pending while a sidecar cannot start, although its node may serve.
  const auto phase = text_at(object, "status/phase");
  const auto* running = running_database(list_at(object, "status/containerStatuses"));
  pod.is_running = phase != "Succeeded" && phase != "Failed" && running != nullptr;
  if (pod.is_running) pod.changed_at = text_at(*running, "startedAt");
  for (const auto& condition : list_at(object, "status/conditions")) {
    if (text_at(condition, "type") != "Ready") continue;
    pod.is_ready = text_at(condition, "status") == "True";
    pod.changed_at += text_at(condition, "lastTransitionTime");
  }
  return pod;
}

bool has_database_name(std::string_view pod, const GateOptions& options) {
  constexpr std::string_view kGeneratedFrom = "bcdfghjklmnpqrstvwxz2456789";
  const auto dash = pod.rfind('-');
  if (dash == std::string_view::npos) return false;
  const auto suffix = pod.substr(dash + 1);
  const auto has_only = [&](std::string_view characters) {
    return suffix.find_first_not_of(characters) == std::string_view::npos;
  };
  return std::ranges::count(options.pod_names, pod.substr(0, dash)) > 0 &&
         (has_only("0123456789") || (suffix.size() == 5 && has_only(kGeneratedFrom)));
}

bool PodList::stays(const std::string& uid) const {
  return std::ranges::any_of(pods,
                             [&](const Pod& pod) { return pod.uid == uid && !pod.is_terminating; });
}

Result<PodList> PodSource::read(Deadline deadline) {
  const auto pages = server_.list(server_.in_space("api/v1", "pods"), deadline);
  if (!pages) return pages.error();
  PodList list;
  for (const auto& page : *pages) {
    const auto document = wire::parse_json(page);
    if (!document) return document.error();
    if (wire::text_at(*document, "kind") != "PodList")
      return Error{ErrorCode::upstream,
                   "the Kubernetes API server's response is not a list of pods"};
    for (const auto& item : list_at(*document, "items")) {
      auto pod = pod_in(item);
      if (!pod) return pod.error();
      list.pods.push_back(std::move(pod).value());
    }
  }
  if (const auto now = std::chrono::steady_clock::now(); now >= namespace_due_) {
    namespace_due_ = now + kNamespaceIsReadEvery;
    const auto text = server_.get("/api/v1/namespaces/" + server_.space(), deadline);
    const auto object = text ? wire::parse_json(*text) : text.error();
    is_overridden_ = object ? Result{labels_in(*object).contains(kOverrideLabel)} : object.error();
  }
  list.is_overridden = is_overridden_;
  return list;
}

DatabasePods find_database(const PodList& list, const ClusterSnapshot& snapshot,
                           const GateOptions& options) {
  std::set<std::string> advertised;
  for (const auto& node : snapshot.nodes) advertised.insert(pod_name_of(node).pod);
  DatabasePods database;
  std::set<NodeId> placed;
  for (const auto& pod : list.pods) {
    const auto has_label = [&](const auto& each) { return pod.labels.contains(each); };
    const bool is_marked =
        has_database_name(pod.name, options) || std::ranges::all_of(options.pod_labels, has_label);
    if (!is_marked && !advertised.contains(pod.name)) continue;
    // Jobs and clients often have the database's labels, and other pods may get a node's old
    // address.
    auto node = node_in_pod(is_marked ? pod : Pod{pod.space, pod.name}, snapshot, options.domain);
    const bool keeps_no_data = pod.owner_kind == "Job" || pod.owner_kind == "ReplicaSet";
    if (!node && node.error().code == ErrorCode::not_found && (!is_marked || keeps_no_data))
      continue;
    if (node) placed.insert(node->id);
    database.pods.push_back({pod, std::move(node)});
  }
  for (const auto& node : snapshot.nodes) {
    // A node that advertises a pod's name runs in no other pod. But if no node was matched at all,
    // the settings may be wrong.
    const bool is_elsewhere = !placed.empty() && !pod_name_of(node).space.empty();
    if (is_member(node) && !placed.contains(node.id) && !is_elsewhere)
      database.unplaced.push_back(node.id);
  }
  return database;
}

Result<NodeView> node_in_pod(const Pod& pod, const ClusterSnapshot& snapshot,
                             const std::string& domain) {
  auto names = pod.ips;
  names.insert(names.begin(), pod.name);
  for (const auto& name : names) {
    ClusterSnapshot fitting;
    for (const auto& node : snapshot.nodes) {
      if (name == pod.name ? advertises(node, pod, domain) : host_in(node.address) == name)
        fitting.nodes.push_back(node);
    }
    if (fitting.nodes.empty()) continue;
    // This leaves out the nodes that have been replaced at their address.
    if (const auto found = find_named(named_nodes(fitting), name)) return fitting.nodes[*found];
    return Error{ErrorCode::conflict, "several nodes advertise " + name + " (see gate.domain)"};
  }
  return Error{ErrorCode::not_found, "no node advertises its name or its address"};
}

}  // namespace faultline::exporter
