#include "exporter/safety/proofs.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/timings.hpp"
#include "exporter/observe/problems/problems.hpp"
#include "exporter/safety/conditions.hpp"

namespace faultline::questions {

/// Goes through the problems, and proves the restarts that would mend them.
class Prover {
 public:
  explicit Prover(const ImpactBasis& basis) : seen_(basis) {}

  [[nodiscard]] std::vector<Problem> prove(std::vector<Problem> problems) && {
    const auto lacking = std::ranges::find(problems, ProblemCode::store_missing, &Problem::code);
    if (is_outage_ && lacking != problems.end()) add_needed_store(*lacking);
    for (auto& problem : problems) {
      const auto code = problem.code;
      if (code == ProblemCode::store_missing || code == ProblemCode::drained) add_restart(problem);
      if (code == ProblemCode::replaced || code == ProblemCode::quorum_gone) add_replaced(problem);
    }
    std::erase_if(problems, [](const Problem& one) {
      return one.nodes.empty() &&
             (one.code == ProblemCode::store_missing || one.code == ProblemCode::drained);
    });
    problems.insert(problems.end(), added_.begin(), added_.end());
    return in_order(std::move(problems));
  }

 private:
  using enum FactCode;

  /// Holds what a restart of one node does in an outage, in ranges.
  struct Trade {
    NodeId node;
    std::int64_t needing = 0;       ///< They have no quorum, and a voter on its missing store.
    std::int64_t cost_now = 0;      ///< They may have quorum now, and lose it during the restart.
    std::int64_t cost_then = 0;     ///< The same, once the absent nodes are back.
    std::set<NodeId> awaited = {};  ///< The absent nodes that make that difference.
  };

  Proof proof_of(std::vector<NodeId> nodes, std::string proviso = {}) {
    has_step_ = true;
    return {std::move(nodes), std::move(proviso)};
  }

  /// A drained node still votes, but nothing shows whether somebody is about to stop it. So no
  /// answer counts on it. Says what a person can do if only such nodes are in the way.
  std::optional<Fact> way_past_drains(NodeId id) {
    auto drained = seen_.absent_for(ReasonCode::draining);
    drained.erase(id);
    if (drained.empty() || has_way_) return std::nullopt;
    auto supposed = seen_;
    std::erase_if(supposed.absences, [](auto& one) { return one.code == ReasonCode::draining; });
    for (auto& node : supposed.nodes) {
      if (drained.contains(node.id)) node.ready.state = YesNo::yes;
    }
    has_way_ = !check_stop(supposed, {id}, seen_.made_at).obstacle;
    if (!has_way_) return std::nullopt;
    return Fact{.code = drains_in_the_way,
                .nodes = {std::from_range, drained},
                .parts = {{nodes_named, {id}}}};
  }

  /// Moves the first of the problem's nodes that can stop into a problem with a proof.
  void add_restart(Problem& problem) {
    constexpr std::size_t kTriedMax = 5;  // Each try visits all ranges.
    Fact obstacle{is_outage_ ? restart_is_useless : no_part};
    for (std::size_t i = 0; i < std::min(problem.nodes.size(), kTriedMax); ++i) {
      if (has_step_ || is_outage_) break;
      const auto id = problem.nodes[i];
      if (const auto found = check_stop(seen_, {id}, seen_.made_at).obstacle) {
        if (i == 0) obstacle = {.code = quoted, .quote = found->sentence};
        obstacle = way_past_drains(id).value_or(obstacle);
        continue;
      }
      added_.push_back({problem.code, {id}, "", 0, problem.seen_at});
      added_.back().proof = proof_of({id});
      std::erase(problem.nodes, id);
    }
    problem.detail = words_of(has_step_ ? Fact{restart_must_wait} : obstacle);
  }

  /// Counts what a restart of the node does. Needs the range descriptors.
  [[nodiscard]] Trade trade_of(NodeId id) const {
    std::set<NodeId> sure;
    std::set<NodeId> possible;
    std::set<NodeId> later;
    for (const auto& node : seen_.nodes) {
      if (observe::cannot_return(node, seen_)) continue;
      if (node.may_be_up()) possible.insert(node.id);
      const auto* absence = absence_of(seen_, {}, node.id);
      const bool may_go = absence != nullptr && absence->code != ReasonCode::draining;
      if (node.id == id) continue;
      later.insert(node.id);
      if (node.runs() && !node.away && !may_go && node.stores.allows_yes()) sure.insert(node.id);
    }
    const auto& groups = seen_.placement->groups;
    const observe::Seating seating{groups, seen_.stores};
    const auto surely = seating.attendance(sure);
    const auto then = seating.attendance(later);
    const auto possibly = seating.attendance(possible);
    const auto is_here = seating.attendance(std::set{id});
    later.insert(id);
    const auto all = seating.attendance(later);
    const auto is_missing = [&](sources::Slot slot) {
      return std::ranges::any_of(seen_.missing_stores, [&](const MissingStore& store) {
        return store.node == id && store.id == groups.stores()[slot].id;
      });
    };
    Trade trade{id};
    for (const auto group : each_of(groups)) {
      if (observe::has_quorum(group, surely)) continue;
      if (std::ranges::any_of(group.voters, is_missing)) trade.needing += group.ranges;
      if (observe::voters_up(group, is_here) == 0) continue;
      if (!observe::has_quorum(group, then) && observe::has_quorum(group, all))
        trade.cost_then += group.ranges;
      if (!observe::has_quorum(group, possibly)) continue;
      trade.cost_now += group.ranges;
      for (const auto slot : group.voters) {
        if (then[slot] > surely[slot]) trade.awaited.insert(*seating.node(slot));
      }
    }
    return trade;
  }

  /// Moves the node whose missing store the most ranges need into a problem of its own.
  void add_needed_store(Problem& problem) {
    if (seen_.placement == nullptr || has_step_ || cannot_rejoin_) return;
    Trade best;
    for (const auto id : problem.nodes) {
      auto trade = trade_of(id);
      if (std::pair{trade.needing, -trade.cost_now} > std::pair{best.needing, -best.cost_now})
        best = std::move(trade);
    }
    if (best.needing == 0) return;
    std::erase(problem.nodes, best.node);
    auto& needed = added_.emplace_back(Problem{ProblemCode::store_needed, {best.node}});
    needed.seen_at = problem.seen_at;
    Fact cost{restart_has_a_cost, {std::from_range, best.awaited}, best.cost_now, best.needing};
    if (best.cost_now == 0) {
      cost.code = restart_is_free;
      needed.proof = proof_of(needed.nodes);
    } else if (best.cost_then == 0 && !cost.nodes.empty()) {
      cost.code = restart_after_return;
      needed.proof = proof_of(needed.nodes, words_of({once_back, cost.nodes}));
    }
    needed.detail = words_of(cost);
  }

  /// Ranges get voters on a node that has just joined. Returns whether the descriptors were read
  /// late enough to show that, and show no range in the middle of it.
  [[nodiscard]] bool has_settled(const observe::NodeRecord& node) const {
    if (seen_.placement == nullptr) return false;
    const auto& groups = seen_.placement->groups;
    for (const auto i : groups.samples()) {
      if (groups[i].moving || groups[i].voters.size() % 2 == 0) return false;
    }
    if (!seen_.cluster_clock || !seen_.placement_read_at || !node.started_at) return false;
    return seen_.cluster_clock->to_observer(*node.started_at) + timings::kReturnTakesMax <
           *seen_.placement_read_at;
  }

  /// Adds the way back to its old store for a node whose address another has.
  void add_replaced(const Problem& problem) {
    if (has_step_) return;
    const auto id = problem.nodes.front();
    const auto node = std::ranges::find(seen_.nodes, id, &observe::NodeRecord::id);
    const auto* taker = node->is_banned ? nullptr : observe::taker_of_address(*node, seen_);
    if (taker == nullptr || !has_settled(*taker)) return;
    if (is_outage_ ? !cannot_rejoin_ && trade_of(taker->id).cost_now == 0
                   : !check_stop(seen_, {taker->id}, seen_.made_at).obstacle) {
      added_.push_back({problem.code, {id}, node_name(taker->id)});
      added_.back().proof = proof_of({taker->id});
    }
  }

  const ImpactBasis& seen_;
  const bool is_outage_ = seen_.verdict.state == VerdictState::unavailable ||
                          seen_.verdict.state == VerdictState::unreachable;
  /// A node that stops could not rejoin, as with a refused certificate.
  const bool cannot_rejoin_ = std::ranges::any_of(seen_.closed_ports, [](const Problem& one) {
    return kind_of(one.code).stop == ProblemKind::Stop::forbidden;
  });
  bool has_step_ = false;
  bool has_way_ = false;
  std::vector<Problem> added_;
};

std::vector<Problem> problems_with_proofs(const ImpactBasis& basis) {
  return Prover{basis}.prove(observe::find_problems(basis));
}

}  // namespace faultline::questions
