#include "chaosd/kubernetes/chaos_mesh.hpp"

#include <algorithm>
#include <utility>

#include <nlohmann/json.hpp>

namespace faultline::chaos {

namespace {

using nlohmann::json;

constexpr std::int64_t kMillisPerPercent = 10;  // Of one CPU.

/// What a fault is made from.
struct Scene {
  FaultKind kind;
  const FaultOrder& order;
  const TargetInfo& target;
  std::vector<const TargetInfo*> others;  ///< The far side of a network fault.

  [[nodiscard]] const Pod& pod() const { return *target.pod; }
  [[nodiscard]] std::int64_t number(const char* name) const { return order.params.number(name); }
  [[nodiscard]] Error impossible(const std::string& why, const std::string& field = "/kind") const {
    return {ErrorCode::unsupported, why, field};
  }
};

/// One object: its kind, and its spec without what all have.
struct Part {
  std::string kind;
  json spec;
  bool lasts = true;  ///< Else it is an act of an instant, which has no duration.
};
using Parts = Result<std::vector<Part>>;

json select(const std::vector<const TargetInfo*>& targets) {
  json pods = json::object();
  for (const auto* target : targets) pods[target->pod->space].push_back(target->name);
  return {{"mode", "all"}, {"selector", {{"pods", pods}}}};
}

/// The image of the pod's containers is replaced, so that it stays down.
Part pod_failure() { return {"PodChaos", {{"action", "pod-failure"}}}; }

/// A pod that fails gets SIGTERM, on which CockroachDB drains; the second object cuts that short.
/// In the other order the kubelet would start the node again between the two.
Parts kill(const Scene& scene) {
  return std::vector{pod_failure(), Part{"PodChaos",
                                         {{"action", "container-kill"},
                                          {"containerNames", json::array({scene.pod().container})}},
                                         false}};
}

Parts restart(const Scene& scene) {
  if (const auto& stores = scene.target.stores;
      stores && std::ranges::any_of(*stores, &Store::ends_with_pod)) {
    return scene.impossible(
        "it deletes the pod, and with it the volume of its store, so the fault could not be "
        "reverted; use stop, or give the store a persistent volume");
  }
  const json spec{{"action", "pod-kill"}, {"gracePeriod", scene.order.grace.count()}};
  return std::vector{Part{"PodChaos", spec, false}};
}

/// With both sides named, so that neither clients nor the probes of the kubelet are concerned: the
/// kubelet would restart the node. Both sides get rules.
Parts network(const Scene& scene, json spec) {
  auto concerned = scene.others;
  concerned.push_back(&scene.target);
  for (const auto* one : concerned) {
    if (one->network_of.empty()) continue;
    return scene.impossible(one->name + " uses the network of its machine (hostNetwork), and all " +
                            "pods there would be affected");
  }
  if (scene.others.empty()) return scene.impossible("there is no other node");
  constexpr auto kDirection = [](NetDirection direction) {
    switch (direction) {
      case NetDirection::in: return "from";
      case NetDirection::out: return "to";
      case NetDirection::both: return "both";
    }
    return "both";
  };
  spec["direction"] = kDirection(scene.order.params.direction);
  spec["target"] = select(scene.others);
  return std::vector{Part{"NetworkChaos", std::move(spec)}};
}

Parts loss(const Scene& scene) {
  const auto percent = std::to_string(scene.number("percent"));
  return network(scene, {{"action", "loss"}, {"loss", {{"loss", percent}, {"correlation", "0"}}}});
}

Parts latency(const Scene& scene) {
  return network(scene, {{"action", "delay"},
                         {"delay",
                          {{"latency", std::to_string(scene.number("latency_ms")) + "ms"},
                           {"jitter", std::to_string(scene.number("jitter_ms")) + "ms"},
                           {"correlation", "0"}}}});
}

Parts bandwidth(const Scene& scene) {
  const std::int64_t per_second = scene.number("rate_kbit") * 1000 / 8;
  // What may pass at once, and a queue of a tenth of a second.
  const std::int64_t burst = std::max<std::int64_t>(10'000, per_second / 100);
  return network(scene, {{"action", "bandwidth"},
                         // Bytes per second, for tc; Chaos Mesh 2.6 knows no bits.
                         {"bandwidth",
                          {{"rate", std::to_string(per_second) + "bps"},
                           {"buffer", burst},
                           {"limit", burst + per_second / 10}}}});
}

Parts disk(const Scene& scene, json spec) {
  const std::string& volume = scene.pod().volume;
  if (volume.empty() && !scene.target.stores) {
    return scene.impossible("its store is not known, because " +
                            scene.target.stores.error().message +
                            "; write `cockroach start` in the pod's command, with --store and an "
                            "absolute path on a persistent volume");
  }
  if (volume.empty()) {
    return scene.impossible("its store is on no persistent volume, which Chaos Mesh would need");
  }
  // Chaos Mesh would accept the object, and then fail (chaos-mesh#4174 and #2521).
  if (scene.pod().read_only_root) {
    return scene.impossible(
        "its root file system is read-only, where Chaos Mesh cannot inject; set "
        "securityContext.readOnlyRootFilesystem to false for container " +
        scene.pod().container +
        " (in CockroachDB's chart: statefulset.securityContext.enabled=false)");
  }
  if (const auto& machine = scene.pod().architecture; !machine.empty() && machine != "amd64") {
    return scene.impossible("it runs on " + machine + ", and Chaos Mesh can inject on amd64 only");
  }
  spec["volumePath"] = volume;
  spec["path"] = volume + (volume.ends_with('/') ? "**/*" : "/**/*");
  spec["percent"] = 100;
  spec["containerNames"] = json::array({scene.pod().container});
  return std::vector{Part{"IOChaos", std::move(spec)}};
}

Parts disk_fill(const Scene& scene) {
  if (scene.number("leave_mb") != 0) {
    return scene.impossible("Chaos Mesh can make its disk full, but not nearly full; use 0",
                            "/leave_mb");
  }
  constexpr int kNoSpaceLeft = 28;
  return disk(scene, {{"action", "fault"},
                      {"errno", kNoSpaceLeft},
                      {"methods", {"write", "create", "mkdir", "mknod"}}});
}

Parts disk_slow(const Scene& scene) {
  for (const char* bytes : {"read_kb_s", "write_kb_s"}) {
    if (!scene.order.params.numbers.contains(bytes)) continue;
    return scene.impossible("Chaos Mesh delays operations and cannot limit bytes; use iops",
                            std::string{"/"} + bytes);
  }
  constexpr std::int64_t kMicrosPerSecond = 1'000'000;
  const auto delay = kMicrosPerSecond / std::max<std::int64_t>(1, scene.number("iops"));
  return disk(scene, {{"action", "latency"}, {"delay", std::to_string(delay) + "us"}});
}

/// Longer than the 20 s after which CockroachDB takes its disk for dead, and no longer: an
/// operation may wait for all of it when the fault is over.
Parts disk_stall(const Scene& scene) {
  return disk(scene, {{"action", "latency"}, {"delay", "30s"}});
}

Parts stress(const Scene& scene, const char* what, json stressor) {
  return std::vector{Part{"StressChaos",
                          {{"containerNames", json::array({scene.pod().container})},
                           {"stressors", {{what, std::move(stressor)}}}}}};
}

/// Load beside the node that leaves so much of its limit unused. A busy node competes for the rest.
Parts cpu(const Scene& scene) {
  const std::int64_t limit = scene.pod().cpu_millis;
  const std::int64_t left = scene.number("percent") * kMillisPerPercent;
  if (limit == 0) {
    return scene.impossible(
        "it has no CPU limit, so that the load that leaves so much is not known; set "
        "resources.limits.cpu");
  }
  if (left >= limit) {
    return scene.impossible(
        "its limit is " + std::to_string(limit / kMillisPerPercent) + " percent of a CPU; use less",
        "/percent");
  }
  // The load is that of each worker, in percent of one CPU.
  const std::int64_t workers = (limit + 999) / 1000;
  const std::int64_t per_percent = workers * kMillisPerPercent;
  const auto load = std::max<std::int64_t>(1, (limit - left + per_percent / 2) / per_percent);
  return stress(scene, "cpu", {{"workers", workers}, {"load", load}});
}

/// Takes memory until the node has so much left. The kernel then kills the node and not what took
/// the memory.
Parts memory(const Scene& scene) {
  const Pod& pod = scene.pod();
  if (pod.memory_mb == 0) {
    return scene.impossible("it has no memory limit; set resources.limits.memory");
  }
  if (!pod.memory_used_mb) {
    return scene.impossible("how much memory it uses is not known; install metrics-server");
  }
  const std::int64_t size = pod.memory_mb - *pod.memory_used_mb - scene.number("headroom_mb");
  if (size <= 0) {
    return scene.impossible("its limit is " + std::to_string(pod.memory_mb) + " MB and it uses " +
                                std::to_string(*pod.memory_used_mb) + " MB; use a lower value",
                            "/headroom_mb");
  }
  constexpr int kNeverKilled = -1000;
  return stress(
      scene, "memory",
      {{"workers", 1}, {"size", std::to_string(size) + "MiB"}, {"oomScoreAdj", kNeverKilled}});
}

/// The table of kinds.
Parts parts_of(const Scene& scene) {
  switch (scene.kind) {
    case FaultKind::stop: return std::vector{pod_failure()};
    case FaultKind::kill: return kill(scene);
    case FaultKind::restart: return restart(scene);
    case FaultKind::net_partition:
    case FaultKind::net_isolate: return network(scene, {{"action", "partition"}});
    case FaultKind::net_loss: return loss(scene);
    case FaultKind::net_latency: return latency(scene);
    case FaultKind::net_bandwidth: return bandwidth(scene);
    case FaultKind::cpu_throttle: return cpu(scene);
    case FaultKind::memory_pressure: return memory(scene);
    case FaultKind::disk_fill: return disk_fill(scene);
    case FaultKind::disk_slow: return disk_slow(scene);
    case FaultKind::disk_stall: return disk_stall(scene);
    case FaultKind::client_reset:
    case FaultKind::client_silence:
    case FaultKind::client_ambiguous: return scene.impossible("Chaos Mesh cannot hit clients");
    case FaultKind::pause: break;
  }
  return scene.impossible("Chaos Mesh cannot pause a process");
}

const TargetInfo* find(const std::vector<TargetInfo>& targets, const std::string& id) {
  const auto found = std::find_if(targets.begin(), targets.end(),
                                  [&](const auto& one) { return one.id == id && one.pod; });
  return found == targets.end() ? nullptr : &*found;
}

bool has_ip_address(const TargetInfo& target) {
  return target.pod && target.pod->has_ip && !target.addresses.empty();
}

std::string to_text(const Scene& scene, Part part, std::size_t number) {
  std::string name = std::string{to_string(scene.kind)} + "-" + scene.target.name;
  std::replace(name.begin(), name.end(), '.', '-');
  if (number > 0) name += "-" + std::to_string(number + 1);
  json spec = std::move(part.spec);
  spec.update(select({&scene.target}));
  if (part.lasts) {
    const auto seconds = std::chrono::ceil<std::chrono::seconds>(scene.order.time_left);
    spec["duration"] = std::to_string(seconds.count()) + "s";
  }
  return json{{"apiVersion", "chaos-mesh.org/v1alpha1"},
              {"kind", part.kind},
              {"metadata", {{"name", name}, {"namespace", scene.pod().space}}},
              {"spec", std::move(spec)}}
      .dump();
}

}  // namespace

Result<std::vector<const TargetInfo*>> far_side(const FaultOrder& order,
                                                const std::vector<TargetInfo>& targets) {
  std::vector<const TargetInfo*> others;
  for (const auto& peer : order.params.peers) {
    const TargetInfo* const other = find(targets, peer.id);
    if (other == nullptr) return Error{ErrorCode::conflict, peer.name + " is not there now"};
    if (!has_ip_address(*other)) {
      return Error{ErrorCode::conflict, peer.name + " has no IP address now", "/peers"};
    }
    others.push_back(other);
  }
  if (!others.empty()) return others;
  for (const auto& other : targets) {
    if (other.id != order.target_id && has_ip_address(other)) others.push_back(&other);
  }
  return others;
}

Result<Manifests> chaos_mesh_objects(FaultKind kind, const FaultOrder& order,
                                     const std::vector<TargetInfo>& targets) {
  const TargetInfo* const target = find(targets, order.target_id);
  if (target == nullptr) return Error{ErrorCode::conflict, order.target_id + " is not there now"};
  auto others = far_side(order, targets);
  if (!others) return others.error();
  const Scene scene{kind, order, *target, std::move(others).value()};
  auto parts = parts_of(scene);
  if (!parts) return parts.error();
  Manifests made;
  for (auto& part : *parts) {
    made.objects.push_back(to_text(scene, std::move(part), made.objects.size()));
  }
  return made;
}

}  // namespace faultline::chaos
