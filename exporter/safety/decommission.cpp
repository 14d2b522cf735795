#include "exporter/safety/decommission.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "common/cluster/upgrade.hpp"
#include "common/report/subjects.hpp"
#include "exporter/observe/healing/places.hpp"
#include "exporter/observe/problems/problems.hpp"
#include "exporter/safety/conditions.hpp"
#include "exporter/safety/lost_goals.hpp"

namespace faultline::questions {

namespace {

using enum FactCode;
using observe::kVotersOfSystemRanges;

std::string size_words(double bytes) {
  const auto units = {" KiB", " MiB", " GiB", " TiB"};
  const auto* unit = units.begin();
  for (bytes /= 1024; bytes >= 10'000 && unit + 1 != units.end(); ++unit) bytes /= 1024;
  return std::to_string(static_cast<std::int64_t>(bytes)) + *unit;
}

/// Holds what one node would have to take. The sizes are in bytes.
struct Taker {
  double room = 0;      ///< What it takes until its stores are full.
  double forced = 0;    ///< What can go to no other node.
  double expected = 0;  ///< Its share, if the data is spread by free room.
};

/// Sums up what leaves the nodes. Where it can go is decided by observe::ReplicaPlaces.
struct Moves {
  std::map<NodeId, Taker> takers;
  Fact users{users_reduced};             ///< Users' ranges that go on with fewer replicas.
  Fact system{system_reduced};           ///< System ranges that do so.
  Fact too_few{too_few_takers};          ///< They have no place, and no constraints.
  std::int64_t constrained = 0;          ///< They have no place that their constraints allow.
  observe::ZonedRanges one_constrained;  ///< It is of a user's table, if any is.
  bool relies_on_hidden = false;         ///< Some move, and their configuration is hidden.
  // The sizes are in bytes, and assume that all replicas of a store are equally large.
  double bytes = 0;
  double copied = 0;  ///< What the takers get.
  double room = 0;
  bool space_known = true;
};

/// Spreads so many copies of `bytes` each over the `free` nodes.
void spread(Moves& moves, double bytes, std::int64_t copies, const std::vector<NodeId>& free) {
  const auto all = bytes * static_cast<double>(copies);
  moves.copied += all;
  double room = 0;
  for (const auto id : free) room += moves.takers[id].room;
  for (const auto id : free) {
    auto& taker = moves.takers[id];
    taker.expected += all * taker.room / std::max(room, 1.0);
    if (std::ssize(free) == copies) taker.forced += bytes;
  }
}

/// Counts ranges by why they go on with fewer replicas, or have no place.
void count_shortfall(Moves& moves, const sources::PlacementPart& placement,
                     const observe::ZonedRanges& some, const observe::RangePlaces& range) {
  const bool is_system = some.table == sources::kSystemRanges;
  const auto add_to = [&](Fact& found) {
    found.count += some.ranges;
    found.total = std::max(found.total, range.wanted);
  };
  // A range that is between two sizes drops a replica, and still has all that it wants.
  const auto replicas = std::ssize(observe::placed_replicas(placement.groups[some.group]));
  if (replicas > range.wanted && range.wanted != range.config->replicas)
    add_to(is_system ? moves.system : moves.users);
  if (range.without_place == 0) return;
  if (range.config->constraints.empty()) return add_to(moves.too_few);
  const bool is_users = !is_system && placement.database_of(some.table) != sql::kProbeDatabase;
  if (moves.constrained == 0 || is_users)
    moves.one_constrained = {some.table, 0, 0, {range.config}};
  moves.constrained += some.ranges;
}

/// Works out the `Moves` of the leaving nodes, one group of ranges at a time.
Moves count_moves(const ImpactBasis& basis, const observe::ReplicaPlaces& places) {
  const auto& placement = *basis.placement;
  const auto leaves = places.seating().attendance(places.roles().leaving);
  Moves moves;
  auto room = observe::room_by_node(basis);
  for (const auto id : places.roles().takers) {
    if (!room.contains(id)) moves.space_known = false;
    moves.takers[id].room = room[id];
    moves.room += room[id];
  }
  std::vector<double> replica_bytes(leaves.size());  // Indexed by slot.
  for (std::size_t slot = 0; slot < leaves.size(); ++slot) {
    if (leaves[slot] == 0) continue;
    const auto& store = placement.groups.stores()[slot];
    const auto space = placement.space.find(store.id);
    moves.space_known = moves.space_known && space != placement.space.end();
    if (space == placement.space.end()) continue;
    const auto used = static_cast<double>(std::max<std::int64_t>(space->second.used, 0));
    moves.bytes += used;
    replica_bytes[slot] = used / static_cast<double>(store.voters + store.others);
  }
  const auto add = [&](const observe::ZonedRanges& some, const observe::RangePlaces& range) {
    count_shortfall(moves, placement, some, range);
    if (some.zones.is_hidden && range.copies > 0) moves.relies_on_hidden = true;
    if (range.without_place > 0) return;
    const auto group = placement.groups[some.group];
    double bytes = 0;
    for (const auto slot : group.replicas())
      bytes += replica_bytes[slot] * static_cast<double>(some.ranges);
    spread(moves, bytes / static_cast<double>(observe::replicas_among(group, leaves)), range.copies,
           places.allocator().free_nodes(group, range.kinds));
  };
  places.visit([&](const auto& group) { return observe::replicas_among(group, leaves) > 0; }, add);
  return moves;
}

Fact step_to_add(const Fact& what) {
  return step_against({ProblemCode::no_room_to_leave, {}, words_of(what)});
}

/// Says how to give every replica a place. Lowering num_replicas is not offered, because it shrinks
/// ranges with the same risk as a decommissioning (cockroach#152604).
Fact how_to_make_room(const observe::NodePlaces& found, const observe::NodeRoles& roles) {
  Fact room{.code = room_needed, .quote = report::more_nodes(found.needed)};
  if (!roles.full.empty()) room.parts.push_back({or_disk_space, {std::from_range, roles.full}});
  if (roles.lacks_a_member()) room.parts.push_back({or_others_back});
  return step_to_add(room);
}

/// Returns whether ranges whose num_replicas is not seen may still be growing to five voters. By
/// default every system range wants five, except those of the time series.
bool may_be_growing(const sources::VoterGroups& groups) {
  for (const auto sample : groups.samples()) {
    if (std::ssize(groups[sample].voters) == kVotersOfSystemRanges - 1) return true;
  }
  return std::ranges::any_of(groups.named(), [&](const sources::KnownRange& range) {
    const auto kind = observe::system_range(range);
    return !kind.empty() && kind != "timeseries" &&
           std::ssize(groups[range.group].voters) < kVotersOfSystemRanges;
  });
}

/// With the fifth node, ranges grow faster than their descriptors are read. One that has got its
/// fourth voter shrinks again if `staying` nodes are too few. Returns whether that can happen to a
/// range that has no live voter to spare.
bool may_grow_and_shrink(const ImpactBasis& basis, const observe::ReplicaPlaces& places) {
  const auto members = observe::roles_of(basis).counted;
  if (members < kVotersOfSystemRanges || places.roles().counted >= kVotersOfSystemRanges)
    return false;
  const auto up = places.seating().attendance(places.roles().up);
  const bool others_grow = may_be_growing(basis.placement->groups);
  bool grows = false;
  places.visit(
      [&](const auto& group) {
        return std::ssize(group.voters) == observe::kVotersLeast &&
               observe::voters_to_spare(group, up) <= 0;
      },
      [&](const auto& /*some*/, const observe::RangePlaces& range) {
        const auto asked = range.config->voters;
        grows = grows || (asked == 0 ? others_grow : asked > range.voters);
      });
  return grows;
}

/// Says which constraint leaves ranges without a place.
Fact why_constrained(const Moves& moves, const observe::ReplicaPlaces& places) {
  const auto& one = moves.one_constrained;
  const auto shortage = places.rules().shortage(*one.zones.config, places.roles().takers);
  auto why = shortage.value_or(Fact{});
  why.code = shortage ? constraint_unmet : no_store_allowed;
  why.total = moves.constrained;
  why.names = {places.rules().owner_of(one.table)};
  return why;
}

/// Says why the place of some ranges is not known.
Fact why_in_doubt(const ImpactBasis& basis, const observe::NodePlaces& placed,
                  std::vector<Fact> steps) {
  const bool is_hidden = placed.doubted->zones.is_hidden;
  const auto why = !basis.looks.zones_error.empty()          ? zones_unread
                   : basis.zones && basis.zones->is_complete ? zones_not_shown
                                                             : zones_hidden;
  if (is_hidden && why == zones_hidden) steps.insert(steps.begin(), {as_admin});
  return {.code = is_hidden ? zones_in_doubt : partition_unknown,
          .count = placed.in_doubt,
          .parts = {{.code = why, .quote = basis.looks.zones_error}},
          .quote = basis.placement->table_name(placed.doubted->table),
          .steps = steps};
}

Fact by_space(const Moves& moves, std::int64_t replicas, const std::vector<NodeId>& leaving) {
  if (!moves.space_known) return {.code = space_unknown, .nodes = leaving, .total = replicas};
  const Fact load{moved_load, leaving, 0, replicas, {}, size_words(moves.bytes)};
  Fact found{.code = takers_suffice,
             .total = std::ssize(moves.takers),
             .parts = {load},
             .quote = size_words(moves.room)};
  for (const auto& [code, share] :
       {std::pair{only_full_takers, &Taker::forced}, {may_fill, &Taker::expected}}) {
    for (const auto& [id, taker] : moves.takers) {
      if (taker.*share <= taker.room || (found.code != takers_suffice && found.code != code))
        continue;
      found.code = code;
      found.nodes.push_back(id);
    }
  }
  if (moves.copied > moves.room) found.code = no_space;
  if (found.code != takers_suffice) found.steps = {step_to_add({node_or_space})};
  return found;
}

/// Returns whether the nodes are enough, and if every replica has a place, whether the space is.
Fact by_places(const ImpactBasis& basis, const observe::NodePlaces& placed, const Moves& moves,
               const observe::ReplicaPlaces& places, const std::vector<NodeId>& leaving) {
  const auto& roles = places.roles();
  if (placed.replicas.total == 0) return {nothing_to_move, leaving};
  if (placed.without_quorum > 0)
    return {.code = cannot_move,
            .nodes = leaving,
            .count = placed.without_quorum,
            .steps = next_step(basis, leaving)};
  const Fact left{.code = moves.takers.empty() ? no_node : only_nodes,
                  .count = std::ssize(moves.takers)};
  if (placed.without_place + placed.shrink_unsafely > 0) {
    auto lacking = moves.too_few;
    lacking.parts = {left};
    if (lacking.count == 0 && moves.constrained > 0) lacking = why_constrained(moves, places);
    if (placed.shrink_unsafely > 0)
      lacking = {.code = would_shrink, .count = placed.shrink_unsafely};
    if (!roles.full.empty())
      lacking.parts.push_back({some_are_full, {std::from_range, roles.full}});
    lacking.steps = {how_to_make_room(placed, roles)};
    return lacking;
  }
  if (may_grow_and_shrink(basis, places)) return {may_grow};
  const Fact check{dry_run, leaving};
  if (placed.stalled > 0) {
    const auto add = step_to_add({node_of_their_kind, leaving});
    return {.code = takers_unused, .count = placed.stalled, .steps = {add, check}};
  }
  if (placed.in_doubt > 0) return why_in_doubt(basis, placed, {check});
  if (!basis.differences.unsplit.empty())
    return {.code = still_unsplit, .quote = basis.differences.unsplit, .steps = {check}};
  if (std::ssize(roles.takers) + std::ssize(roles.full) >= observe::kVotersLeast ||
      (basis.zones && basis.zones->is_complete))
    return by_space(moves, placed.replicas.total, leaving);
  return {.code = replicas_unseen, .parts = {left}, .steps = {check}};
}

/// Returns a no if the replicas of nodes that are down could only have gone to the `asked` nodes.
std::optional<Fact> by_absent_nodes(const ImpactBasis& basis, const std::set<NodeId>& asked) {
  const auto down = basis.nodes_where(
      [&](auto& node) { return node.is_member() && !node.runs() && !asked.contains(node.id); });
  if (down.empty()) return std::nullopt;
  const auto before = observe::ReplicaPlaces{basis, {.recommissioned = asked}}.of_nodes(down);
  const auto after = observe::ReplicaPlaces{basis, {.decommissioned = asked}}.of_nodes(down);
  if (after.without_place <= before.without_place) return std::nullopt;
  return Fact{.code = needed_by_others,
              .nodes = {std::from_range, down},
              .total = after.replicas.without_free_node,
              .steps = next_step(basis, {std::from_range, asked}, down)};
}

/// Returns the doubts that apply to a yes for which replicas move.
std::vector<std::string> what_cannot_be_known(const ImpactBasis& basis, const Moves& moves,
                                              const observe::ZoneRules& rules) {
  std::vector<std::string> doubts;
  // The first kind stands for unknown stores. No constraint can tell the stores of one kind apart.
  const bool kinds_differ = rules.kinds().size() > 2;
  if (kinds_differ && moves.relies_on_hidden) doubts.push_back(words_of({hidden_may_be_broken}));
  if (kinds_differ && (!basis.zones || !basis.zones->is_complete))
    doubts.push_back(words_of({system_unconstrained}));
  if (2 * moves.copied > moves.room) doubts.push_back(words_of({data_may_grow}));
  return doubts;
}

void add_consequences(Decommission& found, const ImpactBasis& basis, const Moves& moves) {
  for (const auto& reduced : {moves.users, moves.system}) {
    if (reduced.count > 0) add_words(found.note, "; ", reduced);
  }
  if (!std::ranges::includes(found.nodes, observe::older_nodes(basis))) return;
  const auto warning = finalization_warning(observe::upgrade_in(basis), "you decommission");
  add_words(found.note, ". ", {.code = quoted, .quote = warning});
}

}  // namespace

Result<Decommission> decommission(const ImpactBasis& known, const ImpactQuestion& question,
                                  WallTime now) {
  // The last configurations serve a forecast, but any of them may have changed since.
  auto basis = known;
  if (!basis.looks.zones_error.empty()) basis.zones.reset();
  if (auto checked = check_nodes(basis, question); !checked) return checked.error();
  Decommission found;
  found.nodes = question.nodes;
  const auto list = begin_advice(found, basis, question, now, {.removes = true});
  if (!list) return found;
  if (basis.looks.awaits_zones(question.asked, question.waited)) {
    found.pending = true;
    conclude(found, {.code = zones_awaited, .steps = {step_against({ProblemCode::not_read})}});
    return found;
  }
  auto leaving = basis.absent_for(ReasonCode::decommissioning);
  leaving.insert_range(question.nodes);
  auto busy = up_nodes(basis);
  std::erase_if(busy,
                [&](NodeId id) { return list->nodes.proven.contains(id) || leaving.contains(id); });
  const observe::ReplicaPlaces places{basis, {.decommissioned = leaving, .busy = busy}};
  found.takers.assign(places.roles().takers.begin(), places.roles().takers.end());
  const auto placed = places.of_nodes(leaving);
  const auto moves = count_moves(basis, places);
  conclude(found, by_places(basis, placed, moves, places, {std::from_range, leaving}));
  if (found.answer == YesNo::yes) {
    if (const auto needed = by_absent_nodes(basis, {std::from_range, question.nodes}))
      conclude(found, *needed);
  }
  // Waiting helps only while a node may return, or something is under way.
  const bool is_at_rest = !places.roles().lacks_a_member() && placed.without_quorum == 0 &&
                          basis.zones && basis.differences.unsplit.empty();
  found.waiting_is_useless = found.answer != YesNo::yes && is_at_rest;
  if (found.answer == YesNo::yes && confirm_advice(found, *list)) {
    add_consequences(found, basis, moves);
    if (placed.replicas.total > 0)
      found.cannot_know = what_cannot_be_known(basis, moves, places.rules());
  }
  if (found.answer != YesNo::no) {
    for (const auto& loss : lost_goals(basis, places)) add_words(found.note, "; ", loss);
  }
  found.replicas_to_move = placed.replicas.total;
  found.ranges_without_place = placed.without_place;
  if (moves.space_known) {
    constexpr double kBytesMax = 1e18;  // A database may report any number.
    found.bytes_to_move = static_cast<std::int64_t>(std::min(moves.bytes, kBytesMax));
    found.bytes_free = static_cast<std::int64_t>(std::min(moves.room, kBytesMax));
  }
  return found;
}

}  // namespace faultline::questions
