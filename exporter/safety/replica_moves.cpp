#include "exporter/safety/replica_moves.hpp"

#include <algorithm>
#include <limits>

#include "common/base/text.hpp"
#include "exporter/observe/healing/places.hpp"

namespace faultline::questions {

ReplicaMoves::ReplicaMoves(const ImpactBasis& basis, const ImpactQuestion& question)
    : basis_(basis),
      seating_(basis.placement->groups, basis.stores),
      nodes_staying_(observe::roles_of(basis).counted),
      reserved_(basis.absent_for(ReasonCode::reserved)),
      shedding_(basis.absent_for(ReasonCode::decommissioning)) {
  // The replicas of a node that leaves are moving at this very moment.
  stops_at_once_ =
      shedding_.empty() && (question.ignores_chaosd || question.fault == ImpactFault::partition);
  shedding_.merge(basis.absent_for(ReasonCode::draining));
  std::map<NodeId, std::int64_t> voters;
  std::int64_t total = 0;
  for (const auto& store : basis.placement->groups.stores()) {
    const auto node = observe::node_of(store.id, basis.stores);
    if (node && store.voters > 0) voters[*node] += store.voters;
    total += store.voters;
  }
  for (const auto& [node, count] : voters) {
    with_voters_.insert(node);
    if (2 * count * std::ssize(voters) >= total) well_filled_.insert(node);
  }
  for (const auto& node : basis.nodes) {
    auto& own = localities_[node.id];
    std::string locality;
    for (const auto tier : split(node.locality, ',')) {
      if (tier.empty()) continue;
      add_item(locality, ",", tier);
      own.push_back(locality);
    }
  }
}

std::optional<MoveRisk> ReplicaMoves::risk_of(const std::vector<NodeId>& batch,
                                              const std::set<NodeId>& relied_on) {
  MoveRisk risk;
  std::set<NodeId> holders;
  std::set<NodeId> takers;
  for (const auto& node : basis_.nodes) {
    const bool stops = std::ranges::contains(batch, node.id);
    if (!node.is_member() || (!stops && relied_on.contains(node.id))) continue;
    const bool serves = node.may_be_up() && !shedding_.contains(node.id);
    const bool takes =
        (reserved_.contains(node.id) && !stops) || (!stops_at_once_ && (stops || serves));
    if (!takes && !with_voters_.contains(node.id)) continue;
    risk.nodes.push_back(node.id);
    (takes ? takers : holders).insert(node.id);
  }
  const auto others = stores_beside(holders, takers);
  const bool attracts =
      !std::ranges::includes(well_filled_, takers) ||
      (basis_.underreplicated > 0 && holders.empty() && basis_.missing_stores.empty());
  if (takers.empty() || std::ssize(takers) <= least_to_spare(others, 0, attracts))
    return std::nullopt;
  if (risk.nodes.size() == 1) return risk;

  const auto& first = localities_.at(risk.nodes.front());
  auto shared_end = first.end();
  for (const auto id : risk.nodes) {
    const auto& own = localities_.at(id);
    shared_end = std::mismatch(first.begin(), shared_end, own.begin(), own.end()).first;
  }
  const auto tiers = static_cast<std::size_t>(shared_end - first.begin());
  std::set<std::string> places;
  for (const auto& [id, own] : localities_) {
    if (tiers > 0 && own.size() >= tiers) places.insert(own[tiers - 1]);
  }
  risk.is_lasting = std::ssize(places) < observe::kVotersLeast && basis_.underreplicated == 0;
  risk.why_not_apart =
      tiers == 0 ? "these nodes share no locality" : why_localities_may_not_hold(holders);
  if (!risk.why_not_apart.empty()) return risk;
  if (std::ssize(takers) <= least_to_spare(others, tiers, attracts)) return std::nullopt;
  risk.why_not_apart = "nothing keeps its voters from gathering in " + first[tiers - 1];
  return risk;
}

bool ReplicaMoves::assumes_single_voters_stay() {
  const auto all = seating_.attendance([](NodeId /*id*/) { return true; });
  return !stops_at_once_ && least_to_spare(all, 0, true) < least_to_spare(all, 0, false);
}

observe::Attendance ReplicaMoves::stores_beside(const std::set<NodeId>& holders,
                                                const std::set<NodeId>& takers) const {
  auto others = seating_.attendance([&](NodeId id) { return !holders.contains(id); });
  // A range has one voter on a node at most, so a taker's missing store must not count twice.
  const auto& stores = basis_.placement->groups.stores();
  for (const auto& missing : basis_.missing_stores) {
    for (std::size_t slot = 0; slot < stores.size(); ++slot) {
      if (missing.node && takers.contains(*missing.node) && missing.id == stores[slot].id)
        others[slot] = 1;
    }
  }
  return others;
}

std::int64_t ReplicaMoves::least_to_spare(const observe::Attendance& others, std::size_t tiers,
                                          bool with_single_voters) {
  const auto [known, is_new] = counted_.try_emplace({others, tiers, with_single_voters},
                                                    std::numeric_limits<std::int64_t>::max());
  auto& least = known->second;
  if (!is_new) return least;
  const auto all = seating_.attendance([](NodeId /*id*/) { return true; });
  // The localities of so many tiers have numbers. A node with fewer tiers is a place of its own.
  const auto places_at = [&](std::size_t depth) {
    std::map<std::string, std::size_t> numbers;
    std::vector<std::size_t> places;
    for (const auto& node : seating_.nodes()) {
      const auto own = node ? localities_.find(*node) : localities_.end();
      const bool is_named = own != localities_.end() && depth > 0 && own->second.size() >= depth;
      const auto name = is_named ? own->second[depth - 1] : node_name(node.value_or(NodeId{}));
      places.push_back(numbers.try_emplace(name, numbers.size()).first->second);
    }
    return places;
  };
  const auto places = places_at(tiers);
  const auto finer = places_at(tiers + 1);
  const auto& groups = basis_.placement->groups;
  const bool are_alike = tiers == 0 && std::ranges::count(others, 0) == 0;
  for (std::size_t i = 0; i < (are_alike ? groups.samples().size() : groups.size()); ++i) {
    const auto group = groups[are_alike ? groups.samples()[i] : i];
    const auto voters = std::ssize(group.voters);
    if (voters == 1 && !group.moving && !with_single_voters) continue;
    // A range shrinks when too few nodes stay, and any of its voters may be the one to go.
    const auto spare = (observe::voters_wanted(voters, nodes_staying_) - 1) / 2;
    const auto left = spare - (voters - observe::voters_up(group, others));
    if (left >= least) continue;
    const auto is_apart = [&](sources::Slot slot) {
      return observe::voters_beside(group, all, places, slot) <= spare &&
             observe::voters_beside(group, all, finer, slot) == 1;
    };
    if (tiers == 0 || !std::ranges::all_of(group.voters, is_apart)) least = left;
  }
  return least;
}

std::string ReplicaMoves::why_localities_may_not_hold(const std::set<NodeId>& holders) const {
  if (basis_.localities) return "the nodes' localities have different tiers";
  const auto roles = observe::roles_of(basis_);
  for (const auto& node : basis_.nodes) {
    if (!node.is_member()) continue;
    if (roles.leaving.contains(node.id) || (node.is_dead() && with_voters_.contains(node.id)))
      return "the replicas of " + node_name(node.id) + " are being replaced";
    if (roles.full.contains(node.id) ||
        std::ranges::contains(node.health.facts, ProblemCode::disk_full, observe::problem_of))
      return "a store of " + node_name(node.id) + " is full";
  }
  // A node that is down explains missing replicas. Otherwise some ranges are about to get more.
  const bool is_one_down = std::ranges::any_of(basis_.nodes, [&](const auto& node) {
    return with_voters_.contains(node.id) && (!node.runs() || holders.contains(node.id));
  });
  return basis_.underreplicated > 0 && !is_one_down ? "some ranges are under-replicated" : "";
}

}  // namespace faultline::questions
