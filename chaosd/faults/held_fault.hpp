#pragma once

#include "chaosd/faults/fault.hpp"
#include "chaosd/runtime/holds.hpp"

namespace faultline::chaos {

/// What the faults share that a helper holds beside the target, and that end by themselves when
/// chaosd is silent: rules in its network, a file on the disk of its store, or limits there.
class HeldFault : public Fault {
 public:
  /// The Engine removes a helper that is killed, with the labels that name the fault. Its file is
  /// gone then too, but limits and network queues stay, so these need a mark.
  HeldFault(FaultKind of_kind, FaultTraits its_traits, HoldPlace place)
      : Fault(of_kind, std::move(its_traits)), place_(place) {
    traits.leaves_marks = true;
    traits.needs_mark = place == HoldPlace::network || place == HoldPlace::limits;
  }
  Result<std::optional<HoldWhat>> rehearse(Runtime& runtime, const FaultOrder& order,
                                           Deadline deadline) const override;
  Status apply(Runtime& runtime, const FaultOrder& order, Deadline deadline) const final;
  /// By the kernel's own counters.
  [[nodiscard]] Result<Proof> prove(Runtime& runtime, const FaultOrder& order,
                                    const TargetInfo& target, Deadline deadline) const final;
  Result<std::string> keep(Runtime& runtime, const FaultOrder& order,
                           Deadline deadline) const final;
  Status undo(Runtime& runtime, const FaultOrder& order, Deadline deadline) const override;

  /// A helper ends when chaosd has been silent for so long.
  static constexpr milliseconds kLease{30'000};

 protected:
  /// The order for a helper; for a disk, with the volume of the node's first store.
  [[nodiscard]] Result<HoldOrder> hold_order(Runtime& runtime, const FaultOrder& order,
                                             Result<HoldWhat> laid, Deadline deadline) const;

 private:
  [[nodiscard]] virtual Result<HoldWhat> what(Runtime& runtime, const FaultOrder& order,
                                              Deadline deadline) const = 0;
  [[nodiscard]] virtual Proof proof_in(const HoldReport& report) const = 0;
  /// What keep() does beside renewing it.
  virtual Result<std::string> follow(Runtime& /*runtime*/, const FaultOrder& /*order*/,
                                     const HoldReport& /*held*/, Deadline /*deadline*/) const {
    return std::string{};
  }

  const HoldPlace place_;
};

}  // namespace faultline::chaos
