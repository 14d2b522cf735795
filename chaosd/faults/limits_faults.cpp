// Faults that lower a limit of the target's container.
#include <algorithm>
#include <sstream>

#include "chaosd/faults/fault.hpp"
#include "chaosd/runtime/text.hpp"

namespace faultline::chaos {

namespace {

struct Saved {
  Limits before;
  Limits ours;
  std::string run;  ///< Empty in journals of earlier versions.
};

Result<Saved> read_saved(const std::string& text) {
  std::istringstream words{text};
  std::string before_word;
  std::string ours_word;
  Saved saved;
  words >> before_word >> ours_word >> saved.run;
  const auto before = read_limits(before_word);
  if (!before) return before.error();
  const auto ours = read_limits(ours_word);
  if (!ours) return ours.error();
  saved.before = *before;
  saved.ours = *ours;
  return saved;
}

/// Killed for lack of memory, in the run that had our limit.
bool was_killed_by_it(const TargetInfo& target, const std::string& run) {
  constexpr std::int64_t kBySigkill = 128 + 9;
  return target.state == ContainerState::exited && target.out_of_memory &&
         target.exit_code == kBySigkill && target.instance == run;
}

/// An update that meets a restart can fail after the new run has taken our limit. The Engine then
/// reports the old limit while the kernel has ours, so its report proves nothing after a restart.
bool has_restarted(Runtime& runtime, const FaultOrder& order, const std::string& run,
                   Deadline deadline) {
  const auto target = runtime.inspect(order.target_id, deadline);
  return target && !run.empty() && !runtime.is_same_run(run, target->instance);
}

/// The limits before and ours are written to the journal first, with the run. Undoing compares: a
/// limit that is neither of them was set by someone else since, and stays.
class LimitsFault : public Fault {
 public:
  LimitsFault(FaultKind of_kind, Ability needed, std::vector<Ability> better_with)
      : Fault(of_kind, {.needs = {needed},
                        .better_with = std::move(better_with),
                        .leaves_marks = true,
                        .needs_mark = true}) {}
  Result<std::string> save(Runtime& runtime, const FaultOrder& order,
                           Deadline deadline) const final;
  Status apply(Runtime& runtime, const FaultOrder& order, Deadline deadline) const final;
  [[nodiscard]] Result<Proof> prove(Runtime& runtime, const FaultOrder& order,
                                    const TargetInfo& target, Deadline deadline) const final;
  Status undo(Runtime& runtime, const FaultOrder& order, Deadline deadline) const final;

 private:
  /// Our limits; `conflict` if they would not be lower than `before`, or than what the machine has.
  [[nodiscard]] virtual Result<Limits> lowered(const Limits& before, LimitsControl& control,
                                               const FaultOrder& order,
                                               Deadline deadline) const = 0;
  [[nodiscard]] virtual Status set(LimitsControl& control, const std::string& id,
                                   const Limits& limits, Deadline deadline) const = 0;
  /// The same for the kernel: "no limit" can be written in several ways.
  [[nodiscard]] virtual bool same(const Limits& a, const Limits& b) const = 0;
  /// The limit is back, but something that was changed with it is not.
  [[nodiscard]] virtual bool is_half_back(const Limits& /*now*/, const Saved& /*saved*/) const {
    return false;
  }
};

Result<std::string> LimitsFault::save(Runtime& runtime, const FaultOrder& order,
                                      Deadline deadline) const {
  if (runtime.limits() == nullptr)
    return Error{ErrorCode::unsupported, needs_containers("limits need containers")};
  const auto before = runtime.limits()->read(order.target_id, deadline);
  if (!before) return before.error();
  const auto ours = lowered(*before, *runtime.limits(), order, deadline);
  if (!ours) return ours.error();
  const auto target = runtime.inspect(order.target_id, deadline);
  if (!target) return target.error();
  return to_text(*before) + " " + to_text(*ours) + " " + target->instance;
}

Status LimitsFault::apply(Runtime& runtime, const FaultOrder& order, Deadline deadline) const {
  const auto saved = read_saved(order.saved);
  if (!saved) return saved.error();
  return set(*runtime.limits(), order.target_id, saved->ours, deadline);
}

Result<Proof> LimitsFault::prove(Runtime& runtime, const FaultOrder& order,
                                 const TargetInfo& /*target*/, Deadline deadline) const {
  const auto saved = read_saved(order.saved);
  if (!saved) return saved.error();
  const auto now = runtime.limits()->read(order.target_id, deadline);
  if (!now) return now.error();
  return Proof{same(*now, saved->ours), "its limit is not the one that was set"};
}

Status LimitsFault::undo(Runtime& runtime, const FaultOrder& order, Deadline deadline) const {
  if (order.saved.empty()) return kDone;  // Nothing was ever set.
  const auto saved = read_saved(order.saved);
  if (!saved) return saved.error();
  auto now = runtime.limits()->read(order.target_id, deadline);
  const auto is_back = [&] { return same(*now, saved->before) && !is_half_back(*now, *saved); };
  if (now && (!is_back() || has_restarted(runtime, order, saved->run, deadline))) {
    if (!same(*now, saved->ours) && !same(*now, saved->before)) return kDone;
    if (auto done = set(*runtime.limits(), order.target_id, saved->before, deadline); !done) {
      return unless_gone(done.error());
    }
    now = runtime.limits()->read(order.target_id, deadline);
    if (now && !is_back()) return Error{ErrorCode::upstream, "its limit did not change back"};
  }
  if (!now) return unless_gone(now.error());
  if (!row.may_end_process) return kDone;
  const auto target = runtime.inspect(order.target_id, deadline);
  if (!target) return unless_gone(target.error());
  if (!was_killed_by_it(*target, saved->run)) return kDone;
  const auto started = runtime.start(order.target_id, deadline);
  return started ? started : unless_gone(started.error());
}

Error too_high(const std::string& has, const std::string& parameter) {
  return {ErrorCode::conflict, has + ", so nothing would change; use a lower " + parameter};
}

constexpr std::int64_t kNanoPerPercent = 10'000'000;

std::int64_t period(const Limits& limits) {
  constexpr std::int64_t kKernelDefault = 100'000;
  return limits.cpu_period_us > 0 ? limits.cpu_period_us : kKernelDefault;
}

std::int64_t quota(const Limits& limits) { return std::max<std::int64_t>(limits.cpu_quota_us, 0); }

/// Percent of one CPU. Deterministic, unlike a program that competes with the node for the CPU.
class CpuThrottleFault final : public LimitsFault {
 public:
  CpuThrottleFault() : LimitsFault(FaultKind::cpu_throttle, Ability::cpu_quota, {}) {}

 private:
  [[nodiscard]] Result<Limits> lowered(const Limits& before, LimitsControl& control,
                                       const FaultOrder& order, Deadline deadline) const override;
  [[nodiscard]] Status set(LimitsControl& control, const std::string& id, const Limits& limits,
                           Deadline deadline) const override {
    return control.set_cpu(id, limits, deadline);
  }
  [[nodiscard]] bool same(const Limits& a, const Limits& b) const override {
    if (a.nano_cpus != b.nano_cpus || quota(a) != quota(b)) return false;
    return quota(a) == 0 || period(a) == period(b);
  }
};

Result<Limits> CpuThrottleFault::lowered(const Limits& before, LimitsControl& control,
                                         const FaultOrder& order, Deadline deadline) const {
  constexpr std::int64_t kLeastQuota = 1000;  // The kernel's own, in microseconds.
  const auto percent = order.params.number("percent");
  const auto now = before.nano_cpus > 0 ? before.nano_cpus / kNanoPerPercent
                                        : quota(before) * 100 / period(before);
  if (now > 0 && percent >= now) {
    return too_high("its limit is already " + std::to_string(now) + " percent of a CPU", "percent");
  }
  const auto machine = control.machine_of(order.target_id, deadline);
  if (!machine) return machine.error();
  if (machine->cpus > 0 && percent >= machine->cpus * 100) {
    return too_high("its machine has " + std::to_string(machine->cpus) + " CPUs", "percent");
  }
  // In the form of the present limit: the Engine refuses to mix the two, and a period that was
  // never set would stay for ever.
  Limits ours = before;
  if (before.nano_cpus > 0) {
    ours.nano_cpus = percent * kNanoPerPercent;
  } else {
    ours.cpu_quota_us = period(before) * percent / 100;
    if (ours.cpu_quota_us < kLeastQuota)
      return Error{ErrorCode::conflict,
                   "its --cpu-period is too short for that; use a higher percent"};
  }
  return ours;
}

constexpr std::int64_t kMegabyte = 1024 * 1024;

/// "No limit" is 0, or the largest number after a limit was lifted.
std::int64_t bounded(const Limits& limits) {
  return limits.memory < kBoundlessMemory ? limits.memory : 0;
}

/// What the target uses now and some megabytes more. Beyond that the kernel first takes back page
/// cache and then kills the node, which is started when the fault is undone. A node that someone
/// else has stopped or restarted is left alone.
class MemoryPressureFault final : public LimitsFault {
 public:
  MemoryPressureFault()
      : LimitsFault(FaultKind::memory_pressure, Ability::memory_limit, {Ability::swap_limit}) {}

 private:
  [[nodiscard]] Result<Limits> lowered(const Limits& before, LimitsControl& control,
                                       const FaultOrder& order, Deadline deadline) const override;
  [[nodiscard]] Status set(LimitsControl& control, const std::string& id, const Limits& limits,
                           Deadline deadline) const override {
    return control.set_memory(id, limits, deadline);
  }
  [[nodiscard]] bool same(const Limits& a, const Limits& b) const override {
    return bounded(a) == bounded(b);
  }
  [[nodiscard]] bool is_half_back(const Limits& now, const Saved& saved) const override {
    // Limits are lifted in two steps, with the largest number for swap between them.
    const bool between = now.memory_swap >= kBoundlessMemory && saved.before.memory_swap <= 0;
    return between || now.memory_swap == saved.ours.memory_swap;
  }
};

Result<Limits> MemoryPressureFault::lowered(const Limits& before, LimitsControl& control,
                                            const FaultOrder& order, Deadline deadline) const {
  const auto used = control.memory_used(order.target_id, deadline);
  if (!used) return used.error();
  const auto machine = control.machine_of(order.target_id, deadline);
  if (!machine) return machine.error();
  Limits ours = before;
  ours.memory = *used + order.params.number("headroom_mb") * kMegabyte;
  ours.memory_swap = ours.memory;  // Without swap, or the pressure would be a slow disk.
  for (const auto& [most, whose] : {std::pair{bounded(before), "its limit is "},
                                    std::pair{machine->memory, "its machine has "}}) {
    if (most == 0 || ours.memory < most) continue;
    return too_high(whose + std::to_string(most / kMegabyte) + " MB and it uses " +
                        std::to_string(*used / kMegabyte) + " MB",
                    "headroom_mb");
  }
  return ours;
}

}  // namespace

std::unique_ptr<Fault> cpu_fault() { return std::make_unique<CpuThrottleFault>(); }
std::unique_ptr<Fault> memory_fault() { return std::make_unique<MemoryPressureFault>(); }

}  // namespace faultline::chaos
