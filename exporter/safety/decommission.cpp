#include "exporter/safety/decommission.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/node_names.hpp"
#include "common/report/subjects.hpp"
#include "exporter/observe/healing/places.hpp"
#include "exporter/observe/problems/problems.hpp"
#include "exporter/safety/conditions.hpp"
#include "exporter/safety/remedy.hpp"
#include "judge/advice/steps.hpp"
#include "judge/headline/rebuild.hpp"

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
  // These fields count ranges, except the last two.
  std::int64_t too_few_nodes = 0;  ///< They have no place, whatever their constraints are.
  std::int64_t in_change = 0;  ///< They have no place, unless one of their voters is about to go.
  std::int64_t reduced = 0;    ///< System ranges that go on with fewer replicas.
  std::int64_t users_reduced = 0;  ///< Other ranges that go on with fewer replicas.
  std::int64_t reduced_to = 0;     ///< The most replicas that any of `users_reduced` keeps.
  std::int64_t replicas_needed = 0;
  // The sizes are in bytes, and assume that all replicas of a store are equally large.
  double bytes = 0;
  double copied = 0;  ///< What the takers get.
  double room = 0;
  bool space_known = true;
};

/// Works out the `Moves` of the leaving nodes, one group of ranges at a time.
class MoveCounter {
 public:
  MoveCounter(const ImpactBasis& basis, const observe::ReplicaPlaces& places)
      : placement_(*basis.placement),
        places_(places),
        leaves_(places.seating().attendance(places.roles().leaving)),
        replica_bytes_(leaves_.size()) {
    auto room = observe::room_by_node(basis);
    for (const auto id : places.roles().takers) {
      moves_.space_known = moves_.space_known && room.contains(id);
      moves_.takers[id].room = room[id];
      moves_.room += room[id];
    }
    for (std::size_t slot = 0; slot < leaves_.size(); ++slot) {
      if (leaves_[slot] == 0) continue;
      const auto& store = placement_.groups.stores()[slot];
      const auto space = placement_.space.find(store.id);
      moves_.space_known = moves_.space_known && space != placement_.space.end();
      if (space == placement_.space.end()) continue;
      const auto used = static_cast<double>(std::max<std::int64_t>(space->second.used, 0));
      moves_.bytes += used;
      replica_bytes_[slot] = used / static_cast<double>(store.voters + store.others);
    }
  }

  [[nodiscard]] Moves count() && {
    for (const auto& [id, table] : placement_.groups.tables()) {
      for (const auto& share : table.shares) {
        add(placement_.groups[share.group], share.ranges, id == sources::kSystemRanges);
      }
    }
    return std::move(moves_);
  }

 private:
  void add(const sources::VoterGroup& group, std::int64_t ranges, bool is_system) {
    std::int64_t leaving = 0;
    double bytes = 0;
    for (const auto slots : {group.voters, group.others}) {
      for (const auto slot : slots) {
        leaving += leaves_[slot];
        bytes += replica_bytes_[slot] * static_cast<double>(ranges);
      }
    }
    if (leaving == 0) return;
    const auto range = places_.of_range(group);
    const auto voters = std::ssize(group.voters);
    if (range.dropped > 0) {
      (is_system ? moves_.reduced : moves_.users_reduced) += ranges;
      if (!is_system) moves_.reduced_to = std::max(moves_.reduced_to, range.wanted);
    }
    if (range.without_place == 0) {
      spread(bytes / static_cast<double>(leaving), range.copies, places_.free_nodes(group));
    } else if (voters % 2 == 0 && voters > observe::kVotersLeast && range.dropped == 0 &&
               range.without_place == 1) {
      moves_.in_change += ranges;
    } else if (range.is_certain) {
      moves_.too_few_nodes += ranges;
      moves_.replicas_needed = std::max(moves_.replicas_needed, range.wanted);
    }
  }

  /// Spreads so many copies of `bytes` each over the `free` nodes.
  void spread(double bytes, std::int64_t copies, const std::vector<NodeId>& free) {
    const auto all = bytes * static_cast<double>(copies);
    moves_.copied += all;
    double room = 0;
    for (const auto id : free) room += moves_.takers[id].room;
    for (const auto id : free) {
      auto& taker = moves_.takers[id];
      taker.expected += all * taker.room / std::max(room, 1.0);
      if (std::ssize(free) == copies) taker.forced += bytes;
    }
  }

  const sources::PlacementPart& placement_;
  const observe::ReplicaPlaces& places_;
  observe::Attendance leaves_;
  std::vector<double> replica_bytes_;  ///< Indexed by slot.
  Moves moves_;
};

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

std::string how_to_check_zones(const std::set<NodeId>& leaving) {
  std::string command = "`cockroach node decommission";
  for (const auto id : leaving) command += " " + std::to_string(id.value);
  return command + " --dry-run` checks the zone constraints";
}

/// Returns whether ranges may still be growing to five voters. Faultline does not read
/// num_replicas, but by default every system range wants five, except those of the time series.
bool may_be_growing(const sources::VoterGroups& groups) {
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (std::ssize(groups[i].voters) == kVotersOfSystemRanges - 1) return true;
  }
  return std::ranges::any_of(groups.named(), [&](const sources::KnownRange& range) {
    const auto kind =
        range.table == sources::kSystemRanges ? observe::system_range(range.name) : "";
    return !kind.empty() && kind != "timeseries" &&
           std::ssize(groups[range.group].voters) < kVotersOfSystemRanges;
  });
}

/// With the fifth node, ranges grow faster than their descriptors are read. One that has got its
/// fourth voter shrinks again if `staying` nodes are too few. Returns whether that can happen to a
/// range that has no live voter to spare.
bool may_grow_and_shrink(const ImpactBasis& basis, std::int64_t staying) {
  const auto roles = observe::roles_of(basis);
  const auto& groups = basis.placement->groups;
  if (roles.counted < kVotersOfSystemRanges || staying >= kVotersOfSystemRanges ||
      !may_be_growing(groups))
    return false;
  const auto up = observe::Seating{groups, basis.stores}.attendance(roles.up);
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (std::ssize(groups[i].voters) == observe::kVotersLeast &&
        observe::voters_to_spare(groups[i], up) <= 0)
      return true;
  }
  return false;
}

/// Returns a conclusion if nodes are or may be too few; nothing if every replica has a place.
std::optional<Conclusion> by_count(const ImpactBasis& basis, const observe::NodePlaces& found,
                                   const Moves& moves, const observe::NodeRoles& roles,
                                   const std::set<NodeId>& leaving) {
  const auto names = node_names({leaving.begin(), leaving.end()});
  const auto left =
      (moves.takers.empty() ? "no node" : "only " + counted(std::ssize(moves.takers), "node")) +
      " would be left to take replicas";
  const auto add = how_to_make_room(found, roles);
  const auto full =
      roles.full.empty()
          ? ""
          : "; " + nodes_with_verb({roles.full.begin(), roles.full.end()}, "is", "are") + " full";
  if (found.without_quorum > 0) {
    return Conclusion{
        YesNo::no,
        "there is no quorum to move " + counted(found.without_quorum, "range") + " off " + names,
        with_step("Ask again when all ranges have quorum", basis,
                  {leaving.begin(), leaving.end()})};
  }
  if (found.shrink_unsafely > 0) {
    return Conclusion{YesNo::no,
                      counted(found.shrink_unsafely, "range") +
                          " would shrink with no live voter to spare, and would lose quorum if "
                          "CockroachDB removed a live voter first",
                      add};
  }
  if (moves.too_few_nodes > 0) {
    return Conclusion{YesNo::no,
                      left + ", too few for " + counted(moves.too_few_nodes, "range") +
                          " with up to " + counted(moves.replicas_needed, "replica") + full,
                      add};
  }
  if (found.without_place > moves.in_change) {
    return Conclusion{YesNo::cannot_tell,
                      "no node can take " +
                          counted(found.without_place - moves.in_change, "range") +
                          ", because some ranges seem to be constrained to " +
                          report::localities_of(found.needed) + judge::kInferredLocality + full,
                      add + ". " + how_to_check_zones(leaving)};
  }
  if (moves.in_change > 0) {
    return Conclusion{YesNo::cannot_tell,
                      left + ", and the even number of voters of " +
                          counted(moves.in_change, "range") + " may or may not be meant to stay",
                      "If their num_replicas is even, add a node. Otherwise replicas "
                      "are moving, so ask again in a minute"};
  }
  if (may_grow_and_shrink(basis, roles.counted)) {
    return Conclusion{YesNo::cannot_tell,
                      "ranges may still be growing to five voters, and would then shrink with no "
                      "live voter to spare",
                      "Ask again when the replicas of the nodes that are down are re-replicated"};
  }
  if (found.in_doubt > 0) {
    return Conclusion{
        YesNo::cannot_tell,
        "the cluster does not use the nodes that could take " + counted(found.in_doubt, "range") +
            ", so a zone constraint may rule them out",
        step_to_add("a node with the locality of " + names) + ". " + how_to_check_zones(leaving)};
  }
  if (std::ssize(roles.takers) + std::ssize(roles.full) >= observe::kVotersLeast)
    return std::nullopt;
  return Conclusion{YesNo::cannot_tell,
                    left + ", which is enough only if num_replicas is below 3 everywhere",
                    "Check SHOW ALL ZONE CONFIGURATIONS"};
}

Conclusion by_space(const Moves& moves, const std::string& replicas, const std::string& names) {
  if (!moves.space_known) {
    return {YesNo::cannot_tell,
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
  if (moves.copied > moves.room) {
    return {YesNo::no, load + " do not fit: the other nodes have " + free, add};
  }
  if (!overfull.empty()) {
    const auto full = node_names(overfull) + ", where there is not enough space";
    return {YesNo::no, "some of " + load + " can only go to " + full, add};
  }
  if (!tight.empty()) {
    return {YesNo::cannot_tell, load + " may fill " + node_names(tight), add};
  }
  return {YesNo::yes, "the other " + counted(std::ssize(moves.takers), "node") + " can take " +
                          load + ", and have " + free};
}

/// Returns a no if the replicas of nodes that are down could only have gone to the `asked` nodes.
std::optional<Conclusion> by_absent_nodes(const ImpactBasis& basis, const std::set<NodeId>& asked) {
  std::set<NodeId> down;
  for (const auto& node : basis.nodes) {
    if (node.is_member && !node.up && !asked.contains(node.id)) down.insert(node.id);
  }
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
                                              const std::set<NodeId>& leaving,
                                              const std::vector<NodeId>& takers) {
  std::set<std::string> emptied;
  const auto zone_or_region = [](const observe::NodeRecord& node) {
    const auto zone = zone_of(node.locality);
    return zone.empty() ? region_of(node.locality) : zone;
  };
  for (const auto& node : basis.nodes) {
    if (leaving.contains(node.id)) emptied.insert(zone_or_region(node));
  }
  for (const auto& node : basis.nodes) {
    if (std::ranges::binary_search(takers, node.id)) emptied.erase(zone_or_region(node));
  }
  emptied.erase("");
  std::vector<std::string> doubts;
  if (std::ranges::any_of(basis.nodes, [&](const observe::NodeRecord& node) {
        return node.is_member && node.locality != basis.nodes.front().locality;
      })) {
    doubts.push_back("whether zone constraints let the replicas go to these nodes" +
                     (emptied.empty()
                          ? ""
                          : "; none would be left in " + listed({emptied.begin(), emptied.end()})));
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

Result<Decommission> decommission(const ImpactBasis& basis, const ImpactQuestion& question,
                                  WallTime now) {
  if (auto known = check_nodes(basis, question); !known) return known.error();
  Decommission found;
  found.nodes = question.nodes;
  const auto list = begin_advice(found, basis, question, now, {.removes = true});
  if (!list) return found;
  std::set<NodeId> leaving{question.nodes.begin(), question.nodes.end()};
  for (const auto& absence : basis.absences) {
    if (absence.code == ReasonCode::decommissioning) leaving.insert(absence.node);
  }
  auto busy = up_nodes(basis);
  std::erase_if(busy,
                [&](NodeId id) { return list->nodes.proven.contains(id) || leaving.contains(id); });
  const observe::ReplicaPlaces places{basis, {.decommissioned = leaving, .busy = busy}};
  found.takers.assign(places.roles().takers.begin(), places.roles().takers.end());
  const auto placed = places.of_nodes(leaving);
  const auto moves = MoveCounter{basis, places}.count();
  const auto names = node_names({leaving.begin(), leaving.end()});
  auto conclusion =
      placed.replicas == 0
          ? Conclusion{YesNo::yes, "no replica is on " + names}
          : by_count(basis, placed, moves, places.roles(), leaving)
                .value_or(by_space(moves, counted(placed.replicas, "replica"), names));
  if (conclusion.answer == YesNo::yes) {
    conclusion.reason.insert(0, "decommissioning cannot be undone, but ");
    conclusion =
        by_absent_nodes(basis, {question.nodes.begin(), question.nodes.end()}).value_or(conclusion);
  }
  found.answer = conclusion.answer;
  found.reason = std::move(conclusion.reason);
  found.wait_for = std::move(conclusion.wait_for);
  if (found.answer == YesNo::yes && confirm_advice(found, *list)) {
    add_consequences(found, basis, moves);
    if (placed.replicas > 0)
      found.cannot_know = what_cannot_be_known(basis, moves, leaving, found.takers);
  }
  found.replicas_to_move = placed.replicas;
  found.ranges_without_place =
      placed.without_place - std::min(moves.in_change, placed.without_place);
  if (moves.space_known) {
    constexpr double kBytesMax = 1e18;  // A database may report any number.
    found.bytes_to_move = static_cast<std::int64_t>(std::min(moves.bytes, kBytesMax));
    found.bytes_free = static_cast<std::int64_t>(std::min(moves.room, kBytesMax));
  }
  return found;
}

}  // namespace faultline::questions
