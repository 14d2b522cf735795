#include <algorithm>
#include <array>

#include "chaosd/faults/fault.hpp"

namespace faultline::chaos {

// One function for each family, in its file.
Faults state_faults();
Faults net_faults();
Faults limits_faults();
Faults disk_faults();
/// All of them, in Kubernetes.
Faults pod_faults();

std::span<const Fault* const> fault_catalogue() {
  static const std::array kFamilies{state_faults(), net_faults(), limits_faults(), disk_faults()};
  static const auto kAll = [] {
    std::vector<const Fault*> all;
    for (const auto& family : kFamilies) {
      for (const auto& fault : family) all.push_back(fault.get());
    }
    return all;
  }();
  return kAll;
}

const Fault& fault_of(FaultKind kind, RuntimeKind runtime) {
  static const Faults kPods = pod_faults();
  const auto is_it = [kind](const auto& fault) { return fault->kind() == kind; };
  const auto all = fault_catalogue();
  const auto found = std::find_if(all.begin(), all.end(), is_it);
  FAULTLINE_ENSURE(found != all.end(), "every kind is in the catalogue");
  return runtime == RuntimeKind::kubernetes ? **std::find_if(kPods.begin(), kPods.end(), is_it)
                                            : **found;
}

std::vector<FaultSupport> support_without(const MissingAbilities& missing, RuntimeKind runtime) {
  std::vector<FaultSupport> all;
  for (const Fault* fault : fault_catalogue()) {
    all.push_back(fault_of(fault->kind(), runtime).support(missing));
    // Beside a local process there is nothing to change.
    all.back().simulated = runtime == RuntimeKind::process && fault->leaves_marks() &&
                           all.back().support != Support::unsupported;
  }
  return all;
}

FaultSupport Fault::support(const MissingAbilities& missing) const {
  for (const auto& [abilities, support] : {std::pair{&traits_.needs, Support::unsupported},
                                           std::pair{&traits_.better_with, Support::degraded}}) {
    for (const Ability ability : *abilities) {
      const auto found = missing.find(ability);
      if (found != missing.end()) return {kind(), support, found->second};
    }
  }
  return {kind(), Support::supported, ""};
}

Result<Proof> Fault::prove(Runtime& /*runtime*/, const FaultOrder& /*order*/,
                           const TargetInfo& target, Deadline /*deadline*/) const {
  return Proof{in_effect(target), describe(target)};
}

Status check_survives_stop(const TargetInfo& target, FaultKind kind) {
  if (!target.removed_when_down) return kDone;
  return Error{
      ErrorCode::conflict,
      target.name +
          " was made with --rm: when it goes down its runtime removes it and its data, so " +
          std::string{to_string(kind)} +
          " could not be reverted; create the container without --rm",
      "/kind"};
}

}  // namespace faultline::chaos
