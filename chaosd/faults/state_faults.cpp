// Faults whose effect is the state of the target: stop, kill, restart and pause.
#include "chaosd/faults/fault.hpp"

namespace faultline::chaos {

namespace {

/// A stop sends SIGTERM, on which CockroachDB drains, and SIGKILL after the grace period. Docker
/// treats a kill as a manual stop, so no restart policy starts the target before we do. A restart
/// is a stop and a start, as two steps of the journal: a crash of chaosd could leave the runtime's
/// own restart half done.
class StateFault final : public Fault {
 public:
  explicit StateFault(FaultKind of_kind) : Fault(of_kind, {.needs_mark = true}) {}
  Status apply(Runtime& runtime, const FaultOrder& order, Deadline deadline) const override {
    if (pauses()) return runtime.pause(order.target_id, deadline);
    if (!row.drains) return runtime.kill(order.target_id, deadline);
    return runtime.stop(order.target_id, order.grace, deadline);
  }
  [[nodiscard]] Result<Proof> prove(Runtime& /*runtime*/, const FaultOrder& /*order*/,
                                    const TargetInfo& target,
                                    Deadline /*deadline*/) const override {
    // Not `restarting`: then the runtime's own restart policy is undoing it.
    const auto wanted = pauses() ? ContainerState::paused : ContainerState::exited;
    return Proof{target.state == wanted, describe(target)};
  }
  [[nodiscard]] UndoPlan plan_undo(const TargetInfo& target,
                                   const std::string& touched) const override;
  Status undo(Runtime& runtime, const FaultOrder& order, Deadline deadline) const override {
    return pauses() ? runtime.unpause(order.target_id, deadline)
                    : runtime.start(order.target_id, deadline);
  }

 private:
  [[nodiscard]] bool pauses() const { return row.share == Share::freeze; }
};

UndoPlan StateFault::plan_undo(const TargetInfo& target, const std::string& touched) const {
  using Action = UndoPlan::Action;
  const bool is_ours = touched.empty() || touched == target.instance;
  switch (target.state) {
    case ContainerState::paused:
      if (pauses() && is_ours) return {Action::act, ""};
      return {Action::nothing, target.name + " was paused by someone else; leaving it alone"};
    case ContainerState::exited:
    case ContainerState::created:
      if (!pauses() && is_ours) return {Action::act, ""};
      return {Action::nothing, target.name + " was stopped by someone else; leaving it alone"};
    // Also of a paused target: any signal wakes it, and Docker answers 500 to a second unpause.
    case ContainerState::running: return {Action::nothing, target.name + " is already running"};
    case ContainerState::restarting:
      return {Action::nothing, target.name + " is being restarted by its runtime"};
    case ContainerState::removed: return {Action::nothing, target.name + " no longer exists"};
    case ContainerState::unknown: return {Action::wait, describe(target)};
  }
  FAULTLINE_ENSURE(false, "every container state has a plan");
}

}  // namespace

std::unique_ptr<Fault> state_fault(FaultKind kind) { return std::make_unique<StateFault>(kind); }

}  // namespace faultline::chaos
