#pragma once

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <ranges>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/cluster/advice.hpp"
#include "common/cluster/impact.hpp"
#include "common/cluster/node_history.hpp"
#include "common/cluster/snapshot.hpp"
#include "exporter/observe/evidence/gauge_times.hpp"
#include "exporter/observe/evidence/node_record.hpp"
#include "exporter/observe/quorum/placement_cache.hpp"
#include "exporter/observe/quorum/quorum.hpp"
#include "exporter/observe/quorum/quorum_view.hpp"
#include "exporter/observe/verdict/measured_tables.hpp"
#include "exporter/sources/placement.hpp"
#include "exporter/sources/zones.hpp"

namespace faultline::observe {

/// A node that counts as gone, even if it still serves.
struct Absence {
  NodeId node;
  ReasonCode code = ReasonCode::draining;
  std::string holder = {};  ///< Who holds the reservation, if there is one.
};

/// Says how recent the readings are. Each reading is good for questions that were asked up to its
/// time. SteadyTime::max() means that no newer reading can be had.
struct ReadingTimes {
  SteadyTime processes = SteadyTime::max();
  SteadyTime gossip = SteadyTime::max();
  SteadyTime ranges = SteadyTime::max();
  /// Stands in for `ranges` where that is max(), if an answer depends on where the replicas are.
  SteadyTime ranges_if_needed = SteadyTime::max();
  bool ranges_fail = false;  ///< The last read of the descriptors has failed.
  /// For questions asked up to this time, a mute node is known to hang, not just to be far away.
  SteadyTime hangs = SteadyTime::min();
  bool pages_missing = false;   ///< Metrics or readiness are yet to be read.
  bool is_refused = false;      ///< Gossip cannot be read until the user changes something.
  bool ranges_refused = false;  ///< The descriptors are refused likewise, or not collected.
  /// The descriptors cannot be read now, and missing replicas may be re-created at any moment.
  bool ranges_stale = false;
  bool nothing_listens = false;  ///< The only known address refuses connections.
  bool are_replicas_missing = false;
  std::optional<poll::ReadHealth> chaosd = {};  ///< Empty if there is no chaosd.
  SteadyTime zones = SteadyTime::max();
  std::string zones_error = {};  ///< Why the zone configurations cannot be read now.

  /// Returns whether an answer should wait for the zone configurations to be read again.
  [[nodiscard]] bool awaits_zones(SteadyTime asked, milliseconds waited) const {
    return zones < asked && (zones_error.empty() || waited < std::chrono::seconds{2});
  }
  /// Returns whether a waiting question needs the descriptors to be read again. A yes takes
  /// seconds, in which missing replicas may be re-created, so they are then read every second.
  [[nodiscard]] bool lacks_ranges(SteadyTime asked, SteadyTime now) const {
    return ranges < asked || ranges_stale ||
           (are_replicas_missing && ranges <= now - std::chrono::seconds{1});
  }
};

/// Says where the cluster differs from its zone configurations.
struct ZoneDifferences {
  std::vector<Fact> lasting = {};  ///< The nodes are too few for a configuration.
  std::vector<Fact> passing = {};  ///< The nodes suffice, and replicas have yet to move.
  std::string unsplit = {};  ///< Names a table that still shares a range with one that differs.
};

/// Holds some nodes for each range id.
using NodesByRange = std::map<std::int64_t, std::vector<NodeId>>;

/// Holds the observer's latest view of the cluster, from which all safety answers are computed. It
/// is immutable and shared between threads.
struct ImpactBasis {
  std::string boot;
  bool anything_read = false;
  bool liveness_known = false;                              ///< Some node reports itself live.
  bool placement_on = false;                                ///< The collector is not switched off.
  std::shared_ptr<const sources::PlacementPart> placement;  ///< Null: never read.
  std::optional<ObserverTime> placement_read_at;
  milliseconds placement_age_max{300'000};  ///< Older ones are unusable; higher in big clusters.
  std::optional<Fact> placement_outdated = {};  ///< What has changed since that read.
  /// Ranges of one or two replicas that seem lost may have more by now.
  bool lost_early = false;
  StoreOwners stores;
  std::vector<NodeRecord> nodes;      ///< By id.
  std::set<NodeId> not_serving = {};  ///< As in `QuorumView`.
  std::vector<Absence> absences = {};
  Verdict verdict = {};
  std::int64_t underreplicated = 0;
  ReadingTimes looks = {};
  GaugeTimes gauges = {};
  std::string reservations_unknown = {};  ///< If not empty: why the reservations are unknown.
  std::optional<milliseconds> time_until_store_dead = {};  ///< Empty: the setting was not read.
  /// The replicas that were made in place of a node that is still down. It may be null.
  std::shared_ptr<const NodesByRange> rebuilt_on = {};
  TableEvidence tables = {};
  /// The dead nodes whose replicas the cluster has stopped replacing, although nodes are free.
  std::set<NodeId> not_replaced = {};
  MachineOffset machine = {};  ///< Questions are asked and answered by the machine's clock.
  std::optional<ClusterOffset> cluster_clock = {};  ///< Empty: it was never read.
  WallTime made_at = {};
  std::vector<MissingStore> missing_stores = {};
  UpgradeSettings upgrade = {};
  /// The problems that show in the links, or at addresses whose nodes are not known.
  std::vector<Problem> network = {};
  std::optional<Problem> localities = {};  ///< Set if the tiers of the nodes differ.
  std::optional<Problem> addresses = {};   ///< Set if the addresses that we were given will not do.
  std::vector<Problem> closed_ports = {};  ///< Why running processes take no new connections.
  AnswerOrigin origin = {};
  std::shared_ptr<const sources::ZonesPart> zones = {};  ///< The last ones read; null: none.
  ZoneDifferences differences = {};
  struct Caches {
    using Localities = std::map<NodeId, std::string>;
    PlacementCache<Localities, std::vector<DatabaseSurvival>> survival;
    PlacementCache<Localities, std::vector<PlaceLoss>> losses;
    PlacementCache<std::pair<Attendance, std::vector<Attendance>>, std::int64_t, 1024> ranges_lost;
  };
  std::shared_ptr<Caches> caches = std::make_shared<Caches>();  ///< The next basis inherits them.

  /// Returns the nodes whose records match.
  [[nodiscard]] std::set<NodeId> nodes_where(const auto& matches) const {
    return ids_where<std::set>(nodes, matches);
  }
  /// Returns the nodes that count as gone for this reason.
  [[nodiscard]] std::set<NodeId> absent_for(ReasonCode code) const {
    return absences | std::views::filter([&](const Absence& one) { return one.code == code; }) |
           std::views::transform(&Absence::node) | std::ranges::to<std::set>();
  }
  /// Returns how old evidence from the time `at` is. An age is never negative.
  [[nodiscard]] std::optional<milliseconds> age_of(std::optional<ObserverTime> at,
                                                   WallTime now) const {
    if (!at) return std::nullopt;
    return std::max(milliseconds{0}, now - machine.time_at(*at));
  }
  /// Returns whether a question needs the nodes' pages to be read again.
  [[nodiscard]] bool lacks_pages(SteadyTime asked) const {
    return gauges.pages_until < asked || awaits_gauges();
  }
  /// Returns the same for their status. A question that waits for the next gauges needs that
  /// repeatedly, even if the last read has failed.
  [[nodiscard]] bool lacks_status(SteadyTime asked, SteadyTime now) const {
    return gauges.status_due || gauges.status_until < (awaits_gauges() ? now : asked);
  }
  /// Returns whether the next gauges of some node are likely to change an answer.
  [[nodiscard]] bool awaits_gauges() const;
};

/// Returns the nodes whose replicas count when ranges are called under-replicated.
[[nodiscard]] std::set<NodeId> up_nodes(const ImpactBasis& basis);

/// Builds the basis from one run of the observer. Pure.
[[nodiscard]] ImpactBasis basis_of(std::vector<NodeRecord> records, const GaugeTimes& gauges,
                                   const Nodes& nodes, const QuorumView& quorum,
                                   const Readings& readings, ObserverTime now);

/// Returns why answers computed from `basis` cannot be trusted, or nothing if they can.
[[nodiscard]] std::optional<Fact> doubt_of_all(const ImpactBasis& basis, WallTime now);

/// Returns the kind of the range whose start_pretty is `name`: meta, liveness, timeseries, system
/// (other system keys) or system_tables. Returns an empty string for a user's range.
[[nodiscard]] std::string system_range(const std::string& name);
[[nodiscard]] inline std::string system_range(const sources::KnownRange& range) {
  return range.table == sources::kSystemRanges ? system_range(range.name) : "";
}

/// Returns the kinds of the system ranges whose groups match.
[[nodiscard]] std::set<std::string> system_ranges_in(
    const sources::VoterGroups& groups, const std::function<bool(std::size_t)>& matches);

/// Counts the user's tables. Pure.
[[nodiscard]] Contents count_contents(const sources::PlacementPart& placement);

}  // namespace faultline::observe
