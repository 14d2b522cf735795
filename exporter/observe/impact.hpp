#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/cluster/impact.hpp"
#include "common/cluster/snapshot.hpp"
#include "exporter/observe/quorum.hpp"
#include "exporter/sources/placement.hpp"

namespace faultline::observe {

struct Nodes;
struct Opinions;
struct Readings;

/// A node as the forecast needs it.
struct Footing {
  NodeId id;
  bool expected = true;  ///< Not decommissioned.
  bool up = false;       ///< As the headline counts it.
  std::optional<std::int64_t> leases;
  bool in_doubt = false;     ///< It may be up, but nothing may rely on it.
  SteadyTime alive_at = {};  ///< As in Contact.
  bool is_mute = false;  ///< It accepts connections, does not answer, and is not known to be up.
  /// It reached its peers then or later: it renewed its liveness record, or answered the roll call.
  SteadyTime in_touch_at = {};
  std::string address = {};
  std::string locality = {};
};

/// A node that counts as gone, even if it still serves.
struct Absence {
  NodeId node;
  ReasonCode code = ReasonCode::draining;
  FaultKind kind = {};  ///< Of an open fault, as is `until`.
  WallTime until = {};
};

/// How recent the readings are: each is good for questions that were asked until that time. The
/// latest time there is: no newer one is to be had.
struct Looks {
  SteadyTime processes = SteadyTime::max();
  SteadyTime gossip = SteadyTime::max();
  SteadyTime ranges = SteadyTime::max();
  SteadyTime hangs = SteadyTime::min();  ///< That mute nodes hang, and are not just far away.
  bool pages_missing = false;            ///< Metrics or readiness are yet to be read.
  bool is_refused = false;      ///< Gossip cannot be read until the user changes something.
  bool ranges_refused = false;  ///< The same for the descriptors.
  /// They cannot be read now, and replicas are missing, which may be made anew at any moment.
  bool ranges_stale = false;
  std::string chaosd_error = {};  ///< Why its faults and scenarios cannot be read now.
  bool chaosd_answers = false;    ///< With that error. So it runs, and may begin a fault.
  bool nothing_listens = false;   ///< At the only address that is known.

  [[nodiscard]] bool lacks_ranges(SteadyTime asked) const { return ranges < asked || ranges_stale; }
};

/// Which nodes may be unable to acknowledge writes although they are up: see catch_up.hpp.
struct Followers {
  CatchUp catch_up;
  std::set<NodeId> doubted;  ///< No answer relies on these.
  std::string rests_on;      ///< For a yes on less than the best evidence; else empty.
  /// As in Looks, of the two sources of Raft gauges.
  SteadyTime pages_until = SteadyTime::max();
  SteadyTime status_until = SteadyTime::max();
  bool first_pages_due = false;

  /// A question that waits for the next count needs the status again and again.
  [[nodiscard]] bool lacks_status(SteadyTime asked, SteadyTime now) const {
    return status_until < (catch_up.state == CatchUpState::checking ? now : asked);
  }
};

/// What a forecast is computed from: the observer's latest, immutable, shared between
/// threads.
struct ImpactBasis {
  std::string boot;
  bool anything_read = false;
  bool liveness_known = false;                              ///< Some node reports itself live.
  bool placement_on = false;                                ///< The collector is not switched off.
  std::shared_ptr<const sources::PlacementPart> placement;  ///< Null: never read.
  std::optional<WallTime> placement_read_at;
  milliseconds placement_age_max{300'000};  ///< Older ones are no use; big clusters allow more.
  std::string departed = {};  ///< Nodes with replicas that have left since; empty: none.
  /// Ranges of one or two replicas that seem lost may have more by now: see EarlyLoss.
  bool lost_early = false;
  StoreOwners stores;
  std::vector<Footing> nodes;  ///< By id.
  std::vector<Absence> absences = {};
  Verdict verdict = {};
  std::int64_t underreplicated = 0;
  Looks looks = {};
  Followers followers = {};
};

[[nodiscard]] std::set<NodeId> up_nodes(const ImpactBasis& basis);

/// The forecast agrees with the headline: while doubts are on hold, a node that may be up counts as
/// up in both. Pure.
[[nodiscard]] ImpactBasis basis_of(const Nodes& nodes, const Opinions& opinions,
                                   const Readings& readings);

/// Why what is computed from `basis` cannot be trusted; empty: it can. `stores_known`: of the
/// replicas.
[[nodiscard]] std::string doubt(const ImpactBasis& basis, bool stores_known, WallTime now);

struct ImpactQuestion {
  std::vector<NodeId> nodes;  ///< Sorted, each once, not empty.
  ImpactFault fault = ImpactFault::kill;
  std::vector<NodeId> from;     ///< The same; empty: from all others. For `partition` only.
  SteadyTime asked = {};        ///< What is older is no evidence. No step of a clock changes it.
  milliseconds waited = {};     ///< Since then.
  bool ignores_chaosd = false;  ///< Its faults and scenarios make no node count as gone.
};

/// Fails with `unavailable` when no node is known, and with `invalid` for one that is not.
[[nodiscard]] Status check_nodes(const ImpactBasis& basis, const ImpactQuestion& question);

/// How many ranges an answer lists; the counts are of all.
inline constexpr std::size_t kImpactRangesMax = 200;

/// What would happen to the ranges if the fault hit the nodes now. Pure. Fails with `unavailable`
/// when nothing has been read, and with `invalid` and the field when the question makes no sense
/// for this cluster. Replicas on nodes that are not up count as lost already, and those on absent
/// nodes as lost by the fault.
///
/// Of two sides that are cut from each other, the one with the majority of the liveness range goes
/// on (if that is unknown, the one with more nodes): without it leases cannot be held, so ranges
/// with their majority on the other side do not answer (recorded, a 2|3 split). If other nodes see
/// both sides, a range goes on where some voter still sees a majority.
[[nodiscard]] Result<Impact> impact(const ImpactBasis& basis, const ImpactQuestion& question,
                                    WallTime now);

/// Adds whether it can be done. No: some range has no quorum even if all nodes in doubt are up.
/// Yes: every range has one on the nodes that have shown life since the question, and liveness
/// records and descriptors are as new. Between the two it cannot be told, and is `pending` unless
/// waiting cannot make it a yes. Pure.
[[nodiscard]] Impact with_answer(Impact impact, const ImpactBasis& basis,
                                 const ImpactQuestion& question);
/// Whether a sign of life must show that the node reaches its peers: one that has just been cut off
/// still answers us. Not for chaosd's plans beside its open faults. Those may keep all nodes from
/// the liveness range for some seconds, and the next fault of a scenario cannot wait for that.
[[nodiscard]] bool needs_roll_call(const ImpactBasis& basis, const ImpactQuestion& question);
/// Null: the node is not absent.
[[nodiscard]] const Absence* absence_of(const ImpactBasis& basis, const ImpactQuestion& question,
                                        NodeId id);
/// Ranges without quorum after the fault, if only these nodes are up before. Needs descriptors.
[[nodiscard]] std::int64_t ranges_lost(const ImpactBasis& basis, const ImpactQuestion& question,
                                       const std::set<NodeId>& up);

/// Why nothing is said that depends on which nodes are up.
inline constexpr auto kStatusUnknown = "no node reports itself live, so node status is unknown";
/// Empty if the node is one of the cluster, else what follows the parameter's name: which
/// nodes there are.
[[nodiscard]] std::string unknown_node(const ImpactBasis& basis, NodeId id);
/// The forecast in words, from all its other fields.
[[nodiscard]] std::string sentence_of(const Impact& impact);

/// meta, liveness, timeseries, system (other keys of the system), system_tables, or empty
/// for a range of users, from start_pretty.
[[nodiscard]] std::string system_range(const std::string& name);

}  // namespace faultline::observe
