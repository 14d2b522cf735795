#include "chaosd/faults/held_fault.hpp"

namespace faultline::chaos {

Result<HoldOrder> HeldFault::hold_order(Runtime& runtime, const FaultOrder& order,
                                        Result<HoldWhat> laid, Deadline deadline) const {
  if (!laid) return laid.error();
  HoldOrder held{order.fault, order.target_id, std::move(laid).value(), order.time_left, kLease};
  if (place_ != HoldPlace::disk && place_ != HoldPlace::limits) return held;
  const auto target = runtime.examine(order.target_id, deadline);
  if (!target) return target.error();
  if (target->stores) held.volume = target->stores->front().volume;
  if (auto* const fill = std::get_if<DiskFill>(&held.what)) fill->for_root = target->runs_as_root;
  if (place_ == HoldPlace::limits) held.cgroup = target->cgroup;
  if (held.volume || target->simulated.has_value()) return held;
  return Error{ErrorCode::unsupported,
               !target->stores
                   ? "its store is not known: " + target->stores.error().message
                   : "its store " + target->stores->front().path +
                         " is on no volume, but on the Engine's own disk; give it a volume"};
}

Result<std::optional<HoldWhat>> HeldFault::rehearse(Runtime& runtime, const FaultOrder& order,
                                                    Deadline deadline) const {
  const auto saved = save(runtime, order, deadline);
  if (!saved) return saved.error();
  FaultOrder later = order;
  later.saved = *saved;
  const auto held = hold_order(runtime, later, what(runtime, later, deadline), deadline);
  const auto possible = held ? runtime.holds()->check(*held, deadline) : held.error();
  if (!possible) return possible.error();
  return std::optional{held->what};
}

Status HeldFault::apply(Runtime& runtime, const FaultOrder& order, Deadline deadline) const {
  const auto held = hold_order(runtime, order, what(runtime, order, deadline), deadline);
  const auto report = held ? runtime.holds()->hold(*held, deadline) : held.error();
  return report ? Status{kDone} : report.error();
}

Result<Proof> HeldFault::prove(Runtime& runtime, const FaultOrder& order,
                               const TargetInfo& /*target*/, Deadline deadline) const {
  const auto report = runtime.holds()->renew(order.fault, deadline);
  if (!report) return report.error();
  return proof_in(*report);
}

Result<std::string> HeldFault::keep(Runtime& runtime, const FaultOrder& order,
                                    Deadline deadline) const {
  const auto report = runtime.holds()->renew(order.fault, deadline);
  if (!report) return report.error();
  if (order.left_behind) return std::string{};
  return follow(runtime, order, *report, deadline);
}

Status HeldFault::undo(Runtime& runtime, const FaultOrder& order, Deadline deadline) const {
  return runtime.holds()->release({order.fault, order.target_id, place_, order.saved}, deadline);
}

}  // namespace faultline::chaos
