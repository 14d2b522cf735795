#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "chaosd/runtime/limits.hpp"
#include "chaosd/runtime/net_rules.hpp"
#include "chaosd/runtime/text.hpp"
#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/base/result.hpp"
#include "common/cluster/fault.hpp"

namespace faultline::chaos {

/// What Chaos Mesh must know of a target in Kubernetes. Its name is the target's.
struct Pod {
  std::string space;            ///< Its namespace.
  std::string container;        ///< The one that runs CockroachDB.
  std::string volume = {};      ///< Where the volume of its store is mounted; empty: it has none.
  std::int64_t cpu_millis = 0;  ///< The container's limits; 0: none.
  std::int64_t memory_mb = 0;   //
  std::optional<std::int64_t> memory_used_mb = {};  ///< Empty: not known.
  bool has_ip = true;             ///< Its names are among the target's addresses also without one.
  bool read_only_root = false;    ///< The container's root file system.
  std::string machine = {};       ///< Kubernetes' node; empty: it is not scheduled.
  std::string architecture = {};  ///< Of the machine, as "amd64"; empty: not known.
  std::string waiting = {};       ///< Why the kubelet does not start the container, in its words.
};

/// Objects that another engine makes a fault from, as JSON.
struct Manifests {
  std::vector<std::string> objects;
  bool operator==(const Manifests&) const = default;
};

/// What a helper can hold, or another engine.
using HoldWhat = std::variant<NetRules, DiskFill, DiskThrottle, Manifests>;

/// The volume or directory of a container's store.
struct StoreVolume {
  std::string type;    ///< "volume" or "bind", as the Engine calls it.
  std::string source;  ///< Its name, or its path on the Engine's machine.
  bool operator==(const StoreVolume&) const = default;
};

struct HoldOrder {
  FaultId fault;  ///< One helper for each fault.
  std::string target_id;
  HoldWhat what;
  milliseconds deadline{0};                ///< From now. The helper ends then, also without chaosd.
  milliseconds lease{0};                   ///< It also ends after so long without renew().
  std::optional<StoreVolume> volume = {};  ///< For a fault of the disk,
  std::string cgroup = {};                 ///< and for one that limits it.
};

/// What a helper reports, as the kernel shows it.
struct HoldReport {
  std::int64_t rules = 0;  ///< Or files, or limits.
  /// The proof of the effect: packets that matched the rules, megabytes taken, or ways in which I/O
  /// is slower.
  std::int64_t met = 0;
  bool owned = false;     ///< The kernel removes them when the helper is killed.
  std::string note = {};  ///< Why there is no proof; one sentence.
  /// The present rules of a network fault.
  std::optional<NetRules> laid = {};
  bool partly = false;  ///< There is no proof, but a part of it is in effect.
};

/// Why client.ambiguous is refused on a secure node.
inline constexpr const char* kNeedsPlainText =
    "it requires TLS, which hides commits from chaosd; use `faultline proxy`";

/// What a killed helper may have left. engine: nothing, as there is none.
enum class HoldPlace : std::uint8_t { network, disk, limits, engine };

struct Hold {
  FaultId fault;
  std::string target_id;
  HoldPlace place = HoldPlace::network;
  std::string saved = {};  ///< The limits before; see to_text(DiskThrottle).
};

/// Rules in the network of a target, or a file or limits on the disk of its store, held by a helper
/// that removes them by itself at the deadline or when chaosd has been silent for one lease. A
/// helper is found by the fault's id alone. In Kubernetes it is the objects of Chaos Mesh, which
/// end by themselves at the deadline. One caller at a time. Errors as of Runtime; `unsupported` if
/// this machine has no helper.
class Holds {
 public:
  virtual ~Holds() = default;
  /// Whether hold() would accept it. Changes nothing. In a plan, the fault has no id yet.
  virtual Status check(const HoldOrder& /*order*/, Deadline /*deadline*/) { return kDone; }
  /// Idempotent: a helper that already exists for this fault reports.
  virtual Result<HoldReport> hold(const HoldOrder& order, Deadline deadline) = 0;
  /// `not_found`: the helper of this fault is gone.
  virtual Result<HoldReport> renew(const FaultId& fault, Deadline deadline) = 0;
  /// Success only if nothing is left.
  virtual Status release(const Hold& hold, Deadline deadline) = 0;
  /// All helpers of this chaosd, whether the journal has their faults or not.
  virtual Result<std::vector<Hold>> all(Deadline deadline) = 0;

  // Of a helper alone.
  /// Replaces the rules in one step, so that there is no moment without rules. A failure leaves the
  /// old ones. `not_found` as of renew().
  virtual Result<HoldReport> replace(const HoldOrder& /*order*/, Deadline /*deadline*/) {
    return no_helper();
  }
  /// The disk of a target's store, and its present limits there, as `before` and as `ours`.
  virtual Result<DiskThrottle> look_at_disk(const HoldOrder& /*order*/, Deadline /*deadline*/) {
    return no_helper();
  }
  /// What a fault of clients has hit. With `ends` it hits nothing more, so the counts are final.
  virtual Result<ClientHits> hits(const Hold& /*hold*/, bool /*ends*/, Deadline /*deadline*/) {
    return no_helper();
  }
  /// The addresses of all containers on this machine, or only those of our own.
  virtual Result<std::vector<std::string>> addresses(bool /*only_ours*/, Deadline /*deadline*/) {
    return no_helper();
  }

 private:
  static Error no_helper() {
    return {ErrorCode::unsupported, needs_containers("this runtime has no helper")};
  }
};

}  // namespace faultline::chaos
