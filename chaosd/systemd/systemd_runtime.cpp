#include "chaosd/systemd/systemd_runtime.hpp"

#include <algorithm>
#include <format>

#include "chaosd/systemd/unit_change.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"

namespace faultline::chaos::systemd {

namespace {

using namespace std::chrono_literals;

/// systemd has no stream of changes that a shell could read, so a start is followed closely.
constexpr auto kLookWhileStarting = 250ms;

Status as_status(const Result<UnitState>& state) { return state ? Status{kDone} : state.error(); }

}  // namespace

const Fault& SystemdRuntime::fault(FaultKind kind) const { return made_once<unit_fault>(kind); }

Result<std::string> SystemdRuntime::describe(Deadline deadline) {
  const auto machine = unit->describe(deadline);
  if (!machine) return machine.error();
  return std::format("{}, systemd {}", unit->address.unit, printable((*machine)["systemd"]));
}

Result<std::vector<TargetInfo>> SystemdRuntime::list(Deadline deadline) {
  const auto target = inspect("", deadline);
  return target ? Result{std::vector{*target}} : target.error();
}

Result<TargetInfo> SystemdRuntime::inspect(const std::string& /*id*/, Deadline deadline) {
  const auto state = unit->look(deadline);
  return state ? Result{state->target} : state.error();
}

Result<UnitState> SystemdRuntime::examined(Deadline deadline) {
  const auto state = unit->last_or_look(deadline);
  if (!state) return state.error();
  auto words = state->command.stores();
  std::erase(words, "");
  words.insert(words.begin(), "examine");
  return unit->order(std::move(words), deadline);
}

Result<TargetInfo> SystemdRuntime::examine(const std::string& /*id*/, Deadline deadline) {
  auto state = examined(deadline);
  if (!state) return state.error();
  state->target.stores = stores_of(state->command, state->reply);
  return std::move(state->target);
}

Status SystemdRuntime::unpause(const std::string& /*id*/, Deadline deadline) {
  return as_status(unit->order({"wake"}, deadline));
}

Status SystemdRuntime::start(const std::string& id, Deadline deadline) {
  const auto target = inspect(id, deadline);
  if (!target) return target.error();
  if (target->state == ContainerState::unknown) return Error{ErrorCode::conflict, target->reason};
  return as_status(unit->order({"start"}, deadline));
}

MissingAbilities SystemdRuntime::probe(Deadline deadline) {
  const auto machine = unit->machine(deadline);
  if (!machine) return {};  // A plan fails with that error.
  const auto has = [all = machine->all("controller")](const char* controller) {
    return std::ranges::contains(all, controller);
  };
  MissingAbilities missing;
  if (!has("unified")) missing[Ability::firewall] = "systemd's firewall needs cgroups v2";
  if (!has("cpu")) missing[Ability::cpu_quota] = "the machine has no cgroup controller for CPUs";
  if (!has("memory"))
    missing[Ability::memory_limit] = "the machine has no cgroup controller for memory";
  if (!has("io")) {
    missing[has("blkio") ? Ability::writeback : Ability::throttle] =
        "without the I/O controller of cgroups v2, writes that the kernel does later are not "
        "limited";
  }
  return missing;
}

Status SystemdRuntime::wait_for_change(Deadline deadline, const std::stop_token& stop) {
  const auto state = unit->last_state();
  if (state && state->target.state == ContainerState::restarting)
    deadline = std::min<Deadline>(deadline, std::chrono::steady_clock::now() + kLookWhileStarting);
  (void)unit->changed.wait(stop, deadline);
  return kDone;
}

Status SystemdRuntime::repeat(Deadline deadline, const std::function<Status()>& step) {
  constexpr auto kLastCall = 1s;  // A call that the deadline cuts off would hide the real cause.
  poll::Wakeup never;
  for (milliseconds pause = 20ms;; pause = std::min<milliseconds>(pause * 2, 250ms)) {
    auto done = step();
    const auto next = std::chrono::steady_clock::now() + pause;
    if (done || done.error().code != ErrorCode::conflict || next + kLastCall >= deadline)
      return done;
    (void)never.wait({}, next);
  }
}

Status SystemdRuntime::undo(const FaultId& fault, bool awaits_node, Deadline deadline) {
  return repeat(deadline, [&]() -> Status {
    const auto state = unit->run({"act", "undo", fault.value}, deadline);
    if (!state) return state.error();
    const std::string status = state->reply["status"];
    if (status == "0" && awaits_node && state->target.state == ContainerState::restarting)
      return Error{ErrorCode::conflict, unit->address.unit + " has not started its node yet"};
    if (status == "0") return kDone;
    return Error{status == "2" ? ErrorCode::conflict : ErrorCode::upstream,
                 printable(state->reply["said"])};
  });
}

std::string SystemdRuntime::mark_text(FaultKind kind, const FaultOrder& order) {
  const auto now = SystemClock{}.wall();
  return std::format("{} {} {} {}", order.fault.value, to_string(kind), to_ms(now),
                     to_ms(now + order.time_left));
}

/// The watch's last look is enough, because a fault that has ended since is only undone again.
Result<FoundMarks> SystemdRuntime::find_marks(Deadline deadline) {
  const auto state = unit->last_or_look(deadline);
  if (!state) return state.error();
  FoundMarks found;
  for (const auto& line : state->reply.all("fault")) {
    const auto words = split(line, ' ');
    if (words.size() != 5 || words[0] != owner) continue;
    const FaultId id{std::string{words[1]}};
    const auto kind = parse_enum<FaultKind>(words[2]);
    if (!kind || !can_be_marked(id)) continue;
    const auto time = [&](std::size_t i) {
      return WallTime{milliseconds{parse_integer(words[i]).value_or(0)}};
    };
    found.marks.push_back({.fault = id,
                           .kind = *kind,
                           .target_id = state->target.id,
                           .target = state->target.name,
                           .touched = state->target.instance,
                           .saved = "",
                           .since = time(3),
                           .until = time(4)});
  }
  return found;
}

}  // namespace faultline::chaos::systemd
