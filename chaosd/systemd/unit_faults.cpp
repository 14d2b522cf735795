// Every kind of fault on a unit. The machine begins, checks and undoes it (machine.sh), so that its
// timer and chaosd follow one rule.
#include <algorithm>
#include <format>

#include "chaosd/systemd/systemd_runtime.hpp"
#include "chaosd/systemd/unit_change.hpp"
#include "common/base/printable.hpp"

namespace faultline::chaos::systemd {

namespace {

using namespace std::chrono_literals;

constexpr milliseconds kTimerAfter = 2s;     ///< After the deadline, so that chaosd goes first.
constexpr milliseconds kArrivesWithin = 5s;  ///< The machine refuses an order that is older.

SystemdRuntime& as_systemd(Runtime& runtime) { return dynamic_cast<SystemdRuntime&>(runtime); }

/// Returns the peers, or without any all other targets, as their own watches last saw them.
Result<std::vector<FarSide>> far_sides_of(const FaultOrder& order, Deadline deadline) {
  std::vector<FarSide> all;
  const auto& peers = order.params.peers;
  for (const auto& [name, runtime] : order.hosts->all()) {
    const bool is_far = peers.empty() ? name != split_host(order.target_id).second
                                      : std::ranges::contains(peers, name, &Peer::name);
    if (!is_far) continue;
    const auto machine = as_systemd(*runtime).unit->machine(deadline);
    if (!machine) return machine.error();
    all.push_back({name, *machine});
  }
  return all;
}

class UnitFault final : public Fault {
 public:
  explicit UnitFault(FaultKind of_kind) : Fault(of_kind, {.leaves_marks = true}) {
    if (row.family == FaultFamily::network) traits.needs = {Ability::firewall};
    if (row.share == Share::cpu) traits.needs = {Ability::cpu_quota};
    if (row.share == Share::memory) traits.needs = {Ability::memory_limit};
    if (row.share == Share::io) {
      traits.needs = {Ability::throttle};
      traits.better_with = {Ability::writeback};
    }
    // A drop-in outlasts a restart, but these kinds leave that to their parameter on_restart.
    traits.ends_with_the_run = row.family == FaultFamily::network || row.share == Share::io;
  }

  [[nodiscard]] FaultSupport support(const MissingAbilities& missing) const override {
    if (effect_of(kind)) return Fault::support(missing);
    return {kind, Support::unsupported, why_not()};
  }
  [[nodiscard]] std::vector<std::string> caveats(const FaultParams& params) const override;
  Result<std::optional<HoldWhat>> rehearse(Runtime& runtime, const FaultOrder& order,
                                           Deadline deadline) const override {
    const auto words = arguments_of_begin(as_systemd(runtime), order, deadline);
    return words ? Result{std::optional<HoldWhat>{}} : words.error();
  }
  Status apply(Runtime& runtime, const FaultOrder& order, Deadline deadline) const override;
  [[nodiscard]] Result<Proof> prove(Runtime& runtime, const FaultOrder& order,
                                    const TargetInfo& /*target*/,
                                    Deadline deadline) const override {
    const auto effect = check(runtime, order, deadline);
    if (!effect) return effect.error();
    return Proof{*effect == "seen", *effect == "awaited" ? "its unit has not followed" : *effect};
  }
  Result<std::string> keep(Runtime& runtime, const FaultOrder& order,
                           Deadline deadline) const override;
  Status undo(Runtime& runtime, const FaultOrder& order, Deadline deadline) const override {
    return as_systemd(runtime).undo(order.fault, row.may_end_process, deadline);
  }

 private:
  [[nodiscard]] std::string why_not() const;
  [[nodiscard]] Result<std::vector<std::string>> arguments_of_begin(SystemdRuntime& runtime,
                                                                    const FaultOrder& order,
                                                                    Deadline deadline) const;
  /// Returns "seen", "awaited", or why the effect is gone.
  [[nodiscard]] static Result<std::string> check(Runtime& runtime, const FaultOrder& order,
                                                 Deadline deadline) {
    const auto state =
        as_systemd(runtime).unit->order({"act", "check", order.fault.value}, deadline);
    return state ? Result{printable(state->reply["effect"])} : state.error();
  }
};

std::string UnitFault::why_not() const {
  if (row.family == FaultFamily::clients)
    return "systemd cannot tell a node's clients from its peers; use `faultline proxy`";
  if (row.family == FaultFamily::disk)
    return "a full or stalled disk could lock you out of the machine; use disk.slow";
  return "systemd can cut a unit's traffic, but not drop a part or delay it; use net.partition";
}

std::vector<std::string> UnitFault::caveats(const FaultParams& params) const {
  if (row.family != FaultFamily::network) return {};
  return {std::format("it is cut off from the machines of {}, and so from any client on them",
                      params.peers.empty() ? "chaosd's other targets" : "its peers")};
}

Result<std::vector<std::string>> UnitFault::arguments_of_begin(SystemdRuntime& runtime,
                                                               const FaultOrder& order,
                                                               Deadline deadline) const {
  const auto effect = effect_of(kind);
  if (!effect) return Error{ErrorCode::unsupported, why_not()};
  const auto began = std::chrono::steady_clock::now();
  const auto machine = runtime.unit->machine(deadline);
  if (!machine) return machine.error();
  const auto far_sides =
      row.family == FaultFamily::network ? far_sides_of(order, deadline) : std::vector<FarSide>{};
  if (!far_sides) return far_sides.error();
  const auto state = runtime.examined(deadline);
  if (!state) return state.error();
  const auto settings = settings_for(
      kind, order.params, {runtime.unit->address.unit, state->reply, *machine, *far_sides});
  if (!settings) return settings.error();
  // The order's time left was counted at `began`.
  const auto waited = std::chrono::ceil<milliseconds>(state->seen_at - began);
  const auto on_machine = [&](milliseconds after) {
    return std::to_string(state->reply.number("now") + after.count());
  };
  std::vector<std::string> words{
      "act",
      "begin",
      order.fault.value,
      runtime.owner,
      SystemdRuntime::mark_text(kind, order),
      *effect,
      state->target.instance,
      on_machine(kArrivesWithin),
      on_machine(order.time_left - waited + kTimerAfter),
      std::to_string(row.drains ? milliseconds{order.grace}.count() : 0)};
  words.append_range(*settings);
  return words;
}

Status UnitFault::apply(Runtime& runtime, const FaultOrder& order, Deadline deadline) const {
  auto words = arguments_of_begin(as_systemd(runtime), order, deadline);
  // With this code, the worker knows that nothing was done.
  if (!words) return Error{ErrorCode::unsupported, words.error().message};
  const auto begun = as_systemd(runtime).unit->order(std::move(words).value(), deadline);
  if (!begun) return begun.error();
  if (!row.drains) return kDone;
  return SystemdRuntime::repeat(deadline, [&]() -> Status {
    const auto effect = check(runtime, order, deadline);
    if (!effect) return effect.error();
    return *effect == "awaited" ? Error{ErrorCode::conflict, "it has not stopped"} : Status{kDone};
  });
}

Result<std::string> UnitFault::keep(Runtime& runtime, const FaultOrder& order,
                                    Deadline deadline) const {
  if (order.left_behind) {
    const auto undone = undo(runtime, order, deadline);
    return undone ? Result{std::string{}} : Error{ErrorCode::upstream, undone.error().message};
  }
  const auto effect = check(runtime, order, deadline);
  if (!effect) return effect.error();
  if (*effect == "seen" || *effect == "awaited") return std::string{};
  return Error{ErrorCode::conflict, *effect};
}

}  // namespace

std::unique_ptr<Fault> unit_fault(FaultKind kind) { return std::make_unique<UnitFault>(kind); }

}  // namespace faultline::chaos::systemd
