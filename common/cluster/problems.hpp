#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/clock.hpp"
#include "common/base/ids.hpp"
#include "common/cluster/names.hpp"

namespace faultline {

namespace questions {
class Prover;
}

/// Names a condition that somebody must mend, decide or wait for. The order means nothing:
/// common/cluster/problem_kinds.cpp declares all that follows from each.
FAULTLINE_ENUM(ProblemCode, nothing_answers, certificate_expired, certificate_refused, awaits_init,
               cannot_join, addresses_silent, stopped, hangs, gone_unseen, partitioned, cut_off,
               link_cut, links_fail, not_live, shrinks_unsafely, quorum_gone, reserved_but_needed,
               fault_must_end, fault_open, reserved, starting, recovering, store_needed,
               store_doubted, accepts_no_clients, logins_refused, logins_hang, ranges_do_not_serve,
               disk_full, clock_off, crash_loop, crashed_after_upgrade, few_files, disk_slow,
               overloaded, writes_stuck, links_unseen, store_missing, drained, replaced,
               no_free_node, no_room_to_leave, decommissioning_stuck, decommissioning_done,
               lost_without_place, store_unclaimed, copying_stalled, catching_up, decommissioning,
               lost_with_place, copying, few_replicas, writes_lost, not_read, degraded,
               versions_differ, upgrade_open, localities_differ, reservation_unsafe, dead_member,
               quorum_may_be_gone, lost_in_doubt, zones_unmet, flapping, cannot_log_in, cannot_read,
               addresses_wrong, addresses_retired, balancer_silent);

/// Shows that a restart helps, and costs no quorum after the steps before it. Only the safety code
/// can make one (exporter/safety/proofs.cpp), and no restart is advised without one.
class Proof {
 public:
  /// Returns the nodes to restart.
  [[nodiscard]] const std::vector<NodeId>& nodes() const { return nodes_; }
  /// Returns what must have happened before, such as ", once n5 is back", or an empty string.
  [[nodiscard]] const std::string& proviso() const { return proviso_; }

 private:
  friend class questions::Prover;
  Proof(std::vector<NodeId> nodes, std::string proviso)
      : nodes_(std::move(nodes)), proviso_(std::move(proviso)) {}

  std::vector<NodeId> nodes_;
  std::string proviso_;
};

/// Holds one problem, and the nodes that have it.
struct Problem {
  ProblemCode code;
  std::vector<NodeId> nodes = {};  ///< Empty if it is not known which, or no node is at fault.
  std::string detail = {};         ///< Words for the step, such as "a node in region eu".
  std::int64_t replicas = 0;       ///< The replicas that are still to be moved or made.
  std::optional<WallTime> seen_at = {};  ///< The time of its evidence; empty: the snapshot's time.
  bool may_be_fault = false;             ///< An injected fault may have caused it, or may not.
  bool is_last_known = false;            ///< The nodes had it before they went down.
  std::optional<Proof> proof = {};       ///< If set, a restart replaces the harmless step.
  std::optional<NodeId> taker = {};      ///< The node that now has their address.
};

[[nodiscard]] inline bool is_about_certificate(const Problem& problem) {
  return problem.code == ProblemCode::certificate_expired ||
         problem.code == ProblemCode::certificate_refused;
}

}  // namespace faultline
