#pragma once

#include <cmath>
#include <optional>
#include <span>
#include <string>

#include "common/cluster/fault.hpp"
#include "common/cluster/timings.hpp"
#include "common/poll/poller.hpp"
#include "exporter/probe/probe.hpp"
#include "exporter/sources/alerts.hpp"
#include "exporter/sources/cluster_log.hpp"
#include "exporter/sources/containers.hpp"
#include "exporter/sources/gossip.hpp"
#include "exporter/sources/kv_status.hpp"
#include "exporter/sources/node_metrics.hpp"
#include "exporter/sources/placement.hpp"
#include "exporter/sources/process.hpp"
#include "exporter/sources/zones.hpp"
#include "exporter/tables/table_checker.hpp"

namespace faultline::observe {

/// The last readings of all sources. An empty optional is a source that is switched off.
struct Readings {
  std::optional<poll::Reading<sources::ProcessPart>> process;
  std::optional<poll::Reading<sources::MetricsPart>> metrics;
  std::optional<poll::Reading<sources::GossipView>> gossip;
  std::optional<poll::Reading<sources::GossipView>> second_gossip;  ///< Of another node.
  std::optional<poll::Reading<sources::PlacementPart>> placement;
  std::optional<poll::Reading<ChaosView>> containers;
  std::optional<poll::Reading<sources::ClusterLogPart>> cluster_log;
  std::optional<poll::Reading<sources::KvStatusPart>> kv_status;
  std::optional<poll::Reading<sources::ProbePart>> probe = std::nullopt;
  MachineOffset machine = {};  ///< Converts the times of chaosd, of the probe and of snapshots.
  std::optional<poll::Reading<sources::AlertsPart>> alerts = std::nullopt;
  std::optional<poll::Reading<sources::TablesPart>> tables = std::nullopt;
  std::optional<poll::Reading<sources::ZonesPart>> zones = std::nullopt;
};

/// Alarms wait this long for what the cluster may sort out by itself: after one death the survivors
/// may count no live node for 8 s, after a split the majority may report every range unavailable
/// for one metrics tick of 10 s.
inline constexpr milliseconds kHold = timings::kGaugesCountedEvery * 3 / 2;

// How old a part may be and still count as current. Placement is kept past its limit through an
// outage, where it is all there is: see quorum_view.hpp.
inline constexpr milliseconds kProcessAgeMax{5'000};
inline constexpr milliseconds kMetricsAgeMax{45'000};  ///< Every 30 s at least; 10 s to arrive.
inline constexpr milliseconds kGossipAgeMax{10'000};
inline constexpr milliseconds kProbeAgeMax{10'000};  ///< Writes get 8 s at most.
inline constexpr milliseconds kAlertsAgeMax{40'000};
inline constexpr milliseconds kTablesAgeMax = sources::TableChecker::kRest * 3 / 2;
inline constexpr milliseconds kClusterLogAgeMax{60'000};
inline constexpr milliseconds kKvStatusAgeMax{90'000};
inline constexpr milliseconds kPlacementAgeMax{300'000};
inline constexpr milliseconds kZonesAgeMax{660'000};  ///< The slowest read is made every 10 min.

/// The same for a cluster so big that its descriptors are read every ten minutes only.
[[nodiscard]] inline milliseconds placement_age_max(const Readings& readings) {
  const bool many =
      readings.placement && readings.placement->part &&
      readings.placement->part->groups.ranges() >= sources::PlacementSource::kManyRanges;
  return many ? 2 * sources::PlacementSource::kPauseOfMany : kPlacementAgeMax;
}

/// chaosd's view is current while a long poll is open, and for 3.5 s after a short one has failed.
[[nodiscard]] inline milliseconds containers_age_max(const Readings& readings) {
  using Source = sources::ContainersSource;
  const bool is_open = readings.containers && readings.containers->health.ok;
  return (is_open ? Source::kWaitUnwatched : Source::kWait) + milliseconds{3'500};
}

/// Every source once: its name, its reading and its age limit. The health of the sources in the
/// stream, and the metrics and events about it, follow from this list.
template <class Visit>
void visit_sources(const Readings& readings, const Visit& source) {
  // Two gateways are one source: it works while one of them does.
  const auto& second = readings.second_gossip;
  const bool first_fails = readings.gossip && !readings.gossip->health.ok;
  const auto& gossip = first_fails && second && second->health.ok ? second : readings.gossip;
  source("process", readings.process, kProcessAgeMax);
  source("metrics", readings.metrics, kMetricsAgeMax);
  source("gossip", gossip, kGossipAgeMax);
  source("placement", readings.placement, placement_age_max(readings));
  source("zones", readings.zones, kZonesAgeMax);
  source("containers", readings.containers, containers_age_max(readings));
  source("kv_status", readings.kv_status, kKvStatusAgeMax);
  source("cluster_log", readings.cluster_log, kClusterLogAgeMax);
  source("probe", readings.probe, kProbeAgeMax);
  source("alerts", readings.alerts, kAlertsAgeMax);
  source("tables", readings.tables, kTablesAgeMax);
}

/// Returns the last good part, of any age; null if the source is off or was never read.
template <class Part>
[[nodiscard]] const Part* last_good(const std::optional<poll::Reading<Part>>& reading) {
  return reading ? reading->part.get() : nullptr;
}

/// Returns the one of the two readings of gossip that was made last.
[[nodiscard]] inline const auto& newer_gossip(const Readings& readings) {
  const auto read_at = [](const auto& one) { return one ? one->health.read_at : std::nullopt; };
  return read_at(readings.gossip) < read_at(readings.second_gossip) ? readings.second_gossip
                                                                    : readings.gossip;
}

/// Returns the id of the cluster that has answered last, or an empty string.
[[nodiscard]] inline std::string cluster_id_in(const Readings& readings) {
  const auto* newer = last_good(newer_gossip(readings));
  return newer == nullptr ? "" : newer->cluster_id;
}

/// Drops all that was read of earlier clusters. The present one was first seen at `since`.
inline void drop_earlier_clusters(Readings& readings, ObserverTime since) {
  const auto drop_if = [](auto& reading, bool is_earlier) {
    if (!is_earlier) return;
    reading->part.reset();
    reading->health.read_at.reset();
    reading->health.began = {};
    if (reading->health.ok) reading->health = {};
  };
  const auto id = cluster_id_in(readings);
  for (auto* gossip : {&readings.gossip, &readings.second_gossip})
    drop_if(*gossip, last_good(*gossip) != nullptr && (*gossip)->part->cluster_id != id);
  [&](auto&... reading) { (drop_if(reading, reading && reading->health.read_at <= since), ...); }(
      readings.process, readings.metrics, readings.placement, readings.kv_status, readings.tables);
}

/// Returns how long the last read took.
[[nodiscard]] inline milliseconds time_taken(const poll::ReadHealth& health) {
  return milliseconds{std::llround(health.took_ms.value_or(0))};
}

/// The part, if there is one that is young enough.
template <class Part>
[[nodiscard]] const Part* fresh(const std::optional<poll::Reading<Part>>& reading, ObserverTime now,
                                milliseconds age_max) {
  if (!reading || !reading->part || !reading->health.read_at) return nullptr;
  return now - *reading->health.read_at <= age_max ? reading->part.get() : nullptr;
}

/// Returns whether the read will keep failing until the user changes something.
[[nodiscard]] inline bool is_final_refusal(const poll::ReadHealth& health) {
  return !health.ok &&
         (health.code == ErrorCode::unauthorized || health.code == ErrorCode::forbidden ||
          health.code == ErrorCode::too_large || health.cause == ErrorCause::virtual_cluster);
}

/// Returns when the last good read of a source began.
template <class Part>
[[nodiscard]] std::optional<ObserverTime> read_began(
    const std::optional<poll::Reading<Part>>& reading) {
  if (!reading || !reading->health.read_at) return std::nullopt;
  return *reading->health.read_at - time_taken(reading->health);
}

/// Returns chaosd's faults, or none if its view is not current.
[[nodiscard]] inline std::span<const FaultView> faults_of(const Readings& readings,
                                                          ObserverTime now) {
  const auto* chaos = fresh(readings.containers, now, containers_age_max(readings));
  return chaos == nullptr ? std::span<const FaultView>{} : chaos->faults;
}

}  // namespace faultline::observe
