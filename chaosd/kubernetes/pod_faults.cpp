// Every kind of fault in Kubernetes: objects of Chaos Mesh (chaos_mesh.cpp has the table).
#include <algorithm>

#include "chaosd/faults/held_fault.hpp"
#include "chaosd/kubernetes/chaos_mesh.hpp"
#include "chaosd/runtime/text.hpp"
#include "common/base/text.hpp"

namespace faultline::chaos {

namespace {

/// The kind of object that it takes.
Ability needed_by(Share share) {
  switch (share) {
    case Share::run: return Ability::pod_chaos;
    case Share::freeze: return Ability::freeze;
    case Share::isolation:
    case Share::cut:
    case Share::loss:
    case Share::shape: return Ability::network_chaos;
    case Share::cpu:
    case Share::memory: return Ability::stress_chaos;
    case Share::disk:
    case Share::io: return Ability::io_chaos;
    case Share::clients: return Ability::clients;
  }
  FAULTLINE_ENSURE(false, "every fault needs something of Chaos Mesh");
}

/// "name=uid": another pod of the same name is another one.
std::string pod_identity(const TargetInfo& target) {
  return target.name + "=" + target.instance.substr(0, target.instance.find('/'));
}

class PodFault final : public HeldFault {
 public:
  explicit PodFault(FaultKind of_kind)
      : HeldFault(of_kind, {.is_undone_by_others = true}, HoldPlace::engine) {
    traits.needs = {needed_by(row.share)};
    if (row.share == Share::memory) traits.needs.push_back(Ability::memory_use);
    // Chaos Mesh keeps a pod down whatever its containers do; all else is about one container.
    traits.ends_with_the_run = row.family != FaultFamily::process;
  }
  [[nodiscard]] FaultSupport support(const MissingAbilities& missing) const override;
  [[nodiscard]] std::string awaited(const TargetInfo& target, const FaultOrder& order,
                                    bool was_active) const override;
  Result<std::string> save(Runtime& runtime, const FaultOrder& order,
                           Deadline deadline) const override;

 private:
  [[nodiscard]] Result<HoldWhat> what(Runtime& /*runtime*/, const FaultOrder& order,
                                      Deadline deadline) const override {
    const auto targets = order.hosts->list(deadline);
    if (!targets) return targets.error();
    auto made = chaos_mesh_objects(kind, order, *targets);
    if (!made) return made.error();
    return HoldWhat{std::move(made).value()};
  }
  [[nodiscard]] Proof proof_in(const HoldReport& report) const override {
    return {report.met > 0, report.note, report.partly};
  }
  Result<std::string> follow(Runtime& runtime, const FaultOrder& order, const HoldReport& held,
                             Deadline deadline) const override;
  /// What Chaos Mesh looks up when a fault begins and does not follow, as "name=value": the pod
  /// that it keeps down, or the addresses at the far side of a network fault. Without what is away
  /// now.
  [[nodiscard]] Result<std::vector<std::string>> looked_up(const FaultOrder& order,
                                                           Deadline deadline) const;
};

FaultSupport PodFault::support(const MissingAbilities& missing) const {
  FaultSupport support = Fault::support(missing);
  if (support.support != Support::supported) return support;
  if (kind == FaultKind::net_latency) {
    const std::string why = "Chaos Mesh cannot delay SQL clients alone";
    return {kind,
            Support::degraded,
            "the delay cannot be limited to SQL clients: " + why,
            {{NetPath::sql, why}}};
  }
  if (kind == FaultKind::cpu_throttle) {
    return {kind, Support::degraded,
            "Chaos Mesh adds load beside the node and sets no limit, so a busy node keeps about "
            "half of its CPUs or more, even if less was asked for"};
  }
  if (kind == FaultKind::kill) {
    return {kind, Support::degraded,
            "the node gets SIGTERM just before SIGKILL, so a drain may begin; after repeated kills "
            "the kubelet's back-off keeps it down for 10, 20, 40 s longer"};
  }
  if (row.family == FaultFamily::disk) {
    std::string why = "Chaos Mesh can inject it on amd64 only, and warns that it may damage data";
    if (kind == FaultKind::disk_fill) why += "; writes fail, but free space looks unchanged";
    why += "; if the node exits, the kubelet restarts it without the fault";
    return {kind, Support::degraded, why};
  }
  return support;
}

/// Chaos Mesh is done with a restart once it has asked for the pod's deletion, and with a stop once
/// it has put the image back.
std::string PodFault::awaited(const TargetInfo& target, const FaultOrder& order,
                              bool was_active) const {
  if (row.family != FaultFamily::process) return {};
  if (target.state != ContainerState::running) return Fault::awaited(target, order, was_active);
  const bool is_old = row.ends_at_once && was_active && pod_identity(target) == order.saved;
  return is_old ? target.name + " has not been replaced by a new pod" : "";
}

Result<std::vector<std::string>> PodFault::looked_up(const FaultOrder& order,
                                                     Deadline deadline) const {
  std::vector<std::string> all;
  if (row.family != FaultFamily::process && row.family != FaultFamily::network) return all;
  const auto targets = order.hosts->list(deadline);
  if (!targets) return targets.error();
  if (row.family == FaultFamily::process) {
    for (const auto& target : *targets) {
      if (target.id != order.target_id || target.state != ContainerState::running) continue;
      all.push_back(pod_identity(target));
    }
    return all;
  }
  const auto others = far_side(order, *targets);
  if (!others) return others.error();
  for (const auto* other : *others) all.push_back(other->name + "=" + other->addresses.front());
  return all;
}

Result<std::string> PodFault::save(Runtime& /*runtime*/, const FaultOrder& order,
                                   Deadline deadline) const {
  const auto found = looked_up(order, deadline);
  if (!found) return found.error();
  std::string all;
  for (const auto& one : *found) add_item(all, " ", one);
  return all;
}

Result<std::string> PodFault::follow(Runtime& /*runtime*/, const FaultOrder& order,
                                     const HoldReport& held, Deadline deadline) const {
  // Paused, or ended by someone. At the deadline Chaos Mesh may be first.
  constexpr std::chrono::seconds kNearTheEnd{3};
  if (held.met == 0 && order.time_left > kNearTheEnd) return Error{ErrorCode::not_found, held.note};
  const auto now = looked_up(order, deadline);
  if (!now) return std::string{};  // What is away may come back as it was.
  const auto known = split(order.saved, ' ');
  for (const auto& one : *now) {
    if (std::find(known.begin(), known.end(), one) != known.end()) continue;
    const std::string name = one.substr(0, one.find('='));
    return Error{
        ErrorCode::conflict,
        row.family == FaultFamily::process
            ? name + " is another pod now, which Chaos Mesh does not keep down"
            : name + " has another address now, which the rules of Chaos Mesh do not follow"};
  }
  return std::string{};
}

}  // namespace

std::unique_ptr<Fault> pod_fault(FaultKind kind) { return std::make_unique<PodFault>(kind); }

}  // namespace faultline::chaos
