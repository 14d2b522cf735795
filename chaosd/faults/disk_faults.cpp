// Faults of the disk that a target's store is on.
#include "chaosd/faults/held_fault.hpp"
#include "chaosd/runtime/engine_disk.hpp"

namespace faultline::chaos {

namespace {

constexpr std::int64_t kKb = 1024;
constexpr milliseconds kExitDelay{2000};

/// CockroachDB exits when its disk is full or does not answer, and cannot start before the disk
/// works again. So a node that exited by itself is started when the fault is undone. A node that
/// someone else has stopped is left alone.
class DiskFault : public HeldFault {
 public:
  using HeldFault::HeldFault;
  Status undo(Runtime& runtime, const FaultOrder& order, Deadline deadline) const final {
    if (auto released = HeldFault::undo(runtime, order, deadline); !released) return released;
    const auto target = runtime.inspect(order.target_id, deadline);
    if (!target) return unless_gone(target.error());
    return exited_by_itself(*target) ? runtime.start(order.target_id, deadline) : Status{kDone};
  }
};

/// A helper holds a file without a name that takes the space.
class DiskFillFault final : public DiskFault {
 public:
  DiskFillFault() : DiskFault(FaultKind::disk_fill, {.needs = {Ability::fill}}, HoldPlace::disk) {}

 private:
  [[nodiscard]] Result<HoldWhat> what(Runtime& /*runtime*/, const FaultOrder& order,
                                      Deadline /*deadline*/) const override {
    return HoldWhat{DiskFill{order.params.number("leave_mb")}};
  }
  [[nodiscard]] Proof proof_in(const HoldReport& report) const override {
    return {report.met > 0, "no space was taken on its volume"};
  }
};

/// Lower I/O limits of the target's cgroup on the disk of its store, which also apply to everything
/// else that it writes there, such as its log. They end with the run, as the cgroup does. A process
/// that waits for its disk to sync cannot be killed, and CockroachDB exits when a sync takes 20 s:
/// so the node may exit only after the fault was undone, and undo() is called once more.
class DiskThrottleFault final : public DiskFault {
 public:
  explicit DiskThrottleFault(FaultKind of_kind)
      : DiskFault(of_kind,
                  {.needs = {Ability::throttle},
                   .better_with = {Ability::writeback},
                   .ends_with_the_run = true,
                   .settles_for = kExitDelay},
                  HoldPlace::limits) {}
  /// The present limits, and ours, which must be lower.
  Result<std::string> save(Runtime& runtime, const FaultOrder& order,
                           Deadline deadline) const override;

 private:
  [[nodiscard]] Result<HoldWhat> what(Runtime& /*runtime*/, const FaultOrder& order,
                                      Deadline /*deadline*/) const override {
    auto throttle = read_throttle(order.saved);
    if (!throttle) return throttle.error();
    return HoldWhat{std::move(throttle).value()};
  }
  [[nodiscard]] Proof proof_in(const HoldReport& report) const override {
    return {report.met > 0,
            "a process in its cgroup was not slowed down: the disk itself is hardly faster, or "
            "this machine does not apply such limits there"};
  }
};

Result<std::string> DiskThrottleFault::save(Runtime& runtime, const FaultOrder& order,
                                            Deadline deadline) const {
  const auto held = hold_order(runtime, order, HoldWhat{DiskThrottle{}}, deadline);
  const auto now = held ? runtime.holds()->look_at_disk(*held, deadline) : held.error();
  if (!now) return now.error();
  DiskThrottle throttle = *now;
  const auto& given = order.params;
  const IoLimits asked =
      row.effect == NodeEffect::stalls
          ? IoLimits{{kLeastIo, kLeastIo, 0, 0}}
          : IoLimits{{given.number("read_kb_s") * kKb, given.number("write_kb_s") * kKb,
                      given.number("iops"), given.number("iops")}};
  for (const auto which : kIoLimits) {
    const auto before = throttle.before[which];
    if (asked[which] > 0 && (before == 0 || asked[which] < before)) {
      throttle.ours[which] = asked[which];
    }
  }
  if (throttle.ours == throttle.before) {
    return Error{ErrorCode::conflict,
                 "its container already has limits as low as these on that disk; use lower values"};
  }
  if (auto possible = check_undo_is_possible(throttle); !possible) return possible.error();
  return to_text(throttle);
}

}  // namespace

std::unique_ptr<Fault> fill_fault() { return std::make_unique<DiskFillFault>(); }
std::unique_ptr<Fault> throttle_fault(FaultKind kind) {
  return std::make_unique<DiskThrottleFault>(kind);
}

}  // namespace faultline::chaos
