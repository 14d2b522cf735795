#include "chaosd/faults/fault.hpp"

namespace faultline::chaos {

// Each is in the file of its family.
std::unique_ptr<Fault> state_fault(FaultKind kind);
std::unique_ptr<Fault> net_fault(FaultKind kind, NetEffect effect);
std::unique_ptr<Fault> cpu_fault();
std::unique_ptr<Fault> memory_fault();
std::unique_ptr<Fault> fill_fault();
std::unique_ptr<Fault> throttle_fault(FaultKind kind);

std::unique_ptr<Fault> container_fault(FaultKind kind) {
  switch (kind) {
    case FaultKind::stop:
    case FaultKind::kill:
    case FaultKind::pause:
    case FaultKind::restart: return state_fault(kind);
    case FaultKind::net_partition:
    case FaultKind::net_isolate: return net_fault(kind, NetEffect::drop);
    case FaultKind::net_loss: return net_fault(kind, NetEffect::loss);
    case FaultKind::net_latency: return net_fault(kind, NetEffect::delay);
    case FaultKind::net_bandwidth: return net_fault(kind, NetEffect::rate);
    case FaultKind::cpu_throttle: return cpu_fault();
    case FaultKind::memory_pressure: return memory_fault();
    case FaultKind::disk_fill: return fill_fault();
    case FaultKind::disk_slow:
    case FaultKind::disk_stall: return throttle_fault(kind);
    case FaultKind::client_reset: return net_fault(kind, NetEffect::reset);
    case FaultKind::client_silence: return net_fault(kind, NetEffect::silence);
    case FaultKind::client_ambiguous: return net_fault(kind, NetEffect::ambiguous);
  }
  FAULTLINE_ENSURE(false, "every kind has an implementation for containers");
}

FaultSupport Fault::support(const MissingAbilities& missing) const {
  for (const auto& [abilities, support] : {std::pair{&traits.needs, Support::unsupported},
                                           std::pair{&traits.better_with, Support::degraded}}) {
    for (const Ability ability : *abilities) {
      const auto found = missing.find(ability);
      if (found != missing.end()) return {kind, support, found->second};
    }
  }
  return {kind, Support::supported, ""};
}

std::vector<FaultSupport> support_by(const Runtime& runtime, const MissingAbilities& missing) {
  std::vector<FaultSupport> all;
  for (const FaultKind kind : fault_kinds()) {
    auto& one = all.emplace_back(runtime.fault(kind).support(missing));
    one.simulated = runtime.fault(kind).traits.is_simulated && one.support != Support::unsupported;
  }
  return all;
}

Result<std::optional<HoldWhat>> Fault::rehearse(Runtime& runtime, const FaultOrder& order,
                                                Deadline deadline) const {
  const auto saved = save(runtime, order, deadline);
  return saved ? Result{std::optional<HoldWhat>{}} : saved.error();
}

std::string Fault::awaited(const TargetInfo& target, const FaultOrder& /*order*/,
                           bool /*was_active*/) const {
  if (target.state == ContainerState::running) return {};
  if (target.exit_code) return describe(target) + " with code " + std::to_string(*target.exit_code);
  const bool says_why = target.pod && !target.pod->waiting.empty();
  return describe(target) + (says_why ? " (" + target.pod->waiting + ")" : "");
}

}  // namespace faultline::chaos
