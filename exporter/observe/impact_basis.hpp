#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "common/cluster/impact.hpp"
#include "common/cluster/node_history.hpp"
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
  SteadyTime renewed_at = {};    ///< As in Contact. It reached its peers then or later.
  bool is_out_of_reach = false;  ///< It is up, and only its liveness record shows that.
  std::string address = {};
  std::string locality = {};
  std::optional<WallTime> started_at = {};  ///< By the node's own clock.
  bool is_surely_down = false;              ///< As in Contact.
};

/// A node that counts as gone, even if it still serves.
struct Absence {
  NodeId node;
  ReasonCode code = ReasonCode::draining;
  FaultKind kind = {};      ///< Of an open fault.
  WallTime until = {};      ///< Of an open fault or a reservation.
  std::string holder = {};  ///< Of a reservation.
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
  bool are_replicas_missing = false;

  /// Whether a question that waits needs the descriptors to be read again. A yes takes seconds, in
  /// which missing replicas may be made, so they are then read every second.
  [[nodiscard]] bool lacks_ranges(SteadyTime asked, SteadyTime now) const {
    return ranges < asked || ranges_stale ||
           (are_replicas_missing && ranges <= now - std::chrono::seconds{1});
  }
};

/// Which nodes may be unable to acknowledge writes although they are up: see catch_up.cpp.
struct Followers {
  CatchUp catch_up;
  std::set<NodeId> doubted;  ///< No answer relies on these.
  std::string rests_on;      ///< For a yes on less than the best evidence; else empty.
  std::string wait_for;      ///< The advice while some are doubted.
  /// As in Looks, of the two sources of Raft gauges.
  SteadyTime pages_until = SteadyTime::max();
  SteadyTime status_until = SteadyTime::max();
  bool first_pages_due = false;
  /// By this time, the status of every node will have the count that a returned node waits for.
  std::optional<WallTime> status_due = {};

  /// A question that waits for the next count needs the status again and again, even if the last
  /// read has failed.
  [[nodiscard]] bool lacks_status(SteadyTime asked, SteadyTime now) const {
    return status_due || status_until < (catch_up.state == CatchUpState::checking ? now : asked);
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
  std::string reservations_unknown = {};  ///< Why any node may be reserved; else empty.
};

[[nodiscard]] std::set<NodeId> up_nodes(const ImpactBasis& basis);

/// The forecast agrees with the headline: while doubts are on hold, a node that may be up counts as
/// up in both. Pure.
[[nodiscard]] ImpactBasis basis_of(const Nodes& nodes, const NodeHistories& histories,
                                   const Opinions& opinions, const Readings& readings);

/// Why what is computed from `basis` cannot be trusted; empty: it can. `stores_known`: of the
/// replicas.
[[nodiscard]] std::string doubt(const ImpactBasis& basis, bool stores_known, WallTime now);

/// Why nothing is said that depends on which nodes are up.
inline constexpr auto kStatusUnknown = "no node reports itself live, so node status is unknown";

/// meta, liveness, timeseries, system (other keys of the system), system_tables, or empty
/// for a range of users, from start_pretty.
[[nodiscard]] std::string system_range(const std::string& name);

}  // namespace faultline::observe
