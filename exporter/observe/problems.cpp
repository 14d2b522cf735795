#include "exporter/observe/problems.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/identity.hpp"
#include "common/cluster/membership.hpp"
#include "exporter/observe/healing/places.hpp"
#include "exporter/observe/readings/readings.hpp"
#include "exporter/sql/dialect.hpp"
#include "judge/headline/rebuild.hpp"
#include "judge/nodes/links.hpp"
#include "judge/nodes/node_status.hpp"

namespace faultline::observe {

namespace {

std::optional<ProblemCode> why_away(const NodeView& node, const NodeStatus& status) {
  if (status.code == NodeCode::cut_off) return ProblemCode::cut_off;
  if (!status.gone) return std::nullopt;
  if (status.code == NodeCode::starting) return ProblemCode::starting;
  if (status.code == NodeCode::restarting) return ProblemCode::crash_loop;
  const auto process = node.process.state;
  if (status.code == NodeCode::paused || process == ProcessState::unresponsive)
    return ProblemCode::hangs;
  const bool runs = process == ProcessState::reachable && status.code != NodeCode::down;
  return runs ? ProblemCode::not_live : ProblemCode::stopped;
}

/// Finds the problems in one basis. It visits the ranges only if some node has a problem.
class ProblemFinder {
 public:
  ProblemFinder(const ImpactBasis& basis, const Verdict& verdict, const std::set<NodeId>& reserved)
      : basis_(basis), verdict_(verdict) {
    absent_[ReasonCode::reserved] = reserved;
    for (const auto& one : basis.absences) {
      absent_[one.code].insert(one.node);
      has_network_fault_ = has_network_fault_ || (one.code == ReasonCode::fault_open &&
                                                  row_of(one.kind).effect != NodeEffect::stops);
    }
    if (basis.placement != nullptr) seating_.emplace(basis.placement->groups, basis.stores);
    if (is_outage_ && seating_) find_lacking_voters();
  }

  [[nodiscard]] std::vector<Problem> find() && {
    for (const auto& node : basis_.nodes) {
      if (node.is_member) add_member(node);
      if (node.membership == NodeMembership::decommissioning && !is_outage_)
        add(ProblemCode::decommissioning_done, {node.id});
    }
    add_cuts();
    if (is_outage_) {
      add_doubted_stores();
    } else {
      add_replicas_to_move();
    }
    std::ranges::sort(problems_, {}, &Problem::code);
    return std::move(problems_);
  }

 private:
  [[nodiscard]] bool is(ReasonCode code, const NodeRecord& node) const {
    const auto nodes = absent_.find(code);
    return nodes != absent_.end() && nodes->second.contains(node.id);
  }
  [[nodiscard]] static bool is_away(const NodeRecord& node) {
    return node.away || (!node.up && !node.in_doubt);
  }

  Problem& add(ProblemCode code, const std::set<NodeId>& nodes) {
    auto problem = std::ranges::find(problems_, code, &Problem::code);
    if (problem == problems_.end()) problem = problems_.insert(problem, {code});
    problem->nodes.insert(problem->nodes.end(), nodes.begin(), nodes.end());
    return *problem;
  }

  void find_lacking_voters() {
    std::set<NodeId> present;
    for (const auto& node : basis_.nodes) {
      if (!is_away(node)) present.insert(node.id);
    }
    const auto up = seating_->attendance(present);
    const auto& groups = basis_.placement->groups;
    for (std::size_t i = 0; i < groups.size(); ++i) {
      if (has_quorum(groups[i], up)) continue;
      for (const auto slot : groups[i].voters) {
        if (up[slot] == 0) lacking_.insert(seating_->node(slot));
      }
    }
  }

  /// Returns how many replicas the node holds, if that is known.
  [[nodiscard]] std::optional<std::int64_t> replicas_on(NodeId id) const {
    if (!seating_ || !seating_->is_known()) return std::nullopt;
    std::int64_t replicas = 0;
    for (const auto& store : basis_.placement->groups.stores()) {
      if (node_of(store.id, basis_.stores) == id) replicas += store.voters + store.others;
    }
    return replicas;
  }

  void add_member(const NodeRecord& node) {
    if (is(ReasonCode::fault_open, node)) return;  // The judge has the step for all faults.
    if (is(ReasonCode::decommissioning, node) && !is_outage_) {
      if (replicas_on(node.id) == 0) {
        add(ProblemCode::decommissioning_done, {node.id});
      } else {
        leaving_.insert(node.id);
      }
    } else if (is_away(node)) {
      add_absent(node);
    } else {
      add_running(node);
    }
  }

  void add_absent(const NodeRecord& node) {
    const auto why = node.away.value_or(ProblemCode::stopped);
    const bool runs = why == ProblemCode::cut_off || why == ProblemCode::not_live;
    // If the descriptors do not explain an outage, any node may be the one that it needs.
    const bool is_explained = !lacking_.empty() && seating_->is_known();
    if (is_explained && !lacking_.contains(node.id)) return;
    if (cannot_return(node, basis_)) {
      (node.is_banned ? lost_ : replaced_).insert(node.id);
      if (is_outage_) add(ProblemCode::quorum_gone, {node.id});
    } else if (is(ReasonCode::reserved, node) && !is_outage_) {
      add(ProblemCode::reserved, {node.id});
    } else if (is(ReasonCode::reserved, node) && why == ProblemCode::stopped) {
      add(ProblemCode::reserved_but_needed, {node.id});
    } else if (!runs || !has_network_fault_) {
      add(why, {node.id});
      if (why == ProblemCode::stopped || why == ProblemCode::hangs) lost_.insert(node.id);
    }
  }

  void add_running(const NodeRecord& node) {
    const auto add_all = [&](const Observation& seen) {
      for (const auto code : seen.problems)
        add(code, seen.is_of_cluster ? std::set<NodeId>{} : std::set{node.id});
    };
    // An outage and a cut make writes stick on nodes that are well.
    const bool is_stuck = std::ranges::count(verdict_.stuck_nodes, node.id) > 0 ||
                          (node.writes.state == ConditionState::fails && !node.writes.fails_since);
    if (is_stuck && !is_outage_ && !has_network_fault_ && !node.has_cut) add_all(node.writes);
    if (node.health.has_failed_for(kHold)) add_all(node.health);
    // A known loss of quorum explains why the status tables do not answer.
    if (node.has_unseen_links() && lacking_.empty() && !has_network_fault_) add_all(node.links);
    if (node.lacks_a_store && is_outage_ && lacking_.empty() && !basis_.liveness_known) {
      // If no node is live, the descriptors cannot show whether the outage needs this store.
      doubted_stores_.insert(node.id);
    } else if (node.lacks_a_store) {
      add_restart(ProblemCode::store_missing, node);
    } else if (is(ReasonCode::draining, node)) {
      if (is(ReasonCode::reserved, node) && !is_outage_) {
        add(ProblemCode::reserved, {node.id});
      } else {
        add_restart(ProblemCode::drained, node);
      }
    }
  }

  void add_restart(ProblemCode code, const NodeRecord& node) {
    const bool gives_quorum = node.lacks_a_store && lacking_.contains(std::nullopt);
    if (has_restart_ || (!gives_quorum && (is_outage_ || is_needed_for_now(node)))) {
      add(ProblemCode::restart_unsafe, {node.id});
      return;
    }
    has_restart_ = true;
    auto& caution = add(code, {node.id}).detail;
    caution = "Ask `faultline can-i stop " + node_name(node.id) + "` before the restart.";
    // That answer counts the other drained nodes as gone, so it may be a no for each of them.
    if (absent_[ReasonCode::draining].size() > (is(ReasonCode::draining, node) ? 1U : 0U))
      caution = "Drained nodes still vote, so restart only one node at a time.";
    if (gives_quorum)
      caution = "More ranges may be unavailable during the restart, so try other steps first.";
  }

  /// Returns whether some range needs the node only because another of its voters is not well. A
  /// drained node still votes.
  [[nodiscard]] bool is_needed_for_now(const NodeRecord& asked) const {
    std::set<NodeId> voting;
    bool are_all_well = true;
    for (const auto& node : basis_.nodes) {
      if (!node.is_member) continue;
      const bool votes = node.up && !is_away(node) && node.caught_up.allows_yes() &&
                         node.writes.allows_yes() && node.links.allows_yes() &&
                         node.stores.allows_yes() && !is(ReasonCode::fault_open, node) &&
                         !is(ReasonCode::reserved, node);
      if (votes || node.id == asked.id) voting.insert(node.id);
      are_all_well = are_all_well && voting.contains(node.id);
    }
    if (!seating_) return !are_all_well;
    const auto up = seating_->attendance(voting);
    const auto here = seating_->attendance(std::set{asked.id});
    const auto& groups = basis_.placement->groups;
    for (std::size_t i = 0; i < groups.size(); ++i) {
      const auto group = groups[i];
      if (voters_up(group, here) > 0 && voters_to_spare(group, up) <= 0 &&
          voters_up(group, up) < std::ssize(group.voters))
        return true;
    }
    return false;
  }

  /// Names the ends of the cuts, unless a node that is cut off explains them.
  void add_cuts() {
    std::set<NodeId> ends;
    for (const auto& node : basis_.nodes) {
      if (node.has_cut) ends.insert(node.id);
    }
    if (ends.empty() || has_network_fault_) return;
    const auto is_cut_off = [](const Problem& one) { return one.code == ProblemCode::cut_off; };
    if (ends.size() == 2) std::erase_if(problems_, is_cut_off);
    if (std::ranges::none_of(problems_, is_cut_off))
      add(ends.size() == 2 ? ProblemCode::link_cut : ProblemCode::cut_off, ends);
  }

  /// Returns whether the problem may only be two nodes that each miss one which is still starting.
  [[nodiscard]] bool may_be_no_cut(const Problem& problem) const {
    return problem.code == ProblemCode::link_cut && !basis_.liveness_known;
  }

  /// A node cannot finish starting while system ranges lack a quorum, so it cannot report a missing
  /// store either. Finds such nodes if nothing else explains the outage, or if that has lasted.
  void find_unfinished_starts() {
    const auto explains = [&](const Problem& one) {
      return one.code <= ProblemCode::quorum_gone && !may_be_no_cut(one);
    };
    const bool is_explained =
        std::ranges::any_of(problems_, explains) || absent_.contains(ReasonCode::fault_open);
    if (std::ranges::none_of(basis_.nodes, &NodeRecord::gives_metrics)) return;
    for (const auto& node : basis_.nodes) {
      if (is_away(node) || (is_explained && !node.has_unseen_links())) continue;
      if (node.is_member && node.in_doubt && !node.gives_metrics) doubted_stores_.insert(node.id);
    }
  }

  /// Adds the nodes whose missing stores may be the cause of the outage. A partition can look the
  /// same and needs no restart, so the step also names each node that may be cut off unseen.
  void add_doubted_stores() {
    find_unfinished_starts();
    if (doubted_stores_.empty()) return;
    auto nodes = doubted_stores_;
    for (const auto& node : basis_.nodes) {
      const bool may_be_cut_off =
          !basis_.liveness_known && node.links.state != ConditionState::holds;
      if (node.is_member && !is_away(node) && may_be_cut_off) nodes.insert(node.id);
    }
    std::erase_if(problems_, [&](const Problem& one) { return may_be_no_cut(one); });
    add(ProblemCode::not_live, nodes).detail =
        "A store may be missing on " +
        few_node_names({doubted_stores_.begin(), doubted_stores_.end()}) + ".";
  }

  /// Adds what becomes of the replicas on nodes that leave, were replaced, or may never return.
  void add_replicas_to_move() {
    if (!leaving_.empty()) {
      const auto places = seating_ ? if_decommissioned(basis_, leaving_) : NodePlaces{};
      if (places.shrink_unsafely > 0) {
        add(ProblemCode::shrinks_unsafely, leaving_);
      } else if (places.without_place > 0) {
        add(ProblemCode::decommissioning_stuck, leaving_).detail = judge::more_nodes(places.needed);
      } else {
        auto& moving = add(ProblemCode::decommissioning, leaving_);
        for (const auto id : leaving_) moving.replicas += replicas_on(id).value_or(0);
      }
    }
    if (!seating_) return;
    if (!replaced_.empty()) add_replaced();
    if (lost_.empty()) return;
    const auto places = ReplicaPlaces{basis_, {.down = lost_}}.of_nodes(lost_);
    if (places.without_place > 0) {
      add(ProblemCode::lost_without_place, lost_).detail = judge::more_nodes(places.needed);
    } else if (places.without_quorum == 0 && places.replicas > 0) {
      add(ProblemCode::lost_with_place, lost_);
    }
  }

  /// While other nodes come and go, ranges change faster than their descriptors are read. So a
  /// replaced node is decommissioned only when all others work.
  void add_replaced() {
    const bool do_others_work = std::ranges::all_of(basis_.nodes, [&](const NodeRecord& node) {
      return cannot_return(node, basis_) || (node.is_working() && !node.lacks_a_store);
    });
    if (do_others_work && basis_.liveness_known && seating_->is_known() &&
        if_decommissioned(basis_, replaced_).can_all_leave()) {
      add(ProblemCode::replaced, replaced_);
    } else {
      lost_.merge(replaced_);
    }
  }

  const ImpactBasis& basis_;
  const Verdict& verdict_;
  const bool is_outage_ = verdict_.state == VerdictState::unavailable;
  std::optional<Seating> seating_;  ///< Empty if there are no range descriptors.
  std::map<ReasonCode, std::set<NodeId>> absent_;
  bool has_network_fault_ = false;  ///< One of our faults may be why other nodes seem cut off.
  /// The nodes that the ranges without quorum lack. An empty entry stands for a missing store.
  std::set<std::optional<NodeId>> lacking_;
  std::set<NodeId> doubted_stores_;  ///< The nodes that may lack a store which the outage needs.
  std::set<NodeId> leaving_;
  std::set<NodeId> replaced_;
  std::set<NodeId> lost_;
  bool has_restart_ = false;
  std::vector<Problem> problems_;
};

/// Returns the statements that finalize an upgrade to `newest`, or an empty string if no setting
/// holds one back. CockroachDB refuses to set the version while the downgrade option is set.
std::string how_to_finalize(const UpgradeSettings& settings, sql::ServerVersion newest) {
  newest.patch = 0;
  const auto is_older = [&](const std::optional<std::string>& release) {
    // A version like "25.2-upgrading-to-25.3-step-004" is being finalized, and does not parse.
    const auto version = sql::parse_build_tag("v" + release.value_or("") + ".0");
    return version && *version < newest;
  };
  std::string statements;
  if (is_older(settings.preserve_downgrade_option))
    statements = "RESET CLUSTER SETTING cluster.preserve_downgrade_option";
  if (settings.auto_upgrade_enabled == false && is_older(settings.active_version)) {
    add_item(statements, " and then ",
             "SET CLUSTER SETTING version = '" + std::to_string(newest.major) + "." +
                 std::to_string(newest.minor) + "'");
  }
  return statements;
}

/// Returns what is left to do of an upgrade, if anything.
std::optional<Problem> problem_of_upgrade(const ClusterSnapshot& snapshot) {
  std::map<NodeId, sql::ServerVersion> versions;
  sql::ServerVersion newest;
  for (const auto& node : snapshot.nodes) {
    const auto version = sql::parse_build_tag(node.version);
    if (version && is_member(node)) newest = std::max(newest, versions[node.id] = *version);
  }
  Problem older{ProblemCode::versions_differ};
  for (const auto& [id, version] : versions) {
    if (version < newest) older.nodes.push_back(id);
  }
  if (!older.nodes.empty()) return older;
  auto statements = how_to_finalize(snapshot.cluster.upgrade, newest);
  if (statements.empty()) return std::nullopt;
  return Problem{ProblemCode::upgrade_open, {}, std::move(statements)};
}

}  // namespace

void note_how_nodes_are_away(std::vector<NodeRecord>& records, const ClusterSnapshot& snapshot) {
  const auto cuts = judge::real_cuts(snapshot);
  for (auto& record : records) {
    const auto node = std::ranges::lower_bound(snapshot.nodes, record.id, {}, &NodeView::id);
    record.away = why_away(*node, judge::status_of(*node, snapshot));
    // Counts of failed connections may not show which pairs of nodes they belong to.
    const auto is_end = [&](const Cut& cut) { return cut.a == record.id || cut.b == record.id; };
    record.has_cut = cuts.empty() || snapshot.connectivity.sentence.empty()
                         ? record.links.has_failed_for(judge::kUnnamedCutHold)
                         : std::ranges::any_of(cuts, is_end);
  }
}

bool cannot_return(const NodeRecord& node, const ImpactBasis& basis) {
  const auto claim = [](const NodeRecord& one) {
    return AddressClaim{one.id, one.address, one.started_at, !one.is_member, {}, one.up};
  };
  return !node.is_member || node.is_banned ||
         std::ranges::any_of(basis.nodes, [&](const NodeRecord& other) {
           return has_replaced(claim(other), claim(node));
         });
}

std::vector<Problem> find_problems(const ImpactBasis& basis) {
  return ProblemFinder{basis, basis.verdict, {}}.find();
}

std::vector<Problem> find_problems(const ImpactBasis& basis, const ClusterSnapshot& snapshot) {
  auto problems = ProblemFinder{basis, snapshot.verdict, judge::reserved_nodes(snapshot)}.find();
  if (!problems.empty() || snapshot.verdict.state != VerdictState::available ||
      !snapshot.reservations.empty())
    return problems;
  if (auto upgrade = problem_of_upgrade(snapshot)) problems.push_back(*std::move(upgrade));
  return problems;
}

}  // namespace faultline::observe
