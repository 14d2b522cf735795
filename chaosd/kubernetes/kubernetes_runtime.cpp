#include "chaosd/kubernetes/kubernetes_runtime.hpp"

#include <algorithm>
#include <cctype>
#include <set>
#include <utility>

#include "chaosd/kubernetes/chaos_mesh.hpp"
#include "chaosd/kubernetes/chaos_objects.hpp"
#include "chaosd/kubernetes/opt_in.hpp"
#include "chaosd/kubernetes/pod_json.hpp"
#include "common/wire/json_read.hpp"

namespace faultline::chaos {

namespace {

using namespace kubernetes;
using namespace std::chrono_literals;

constexpr auto kWatchOpenLimit = 2s;
constexpr auto kWatchFor = 10s;    // Then the API server ends a watch,
constexpr auto kWatchLimit = 12s;  // and one that is still open has lost its connection.
constexpr auto kExtrasLimit = 500ms;
constexpr auto kMachinesAgainAfter = 60s;  // When they could not be read.
constexpr auto kMemoryEvery = 15s;         // As often as metrics-server measures.

using kube::is_object_name;

/// It becomes a value as well, which is shorter than the name of a label may be.
bool is_label(std::string_view text) {
  const auto is_plain = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  return !text.empty() && text.size() <= 63 && is_plain(text.front()) && is_plain(text.back()) &&
         std::count(text.begin(), text.end(), '/') <= 1 &&
         std::all_of(text.begin(), text.end(), [&](char c) {
           return is_plain(c) || c == '-' || c == '_' || c == '.' || c == '/';
         });
}

class KubernetesRuntime final : public Runtime {
 public:
  KubernetesRuntime(Renewed<kube::Login> logins, std::string space,
                    const KubernetesOptions& options, net::AddressBook& book)
      : server_(std::move(logins), std::move(space), options.label, book),
        objects_(server_, options.owner_role),
        opt_in_(server_) {}

  [[nodiscard]] const Fault& fault(FaultKind kind) const override {
    return made_once<pod_fault>(kind);
  }
  [[nodiscard]] Result<std::string> describe(Deadline deadline) override;
  /// While a watch is open its pods are known, and only who has opted in is asked: which also shows
  /// that the API server still answers.
  [[nodiscard]] Result<std::vector<TargetInfo>> list(Deadline deadline) override;
  [[nodiscard]] Result<TargetInfo> inspect(const std::string& id, Deadline deadline) override;
  Status stop(const std::string&, std::chrono::seconds, Deadline) override { return not_here(); }
  Status kill(const std::string&, Deadline) override { return not_here(); }
  Status pause(const std::string&, Deadline) override { return not_here(); }
  Status unpause(const std::string&, Deadline) override { return not_here(); }
  Status start(const std::string&, Deadline) override { return not_here(); }
  [[nodiscard]] Holds* holds() override { return &objects_; }
  [[nodiscard]] MissingAbilities probe(Deadline deadline) override;
  Status wait_for_change(Deadline deadline, const std::stop_token& stop) override;

 private:
  static Error not_here() {
    return {ErrorCode::unsupported,
            "Kubernetes starts and stops pods by itself; check its StatefulSet or CrdbNode"};
  }
  Status list_pods(Deadline deadline);
  void ask_memory_use();
  void ask_architectures(const std::vector<TargetInfo>& targets);
  [[nodiscard]] TargetInfo completed(TargetInfo target) const;
  Status open_watch(const std::stop_token& stop);
  /// Whether a target may have changed. An error: the pods must be listed again.
  [[nodiscard]] Result<bool> take(const std::string& line);

  ApiServer server_;
  ChaosObjects objects_;
  OptInReader opt_in_;
  std::map<std::string, SeenPod> pods_;  ///< By name, as the watch last reported them.
  std::string version_;                  ///< Of `pods_`.
  std::unique_ptr<net::HttpLineStream> watch_;
  SteadyTime watch_until_{};
  std::map<std::string, std::int64_t> memory_use_;
  SteadyTime memory_asked_at_{};
  std::map<std::string, std::string> architectures_;  ///< By machine.
  SteadyTime machines_not_before_{};
  /// Pods of the operator that were inspected, for a role that cannot list CrdbNodes.
  std::set<std::string> operator_pods_;
};

/// Only one kind of fault needs it, so that nothing waits for it and nothing fails.
void KubernetesRuntime::ask_memory_use() {
  const auto now = std::chrono::steady_clock::now();
  if (now - memory_asked_at_ < kMemoryEvery) return;
  memory_asked_at_ = now;
  memory_use_.clear();
  const auto pages =
      server_.list(server_.in_space("apis/metrics.k8s.io/v1beta1", "pods"), now + kExtrasLimit);
  if (!pages) return;
  for (const auto& page : *pages) memory_use_.merge(read_memory_use(page));
}

/// Only disk faults need it, and only a role with rights in the whole cluster may ask.
void KubernetesRuntime::ask_architectures(const std::vector<TargetInfo>& targets) {
  const auto now = std::chrono::steady_clock::now();
  if (now < machines_not_before_) return;
  for (const auto& target : targets) {
    const std::string& machine = target.pod->machine;
    if (!is_object_name(machine) || architectures_.contains(machine)) continue;
    const auto body = server_.get("/api/v1/nodes/" + machine, now + kExtrasLimit);
    if (!body && body.error().code == ErrorCode::not_found) continue;
    if (!body) {
      if (body.error().code == ErrorCode::forbidden)
        machines_not_before_ = now + kMachinesAgainAfter;
      return;
    }
    const auto document = wire::parse_json(*body);
    architectures_[machine] =
        document ? wire::text_at(*document, "status/nodeInfo/architecture") : "";
  }
}

/// With what the pod itself does not tell.
TargetInfo KubernetesRuntime::completed(TargetInfo target) const {
  const auto used = memory_use_.find(target.name + "/" + target.pod->container);
  if (used != memory_use_.end()) target.pod->memory_used_mb = used->second;
  const auto machine = architectures_.find(target.pod->machine);
  if (machine != architectures_.end()) target.pod->architecture = machine->second;
  return target;
}

Status KubernetesRuntime::list_pods(Deadline deadline) {
  const auto pages = server_.list(server_.in_space("api/v1", "pods"), deadline);
  if (!pages) return pages.error();
  std::map<std::string, SeenPod> all;
  std::string version;
  for (const auto& page : *pages) {
    auto pods = read_pods(page);
    if (!pods) return pods.error();
    version = pods->version;
    for (auto& pod : pods->pods) all[pod.target.name] = std::move(pod);
  }
  pods_ = std::move(all);
  version_ = std::move(version);
  return kDone;
}

Result<std::vector<TargetInfo>> KubernetesRuntime::list(Deadline deadline) {
  const auto opted_in = opt_in_.ask(deadline);
  if (!opted_in) {
    watch_.reset();  // It may have ended without a word.
    return opted_in.error();
  }
  if (!watch_) {
    if (auto read = list_pods(deadline); !read) return read.error();
  }
  std::vector<TargetInfo> targets;
  for (const auto& [name, pod] : pods_) {
    if (is_target(pod, *opted_in)) targets.push_back(pod.target);
  }
  ask_memory_use();
  ask_architectures(targets);
  for (auto& target : targets) target = completed(std::move(target));
  return targets;
}

Result<TargetInfo> KubernetesRuntime::inspect(const std::string& id, Deadline deadline) {
  const std::string prefix = "pod:" + server_.space() + "/";
  const std::string name = id.starts_with(prefix) ? id.substr(prefix.size()) : "";
  if (!is_object_name(name)) {
    // Not `not_found`: it may still be broken by us.
    return Error{ErrorCode::unavailable, "\"" + id.substr(0, 80) + "\" is not a pod of namespace " +
                                             server_.space() + " (--kubernetes.namespace)"};
  }
  const auto opted_in = opt_in_.ask(deadline);
  if (!opted_in) return opted_in.error();
  const auto body = server_.get(server_.in_space("api/v1", "pods/") + name, deadline);
  const bool is_expected =
      comes_back(name, *opted_in) || (!opt_in_.knows_crdb_nodes() && operator_pods_.contains(name));
  if (!body && body.error().code == ErrorCode::not_found && is_expected) {
    TargetInfo target;
    target.name = name;
    target.id = id;
    target.state = ContainerState::restarting;
    return target;
  }
  if (!body) return body.error();
  auto pod = read_pod(*body);
  if (!pod) return pod.error();
  if (!is_target(*pod, *opted_in)) {
    return Error{ErrorCode::forbidden, "neither the owner of " + name +
                                           " nor its namespace has the label " + server_.label() +
                                           "=true"};
  }
  if (!pod->crdb_node.empty()) operator_pods_.insert(name);
  return completed(std::move(pod->target));
}

Result<std::string> KubernetesRuntime::describe(Deadline deadline) {
  const auto body = server_.get("/version", deadline);
  if (!body) return body.error();
  const auto version = wire::parse_json(*body);
  if (!version) return version.error();
  return "Kubernetes " + wire::text_at(*version, "gitVersion") + ", namespace " + server_.space();
}

MissingAbilities KubernetesRuntime::probe(Deadline deadline) {
  MissingAbilities missing{{Ability::freeze, "Chaos Mesh cannot pause a process; use kill"},
                           {Ability::clients,
                            "Chaos Mesh can neither tell open connections from new ones nor "
                            "recognize a commit; test the application in Docker"}};
  const auto kinds = ask_kinds(server_, deadline);
  for (const auto& [ability, kind] :
       {std::pair{Ability::pod_chaos, "podchaos"},
        std::pair{Ability::network_chaos, "networkchaos"}, std::pair{Ability::io_chaos, "iochaos"},
        std::pair{Ability::stress_chaos, "stresschaos"}}) {
    if (!kinds) {
      missing[ability] = kinds.error().message;
    } else if (kinds->empty()) {
      missing[ability] =
          "Chaos Mesh is not installed; run `helm install chaos-mesh chaos-mesh --repo "
          "https://charts.chaos-mesh.org --namespace chaos-mesh --create-namespace --set "
          "chaosDaemon.runtime=containerd,chaosDaemon.socketPath=/run/containerd/containerd.sock`";
    } else if (std::find(kinds->begin(), kinds->end(), kind) == kinds->end()) {
      missing[ability] = "this Chaos Mesh has no " + std::string{kind} + "; install a newer one";
    }
  }
  if (memory_use_.empty()) {
    missing[Ability::memory_use] =
        "how much memory the nodes use is not known; install metrics-server";
  }
  return missing;
}

Status KubernetesRuntime::open_watch(const std::stop_token& stop) {
  const auto now = std::chrono::steady_clock::now();
  auto opened = server_.open(server_.in_space("api/v1", "pods") +
                                 "?watch=1&allowWatchBookmarks=true&timeoutSeconds=" +
                                 std::to_string(kWatchFor.count()) + "&resourceVersion=" + version_,
                             now + kWatchOpenLimit, stop);
  if (!opened) return opened.error();
  watch_ = std::move(opened).value();
  watch_until_ = now + kWatchLimit;
  return kDone;
}

Result<bool> KubernetesRuntime::take(const std::string& line) {
  auto event = read_pod_event(line);
  if (!event) return event.error();
  if (event->kind == PodEvent::Kind::too_old) {
    return Error{ErrorCode::conflict, "the version of the pods is too old"};
  }
  version_ = event->version;
  if (event->kind == PodEvent::Kind::bookmark) return false;
  const std::string name = event->pod.target.name;
  if (event->kind == PodEvent::Kind::deleted) {
    pods_.erase(name);
  } else {
    pods_[name] = std::move(event->pod);
  }
  return true;
}

/// A watch that ended in its time, or is dead, is followed by one that goes on from the last
/// version. After any other end the pods are listed again, and not at once: the next watch may fare
/// no better.
Status KubernetesRuntime::wait_for_change(Deadline deadline, const std::stop_token& stop) {
  if (version_.empty()) return Error{ErrorCode::unavailable, "the pods were never listed"};
  bool changed = false;
  while (!stop.stop_requested()) {
    if (!watch_) {
      if (auto opened = open_watch(stop); !opened) {
        version_.clear();
        return stop.stop_requested() ? Status{kDone} : opened.error();
      }
    }
    // What has arrived already is one change.
    const auto until = changed ? std::chrono::steady_clock::now() : deadline;
    const auto line = watch_->next(std::min<Deadline>(until, watch_until_), stop);
    const auto left = watch_until_ - std::chrono::steady_clock::now();
    if (line && line->has_value()) {
      const auto taken = take(**line);
      if (taken) {
        changed = changed || *taken;
        continue;
      }
      watch_.reset();
      return taken.error();
    }
    if (line && left > 0s) return kDone;
    watch_.reset();
    if (!line && left > kWatchFor / 2) return line.error();
  }
  return kDone;
}

}  // namespace

Result<RuntimeFactory> kubernetes_runtimes(const KubernetesOptions& options,
                                           net::AddressBook& book) {
  const auto logins = kube::watch_login(options.config);
  if (!logins) return logins.error();
  const auto space = options.space.empty() ? kube::namespace_of(*logins->current()) : options.space;
  if (!is_object_name(space)) {
    return Error{ErrorCode::invalid, "\"" + space + "\" is not the name of a namespace",
                 "--kubernetes.namespace"};
  }
  if (!is_label(options.label)) {
    return Error{ErrorCode::invalid,
                 "--kubernetes.label \"" + options.label +
                     "\" is not a label of at most 63 characters, such as io.faultline.target",
                 "--kubernetes.label"};
  }
  return RuntimeFactory{[logins = *logins, space, options, &book] {
    return std::make_unique<KubernetesRuntime>(logins, space, options, book);
  }};
}

}  // namespace faultline::chaos
