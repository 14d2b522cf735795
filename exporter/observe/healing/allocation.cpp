#include "exporter/observe/healing/allocation.hpp"

#include <algorithm>
#include <bit>
#include <tuple>
#include <utility>

namespace faultline::observe {

namespace {

using Matches = ZoneRules::Matches;

/// Says which constraints a new replica must match.
struct Demand {
  Matches all_of = 0;
  Matches one_of = 0;             ///< 0: it need not match any.
  Matches one_of_for_voters = 0;  ///< Likewise.
  Matches unmet = 0;              ///< It is better to match these.

  [[nodiscard]] bool allows(Matches matches) const {
    return (matches & all_of) == all_of && (one_of == 0 || (matches & one_of) != 0) &&
           (one_of_for_voters == 0 || (matches & one_of_for_voters) != 0);
  }
  /// Returns what a node should match that is added for this replica.
  [[nodiscard]] Matches of_new_node() const {
    auto matches = all_of;
    for (const auto any : {one_of_for_voters, one_of}) {
      const auto choice = (any & unmet) != 0 ? any & unmet : any;
      if (any != 0 && (matches & any) == 0) matches |= Matches{1} << std::countr_zero(choice);
    }
    return matches;
  }
};

std::string locality_for(const sources::ZoneConfig& config, Matches matches) {
  std::vector<std::string> terms;
  for (std::size_t i = 0; i < config.constraints.size(); ++i) {
    for (const auto& term : config.constraints[i].terms) {
      if ((matches >> i & 1U) != 0 && !std::ranges::contains(terms, term)) terms.push_back(term);
    }
  }
  return locality_of(terms);
}

}  // namespace

/// Holds one range while its replicas are placed one by one.
class Allocator::Range {
 public:
  Range(const Allocator& allocator, const sources::VoterGroup& group,
        const sources::ZoneConfig& config)
      : allocator_(allocator),
        config_(config),
        matches_(allocator.rules_.matches(config)),
        holders_(allocator.seating_.nodes_at(placed_replicas(group))) {
    replicas_.reserve(group.replicas().size() + 2);
    for (const auto slot : placed_replicas(group)) {
      const bool votes = replicas_.size() < group.voters.size();
      const auto kind = allocator.rules_.kind_at(slot);
      const auto& node = allocator.seating_.node(slot);
      replicas_.push_back({kind, matches_[kind], votes, allocator.stays_[slot] != 0,
                           !votes && node && allocator.takers_.contains(*node)});
    }
  }

  [[nodiscard]] Allocation allocate(std::int64_t voters, std::int64_t non_voters) && {
    found_.voters = voters;
    found_.wanted = voters + non_voters;
    place_all(true, voters);
    found_.voters_without_place = std::ssize(found_.lacking);
    // A missing non-voter only holds up the replacement of another non-voter.
    const bool replaces = count(false, false) > 0;
    place_all(false, non_voters);
    if (!replaces) found_.lacking.resize(static_cast<std::size_t>(found_.voters_without_place));
    found_.without_place = std::ssize(found_.lacking);
    for (const auto& one : replicas_) {
      if (one.votes) found_.voter_kinds.push_back(one.kind);
    }
    return std::move(found_);
  }

  [[nodiscard]] NodesNeeded room_for_voters() && {
    const auto locality = locality_for(config_, demand_for(true, nullptr).of_new_node());
    for (std::int64_t i = 0; i < kVotersLeast; ++i) place(true, nullptr);
    return {kVotersLeast - std::ssize(found_.lacking), locality};
  }

 private:
  struct Replica {
    std::size_t kind = ZoneRules::kUnknownKind;
    Matches matches = 0;
    bool votes = true;
    bool stays = true;
    bool can_vote = false;  ///< It is a non-voter that can be promoted.
  };

  [[nodiscard]] std::int64_t count(bool votes, bool stays) const {
    return std::ranges::count_if(
        replicas_, [&](const Replica& one) { return one.votes == votes && one.stays == stays; });
  }

  void place_all(bool votes, std::int64_t wanted) {
    const auto is_gone = [&](const Replica& one) { return one.votes == votes && !one.stays; };
    while (count(votes, true) + count(votes, false) < wanted) place(votes, nullptr);
    while (count(votes, false) > 0) {
      // Of a surplus, the allocator removes first what no constraint needs.
      const auto gone = std::ranges::min_element(replicas_, {}, [&](const Replica& one) {
        return std::pair{!is_gone(one), std::popcount(one.matches)};
      });
      const auto at = gone - replicas_.begin();
      if (count(votes, true) + count(votes, false) <= wanted) place(votes, &*gone);
      replicas_.erase(replicas_.begin() + at);
    }
  }

  [[nodiscard]] Demand demand_for(bool votes, const Replica* replaced) const {
    Demand demand;
    std::int64_t bound = 0;
    std::int64_t voters_bound = 0;
    for (std::size_t i = 0; i < config_.constraints.size(); ++i) {
      const auto& one = config_.constraints[i];
      if (one.of_voters && !votes) continue;
      const auto bit = Matches{1} << i;
      const auto there = std::ranges::count_if(replicas_, [&](const Replica& each) {
        return (each.matches & bit) != 0 && (each.votes || !one.of_voters);
      });
      const bool is_needed = replaced != nullptr && (replaced->matches & bit) != 0;
      if (one.replicas == 0 || (is_needed && there <= one.replicas)) demand.all_of |= bit;
      if (there < one.replicas) demand.unmet |= bit;
      (one.of_voters ? voters_bound : bound) += one.replicas;
      (one.of_voters ? demand.one_of_for_voters : demand.one_of) |= bit;
    }
    if (bound < config_.replicas) demand.one_of = 0;
    if (voters_bound < config_.voters) demand.one_of_for_voters = 0;
    return demand;
  }

  /// Adds a replica on the best node. Without any, it goes on as if a node had been added.
  void place(bool votes, const Replica* replaced) {
    const auto demand = demand_for(votes, replaced);
    std::optional<std::pair<std::size_t, NodeId>> best;
    for (std::size_t kind = 0; kind < matches_.size(); ++kind) {
      const auto node =
          demand.allows(matches_[kind]) ? allocator_.free_node(kind, holders_) : std::nullopt;
      if (!node) continue;
      if (!std::ranges::contains(found_.kinds, kind)) found_.kinds.push_back(kind);
      if (!best || rank(kind, demand) < rank(best->first, demand)) best = {kind, *node};
    }
    const auto promoted = std::ranges::find_if(replicas_, [&](const Replica& one) {
      return votes && one.can_vote && demand.allows(one.matches);
    });
    if (!best && promoted != replicas_.end()) {
      *promoted = {promoted->kind, promoted->matches};
      return;
    }
    ++found_.copies;
    if (best) {
      holders_.push_back(best->second);
      replicas_.push_back({best->first, matches_[best->first], votes});
    } else {
      found_.lacking.push_back(locality_for(config_, demand.of_new_node()));
      replicas_.push_back({ZoneRules::kUnknownKind, demand.of_new_node(), votes});
    }
  }

  /// The lowest is the best: it meets the most unmet constraints, and is farthest from the voters.
  [[nodiscard]] std::tuple<int, int, int> rank(std::size_t kind, const Demand& demand) const {
    const auto& kinds = allocator_.rules_.kinds();
    int in_region = 0;
    int in_zone = 0;
    for (const auto& one : replicas_) {
      if (!one.votes || !one.stays) continue;
      in_region += kinds[one.kind].region == kinds[kind].region ? 1 : 0;
      in_zone += kinds[one.kind].zone == kinds[kind].zone ? 1 : 0;
    }
    return {-std::popcount(matches_[kind] & demand.unmet), in_region, in_zone};
  }

  const Allocator& allocator_;
  const sources::ZoneConfig& config_;
  const std::vector<Matches>& matches_;  ///< By kind.
  std::vector<NodeId> holders_;
  std::vector<Replica> replicas_;
  Allocation found_;
};

Allocator::Allocator(const ZoneRules& rules, const Seating& seating, const Attendance& stays,
                     const std::set<NodeId>& takers, std::int64_t members)
    : rules_(rules),
      seating_(seating),
      stays_(stays),
      takers_(takers),
      members_(members),
      takers_by_kind_(rules.kinds().size()) {
  for (const auto node : takers) {
    for (const auto kind : rules.kinds_on(node)) takers_by_kind_[kind].push_back(node);
  }
}

Allocation Allocator::allocate(const sources::VoterGroup& group, const sources::ZoneConfig& config,
                               bool keeps_all) const {
  const bool is_counted = config.replicas > 0 && !keeps_all;
  auto voters = is_counted ? config.voters : std::ssize(group.voters);
  auto non_voters = (is_counted ? config.replicas : std::ssize(placed_replicas(group))) - voters;
  if (!keeps_all) {
    voters = voters_wanted(voters, members_);
    non_voters = std::clamp<std::int64_t>(members_ - voters, 0, non_voters);
  }
  return Range{*this, group, config}.allocate(voters, non_voters);
}

NodesNeeded Allocator::room_for_voters(const sources::VoterGroup& group,
                                       const sources::ZoneConfig& config) const {
  return Range{*this, group, config}.room_for_voters();
}

std::vector<std::string> Allocator::without_like_store(const sources::VoterGroup& group) const {
  std::vector<std::string> lacking;
  auto holders = seating_.nodes_at(placed_replicas(group));
  for (const auto slot : placed_replicas(group)) {
    if (stays_[slot] != 0) continue;
    if (const auto node = free_node(rules_.kind_at(slot), holders)) {
      holders.push_back(*node);
    } else {
      lacking.push_back(rules_.kinds()[rules_.kind_at(slot)].locality);
    }
  }
  return lacking;
}

bool Allocator::may_be_misplaced(const sources::VoterGroup& group) const {
  const auto& kinds = rules_.kinds();
  const auto has = [&](std::size_t kind, const std::string& label) {
    return std::ranges::binary_search(kinds[kind].labels, label);
  };
  const auto is_full_without_it = [&](const std::string& label) {
    const auto is_inside = [&](sources::Slot slot) { return has(rules_.kind_at(slot), label); };
    const auto leaves_outside = [&](auto slot) { return !is_inside(slot) && stays_[slot] == 0; };
    const auto slots = placed_replicas(group);
    if (std::ranges::count_if(slots, is_inside) < 2 || std::ranges::none_of(slots, leaves_outside))
      return false;
    const auto holders = seating_.nodes_at(slots);
    for (std::size_t kind = 0; kind < kinds.size(); ++kind) {
      if (has(kind, label) && free_node(kind, holders)) return false;
    }
    return true;
  };
  return std::ranges::any_of(group.voters, [&](sources::Slot slot) {
    return std::ranges::any_of(kinds[rules_.kind_at(slot)].labels, is_full_without_it);
  });
}

std::vector<NodeId> Allocator::free_nodes(const sources::VoterGroup& group,
                                          const std::vector<std::size_t>& kinds) const {
  std::vector<NodeId> nodes;
  for (const auto kind : kinds) nodes.append_range(takers_by_kind_[kind]);
  std::ranges::sort(nodes);
  nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
  for (const auto holder : seating_.nodes_at(placed_replicas(group))) std::erase(nodes, holder);
  return nodes;
}

std::optional<NodeId> Allocator::free_node(std::size_t kind,
                                           const std::vector<NodeId>& holders) const {
  for (const auto node : takers_by_kind_[kind]) {
    if (!std::ranges::contains(holders, node)) return node;
  }
  return std::nullopt;
}

}  // namespace faultline::observe
