#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>

#include "chaosd/runtime/limits.hpp"
#include "chaosd/runtime/net_rules.hpp"
#include "common/base/result.hpp"

namespace faultline::nethold {

/// What a helper installs and removes.
class Held {
 public:
  virtual ~Held() = default;
  [[nodiscard]] virtual Status install() = 0;
  /// Replaces the rules in one step; a failure changes nothing.
  [[nodiscard]] virtual Status replace(chaos::NetRules /*rules*/) {
    return Error{ErrorCode::unsupported, "what is held here has no rules"};
  }
  /// The present rules, see to_word(NetRules); empty if there are none.
  [[nodiscard]] virtual std::string laid() const { return {}; }
  /// Also success if there is nothing.
  [[nodiscard]] virtual Status remove() = 0;
  /// The number of rules, files or limits.
  [[nodiscard]] virtual int parts() const = 0;
  /// Whether the kernel removes them when this process is killed.
  [[nodiscard]] virtual bool owned() const = 0;
  /// The proof of the effect: packets matched, megabytes taken. An error if they are gone. `first`:
  /// right after install(), when the effect may take a moment.
  [[nodiscard]] virtual Result<std::int64_t> met(bool first) = 0;
  /// Why the last met() saw no proof; one sentence without quotes.
  [[nodiscard]] virtual std::string note() const { return {}; }
  /// What it has hit, for the end of a status line: " connections=2 commits=3".
  [[nodiscard]] virtual std::string hits() const { return {}; }
  /// Does what is due. It is called several times a second.
  [[nodiscard]] virtual Status tend() { return kDone; }
};

/// Rules for packets, and a queue if traffic is slowed down, in this network namespace.
[[nodiscard]] Result<std::unique_ptr<Held>> hold_packets(const std::string& fault_id,
                                                         chaos::NetRules rules);
/// Removes what a helper of this fault left in this network namespace, if anything.
[[nodiscard]] Status clean(const std::string& fault_id);

/// A relay in the target's network, and the rules that redirect new clients to it. Both end with
/// this process, and so do the connections through the relay.
[[nodiscard]] Result<std::unique_ptr<Held>> hold_relay(const std::string& fault_id,
                                                       chaos::NetRules rules);

/// A fault of the SQL clients of the server in this network namespace.
[[nodiscard]] Result<std::unique_ptr<Held>> hold_clients(const std::string& fault_id,
                                                         chaos::NetRules rules);
/// Whether hold_clients() would accept it. Changes nothing.
[[nodiscard]] Status check_clients(const chaos::NetRules& rules);

/// Where a helper finds what belongs to the target, and the machine's own.
struct Places {
  std::string volume = "/held";       ///< Of its store.
  std::string cgroup = "/cgroup";     ///< Its own, the one with limits of I/O.
  std::string shared = "/etc/hosts";  ///< A file on the Engine's own disk, which is not filled.
  std::string mounts = "/proc/self/mountinfo";
  std::string devices = "/sys/dev/block";  ///< Block devices by number.
  std::string layers = "/";  ///< A folder of the Engine's images, which may be on another disk.
  std::string journal = {};  ///< The device of chaosd's journal, if that is on this machine.
};

/// A file without a name that fills the target's volume, except for `leave_mb`. It is gone when
/// this process ends for any reason, so there is never anything to clean up. install() is refused
/// with `conflict` if it is already that full, or if others use the same disk.
[[nodiscard]] std::unique_ptr<Held> hold_disk(chaos::DiskFill fill, Places places = {});
/// Whether install() would accept it. Changes nothing.
[[nodiscard]] Status check_room(chaos::DiskFill fill, Places places);

/// Lower limits of the target on the disk of its store. Unlike network rules they stay when this
/// process is killed; the order has the limits before, for the cleanup. A trial proves the effect:
/// a process in the target's cgroup, before and after.
[[nodiscard]] std::unique_ptr<Held> hold_limits(chaos::DiskThrottle throttle, Places places = {});
/// The disk of the target's store, and its present limits there, as `before` and as `ours`.
/// `unsupported` if the store is on no block device.
[[nodiscard]] Result<chaos::DiskThrottle> look_at_disk(const Places& places = {});
/// Restores the limits before, where ours are still set. Also success if there is no cgroup.
[[nodiscard]] Status put_back(const chaos::DiskThrottle& throttle, const Places& places = {});

/// How long something may be held: until the deadline of the fault, and at most one lease after the
/// last signal of chaosd. Times are CLOCK_BOOTTIME, which goes on while the machine is suspended.
struct Lease {
  using Time = std::chrono::milliseconds;
  Time deadline{0};
  Time lease{0};
  Time renewed{0};

  [[nodiscard]] Time left(Time now) const {
    return std::max(Time{0}, std::min(deadline, renewed + lease) - now);
  }
};

/// Installs something, keeps it while the lease lasts, and removes it. Reports in lines on stdout,
/// which chaosd reads as the container's log:
/// `held n=1 rules=4 met=2 owned=yes laid=…`, `failed <sentence>`, `removed <why>`.
/// SIGINT is chaosd's request to end: unlike after SIGTERM there is time to read the last line.
/// SIGUSR1 renews the lease, SIGUSR2 says that new rules are in the inbox. All four must already be
/// blocked.
class Holder {
 public:
  /// Both from now on.
  Holder(Lease::Time deadline, Lease::Time lease);
  /// Returns the exit code; 0: everything was removed.
  int run(std::unique_ptr<Held> held);

 private:
  /// One status line.
  void report(bool first);
  void replace();
  /// Returns why it ended.
  [[nodiscard]] std::string keep();
  void take_away(const std::string& why);

  Lease lease_;
  std::unique_ptr<Held> held_;
  int reports_ = 0;  ///< Their number shows chaosd which answer is new.
};

/// How a helper that holds rules is given others: a second process in its container, which ends at
/// once, writes them to a folder that both have, as a whole.
[[nodiscard]] Status write_rules(const chaos::NetRules& rules, const std::string& inbox = "/inbox");
[[nodiscard]] Result<chaos::NetRules> read_rules(const std::string& inbox = "/inbox");

/// Returns the signal that came, of the four that a Holder knows, or 0 if none came in time.
[[nodiscard]] int await_signal(std::chrono::milliseconds patience);
void say(const std::string& line);
/// The Engine removes a helper's container, with its log, as soon as it ends. So it waits for
/// chaosd to read the last line: until a signal, or for 10 s. Returns at once outside a
/// container.
void stay_readable();

}  // namespace faultline::nethold
