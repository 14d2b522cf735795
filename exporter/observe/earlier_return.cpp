#include "exporter/observe/earlier_return.hpp"

#include <algorithm>

#include "exporter/observe/liveness.hpp"
#include "exporter/observe/store_gauges.hpp"

namespace faultline::observe {

// A node that returned before our first look shows that by the snapshots which it receives. Reports
// from before those begin show only ranges that lack a replica although no node is down. So does a
// zone configuration that wants more replicas than it can get, and such a cluster needs its yes
// too.

namespace {

/// Returns whether an absence explains the missing replicas better than a zone configuration does.
bool shows_an_absence(const CatchUpMemory& memory, const CatchUpFindings& found,
                      const Readings& readings) {
  const auto& backlog = found.backlog;
  const auto has_new_epoch = [&](NodeId id) { return memory.histories.at(id).epoch > 1; };
  if (backlog.sum.entries > found.in_flight && std::ranges::any_of(found.present, has_new_epoch))
    return true;
  const auto offset = clock_offset(readings).value_or(milliseconds{0});
  // Gauges from a node's start have the next two signs anyway. returns.cpp knows of restarts.
  const auto has_just_started = [&](NodeId id) {
    return memory.histories.at(id).started_at >= backlog.counted_after - offset;
  };
  if (std::ranges::any_of(found.present, has_just_started)) return false;
  // With leader leases the epoch stays. But the replicas are back, or the node has lost its leases.
  return found.underreplicated == 0 ||
         std::ranges::count(backlog.leaders, 0, &LeaderGauges::leases) > 0;
}

}  // namespace

EarlierReturn follow_earlier_return(CatchUpMemory& memory, const CatchUpFindings& found,
                                    const Readings& readings, WallTime now) {
  constexpr milliseconds kSnapshotsBeginWithin{2'000};
  const auto& backlog = found.backlog;
  auto& lacked_replicas = memory.lacked_replicas;
  lacked_replicas = (lacked_replicas || found.underreplicated > 0) && !found.any_down &&
                    backlog.counted_after < memory.watched_since;
  EarlierReturn earlier;
  earlier.may_not_show =
      lacked_replicas && backlog.reported_at < memory.watched_since + kSnapshotsBeginWithin;
  // Without its page, the node's own report may be from before it left, or missing.
  if ((backlog.uses_status || !backlog.unread.empty()) &&
      now - memory.watched_since < kCatchUpWithoutEvidence) {
    const bool any_waits = backlog.sum.snapshots > 0 || (backlog.sum.probed > 0 && !found.any_down);
    earlier.is_likely = any_waits || (lacked_replicas && shows_an_absence(memory, found, readings));
  }
  return earlier;
}

}  // namespace faultline::observe
