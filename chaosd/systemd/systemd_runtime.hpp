#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "chaosd/faults/fault.hpp"
#include "chaosd/systemd/unit.hpp"

namespace faultline::chaos::systemd {

/// Runs one target, which is a unit on some machine. Each is a host of its own, so that a silent
/// machine delays no other. The folders of the faults on that machine are its ownership marks.
class SystemdRuntime final : public Runtime, private OwnershipMarks {
 public:
  /// `its_owner` is one word that tells this chaosd's faults from another's, also after a restart.
  SystemdRuntime(std::shared_ptr<Unit> its_unit, std::string its_owner)
      : unit(std::move(its_unit)), owner(std::move(its_owner)) {}

  [[nodiscard]] const Fault& fault(FaultKind kind) const override;
  [[nodiscard]] Result<std::string> describe(Deadline deadline) override;
  [[nodiscard]] Result<std::vector<TargetInfo>> list(Deadline deadline) override;
  [[nodiscard]] Result<TargetInfo> inspect(const std::string& id, Deadline deadline) override;
  [[nodiscard]] Result<TargetInfo> examine(const std::string& id, Deadline deadline) override;
  Status stop(const std::string&, std::chrono::seconds, Deadline) override { return unarmed(); }
  Status kill(const std::string&, Deadline) override { return unarmed(); }
  Status pause(const std::string&, Deadline) override { return unarmed(); }
  Status unpause(const std::string& id, Deadline deadline) override;
  Status start(const std::string& id, Deadline deadline) override;
  [[nodiscard]] OwnershipMarks* marks() override { return this; }
  [[nodiscard]] MissingAbilities probe(Deadline deadline) override;
  void forget_abilities() override { unit->forget_failure(); }
  Status wait_for_change(Deadline deadline, const std::stop_token& stop) override;

  /// Returns the state with the reply to `examine` of machine.sh.
  [[nodiscard]] Result<UnitState> examined(Deadline deadline);
  /// Has the machine undo a fault, and waits until its unit is whole. `awaits_node` also waits
  /// while the unit runs only a script that has not started the node yet.
  [[nodiscard]] Status undo(const FaultId& fault, bool awaits_node, Deadline deadline);
  /// Returns the text that the machine keeps of a fault, from which find_marks() reads it.
  [[nodiscard]] static std::string mark_text(FaultKind kind, const FaultOrder& order);

  /// Calls `step` until it returns no `conflict`, which is the result after the deadline.
  static Status repeat(Deadline deadline, const std::function<Status()>& step);

  const std::shared_ptr<Unit> unit;
  const std::string owner;

 private:
  static Error unarmed() {
    return {ErrorCode::unsupported, "a unit is broken only by a fault, which has a timer"};
  }
  Status put_mark(const Mark& /*mark*/, Deadline /*deadline*/) override { return kDone; }
  Status take_mark(const FaultId& fault, const std::string& /*target_id*/,
                   Deadline deadline) override {
    return undo(fault, false, deadline);
  }
  Result<FoundMarks> find_marks(Deadline deadline) override;
};

/// Returns the implementation of a kind for units.
[[nodiscard]] std::unique_ptr<Fault> unit_fault(FaultKind kind);

}  // namespace faultline::chaos::systemd
