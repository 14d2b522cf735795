#include "chaosd/process/process_runtime.hpp"

#include <algorithm>
#include <csignal>
#include <map>
#include <utility>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "chaosd/faults/fault.hpp"
#include "chaosd/process/launch.hpp"
#include "chaosd/process/pid_file.hpp"
#include "chaosd/process/proc_entry.hpp"
#include "chaosd/process/supervisor.hpp"
#include "chaosd/runtime/node_command.hpp"
#include "chaosd/runtime/text.hpp"
#include "common/base/descriptor.hpp"
#include "common/base/files.hpp"
#include "common/base/text.hpp"

namespace faultline::chaos {

namespace {

constexpr std::string_view kIdPrefix = "process:";
constexpr std::string_view kEnded = "ended/";        // Of an instance that is over.
constexpr auto kLook = milliseconds{50};             // How often a pause or a start is looked for.
constexpr auto kLookAtRest = milliseconds{250};      // While all run: an exit needs no look.
constexpr auto kStateStep = milliseconds{2};         // Between two looks for a signal's effect.
constexpr auto kPidFileSettles = milliseconds{200};  // The program may rewrite it.
constexpr auto kFirstBreath = milliseconds{40};      // A program that dies in it did not start.

SteadyTime now() { return std::chrono::steady_clock::now(); }

/// Whether something on this machine listens at "127.0.0.1:26257" or "localhost:26257".
bool answers(const std::string& address) {
  const auto colon = address.rfind(':');
  if (colon == std::string::npos) return false;
  const std::string host = address.substr(0, colon);
  sockaddr_in to{};
  to.sin_family = AF_INET;
  to.sin_port = htons(static_cast<std::uint16_t>(std::atoi(address.substr(colon).c_str() + 1)));
  const char* const ip = host == "localhost" ? "127.0.0.1" : host.c_str();
  if (to.sin_port == 0 || ::inet_pton(AF_INET, ip, &to.sin_addr) != 1) return false;
  const Descriptor socket{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
  if (!socket) return false;
  const bool connected = ::connect(socket.get(), reinterpret_cast<sockaddr*>(&to), sizeof to) == 0;
  pollfd wait{socket.get(), POLLOUT, 0};
  constexpr int kPatienceMs = 50;  // Within one machine.
  if (connected || errno != EINPROGRESS) return connected;
  if (::poll(&wait, 1, kPatienceMs) == 1) return (wait.revents & (POLLERR | POLLHUP)) == 0;
  // This machine refuses at once if nothing listens. It is silent if a paused node's queue is full.
  sockaddr_in from{};
  socklen_t size = sizeof from;
  return ::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&from), &size) == 0 &&
         (from.sin_addr.s_addr == to.sin_addr.s_addr ||
          from.sin_addr.s_addr == htonl(INADDR_LOOPBACK));
}

Error too_late(const ProcessSpec& spec, const std::string& what) {
  return {ErrorCode::timeout, spec.name + " " + what + " before the deadline"};
}

Error named(const ProcessSpec& spec, const Error& error) {
  return {error.code, spec.name + ": " + error.message};
}

/// Waits until the process is stopped by a signal (or runs again), or is over.
Status wait_stopped(const ProcessSpec& spec, const Pidfd& process, bool stopped,
                    Deadline deadline) {
  while (!process.wait_end(std::min<Deadline>(deadline, now() + kStateStep))) {
    const auto stat = read_stat(process.pid());
    if (stat && (stat->state == 'T') == stopped) return kDone;
    if (now() < deadline) continue;
    return stat ? too_late(spec, stopped ? "did not pause" : "did not run again") : stat.error();
  }
  if (!stopped) return kDone;
  return Error{ErrorCode::conflict, spec.name + " exited while it was being paused"};
}

Status end_by_kill(const ProcessSpec& spec, const Pidfd& process, Deadline deadline) {
  if (auto sent = process.send(SIGKILL); !sent) return named(spec, sent.error());
  if (!process.wait_end(deadline)) return too_late(spec, "did not die");
  return kDone;
}

/// The program may be writing its own pid file over ours just now: look until it reads well.
Result<std::optional<Pidfd>> find_launched(const ProcessSpec& spec, Deadline until) {
  while (true) {
    auto process = Pidfd::of(spec);
    if ((process && *process) || now() >= until) return process;
    (void)::poll(nullptr, 0, 5);
  }
}

std::map<std::string, ProcessSpec> simulators_among(const std::vector<ProcessSpec>& specs) {
  std::map<std::string, ProcessSpec> simulators;
  for (const auto& spec : specs) {
    if (is_simulator(spec)) simulators.emplace(std::string{kIdPrefix} + spec.name, spec);
  }
  return simulators;
}

/// Signals work as in a container. All else only a simulated node can have, and only what probe()
/// and SimulatorHolds accept.
std::unique_ptr<Fault> process_fault(FaultKind kind) {
  auto fault = container_fault(kind);
  fault->traits.is_simulated = fault->row.family != FaultFamily::process;
  return fault;
}

}  // namespace

const Fault& ProcessRuntime::fault(FaultKind kind) const { return made_once<process_fault>(kind); }

ProcessRuntime::ProcessRuntime(std::vector<ProcessSpec> specs, std::string file,
                               std::shared_ptr<OwnershipMarks> marks)
    : specs_(std::move(specs)),
      holds_(simulators_among(specs_)),
      file_(std::move(file)),
      marks_(std::move(marks)),
      seen_(specs_.size()),
      boot_(read_file("/proc/sys/kernel/random/boot_id").value().substr(0, 8)) {}

Result<const ProcessSpec*> ProcessRuntime::find(const std::string& id) const {
  for (const auto& spec : specs_) {
    if (id == std::string{kIdPrefix} + spec.name) return &spec;
  }
  // Not `not_found`: a process that the file does not list any more may still be down or paused.
  return Error{ErrorCode::unavailable, id + " is not in the process file" +
                                           (file_.empty() ? "" : " " + file_) +
                                           "; add it again, so that it can be looked at"};
}

Result<ProcessRuntime::Found> ProcessRuntime::open(const std::string& id) const {
  const auto spec = find(id);
  if (!spec) return spec.error();
  auto process = Pidfd::of(**spec);
  if (!process) return named(**spec, process.error());
  return Found{**spec, std::move(process).value()};
}

Result<ProcessRuntime::Seen> ProcessRuntime::see(
    const ProcessSpec& spec, const Result<std::optional<Pidfd>>& process) const {
  if (!process && process.error().code == ErrorCode::conflict) {
    return Seen{"", ContainerState::unknown, process.error().message};
  }
  if (!process) return named(spec, process.error());
  if (*process) {
    const ProcStat& stat = (*process)->stat();
    return Seen{
        boot_ + "/" + std::to_string(stat.start_ticks) + "/" + std::to_string((*process)->pid()),
        stat.state == 'T' ? ContainerState::paused : ContainerState::running,
        {},
        stat.start_ticks};
  }
  const auto last = spec.last_run->get();
  // The pid distinguishes a second run that has ended from the first.
  return Seen{last ? std::string{kEnded} + std::to_string(last->pid) : "", ContainerState::exited};
}

TargetInfo ProcessRuntime::target_of(const ProcessSpec& spec, const Seen& seen) const {
  TargetInfo target;
  target.name = spec.name;
  target.id = std::string{kIdPrefix} + spec.name;
  target.addresses = spec.addresses;
  target.instance = seen.instance;
  target.state = seen.state;
  target.reason = seen.reason;
  target.simulated = holds_.has(target.id);
  if (*target.simulated && seen.state == ContainerState::exited) {
    target.exit_code = own_exit_code(spec);
  }
  if (!killed_.empty() && seen.instance == killed_ && !target.exit_code)
    target.exit_code = 128 + SIGKILL;
  // The instant of a pause is not recorded anywhere.
  if (seen.state == ContainerState::running) target.state_since = started_at(seen.start_ticks);
  if (seen.state != ContainerState::exited || read_pid_file(spec.pid_file)) return target;
  const auto open = std::find_if(spec.addresses.begin(), spec.addresses.end(), answers);
  if (open == spec.addresses.end()) return target;
  target.state = ContainerState::unknown;
  target.reason = "there is no process id in " + spec.pid_file + ", but something responds at " +
                  *open + "; correct pid_file in the process file";
  return target;
}

Result<std::string> ProcessRuntime::describe(Deadline) {
  return std::to_string(specs_.size()) + " local processes" + (file_.empty() ? "" : " of " + file_);
}

Result<std::vector<TargetInfo>> ProcessRuntime::list(Deadline) {
  std::vector<TargetInfo> targets;
  std::optional<Error> failed;
  for (std::size_t i = 0; i < specs_.size(); ++i) {
    const auto seen = see(specs_[i], Pidfd::of(specs_[i]));
    if (seen) seen_[i] = *seen;
    if (!seen) failed = seen.error();
    targets.push_back(target_of(
        specs_[i], seen ? *seen : Seen{"", ContainerState::unknown, seen.error().message}));
  }
  const bool any = std::any_of(targets.begin(), targets.end(), [](const TargetInfo& target) {
    return target.state != ContainerState::unknown;
  });
  if (failed && !any) return *failed;
  return targets;
}

Result<TargetInfo> ProcessRuntime::inspect(const std::string& id, Deadline) {
  const auto spec = find(id);
  if (!spec) return spec.error();
  const auto process = Pidfd::of(**spec);
  const auto seen = see(**spec, process);
  if (!seen) return seen.error();
  auto target = target_of(**spec, *seen);
  if (target.state == ContainerState::paused)
    target.is_told_to_stop = has_pending_stop((*process)->pid());
  return target;
}

Result<TargetInfo> ProcessRuntime::examine(const std::string& id, Deadline deadline) {
  auto target = inspect(id, deadline);
  if (!target) return target;
  target->stores = std::vector<Store>{};
  for (const auto& path : NodeCommand{(*find(id))->argv}.stores()) {
    target->stores->push_back({path, !path.empty()});
  }
  return target;
}

/// Of a run that is over its pid file keeps no more than the pid.
bool ProcessRuntime::is_same_run(const std::string& earlier, const std::string& later) const {
  if (earlier == later) return true;
  if (!later.starts_with(kEnded)) return false;
  const auto pid = earlier.rfind('/');
  return pid != std::string::npos && later == std::string{kEnded} + earlier.substr(pid + 1);
}

void ProcessRuntime::recall(const std::string& id, const std::string& instance) {
  const auto spec = find(id);
  const auto parts = split(instance, '/');
  const auto pid = parse_integer<pid_t>(parts.back());
  if (!spec || !pid) return;
  const bool is_of_this_boot = parts.size() == 3 && parts[0] == boot_;
  (*spec)->last_run->recall({*pid, is_of_this_boot ? parse_integer(parts[1]).value_or(0) : 0});
}

Status ProcessRuntime::check_unsupervised(const std::string& id) {
  const auto found = open(id);
  if (!found) return found.error();
  const auto why = found->process ? supervision_of(found->process->pid()) : "";
  return why.empty() ? Status{kDone} : Error{ErrorCode::unsupported, why};
}

Status ProcessRuntime::stop(const std::string& id, std::chrono::seconds grace, Deadline deadline) {
  const auto found = open(id);
  if (!found) return found.error();
  const auto& [spec, process] = *found;
  killed_.clear();
  if (!process) return kDone;
  if (auto sent = process->send(SIGTERM); !sent) return named(spec, sent.error());
  // A paused process would keep the signal pending until it runs again.
  if (auto sent = process->send(SIGCONT); !sent) return named(spec, sent.error());
  if (process->wait_end(std::min<Deadline>(deadline, now() + grace))) return kDone;
  if (now() >= deadline) return too_late(spec, "did not stop");
  killed_ = std::string{kEnded} + std::to_string(process->pid());
  return end_by_kill(spec, *process, deadline);
}

Status ProcessRuntime::kill(const std::string& id, Deadline deadline) {
  const auto found = open(id);
  if (!found) return found.error();
  return found->process ? end_by_kill(found->spec, *found->process, deadline) : Status{kDone};
}

Status ProcessRuntime::pause(const std::string& id, Deadline deadline) {
  const auto found = open(id);
  if (!found) return found.error();
  const auto& [spec, process] = *found;
  if (!process) {
    return Error{ErrorCode::conflict, spec.name + " is not running, so it cannot be paused"};
  }
  if (auto sent = process->send(SIGSTOP); !sent) return named(spec, sent.error());
  return wait_stopped(spec, *process, true, deadline);
}

Status ProcessRuntime::unpause(const std::string& id, Deadline deadline) {
  const auto found = open(id);
  if (!found) return found.error();
  const auto& [spec, process] = *found;
  if (!process) return kDone;  // What does not run is not paused.
  if (auto sent = process->send(SIGCONT); !sent) return named(spec, sent.error());
  return wait_stopped(spec, *process, false, deadline);
}

Status ProcessRuntime::start(const std::string& id, Deadline deadline) {
  const auto found = open(id);
  if (!found) return found.error();
  const auto& [spec, process] = *found;
  if (process) {
    if (process->stat().state != 'T') return kDone;
    return Error{ErrorCode::conflict, spec.name + " is paused; unpause it instead"};
  }
  if (auto launched = launch(spec, deadline); !launched) return launched;
  const auto begun = find_launched(spec, std::min<Deadline>(deadline, now() + kPidFileSettles));
  if (!begun) return named(spec, begun.error());
  if (!*begun || (*begun)->wait_end(std::min<Deadline>(deadline, now() + kFirstBreath))) {
    return Error{ErrorCode::upstream,
                 spec.name + " exited as soon as it was started; see " + spec.log_file};
  }
  return kDone;
}

MissingAbilities ProcessRuntime::probe(Deadline) {
  const auto disk = needs_containers("local processes share this machine's disk");
  const auto limits = needs_containers("local processes have no limits of their own");
  MissingAbilities missing{{Ability::relay, "simulated nodes delay only traffic between nodes"},
                           {Ability::fill, disk},
                           {Ability::cpu_quota, limits},
                           {Ability::memory_limit, limits}};
  if (!holds_.empty()) return missing;
  missing[Ability::nft] = needs_containers("local processes share this machine's network");
  missing[Ability::throttle] = disk;
  return missing;
}

Status ProcessRuntime::wait_for_change(Deadline deadline, const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    std::vector<Pidfd> held;
    std::vector<Seen> seen;
    for (const auto& spec : specs_) {
      auto process = Pidfd::of(spec);
      const auto look = see(spec, process);
      // A process that cannot be checked now is not known to have changed.
      seen.push_back(look ? *look : seen_[seen.size()]);
      if (process && *process) held.push_back(std::move(**process));
    }
    if (seen != seen_) {
      seen_ = std::move(seen);
      break;
    }
    if (now() >= deadline) break;
    std::vector<int> ends;
    for (const auto& process : held) ends.push_back(process.get());
    const bool at_rest = std::ranges::all_of(
        seen_, [](const Seen& one) { return one.state == ContainerState::running; });
    const bool ends_wake = std::ranges::all_of(ends, [](int end) { return end >= 0; });
    const auto next = now() + (at_rest && ends_wake ? kLookAtRest : kLook);
    (void)wakeup_.wait(stop, std::min<SteadyTime>(deadline, next), ends);
  }
  return kDone;
}

}  // namespace faultline::chaos
