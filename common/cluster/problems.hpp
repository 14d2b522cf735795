#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/ids.hpp"
#include "common/cluster/names.hpp"

namespace faultline {

/// Names a thing that somebody must mend, finish or wait for, the most urgent first.
/// judge/advice/steps.cpp has the step for each, and does not compile without it.
FAULTLINE_ENUM(ProblemCode, nothing_answers, reserved_but_needed, fault_must_end, stopped, hangs,
               fault_open, cut_off, link_cut, reserved, starting, not_live, shrinks_unsafely,
               store_missing, quorum_gone, ranges_do_not_serve, disk_full, clock_off, crash_loop,
               few_files, disk_slow, overloaded, writes_stuck, links_unseen, drained, replaced,
               no_free_node, no_room_to_leave, decommissioning_stuck, decommissioning_done,
               lost_without_place, store_unclaimed, copying_stalled, catching_up, decommissioning,
               lost_with_place, restart_unsafe, copying, few_replicas, writes_lost, not_read,
               degraded, versions_differ, upgrade_open);

/// Holds one problem, and the nodes that have it.
struct Problem {
  ProblemCode code;
  std::vector<NodeId> nodes = {};  ///< Empty if it is not known which, or no node is at fault.
  std::string detail = {};         ///< Words for the step, such as "a node in region eu".
  std::int64_t replicas = 0;       ///< The replicas that are still to be moved or made.
};

}  // namespace faultline
