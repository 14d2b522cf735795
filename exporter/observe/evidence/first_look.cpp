#include "exporter/observe/evidence/first_look.hpp"

#include "exporter/observe/nodes/store_gauges.hpp"

namespace faultline::observe {

FirstLook follow_first_look(FirstLook look, const RaftBacklog& backlog, bool any_down,
                            bool has_long_queue, ObserverTime watched_since, ObserverTime now) {
  // The first pages may arrive before gossip has named the nodes.
  constexpr milliseconds kPagesComeEarlier{2'000};
  if (look.is_over) return look;
  const auto& sum = backlog.sum;
  const bool has_signs = sum.snapshots > 0 || sum.paused > 0 || has_long_queue ||
                         (!any_down && (sum.probed > 0 || backlog.underreplicated > 0));
  const bool is_own = !backlog.uses_status && backlog.unread.empty() &&
                      backlog.reported_at >= watched_since - kPagesComeEarlier;
  const auto watched = now - watched_since;
  const bool is_newer = backlog.counted_after >= watched_since &&
                        (backlog.has_every_node || watched >= kCountArrives);
  // A status may not show who receives a snapshot, so nobody would be doubted for it.
  const bool awaits_receiver = backlog.uses_status && sum.snapshots > 0;
  const bool awaits_more = (awaits_receiver || has_long_queue) && watched < kCatchUpWithoutEvidence;
  look.is_over = (is_own && !has_signs) || (is_newer && !awaits_more);
  look.saw_signs = look.saw_signs || has_signs;
  look.reason = has_signs ? "Faultline has just started, and is waiting for newer Raft metrics, "
                            "because the first ones show replicas that are missing or behind"
                          : "Faultline has just started, and is waiting for newer Raft metrics, "
                            "because it has not read them all from the nodes themselves";
  return look;
}

}  // namespace faultline::observe
