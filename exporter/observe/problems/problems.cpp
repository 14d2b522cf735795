#include "exporter/observe/problems/problems.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "common/cluster/identity.hpp"
#include "common/cluster/localities.hpp"
#include "common/report/subjects.hpp"
#include "exporter/observe/healing/places.hpp"
#include "exporter/observe/problems/network.hpp"
#include "exporter/observe/readings/readings.hpp"
#include "exporter/sql/dialect.hpp"

namespace faultline::observe {

namespace {

std::optional<ProblemCode> why_away(const NodeView& node, Symptom symptom) {
  const auto code = node.status.code;
  if (symptom == Symptom::cut) return ProblemCode::cut_off;
  if (!node.status.gone && code != NodeCode::cut_off) return std::nullopt;
  if (code == NodeCode::starting) return ProblemCode::starting;
  if (code == NodeCode::restarting) return ProblemCode::crash_loop;
  const auto process = node.process.state;
  if (symptom == Symptom::paused) return ProblemCode::hangs;
  if (symptom == Symptom::stopped) return ProblemCode::stopped;
  if (symptom == Symptom::silent && process == ProcessState::unresponsive)
    return ProblemCode::hangs;
  return process == ProcessState::reachable ? ProblemCode::not_live : ProblemCode::gone_unseen;
}

/// Finds the problems in one basis. It visits the ranges only if some node has a problem.
class ProblemFinder {
 public:
  explicit ProblemFinder(const ImpactBasis& basis) : basis_(basis) {
    if (basis.placement != nullptr) seating_.emplace(basis.placement->groups, basis.stores);
    if ((is_outage_ || basis.verdict.only_own_tables) && seating_) find_lacking_voters();
  }

  [[nodiscard]] std::vector<Problem> find() && {
    problems_ = basis_.closed_ports;
    if (basis_.addresses &&
        (is_unreachable_ || basis_.addresses->code == ProblemCode::addresses_retired))
      problems_.push_back(*basis_.addresses);
    if (!is_unreachable_) problems_.append_range(basis_.network);
    for (const auto& node : basis_.nodes) {
      if (node.is_member()) add_member(node);
      if (node.membership == NodeMembership::decommissioning && !is_outage_)
        add({ProblemCode::decommissioning_done}, {node.id});
    }
    if (!is_outage_) {
      add_replicas_to_move();
    } else if (!is_unreachable_) {
      add_doubted_witnesses();
      add_doubted_stores();
      add_uncounted_links();
    }
    return std::move(problems_);
  }

 private:
  [[nodiscard]] bool is(ReasonCode code, const NodeRecord& node) const {
    return basis_.absent_for(code).contains(node.id);
  }
  [[nodiscard]] static bool is_away(const NodeRecord& node) {
    return node.away || !node.may_be_up();
  }
  /// Returns the members that fit, and are not away.
  [[nodiscard]] std::set<NodeId> present_where(const auto& fits) const {
    return basis_.nodes_where(
        [&](auto& one) { return one.is_member() && !is_away(one) && fits(one); });
  }
  [[nodiscard]] static Fit fit_of(const NodeRecord& node, std::optional<Symptom> symptom) {
    return symptom && node.explained.contains(*symptom) ? node.explained.at(*symptom) : Fit::no;
  }

  /// Adds the nodes to the problem that differs from `like` in nothing else, closed ports apart.
  Problem& add(const Problem& like, const std::set<NodeId>& nodes) {
    const auto own = problems_.begin() + std::ssize(basis_.closed_ports);
    auto problem = std::find_if(own, problems_.end(), [&](const Problem& one) {
      return one.code == like.code && one.taker == like.taker &&
             one.may_be_fault == like.may_be_fault && one.is_last_known == like.is_last_known;
    });
    if (problem == problems_.end()) problem = problems_.insert(problem, like);
    problem->seen_at = std::min(problem->seen_at, like.seen_at);
    for (const auto id : nodes) {
      if (!std::ranges::contains(problem->nodes, id)) problem->nodes.push_back(id);
    }
    return *problem;
  }

  /// Adds a problem that rests on the range descriptors, which may be minutes old.
  Problem& add_of_ranges(ProblemCode code, const std::set<NodeId>& nodes) {
    return add({.code = code, .seen_at = basis_.machine.time_at(basis_.placement_read_at)}, nodes);
  }

  /// Adds the problem, unless a fault is sure to be its cause.
  void add_unexplained(Problem problem, const std::set<NodeId>& nodes, Fit fit) {
    problem.may_be_fault = fit == Fit::maybe;
    if (fit <= Fit::maybe) add(problem, nodes);
    if (fit == Fit::ended && !nodes.empty()) add({ProblemCode::recovering}, nodes);
  }

  void add_observed(const NodeRecord& node, const Observation& seen) {
    for (const auto& fact : seen.facts) {
      const auto code = problem_of(fact).value_or(ProblemCode::not_read);
      const Problem problem{.code = code,
                            .seen_at = basis_.machine.time_at(seen.at),
                            .is_last_known = !node.may_be_up()};
      add_unexplained(
          problem,
          code == ProblemCode::ranges_do_not_serve ? std::set<NodeId>{} : std::set{node.id},
          fit_of(node, kind_of(code).symptom));
    }
  }

  void find_lacking_voters() {
    const auto up = seating_->attendance(basis_.nodes_where(std::not_fn(is_away)));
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
    return replicas_by_node(basis_.placement->groups, basis_.stores)[id];
  }

  void add_member(const NodeRecord& node) {
    // No replica can leave a range without quorum, even one of Faultline's own tables.
    if (is(ReasonCode::decommissioning, node) && !is_outage_ && !lacking_.contains(node.id)) {
      if (replicas_on(node.id) == 0) {
        add_of_ranges(ProblemCode::decommissioning_done, {node.id});
      } else {
        leaving_.insert(node.id);
      }
    } else if (is_away(node)) {
      if (node.health.state == YesNo::no && !cannot_return(node, basis_))
        add_observed(node, node.health);
      // If no node answers, we may be the ones who are cut off.
      if (!is_unreachable_ || node.state == NodeState::down) add_absent(node);
    } else if (!is_unreachable_) {
      add_running(node);
    }
  }

  void add_absent(const NodeRecord& node) {
    if (node.has_no_store) return;  // The problems of closed ports name it.
    const bool responds = node.process == ProcessState::reachable;
    const auto why = node.away.value_or(responds ? ProblemCode::not_live : ProblemCode::stopped);
    const auto fit = fit_of(node, node.symptom);
    // If the descriptors do not explain an outage, any node may be the one that it needs.
    const bool is_needed =
        is_outage_ && (lacking_.empty() || !seating_->is_known() || lacking_.contains(node.id));
    // Maintenance also waits for a range of Faultline's own tables, which is no outage.
    const bool ends_maintenance = is_needed || lacking_.contains(node.id);
    if (cannot_return(node, basis_)) {
      add_replaced(node, is_needed);
    } else if (why == ProblemCode::cut_off) {
      return;  // The problems of the network name it.
    } else if (is(ReasonCode::reserved, node) && maintenance_explains(node.symptom) &&
               (!ends_maintenance || why == ProblemCode::stopped ||
                why == ProblemCode::gone_unseen)) {
      add({ends_maintenance ? ProblemCode::reserved_but_needed : ProblemCode::reserved}, {node.id});
    } else if (why == ProblemCode::not_live && is_outage_ && fit == Fit::no &&
               (node.lacks_a_store || !node.gives_metrics)) {
      doubted_stores_.insert(node.id);
    } else {
      Problem problem{why};
      for (const auto& other : basis_.nodes) {
        if (why == ProblemCode::stopped && other.runs() && !node.address.empty() &&
            other.address == node.address)
          problem.taker = other.id;
      }
      if (problem.taker) problem.detail = words_of({FactCode::address_taken, {*problem.taker}});
      add_unexplained(problem, {node.id}, fit);
      if (kind_of(why).is(ProblemKind::loss) && fit == Fit::no) lost_.insert(node.id);
      if (is_outage_ && node.is_dead() && lost_.contains(node.id) && lacking_.contains(node.id))
        add({ProblemCode::quorum_may_be_gone}, {node.id});
    }
  }

  /// Adds a node that is marked as decommissioned, or whose address another node has. We cannot see
  /// whether the store of the latter is lost, or only not mounted.
  void add_replaced(const NodeRecord& node, bool is_needed) {
    lost_.insert(node.id);
    const auto* taker = node.is_banned ? nullptr : taker_of_address(node, basis_);
    const auto code = is_needed ? ProblemCode::quorum_gone : ProblemCode::replaced;
    if (taker != nullptr) {
      const Fact fact{
          FactCode::store_exchanged, {taker->id}, 0, 0, {{FactCode::nodes_named, {node.id}}}};
      problems_.push_back(
          {.code = code, .nodes = {node.id}, .detail = words_of(fact), .taker = taker->id});
    } else if (is_needed) {
      add({code}, {node.id});
    }
  }

  void add_running(const NodeRecord& node) {
    // An outage and a cut make writes stick on nodes that are well.
    const bool is_stuck = std::ranges::contains(basis_.verdict.stuck_nodes, node.id) ||
                          node.writes.has(FactCode::counts_unavailable);
    if (is_stuck && !is_outage_ && !node.has_cut) add_observed(node, node.writes);
    if (node.health.has_failed_for(kHold)) add_observed(node, node.health);
    // A known loss of quorum explains why the status tables do not answer.
    if (node.links.has(FactCode::links_unanswered) && (!is_outage_ || lacking_.empty()))
      add_observed(node, node.links);
    if (node.lacks_a_store && is_outage_ && lacking_.empty() && !basis_.liveness_known) {
      // If no node is live, the descriptors cannot show whether the outage needs this store.
      doubted_stores_.insert(node.id);
    } else if (node.lacks_a_store) {
      add_of_ranges(ProblemCode::store_missing, {node.id});
    } else if (is(ReasonCode::draining, node)) {
      const bool is_reserved = is(ReasonCode::reserved, node);
      add_unexplained({is_reserved ? ProblemCode::reserved : ProblemCode::drained}, {node.id},
                      fit_of(node, Symptom::drained));
    }
  }

  /// While no node is live, those that call the others lost may be the ones that are cut off.
  void add_doubted_witnesses() {
    // A problem that a fault may explain is advised later than one that no fault explains.
    const auto unseen = std::ranges::min_element(problems_, {}, [](const Problem& one) {
      return std::pair{one.code != ProblemCode::gone_unseen, one.may_be_fault};
    });
    if (unseen == problems_.end() || unseen->code != ProblemCode::gone_unseen ||
        basis_.liveness_known)
      return;
    unseen->nodes.append_range(present_where([](auto& node) { return !node.runs(); }));
    std::ranges::sort(unseen->nodes);
  }

  /// Most nodes respond and none is live. If they count no links, a partition shows in no other
  /// way.
  void add_uncounted_links() {
    const auto nodes =
        present_where([](auto& node) { return node.links.has(FactCode::links_not_counted); });
    const auto members = std::ranges::count_if(basis_.nodes, &NodeRecord::is_member);
    if (!basis_.liveness_known && 2 * std::ssize(nodes) > members)
      add({ProblemCode::links_unseen}, nodes);
  }

  /// Returns whether the problem may only be two nodes that each miss one which is still starting.
  [[nodiscard]] bool may_be_no_cut(const Problem& problem) const {
    return kind_of(problem.code).step.action == ActionCode::mend_network &&
           problem.code != ProblemCode::partitioned && problem.code != ProblemCode::links_unseen &&
           problem.nodes.size() == 2 && !basis_.liveness_known;
  }

  /// A node cannot finish starting while system ranges lack a quorum, so it cannot report a missing
  /// store either. Finds such nodes if nothing else explains the outage, or if that has lasted.
  void find_unfinished_starts() {
    const auto is_a_cause = [&](const Problem& one) {
      return (kind_of(one.code).is(ProblemKind::outage) && !may_be_no_cut(one)) ||
             one.code == ProblemCode::store_missing;
    };
    const auto has_fault = [](const NodeRecord& node) {
      return fit_of(node, Symptom::not_live) == Fit::yes;
    };
    const bool is_explained =
        std::ranges::any_of(problems_, is_a_cause) || std::ranges::any_of(basis_.nodes, has_fault);
    if (std::ranges::none_of(basis_.nodes, &NodeRecord::gives_metrics)) return;
    doubted_stores_.merge(present_where([&](const NodeRecord& node) {
      return !node.is_sound() && !node.gives_metrics &&
             (!is_explained || node.links.has(FactCode::links_unanswered));
    }));
  }

  /// Adds the nodes whose missing stores may be the cause of the outage. A partition can look the
  /// same and needs no restart, so the step also names each node that may be cut off unseen.
  void add_doubted_stores() {
    find_unfinished_starts();
    if (doubted_stores_.empty()) return;
    auto nodes = present_where(
        [&](auto& node) { return !basis_.liveness_known && node.links.state != YesNo::yes; });
    nodes.insert_range(doubted_stores_);
    std::erase_if(problems_, [&](const Problem& one) { return may_be_no_cut(one); });
    add({ProblemCode::store_doubted}, nodes).detail =
        words_of({FactCode::store_may_be_missing, {std::from_range, doubted_stores_}});
  }

  /// Adds what becomes of the replicas on nodes that leave, were replaced, or may never return.
  void add_replicas_to_move() {
    Supposed after{.down = lost_};
    if (!leaving_.empty()) {
      const auto places = seating_ ? ReplicaPlaces{basis_}.of_leaving() : NodePlaces{};
      if (places.shrink_unsafely + places.without_place > 0) after.recommissioned = leaving_;
      if (places.shrink_unsafely > 0) {
        add_of_ranges(ProblemCode::shrinks_unsafely, leaving_);
      } else if (places.without_place > 0) {
        add_of_ranges(ProblemCode::decommissioning_stuck, leaving_).detail =
            report::more_nodes(places.needed);
      } else {
        auto& moving = add_of_ranges(ProblemCode::decommissioning, leaving_);
        for (const auto id : leaving_) moving.replicas += replicas_on(id).value_or(0);
      }
    }
    if (!seating_ || lost_.empty()) return;
    // The free nodes are counted as they are after the steps above.
    const auto places = ReplicaPlaces{basis_, after}.of_nodes(lost_);
    if (places.without_place > 0) {
      add_of_ranges(ProblemCode::lost_without_place, lost_).detail =
          report::more_nodes(places.needed);
    } else if (places.in_doubt > 0) {
      add_of_ranges(ProblemCode::lost_in_doubt, lost_).detail =
          report::more_nodes(places.to_end_doubt);
    } else if (places.without_quorum == 0 && places.replicas.total > 0) {
      add_of_ranges(ProblemCode::lost_with_place, lost_);
    }
  }

  const ImpactBasis& basis_;
  const bool is_unreachable_ = basis_.verdict.state == VerdictState::unreachable;
  const bool is_outage_ = is_unreachable_ || basis_.verdict.state == VerdictState::unavailable;
  std::optional<Seating> seating_;  ///< Empty if there are no range descriptors.
  /// The nodes that the ranges without quorum lack. An empty entry stands for a missing store.
  std::set<std::optional<NodeId>> lacking_;
  std::set<NodeId> doubted_stores_;  ///< The nodes that may lack a store which the outage needs.
  std::set<NodeId> leaving_;
  std::set<NodeId> lost_;
  std::vector<Problem> problems_;
};

/// A dead node counts for CockroachDB until it is decommissioned, also when it is empty. Adds such
/// nodes if they keep the cluster from something. Returns whether there are any.
bool add_dead_members(std::vector<Problem>& problems, const ImpactBasis& basis) {
  // A node that a fault keeps down returns by itself.
  const auto stays_dead = [](const NodeRecord& node) {
    return (node.membership == NodeMembership::dead ||
            node.membership == NodeMembership::never_joined) &&
           !node.explained.contains(Symptom::stopped);
  };
  const auto dead = ids_where(basis.nodes, stays_dead);
  if (dead.empty()) return false;
  std::vector<Fact> blocked;
  const auto members = std::ranges::count_if(basis.nodes, &NodeRecord::is_member);
  if (basis.underreplicated > 0 && members >= kVotersLeast && members < kVotersOfSystemRanges &&
      members + std::ssize(dead) >= kVotersOfSystemRanges)
    blocked.push_back({FactCode::fifth_voter_blocked});
  const auto upgrade = upgrade_in(basis);
  if (upgrade.may_finalize || upgrade.is_held()) blocked.push_back({FactCode::upgrade_blocked});
  if (!blocked.empty())
    problems.push_back({ProblemCode::dead_member, dead, words_of(blocked, ", and ")});
  return true;
}

}  // namespace

void note_symptoms(ImpactBasis& basis, const ClusterSnapshot& snapshot) {
  for (auto& record : basis.nodes) {
    const auto node = std::ranges::lower_bound(snapshot.nodes, record.id, {}, &NodeView::id);
    record.symptom = symptom_of(*node, snapshot).value_or(Symptom::not_live);
    record.away = why_away(*node, record.symptom);
    for (std::size_t i = 0; i < kNames<Symptom>.size(); ++i) {
      const auto symptom = static_cast<Symptom>(i);
      const auto fit = faults_explain(snapshot, *node, symptom);
      if (fit != Fit::no) record.explained[symptom] = fit;
    }
  }
  basis.network.append_range(find_network_problems(basis.nodes, snapshot));
  basis.localities = problem_of_localities(snapshot.nodes);
}

const NodeRecord* taker_of_address(const NodeRecord& node, const ImpactBasis& basis) {
  const auto claim = [](const NodeRecord& one) {
    return AddressClaim{one.id, one.address, one.started_at, !one.is_member(), {}, one.runs()};
  };
  const NodeRecord* taker = nullptr;
  for (const auto& other : basis.nodes) {
    // A node that has come with its own store says nothing about the store of `node`.
    if (other.id < node.id || other.may_have_moved) continue;
    if (has_replaced(claim(other), claim(taker != nullptr ? *taker : node))) taker = &other;
  }
  return taker;
}

bool cannot_return(const NodeRecord& node, const ImpactBasis& basis) {
  return !node.is_member() || node.is_banned || taker_of_address(node, basis) != nullptr;
}

std::vector<NodeId> older_nodes(const ImpactBasis& basis) {
  std::map<NodeId, sql::ServerVersion> versions;
  sql::ServerVersion newest;
  for (const auto& node : basis.nodes) {
    const auto version = sql::parse_build_tag(node.version);
    if (version && node.is_member()) newest = std::max(newest, versions[node.id] = *version);
  }
  return ids_where(versions, [&](const auto& version) { return version < newest; });
}

OpenUpgrade upgrade_in(const ImpactBasis& basis) {
  const std::vector versions(std::from_range, basis.nodes |
                                                  std::views::filter(&NodeRecord::is_member) |
                                                  std::views::transform(&NodeRecord::version));
  return open_upgrade(basis.upgrade, versions);
}

std::vector<Problem> find_problems(const ImpactBasis& basis) {
  auto problems = ProblemFinder{basis}.find();
  const auto state = basis.verdict.state;
  const bool is_calm = problems.empty() && basis.absences.empty();
  const bool has_dead_member =
      is_calm && (state == VerdictState::available || state == VerdictState::degraded) &&
      add_dead_members(problems, basis);
  if (is_calm && state == VerdictState::available) {
    const auto upgrade = upgrade_in(basis);
    if (auto older = older_nodes(basis); !older.empty()) {
      problems.push_back({ProblemCode::versions_differ, std::move(older),
                          upgrade.may_finalize ? finalization_warning(upgrade) + "." : ""});
    } else if (upgrade.is_held() && !has_dead_member) {
      problems.push_back({ProblemCode::upgrade_open, {}, how_to_finalize(upgrade)});
    }
    if (basis.localities) problems.push_back(*basis.localities);
  }
  if (const auto& lasting = basis.differences.lasting;
      !lasting.empty() && (state == VerdictState::available || state == VerdictState::degraded)) {
    problems.push_back({ProblemCode::zones_unmet, {}, words_of(lasting, "; ")});
  }
  return in_order(std::move(problems));
}

}  // namespace faultline::observe
