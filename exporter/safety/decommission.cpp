#include "exporter/safety/decommission.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "common/base/text.hpp"
#include "common/report/subjects.hpp"
#include "exporter/observe/healing/places.hpp"
#include "exporter/observe/problems/problems.hpp"
#include "exporter/safety/conditions.hpp"
#include "exporter/safety/lost_goals.hpp"
#include "exporter/safety/remedy.hpp"
#include "judge/advice/steps.hpp"

namespace faultline::questions {

namespace {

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
  // The integers count ranges, except `reduced_to` and `replicas_needed`.
  std::int64_t too_few_nodes = 0;  ///< They have no place, whatever their constraints are.
  std::int64_t reduced = 0;        ///< System ranges that go on with fewer replicas.
  std::int64_t users_reduced = 0;  ///< Other ranges that go on with fewer replicas.
  std::int64_t reduced_to = 0;     ///< The most replicas that any of `users_reduced` keeps.
  std::int64_t replicas_needed = 0;
  std::int64_t constrained = 0;          ///< Their constraints rule out the nodes that are free.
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
  // A range that is between two sizes drops a replica, and still has all that it wants.
  if (range.dropped > 0 && range.wanted != range.config->replicas) {
    (is_system ? moves.reduced : moves.users_reduced) += some.ranges;
    if (!is_system) moves.reduced_to = std::max(moves.reduced_to, range.wanted);
  }
  if (range.without_place == 0) return;
  if (range.is_constrained) {
    const bool is_users = !is_system && placement.database_of(some.table) != sql::kProbeDatabase;
    if (moves.constrained == 0 || is_users)
      moves.one_constrained = {some.table, 0, 0, {range.config}};
    moves.constrained += some.ranges;
  } else {
    moves.too_few_nodes += some.ranges;
    moves.replicas_needed = std::max(moves.replicas_needed, range.wanted);
  }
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

struct Conclusion {
  YesNo answer = YesNo::cannot_tell;
  std::string reason;
  std::string wait_for = {};
};

std::string step_to_add(const std::string& what) {
  return judge::step_text({ProblemCode::no_room_to_leave, {}, what});
}

/// Says how to give every replica a place. Lowering num_replicas is not offered, because it shrinks
/// ranges with the same risk as a decommissioning (cockroach#152604).
std::string how_to_make_room(const observe::NodePlaces& found, const observe::NodeRoles& roles) {
  auto text = report::more_nodes(found.needed);
  if (!roles.full.empty())
    text += ", or disk space on " + node_names({roles.full.begin(), roles.full.end()});
  if (std::ssize(roles.takers) + std::ssize(roles.full) < roles.counted)
    text += ", or bring the other nodes back into service";
  return step_to_add(text);
}

std::string how_to_check_zones(const std::vector<NodeId>& leaving) {
  std::string command = "`cockroach node decommission";
  for (const auto id : leaving) command += " " + std::to_string(id.value);
  return command + " --dry-run` checks the zone constraints";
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
  bool may_grow = false;
  places.visit(
      [&](const auto& group) {
        return std::ssize(group.voters) == observe::kVotersLeast &&
               observe::voters_to_spare(group, up) <= 0;
      },
      [&](const auto& /*some*/, const observe::RangePlaces& range) {
        const auto asked = range.config->voters;
        may_grow = may_grow || (asked == 0 ? others_grow : asked > range.voters);
      });
  return may_grow;
}

/// Says which constraint leaves ranges without a place.
std::string why_constrained(const Moves& moves, const observe::ReplicaPlaces& places) {
  const auto& one = moves.one_constrained;
  const auto owner = places.rules().owner_of(one.table);
  const auto shortage = places.rules().shortage(*one.zones.config, places.roles().takers, true);
  const auto ranges = counted(moves.constrained, "range");
  if (shortage.empty())
    return "no node that the zone configuration of " + owner + " allows can take " + ranges;
  return owner + " needs " + shortage + ", so " + ranges + " could not move";
}

/// Says why the place of some ranges is not known.
std::string why_in_doubt(const ImpactBasis& basis, const observe::NodePlaces& found) {
  const auto table = basis.placement->table_name(found.doubted->table);
  const auto whether = "whether the other nodes may take " + counted(found.in_doubt, "range");
  if (!found.doubted->zones.is_hidden) {
    return whether + " depends on what is not known of " + table +
           ": the index or partition of each range, or the locality of a lost store";
  }
  const auto depends = whether + " depends on zone configurations such as that of " + table;
  if (!basis.looks.zones_error.empty())
    return depends + ", which cannot be read (" + basis.looks.zones_error + ")";
  const bool is_admin = basis.zones && basis.zones->is_complete;
  return depends + (is_admin ? ", which the cluster does not show"
                             : ", which Faultline's SQL user may not see");
}

Conclusion by_space(const Moves& moves, const std::string& replicas, const std::string& names) {
  using enum YesNo;
  if (!moves.space_known) {
    return {cannot_tell,
            "there are enough nodes for the " + replicas + " of " + names +
                ", but not every store's space is known",
            "`faultline doctor` says whether crdb_internal.kv_store_status can be read"};
  }
  const auto load = "the " + replicas + " (" + size_words(moves.bytes) + ") of " + names;
  const auto free = size_words(moves.room) + " free below 95 % of their disks";
  std::vector<NodeId> overfull;
  std::vector<NodeId> tight;
  for (const auto& [id, taker] : moves.takers) {
    if (taker.forced > taker.room) overfull.push_back(id);
    if (taker.expected > taker.room) tight.push_back(id);
  }
  const auto add = step_to_add("a node or disk space");
  if (moves.copied > moves.room)
    return {no, load + " do not fit: the other nodes have " + free, add};
  if (!overfull.empty()) {
    const auto full = node_names(overfull) + ", where there is not enough space";
    return {no, "some of " + load + " can only go to " + full, add};
  }
  if (!tight.empty()) return {cannot_tell, load + " may fill " + node_names(tight), add};
  return {yes, "the other " + counted(std::ssize(moves.takers), "node") + " can take " + load +
                   ", and have " + free};
}

/// Returns whether the nodes are enough, and if every replica has a place, whether the space is.
Conclusion conclude(const ImpactBasis& basis, const observe::NodePlaces& found, const Moves& moves,
                    const observe::ReplicaPlaces& places, const std::vector<NodeId>& leaving) {
  using enum YesNo;
  const auto& roles = places.roles();
  const auto names = node_names(leaving);
  if (found.replicas == 0) return {yes, "no replica is on " + names};
  const auto left =
      (moves.takers.empty() ? "no node" : "only " + counted(std::ssize(moves.takers), "node")) +
      " would be left to take replicas";
  const auto add = how_to_make_room(found, roles);
  const auto check_zones = how_to_check_zones(leaving);
  const std::vector full_nodes{std::from_range, roles.full};
  const auto full =
      roles.full.empty() ? "" : "; " + nodes_with_verb(full_nodes, "is", "are") + " full";
  if (found.without_quorum > 0) {
    return {
        no,
        "there is no quorum to move " + counted(found.without_quorum, "range") + " off " + names,
        with_step("Ask again when all ranges have quorum", basis, leaving)};
  }
  if (found.shrink_unsafely > 0) {
    return {no,
            counted(found.shrink_unsafely, "range") +
                " would shrink with no live voter to spare, and would lose quorum if CockroachDB "
                "removed a live voter first",
            add};
  }
  if (moves.too_few_nodes > 0) {
    const auto ranges = counted(moves.too_few_nodes, "range") + " with up to " +
                        counted(moves.replicas_needed, "replica");
    return {no, left + ", too few for " + ranges + full, add};
  }
  if (moves.constrained > 0) return {no, why_constrained(moves, places) + full, add};
  if (may_grow_and_shrink(basis, places)) {
    return {cannot_tell,
            "ranges may still be growing to five voters, and would then shrink with no live voter "
            "to spare",
            "Ask again when the replicas of the nodes that are down are re-replicated"};
  }
  if (found.stalled > 0) {
    return {cannot_tell,
            "the cluster does not use the nodes that could take " + counted(found.stalled, "range"),
            step_to_add("a node with the locality of " + names) + ". " + check_zones};
  }
  if (found.in_doubt > 0) {
    const auto* as_admin =
        "Ask once as an admin, with --url and --no-exporter, or `GRANT admin` to Faultline's SQL "
        "user. ";
    const bool helps = found.doubted->zones.is_hidden && basis.zones && !basis.zones->is_complete;
    return {cannot_tell, why_in_doubt(basis, found), (helps ? as_admin : "") + check_zones};
  }
  if (const auto& table = basis.differences.unsplit; !table.empty()) {
    return {cannot_tell,
            table + " still shares a range with a table whose zone configuration differs",
            "Ask again in a minute. " + check_zones};
  }
  if (std::ssize(roles.takers) + std::ssize(roles.full) >= observe::kVotersLeast ||
      (basis.zones && basis.zones->is_complete))
    return by_space(moves, counted(found.replicas, "replica"), names);
  return {cannot_tell, left + ", which is enough only if num_replicas is below 3 everywhere",
          check_zones};
}

/// Returns a no if the replicas of nodes that are down could only have gone to the `asked` nodes.
std::optional<Conclusion> by_absent_nodes(const ImpactBasis& basis, const std::set<NodeId>& asked) {
  const auto down = basis.nodes_where(
      [&](auto& node) { return node.is_member() && !node.runs() && !asked.contains(node.id); });
  if (down.empty()) return std::nullopt;
  const auto before = observe::ReplicaPlaces{basis, {.recommissioned = asked}}.of_nodes(down);
  const auto after = observe::ReplicaPlaces{basis, {.decommissioned = asked}}.of_nodes(down);
  if (after.without_place <= before.without_place) return std::nullopt;
  return Conclusion{YesNo::no,
                    nodes_with_verb({down.begin(), down.end()}, "is", "are") +
                        " down, and no node would be left to take " +
                        counted(after.replicas_without_place, "replica"),
                    with_step("Ask again when all ranges are fully replicated", basis,
                              {asked.begin(), asked.end()}, down)};
}

/// Returns the doubts that apply to a yes for which replicas move.
std::vector<std::string> what_cannot_be_known(const ImpactBasis& basis, const Moves& moves,
                                              const observe::ZoneRules& rules) {
  std::vector<std::string> doubts;
  // The first kind stands for unknown stores. No constraint can tell the stores of one kind apart.
  if (rules.kinds().size() > 2) {
    if (moves.relies_on_hidden)
      doubts.emplace_back("whether a replica already breaks the hidden constraints of its table");
    if (!basis.zones || !basis.zones->is_complete)
      doubts.emplace_back(
          "whether the system database has constraints; it is assumed to have none");
  }
  if (2 * moves.copied > moves.room)
    doubts.emplace_back(
        "whether the space still suffices if the data grows or ranges differ in size");
  return doubts;
}

void add_consequences(Decommission& found, const ImpactBasis& basis, const Moves& moves) {
  if (moves.users_reduced > 0) {
    add_item(found.note, "; ",
             counted(moves.users_reduced, "range") +
                 " of your tables would continue with fewer replicas: only " +
                 std::to_string(moves.reduced_to) + ", whatever num_replicas says");
  }
  if (moves.reduced > 0) {
    add_item(found.note, "; ",
             counted(moves.reduced, "system range") + " would continue with fewer replicas");
  }
  const auto warning = observe::upgrade_warning(basis, "you decommission");
  if (!warning.empty() && std::ranges::includes(found.nodes, observe::older_nodes(basis)))
    found.note = warning + (found.note.empty() ? "" : ". " + found.note);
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
    found.reason = "the zone configurations are still being read";
    found.wait_for = judge::step_text({ProblemCode::not_read});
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
  auto conclusion = conclude(basis, placed, moves, places, {leaving.begin(), leaving.end()});
  if (conclusion.answer == YesNo::yes) {
    conclusion.reason.insert(0, "decommissioning cannot be undone, but ");
    conclusion =
        by_absent_nodes(basis, {question.nodes.begin(), question.nodes.end()}).value_or(conclusion);
  }
  found.answer = conclusion.answer;
  found.reason = std::move(conclusion.reason);
  // Waiting helps only while a node may return, or something is under way.
  const auto& roles = places.roles();
  const bool is_at_rest = std::ssize(roles.takers) + std::ssize(roles.full) == roles.counted &&
                          placed.without_quorum == 0 && basis.zones &&
                          basis.differences.unsplit.empty();
  advise(found, {conclusion.wait_for, found.answer != YesNo::yes && is_at_rest});
  if (found.answer == YesNo::yes && confirm_advice(found, *list)) {
    add_consequences(found, basis, moves);
    if (placed.replicas > 0) found.cannot_know = what_cannot_be_known(basis, moves, places.rules());
  }
  if (found.answer != YesNo::no) {
    for (const auto& loss : lost_goals(basis, places)) add_item(found.note, "; ", loss);
  }
  found.replicas_to_move = placed.replicas;
  found.ranges_without_place = placed.without_place;
  if (moves.space_known) {
    constexpr double kBytesMax = 1e18;  // A database may report any number.
    found.bytes_to_move = static_cast<std::int64_t>(std::min(moves.bytes, kBytesMax));
    found.bytes_free = static_cast<std::int64_t>(std::min(moves.room, kBytesMax));
  }
  return found;
}

}  // namespace faultline::questions
