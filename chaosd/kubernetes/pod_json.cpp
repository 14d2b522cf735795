#include "chaosd/kubernetes/pod_json.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <filesystem>

#include "chaosd/kubernetes/node_container.hpp"
#include "chaosd/runtime/node_command.hpp"
#include "chaosd/runtime/text.hpp"
#include "common/base/clock.hpp"
#include "common/base/files.hpp"
#include "common/base/text.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::chaos::kubernetes {

namespace {

using nlohmann::json;
using wire::at;
using wire::is_true_at;
using wire::list_at;
using wire::number_at;
using wire::text_at;

constexpr const char* kClusterLabel = "crdb.cockroachlabs.com/cluster";

Error unreadable(const std::string& what) {
  return {ErrorCode::malformed, "the API server's response is not " + what};
}

/// "500m", "2", "1.5Gi": in whole units of one.
double quantity(const std::string& text) {
  char* end = nullptr;
  const double number = std::strtod(text.c_str(), &end);
  const std::string_view unit{end};
  if (unit == "m") return number / 1000;
  constexpr std::string_view kUnits = "kMGTPE";
  const auto power =
      unit.empty() ? std::string_view::npos : kUnits.find(unit.front() == 'K' ? 'k' : unit.front());
  if (power == std::string_view::npos) return number;
  return number * std::pow(unit.ends_with('i') ? 1024.0 : 1000.0, static_cast<double>(power) + 1);
}

std::int64_t whole(double number) {
  constexpr double kMost = 1e15;
  return number >= 0 && number < kMost ? std::llround(number) : 0;
}

std::int64_t megabytes(const std::string& text) { return whole(quantity(text) / (1024 * 1024)); }

/// The image that Chaos Mesh has replaced to keep the pod down; empty: it has not. See its
/// GenKeyForImage.
std::string replaced_image(const json& pod, const std::string& container) {
  const json& notes = at(pod, "metadata/annotations");
  if (!notes.is_object()) return {};
  for (const auto& [name, value] : notes.items()) {
    const bool is_ours = name.starts_with("chaos-mesh-") &&
                         name.ends_with("-pod-failure-" + container + "-normal-image");
    if (value.is_string() && (is_ours || name == container + "-normal")) {
      return value.get<std::string>();
    }
  }
  return {};
}

/// Not by a path: the name of a label may have a slash.
std::string label_in(const json& labels, const std::string& name) {
  const auto found = labels.find(name);
  return found != labels.end() && found->is_string() ? found->get<std::string>() : std::string{};
}

bool has_label(const json& object, const std::string& label) {
  return label_in(at(object, "metadata/labels"), label) == "true";
}

std::string owner_named(const json& object, std::string_view kind) {
  for (const auto& owner : list_at(object, "metadata/ownerReferences")) {
    if (text_at(owner, "kind") == kind) return text_at(owner, "name");
  }
  return {};
}

ContainerSpec spec_of_container(const json& pod, const json& container) {
  constexpr std::int64_t kNodePort = 26257;
  ContainerSpec spec{replaced_image(pod, text_at(container, "name"))};
  if (spec.image.empty()) spec.image = text_at(container, "image");
  for (const auto& [field, words] : {std::pair{"command", &spec.command}, {"args", &spec.args}}) {
    for (const auto& word : list_at(container, field)) {
      if (word.is_string()) words->push_back(word.get<std::string>());
    }
  }
  for (const auto& port : list_at(container, "ports")) {
    spec.has_node_port = spec.has_node_port || number_at(port, "containerPort") == kNodePort ||
                         text_at(port, "name") == "grpc";
  }
  return spec;
}

/// The one with the best evidence; among equals the one named as the operator names it, or the
/// first. Null: there are none.
const json* find_node_container(const json& pod, SeenPod& seen) {
  const json* node = nullptr;
  std::pair best{NodeEvidence::none, false};
  bool has_our_program = false;
  for (const auto& container : list_at(pod, "spec/containers")) {
    const ContainerSpec spec = spec_of_container(pod, container);
    const std::pair rank{node_evidence(spec), text_at(container, "name") == "cockroachdb"};
    has_our_program = has_our_program || runs_faultline(spec);
    if (node != nullptr && rank <= best) continue;
    node = &container;
    best = rank;
  }
  seen.runs_cockroach = best.first != NodeEvidence::none || !seen.crdb_node.empty();
  // The exporter may be a sidecar of a node.
  seen.is_ours = !seen.runs_cockroach &&
                 (has_our_program ||
                  label_in(at(pod, "metadata/labels"), "app.kubernetes.io/name") == "faultline");
  return node;
}

/// Returns the deepest of the container's mounts that holds `path`, or null.
const json* mount_of(const json& container, const std::string& path) {
  const json* deepest = nullptr;
  for (const auto& mount : list_at(container, "volumeMounts")) {
    const std::string point = text_at(mount, "mountPath");
    if (!is_under(path + "/", point)) continue;
    if (deepest == nullptr || is_under(point, text_at(*deepest, "mountPath"))) deepest = &mount;
  }
  return deepest;
}

/// Returns whether the pod's volume `name` has a source such as "emptyDir".
bool volume_is(const json& pod, const std::string& name, std::string_view source) {
  return std::ranges::any_of(list_at(pod, "spec/volumes"), [&](const json& volume) {
    return text_at(volume, "name") == name && at(volume, source).is_object();
  });
}

/// Returns the stores that the node's command names, and notes in `place` what they are on.
Stores read_stores(const json& pod, const json& container, Pod& place) {
  const bool has_claim = std::ranges::any_of(list_at(container, "volumeMounts"), [&](auto& mount) {
    return volume_is(pod, text_at(mount, "name"), "persistentVolumeClaim");
  });
  std::filesystem::path folder = text_at(container, "workingDir");
  if (folder.empty()) folder = "/cockroach";  // That of CockroachDB's image.
  const auto spec = spec_of_container(pod, container);
  const auto paths = stores_of(spec);
  // An image's own command most likely uses the default store. That is reason enough to refuse a
  // fault, and to choose the volume of a disk fault, but it is no good news.
  if (!paths && !(spec.command.empty() && spec.args.empty())) return paths.error();
  std::vector<Store> stores;
  for (const auto& path : paths ? *paths : NodeCommand{}.stores()) {
    const json* mount =
        path.empty() ? nullptr : mount_of(container, (folder / path).lexically_normal());
    // Another image has another folder.
    if (mount == nullptr && has_claim && !path.empty() && !path.starts_with('/'))
      return Error{ErrorCode::unsupported,
                   "the pod does not show in which folder " + path + " lies"};
    auto& store = stores.emplace_back(Store{path, mount != nullptr});
    if (mount == nullptr) continue;
    const auto is = [&](const char* source) {
      return volume_is(pod, text_at(*mount, "name"), source);
    };
    store.ends_with_pod = is("emptyDir") || is("ephemeral");
    if (is("persistentVolumeClaim")) {
      if (stores.size() == 1) place.volume = text_at(*mount, "mountPath");
    } else if (!store.ends_with_pod && !is("hostPath")) {
      return Error{ErrorCode::unsupported,
                   "the volume of " + path + " is not of a kind that is known to be persistent"};
    }
  }
  if (!paths && stores.front().survives_stop && !stores.front().ends_with_pod) return paths.error();
  return stores;
}

/// A pod that has ended still shows the address, which another may have by now.
std::string ip_of(const json& pod) {
  const std::string phase = text_at(pod, "status/phase");
  return phase == "Failed" || phase == "Succeeded" ? std::string{} : text_at(pod, "status/podIP");
}

void read_state(const json& pod, TargetInfo& target) {
  const std::string& container = target.pod->container;
  target.instance = text_at(pod, "metadata/uid");
  target.state = ContainerState::created;
  for (const auto& status : list_at(pod, "status/containerStatuses")) {
    if (text_at(status, "name") != container) continue;
    target.instance += "/" + text_at(status, "containerID");
    if (at(status, "state/running").is_object()) {
      target.state = ContainerState::running;
      target.state_since = read_time(text_at(status, "state/running/startedAt"));
    } else if (at(status, "state/terminated").is_object()) {
      target.state = ContainerState::exited;
      target.state_since = read_time(text_at(status, "state/terminated/finishedAt"));
    } else if (at(status, "lastState/terminated").is_object()) {
      target.state = ContainerState::restarting;
    }
    target.pod->waiting = text_at(status, "state/waiting/message").substr(0, 300);
    if (!is_true_at(status, "ready") && !replaced_image(pod, container).empty())
      target.state = ContainerState::exited;
  }
  if (at(pod, "metadata/deletionTimestamp").is_string()) {
    target.state = ContainerState::restarting;
  }
}

/// "cluster.local", unless our own pod knows better.
const std::string& cluster_domain() {
  static const std::string kDomain = [] {
    const auto file = read_file("/etc/resolv.conf");
    constexpr std::string_view kServices = " svc.";
    const auto at = file ? file->find(kServices) : std::string::npos;
    if (at == std::string::npos) return std::string{"cluster.local"};
    const auto begin = at + kServices.size();
    return file->substr(begin, file->find_first_of(" \t\r\n", begin) - begin);
  }();
  return kDomain;
}

/// What it may advertise: its IP address first, then its names.
std::vector<std::string> addresses_of(const json& pod, const Pod& place) {
  std::vector<std::string> all;
  if (const auto ip = ip_of(pod); !ip.empty()) {
    all.push_back(ip);
    for (const auto& container : list_at(pod, "spec/containers")) {
      for (const auto& port : list_at(container, "ports")) {
        const auto number = number_at(port, "containerPort");
        if (number) all.push_back(ip + ":" + std::to_string(*number));
      }
    }
  }
  const std::string host = text_at(pod, "spec/hostname");
  const std::string service = text_at(pod, "spec/subdomain");
  if (host.empty() || service.empty()) return all;
  std::string name = host;
  for (const std::string& part : {service, place.space, std::string{"svc"}, cluster_domain()}) {
    name += "." + part;
    all.push_back(name);
  }
  return all;
}

Result<SeenPod> pod_of(const json& pod) {
  SeenPod seen;
  TargetInfo& target = seen.target;
  Pod place;
  target.name = text_at(pod, "metadata/name");
  place.space = text_at(pod, "metadata/namespace");
  if (target.name.empty() || place.space.empty()) return unreadable("a pod");
  target.id = "pod:" + place.space + "/" + target.name;
  seen.set = owner_named(pod, "StatefulSet");
  seen.crdb_node = owner_named(pod, "CrdbNode");
  const json* const node = find_node_container(pod, seen);
  if (node == nullptr) return unreadable("a pod with containers");
  place.container = text_at(*node, "name");
  target.stores = read_stores(pod, *node, place);
  place.cpu_millis = whole(quantity(text_at(*node, "resources/limits/cpu")) * 1000);
  place.memory_mb = megabytes(text_at(*node, "resources/limits/memory"));
  place.has_ip = !ip_of(pod).empty();
  place.read_only_root = is_true_at(*node, "securityContext/readOnlyRootFilesystem");
  place.machine = text_at(pod, "spec/nodeName");
  place.architecture = label_in(at(pod, "spec/nodeSelector"), "kubernetes.io/arch");
  target.addresses = addresses_of(pod, place);
  target.pod = std::move(place);
  read_state(pod, target);
  if (const json& labels = at(pod, "metadata/labels"); labels.is_object()) {
    for (const auto& [name, value] : labels.items()) {
      if (value.is_string()) target.labels[name] = value.get<std::string>();
    }
  }
  if (is_true_at(pod, "spec/hostNetwork")) target.network_of = "host";
  return seen;
}

/// By its own label, or by that of its CrdbCluster.
bool has_opted_in(const PodOwner& owner, const OptedIn& opted_in) {
  const auto cluster = opted_in.crdb_clusters.find(owner.cluster);
  return owner.opted_in || (cluster != opted_in.crdb_clusters.end() && cluster->second.opted_in);
}

}  // namespace

Result<SeenPod> read_pod(std::string_view body) {
  const auto document = wire::parse_json(body);
  if (!document) return document.error();
  return pod_of(*document);
}

Result<PodList> read_pods(std::string_view body) {
  const auto document = wire::parse_json(body);
  if (!document) return document.error();
  PodList list{text_at(*document, "metadata/resourceVersion"), {}};
  if (list.version.empty()) return unreadable("a list of pods");
  for (const auto& item : list_at(*document, "items")) {
    auto pod = pod_of(item);
    if (!pod) return pod.error();
    list.pods.push_back(std::move(pod).value());
  }
  return list;
}

Result<PodEvent> read_pod_event(std::string_view line) {
  const auto document = wire::parse_json(line);
  if (!document) return document.error();
  const std::string type = text_at(*document, "type");
  const json& object = at(*document, "object");
  constexpr int kGone = 410;
  if (type == "ERROR" && number_at(object, "code") == kGone) {
    return PodEvent{PodEvent::Kind::too_old};
  }
  if (type == "ERROR") return Error{ErrorCode::upstream, text_at(object, "message")};
  PodEvent event{PodEvent::Kind::bookmark, text_at(object, "metadata/resourceVersion")};
  if (event.version.empty()) return unreadable("an event of a watch");
  if (type == "BOOKMARK") return event;
  auto pod = pod_of(object);
  if (!pod) return pod.error();
  event.kind = type == "DELETED" ? PodEvent::Kind::deleted : PodEvent::Kind::changed;
  event.pod = std::move(pod).value();
  return event;
}

Result<OptedIn> read_opted_in(std::string_view space, std::string_view sets,
                              const std::string& label) {
  const auto named = wire::parse_json(space);
  if (!named) return named.error();
  OptedIn all{label, has_label(*named, label)};
  if (auto read = read_owners(sets, label, all.sets); !read) return read.error();
  return all;
}

Status read_owners(std::string_view page, const std::string& label, PodOwners& all) {
  const auto document = wire::parse_json(page);
  if (!document) return document.error();
  if (!at(*document, "items").is_array()) return unreadable("a list of the owners of pods");
  for (const auto& item : list_at(*document, "items")) {
    PodOwner& owner = all[text_at(item, "metadata/name")];
    owner.opted_in = has_label(item, label);
    owner.cluster = owner_named(item, "CrdbCluster");
    if (owner.cluster.empty()) owner.cluster = label_in(at(item, "metadata/labels"), kClusterLabel);
    owner.end = number_at(item, "spec/ordinals/start").value_or(0) +
                number_at(item, "spec/replicas").value_or(1);
  }
  return kDone;
}

std::map<std::string, std::int64_t> read_memory_use(std::string_view metrics) {
  std::map<std::string, std::int64_t> all;
  const auto document = wire::parse_json(metrics);
  if (!document) return all;
  for (const auto& pod : list_at(*document, "items")) {
    for (const auto& container : list_at(pod, "containers")) {
      const std::string name = text_at(pod, "metadata/name") + "/" + text_at(container, "name");
      all[name] = megabytes(text_at(container, "usage/memory"));
    }
  }
  return all;
}

bool is_target(const SeenPod& pod, const OptedIn& opted_in) {
  if (pod.is_ours) return false;
  if (const auto set = opted_in.sets.find(pod.set); set != opted_in.sets.end()) {
    return has_opted_in(set->second, opted_in) || (opted_in.space && pod.runs_cockroach);
  }
  // A CrdbNode has the name of its pod. Without any owner, nothing would replace the pod.
  const auto node =
      opted_in.crdb_nodes.find(pod.crdb_node.empty() ? pod.target.name : pod.crdb_node);
  const bool is_listed = node != opted_in.crdb_nodes.end();
  if (!pod.runs_cockroach || (!is_listed && pod.crdb_node.empty())) return false;
  const auto value_of = [&](const std::string& label) {
    const auto found = pod.target.labels.find(label);
    return found == pod.target.labels.end() ? std::string{} : found->second;
  };
  return opted_in.space || (is_listed && has_opted_in(node->second, opted_in)) ||
         has_opted_in({value_of(opted_in.label) == "true", value_of(kClusterLabel)}, opted_in);
}

bool comes_back(const std::string& name, const OptedIn& opted_in) {
  // The label may be that of the pod, which is away.
  if (opted_in.crdb_nodes.contains(name)) return true;
  const auto dash = name.rfind('-');
  if (dash == std::string::npos) return false;
  const auto ordinal = whole_number(std::string_view{name}.substr(dash + 1));
  const auto set = opted_in.sets.find(name.substr(0, dash));
  if (!ordinal || set == opted_in.sets.end()) return false;
  return (has_opted_in(set->second, opted_in) || opted_in.space) && *ordinal < set->second.end;
}

}  // namespace faultline::chaos::kubernetes
