#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "chaosd/runtime/capability.hpp"
#include "chaosd/runtime/holds.hpp"
#include "chaosd/runtime/limits.hpp"
#include "chaosd/runtime/ownership_marks.hpp"
#include "common/base/clock.hpp"
#include "common/base/result.hpp"
#include "common/cluster/states.hpp"

namespace faultline::chaos {

class Fault;

/// Says whose file system a store is on. It is `not_touched` where a fault only imitates a disk.
enum class StoreDisk : std::uint8_t { not_touched, own, shared, of_system };

/// Says from where the connections to a container's published ports reach its network namespace.
enum class Publishing : std::uint8_t { none, from_outside, from_inside };

/// One store of a node.
struct Store {
  std::string path;            ///< As its command has it; empty for a store of the type mem.
  bool survives_stop = false;  ///< False if it is in memory that ends with the run.
  std::optional<StoreVolume> volume = {};  ///< Empty: it is on no volume.
  bool ends_with_pod = false;              ///< Its volume is deleted with the pod.
  StoreDisk disk = StoreDisk::not_touched;
};

/// The stores of a node, of which there is at least one, or why they are not known.
using Stores = Result<std::vector<Store>>;

/// Says what gets a container's SIGTERM in place of the node, which sees it only if that passes it
/// on.
enum class StartScript : std::uint8_t { none, of_user, of_image };

/// The present state of a target. Only containers and processes that opted in are listed.
struct TargetInfo {
  std::string name;      ///< Unique within one runtime: container name, or process name.
  std::string id;        ///< Full container id; "process:<name>" or "pod:<namespace>/<name>".
  std::string instance;  ///< One run of it: StartedAt + pid. Another run is another instance.
  ContainerState state = ContainerState::unknown;
  std::optional<WallTime> state_since;
  std::vector<std::string> addresses;  ///< "host" or "host:port" it may advertise itself as.
  std::map<std::string, std::string> labels = {};  ///< As its runtime has them; to select by.
  std::optional<std::int64_t> exit_code = {};      ///< From 128 on: a signal.
  bool out_of_memory = false;      ///< The kernel killed its last run for lack of memory.
  bool removed_when_down = false;  ///< Its runtime removes it, with its data, when it goes down.
  /// "host" or "container:<id>" if it has no network of its own.
  std::string network_of = {};
  std::vector<std::string> gateways = {};  ///< Through which published ports come in.
  std::string host = {};        ///< The Docker host, if there are several; id and name end with it.
  std::string reason = {};      ///< Why the state is unknown, where that is known.
  std::optional<Pod> pod = {};  ///< In Kubernetes.
  /// Of a local process, which has no network or disk of its own: whether it is the simulator,
  /// which can act as if they failed.
  std::optional<bool> simulated = {};
  /// Of a paused process: someone has sent it a signal to stop, which it gets when it wakes.
  bool is_told_to_stop = false;

  // Of the node in a container, read from its running process.
  std::string undescribed = {};          ///< Why these are not known; empty: they are.
  std::vector<std::int64_t> ports = {};  ///< Of its traffic with nodes and SQL clients.
  StartScript script = StartScript::none;
  bool runs_as_root = true;
  bool requires_tls = false;  ///< Its flags show that it takes no SQL client without TLS.
  // Only Runtime::examine() finds these.
  Publishing published = Publishing::none;
  Stores stores = Error{ErrorCode::unavailable, "they were not looked for"};
  std::string cgroup = {};                      ///< The folder with its I/O limits.
  std::vector<std::string> in_network = {};     ///< Other containers in its network namespace,
  std::vector<std::string> in_namespaces = {};  ///< in any of its namespaces,
  std::vector<std::string> on_disk = {};  ///< and with a mount on the disk of its first store.
};

/// Running or paused: it has its addresses.
[[nodiscard]] inline bool is_up(const TargetInfo& target) {
  return target.state == ContainerState::running || target.state == ContainerState::paused;
}

/// Its last run has ended, or it never ran.
[[nodiscard]] inline bool is_down(ContainerState state) {
  return state == ContainerState::exited || state == ContainerState::created ||
         state == ContainerState::removed;
}

/// Whether it exited by itself with an error. 0 follows a request, and 128 or more a signal, which
/// someone else sent.
[[nodiscard]] inline bool exited_by_itself(const TargetInfo& target) {
  const auto code = target.exit_code.value_or(0);
  return target.state == ContainerState::exited && code > 0 && code < 128;
}

/// "n1 is paused"; with the reason if the state is unknown.
[[nodiscard]] inline std::string describe(const TargetInfo& target) {
  return target.name + " is " + std::string{to_string(target.state)} +
         (target.reason.empty() ? "" : ": " + target.reason);
}

/// The verbs a fault needs, over whatever runs the nodes. Each call blocks until
/// it is done or its deadline passes, and acts on the id, never on a name. Each
/// is idempotent: to stop what is stopped is success. One caller at a time per
/// object: the fault worker has one, the watch has another.
/// Errors: not_found (gone, or not opted in), conflict (the runtime forbids it in
/// this state), unavailable or timeout (the runtime itself), upstream (its error).
class Runtime {
 public:
  virtual ~Runtime() = default;
  /// How this runtime injects and undoes a kind of fault.
  [[nodiscard]] virtual const Fault& fault(FaultKind kind) const = 0;
  /// Whether the runtime answers, and what it is: "Docker Engine 20.10.24, API 1.41".
  [[nodiscard]] virtual Result<std::string> describe(Deadline deadline) = 0;
  [[nodiscard]] virtual Result<std::vector<TargetInfo>> list(Deadline deadline) = 0;
  [[nodiscard]] virtual Result<TargetInfo> inspect(const std::string& id, Deadline deadline) = 0;
  /// The same, with its stores and the containers that depend on it. This may take a second.
  [[nodiscard]] virtual Result<TargetInfo> examine(const std::string& id, Deadline deadline) {
    return inspect(id, deadline);
  }
  /// Whether two instances of one target, the later one second, are the same run: it may be
  /// spelled otherwise once it is over.
  [[nodiscard]] virtual bool is_same_run(const std::string& earlier,
                                         const std::string& later) const {
    return earlier == later;
  }
  /// Tells the runtime of a run that the journal names, in case nothing else leads to it any more.
  virtual void recall(const std::string& /*id*/, const std::string& /*instance*/) {}
  /// Fails if something else keeps the target running, so that it must not be stopped or paused.
  [[nodiscard]] virtual Status check_unsupervised(const std::string& /*id*/) { return kDone; }

  /// SIGTERM, then SIGKILL after `grace` (CockroachDB drains on SIGTERM).
  virtual Status stop(const std::string& id, std::chrono::seconds grace, Deadline deadline) = 0;
  virtual Status kill(const std::string& id, Deadline deadline) = 0;
  virtual Status pause(const std::string& id, Deadline deadline) = 0;
  virtual Status unpause(const std::string& id, Deadline deadline) = 0;
  virtual Status start(const std::string& id, Deadline deadline) = 0;
  /// Whether a target that unpause() has woken may exit, and then stays down.
  [[nodiscard]] virtual bool may_exit_on_waking() const { return false; }

  // What only some runtimes can do; null where this one cannot. Owned by the runtime.
  [[nodiscard]] virtual Holds* holds() { return nullptr; }
  [[nodiscard]] virtual LimitsControl* limits() { return nullptr; }
  [[nodiscard]] virtual OwnershipMarks* marks() { return nullptr; }
  /// What faults need and this machine cannot do, tried where it breaks nothing.
  [[nodiscard]] virtual MissingAbilities probe(Deadline deadline) = 0;
  /// Makes the next probe() look again, if it keeps its findings.
  virtual void forget_abilities() {}

  /// Returns when something may have changed (a hint: list again), at the deadline,
  /// or soon after `stop` is requested. Never busy-waits.
  virtual Status wait_for_change(Deadline deadline, const std::stop_token& stop) = 0;
};

}  // namespace faultline::chaos
