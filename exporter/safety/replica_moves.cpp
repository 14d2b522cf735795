#include "exporter/safety/replica_moves.hpp"

#include <algorithm>
#include <limits>

#include "common/base/text.hpp"

namespace faultline::questions {

namespace {

std::size_t shared_tiers(const auto& one, const auto& other) {
  return static_cast<std::size_t>(std::ranges::mismatch(one, other).in1 - one.begin());
}

}  // namespace

ReplicaMoves::ReplicaMoves(const ImpactBasis& basis, const ImpactQuestion& question)
    : basis_(basis),
      seating_(basis.placement->groups, basis.stores),
      roles_(observe::roles_of(basis)),
      reserved_(basis.absent_for(ReasonCode::reserved)),
      shedding_(basis.absent_for(ReasonCode::decommissioning)) {
  // The replicas of a node that leaves are moving at this very moment.
  stops_at_once_ =
      shedding_.empty() && (question.ignores_chaosd || question.fault == ImpactFault::partition);
  shedding_.merge(basis.absent_for(ReasonCode::draining));
  std::map<NodeId, std::int64_t> voters;
  for (const auto& store : basis.placement->groups.stores()) {
    const auto node = observe::node_of(store.id, basis.stores);
    if (node && store.voters > 0) voters[*node] += store.voters;
  }
  const auto total = sum_of(basis.placement->groups.stores(), &sources::StoreReplicas::voters);
  for (const auto& [node, count] : voters) {
    with_voters_.insert(node);
    if (2 * count * std::ssize(voters) >= total) well_filled_.insert(node);
  }
  for (const auto& node : basis.nodes) {
    localities_[node.id] = split(node.locality, ',');
    std::erase(localities_[node.id], "");
  }
}

std::optional<Fact> ReplicaMoves::risk_of(const std::vector<NodeId>& batch,
                                          const std::set<NodeId>& relied_on) {
  Fact risk{FactCode::may_move_to};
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
  auto others = seating_.attendance([&](NodeId id) { return !holders.contains(id); });
  // A range has one voter on a node at most, so a taker's missing store must not count twice.
  for (auto [store, is_other] : std::views::zip(basis_.placement->groups.stores(), others)) {
    for (const auto& missing : basis_.missing_stores) {
      if (missing.node && takers.contains(*missing.node) && missing.id == store.id) is_other = 1;
    }
  }
  const bool attracts =
      !std::ranges::includes(well_filled_, takers) ||
      (basis_.underreplicated > 0 && holders.empty() && basis_.missing_stores.empty());
  if (takers.empty() || std::ssize(takers) <= least_to_spare(others, {}, attracts))
    return std::nullopt;
  if (risk.nodes.size() == 1) return risk;

  auto place = localities_.at(risk.nodes.front());
  for (const auto id : risk.nodes) place.resize(shared_tiers(place, localities_.at(id)));
  std::set<Tiers> places;
  for (const auto& own : localities_ | std::views::values) {
    if (own.size() >= place.size()) places.emplace(own.begin(), own.begin() + std::ssize(place));
  }
  risk.code = FactCode::may_gather;
  risk.is_lasting = std::ssize(places) < observe::kVotersLeast && basis_.underreplicated == 0;
  auto& why = risk.parts.emplace_back(place.empty() ? Fact{FactCode::no_shared_locality}
                                                    : why_localities_may_not_hold(holders));
  for (const auto tier : place) add_item(why.quote, ",", tier);
  if (why.code == FactCode::not_apart &&
      std::ssize(takers) <= least_to_spare(others, place, attracts))
    return std::nullopt;
  return risk;
}

bool ReplicaMoves::assumes_single_voters_stay() {
  const auto all = seating_.attendance([](NodeId /*id*/) { return true; });
  return !stops_at_once_ && least_to_spare(all, {}, true) < least_to_spare(all, {}, false);
}

// Localities are nested, so it is best to put each voter as far from the earlier ones as it can be.
std::size_t ReplicaMoves::closeness_if_gathered(const Tiers& place, std::size_t voters) const {
  std::map<NodeId, std::size_t> costs;
  for (const auto& [id, own] : localities_) {
    if (own.size() != localities_.begin()->second.size()) return 0;
    costs[id] = 0;
  }
  std::size_t sum = 0;
  for (std::size_t i = 0; i < std::min(voters, localities_.size()); ++i) {
    const auto [best, cost] = *std::ranges::min_element(costs, {}, [&](const auto& one) {
      const bool is_outside = shared_tiers(place, localities_.at(one.first)) < place.size();
      return std::pair{2 * i < voters && is_outside, one.second};
    });
    sum += cost;
    costs.erase(best);
    for (auto& [id, more] : costs) more += shared_tiers(localities_.at(id), localities_.at(best));
  }
  return sum;
}

std::int64_t ReplicaMoves::least_to_spare(const observe::Attendance& others, const Tiers& place,
                                          bool with_single_voters) {
  const auto [known, is_new] = counted_.try_emplace({others, place, with_single_voters},
                                                    std::numeric_limits<std::int64_t>::max());
  auto& least = known->second;
  if (!is_new) return least;
  // The tiers that each two stores share. A node is a tier too, and a lost store is close to all.
  constexpr std::size_t kSameNode = 1000;
  std::vector<std::vector<std::size_t>> shared;
  for (const auto& one : seating_.nodes()) {
    if (place.empty()) break;  // Only `stays_spread` reads them.
    const auto shared_with = [&](auto& other) {
      const bool are_two = one && other && one != other;
      return are_two ? shared_tiers(localities_[*one], localities_[*other]) : kSameNode;
    };
    shared.emplace_back(std::from_range, seating_.nodes() | std::views::transform(shared_with));
  }
  std::map<std::size_t, std::size_t> gathered;  // By the number of voters.
  const auto stays_spread = [&](std::span<const sources::Slot> voters, std::int64_t spare) {
    bool is_apart = true;
    std::size_t closeness = 0;
    for (const auto [i, slot] : voters | std::views::enumerate) {
      std::int64_t beside = 1;
      for (const auto earlier : voters | std::views::take(i)) {
        closeness += shared[slot][earlier];
        beside += shared[slot][earlier] >= place.size() ? 1 : 0;
        is_apart = is_apart && shared[slot][earlier] <= place.size();
      }
      is_apart = is_apart && beside <= spare;
    }
    if (is_apart || std::ssize(voters) != (2 * spare) + 1) return is_apart;
    if (!gathered.contains(voters.size()))
      gathered[voters.size()] = closeness_if_gathered(place, voters.size());
    return closeness < gathered[voters.size()];
  };
  const auto& groups = basis_.placement->groups;
  const bool are_alike = place.empty() && std::ranges::count(others, 0) == 0;
  for (std::size_t i = 0; i < (are_alike ? groups.samples().size() : groups.size()); ++i) {
    const auto group = groups[are_alike ? groups.samples()[i] : i];
    const auto voters = std::ssize(group.voters);
    if (voters == 1 && !group.moving && !with_single_voters) continue;
    // A range shrinks when too few nodes stay, and any of its voters may be the one to go.
    const auto spare = (observe::voters_wanted(voters, roles_.counted) - 1) / 2;
    const auto left = spare - (voters - observe::voters_up(group, others));
    if (left < least && (place.empty() || !stays_spread(group.voters, spare))) least = left;
  }
  return least;
}

Fact ReplicaMoves::why_localities_may_not_hold(const std::set<NodeId>& holders) const {
  using enum FactCode;
  if (basis_.localities) return {tiers_differ};
  for (const auto& node : basis_.nodes) {
    if (!node.is_member()) continue;
    if (roles_.leaving.contains(node.id) || (node.is_dead() && with_voters_.contains(node.id)))
      return {being_replaced, {node.id}};
    if (roles_.full.contains(node.id) ||
        std::ranges::contains(node.health.facts, ProblemCode::disk_full, observe::problem_of))
      return {store_is_full, {node.id}};
  }
  // A node that is down explains missing replicas. Otherwise some ranges are about to get more.
  const bool is_one_down = std::ranges::any_of(basis_.nodes, [&](const auto& node) {
    return with_voters_.contains(node.id) && (!node.runs() || holders.contains(node.id));
  });
  return {basis_.underreplicated > 0 && !is_one_down ? replicas_missing : not_apart};
}

}  // namespace faultline::questions
