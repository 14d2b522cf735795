#include "exporter/safety/decommission.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/node_names.hpp"
#include "exporter/safety/conditions.hpp"

namespace faultline::questions {

namespace {

/// CockroachDB does not reduce a range to fewer voters by itself.
constexpr std::int64_t kVotersLeast = 3;
/// The default of kv.allocator.max_disk_utilization_threshold: a fuller store takes no replica.
constexpr double kFullAt = 0.95;

std::string size_words(double bytes) {
  const auto units = {" KiB", " MiB", " GiB", " TiB"};
  const auto* unit = units.begin();
  for (bytes /= 1024; bytes >= 10'000 && unit + 1 != units.end(); ++unit) bytes /= 1024;
  return std::to_string(static_cast<std::int64_t>(bytes)) + *unit;
}

/// A node that stays and is up, and so can take replicas.
struct Taker {
  NodeId id;
  double room = 0;    ///< Bytes until its stores are full.
  double forced = 0;  ///< Bytes that can go to no other node.
  double barred = 0;  ///< The part of `Moves::fill` for ranges that it already has a replica of.
};

/// Sums up where the replicas of the leaving nodes could go.
struct Moves {
  std::vector<Taker> takers;
  std::int64_t replicas = 0;
  // These fields count ranges, except the last two.
  std::int64_t without_quorum = 0;
  std::int64_t without_place = 0;
  std::int64_t in_change = 0;  ///< They have no place, unless one of their voters is about to go.
  std::int64_t reduced = 0;    ///< System ranges that go on with fewer replicas.
  std::int64_t users_reduced = 0;  ///< Other ranges that go on with fewer replicas.
  std::int64_t reduced_to = 0;     ///< The most replicas that any of `users_reduced` keeps.
  std::int64_t replicas_needed = 0;
  // The sizes are in bytes, and assume that all replicas of a store are equally large.
  double bytes = 0;
  double dropped = 0;  ///< The part of `bytes` that is not copied anywhere.
  double room = 0;
  double fill = 0;  ///< The share of its room that a taker fills, if data is spread by free room.
  bool is_stuck = false;  ///< Some replica can only go to full nodes.
  bool space_known = true;
};

/// Works out the `Moves` for a set of leaving nodes, one group of ranges at a time.
class MoveCounter {
 public:
  MoveCounter(const ImpactBasis& basis, const std::set<NodeId>& leaving,
              const std::vector<NodeId>& takers)
      : placement_(*basis.placement),
        seating_(placement_.groups, basis.stores),
        up_(seating_.attendance(up_nodes(basis))),
        leaves_(seating_.attendance(leaving)),
        taker_at_(up_.size()),
        replica_bytes_(up_.size()),
        staying_(std::ranges::count_if(basis.nodes, [&](const observe::NodeRecord& node) {
          // CockroachDB counts a dead node until its decommissioning has begun.
          const bool is_counted = node.is_member || node.membership == NodeMembership::dead ||
                                  node.membership == NodeMembership::never_joined;
          return is_counted && !leaving.contains(node.id);
        })) {
    for (const auto id : takers) add_taker(id, basis.stores);
    for (std::size_t slot = 0; slot < up_.size(); ++slot) {
      const auto& store = placement_.groups.stores()[slot];
      const auto taker =
          std::ranges::find(moves_.takers, seating_.nodes()[slot].value_or(NodeId{}), &Taker::id);
      if (taker != moves_.takers.end()) taker_at_[slot] = &*taker;
      if (leaves_[slot] == 0) continue;
      const auto space = placement_.space.find(store.id);
      moves_.replicas += store.voters + store.others;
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
  void add_taker(NodeId id, const observe::StoreOwners& owners) {
    auto& taker = moves_.takers.emplace_back(Taker{id});
    bool is_known = false;
    for (const auto& [store, node] : placement_.stores) {
      const auto space = placement_.space.find(store);
      const bool is_lost = owners.contains(store) && !observe::node_of(store, owners);
      if (node != id || is_lost || space == placement_.space.end()) continue;
      const auto free = static_cast<double>(space->second.available);
      const auto used = static_cast<double>(space->second.used);
      taker.room += std::max(0.0, (kFullAt * (free + used)) - used);
      is_known = true;
    }
    moves_.room += taker.room;
    moves_.space_known = moves_.space_known && is_known;
  }

  /// CockroachDB wants no more replicas of any range than there are nodes, whatever its zone says:
  /// an odd number of voters, and non-voters only on the nodes that are left over.
  [[nodiscard]] std::int64_t replicas_wanted(std::int64_t voters, std::int64_t others) const {
    if (staying_ < voters) voters = std::max(kVotersLeast, staying_ - 1 + (staying_ % 2));
    return voters + std::clamp<std::int64_t>(staying_ - voters, 0, others);
  }

  void add(const sources::VoterGroup& group, std::int64_t ranges, bool is_system) {
    std::int64_t leaving = 0;
    double bytes = 0;
    holders_.clear();
    const auto note = [&](sources::Slot slot) {
      leaving += leaves_[slot];
      bytes += replica_bytes_[slot] * static_cast<double>(ranges);
      auto* taker = taker_at_[slot];
      if (taker != nullptr && std::ranges::count(holders_, taker) == 0) holders_.push_back(taker);
    };
    std::ranges::for_each(group.voters, note);
    // A learner is about to replace a voter, or to be dropped: it needs no place of its own.
    if (!group.moving) std::ranges::for_each(group.others, note);
    if (leaving == 0) return;
    const auto voters = std::ssize(group.voters);
    const auto places = std::ssize(moves_.takers) - std::ssize(holders_);
    const auto replicas = voters + (group.moving ? 0 : std::ssize(group.others));
    const auto wanted = replicas_wanted(voters, replicas - voters);
    if (!observe::has_quorum(group, up_)) {
      moves_.without_quorum += ranges;
    } else if (places >= leaving) {
      spread(bytes, places == leaving);
    } else if (wanted < replicas && std::ssize(moves_.takers) >= wanted) {
      (is_system ? moves_.reduced : moves_.users_reduced) += ranges;
      if (!is_system) moves_.reduced_to = std::max(moves_.reduced_to, wanted);
      const auto copies = std::clamp<std::int64_t>(wanted - std::ssize(holders_), 0, leaving);
      const auto copied = bytes * static_cast<double>(copies) / static_cast<double>(leaving);
      moves_.dropped += bytes - copied;
      if (copies > 0) spread(copied, places == copies);
    } else if (voters % 2 == 0 && voters > kVotersLeast && places + 1 == leaving) {
      moves_.in_change += ranges;
    } else {
      moves_.without_place += ranges;
      moves_.replicas_needed = std::max(moves_.replicas_needed, replicas);
    }
  }

  /// Spreads `bytes` over the takers that lack these ranges. With `to_all`, each must take a copy.
  void spread(double bytes, bool to_all) {
    double room = moves_.room;
    for (const auto* holder : holders_) room -= holder->room;
    moves_.is_stuck = moves_.is_stuck || room < 1;
    const double share = bytes / std::max(room, 1.0);
    moves_.fill += share;
    for (auto* holder : holders_) holder->barred += share;
    if (!to_all) return;
    const auto places = static_cast<double>(moves_.takers.size() - holders_.size());
    for (auto& taker : moves_.takers) {
      if (std::ranges::count(holders_, &taker) == 0) taker.forced += bytes / places;
    }
  }

  const sources::PlacementPart& placement_;
  observe::Seating seating_;
  observe::Attendance up_;
  observe::Attendance leaves_;
  std::vector<Taker*> taker_at_;  ///< Indexed by slot, as is `replica_bytes_`.
  std::vector<double> replica_bytes_;
  std::int64_t staying_;  ///< The number of nodes that stay, whether up or not.
  std::vector<Taker*> holders_;
  Moves moves_;
};

struct Conclusion {
  AdviceAnswer answer = AdviceAnswer::unknown;
  std::string reason;
  std::string wait_for = {};
};

/// Returns a conclusion if nodes are or may be too few; nothing if every replica has a place.
std::optional<Conclusion> by_count(const Moves& moves, const std::string& names) {
  const auto left = counted(std::ssize(moves.takers), "node") + " would be left to take replicas";
  if (moves.without_quorum > 0) {
    return Conclusion{
        AdviceAnswer::no,
        "there is no quorum to move " + counted(moves.without_quorum, "range") + " off " + names,
        "Bring back the nodes that are down"};
  }
  if (moves.without_place > 0) {
    return Conclusion{AdviceAnswer::no,
                      "only " + left + ", too few for " + counted(moves.without_place, "range") +
                          " with up to " + counted(moves.replicas_needed, "replica"),
                      "Add a node, bring one back, or lower num_replicas"};
  }
  if (moves.in_change > 0) {
    return Conclusion{AdviceAnswer::unknown,
                      "only " + left + ", and the even number of voters of " +
                          counted(moves.in_change, "range") + " may or may not be meant to stay",
                      "If their num_replicas is even, add a node or lower it. Otherwise replicas "
                      "are moving, so ask again in a minute"};
  }
  if (std::ssize(moves.takers) >= kVotersLeast) return std::nullopt;
  return Conclusion{AdviceAnswer::unknown,
                    "only " + left + ", which is enough only if num_replicas is below 3 everywhere",
                    "Look at SHOW ALL ZONE CONFIGURATIONS"};
}

Conclusion by_space(const Moves& moves, const std::string& names) {
  const auto replicas = counted(moves.replicas, "replica");
  if (!moves.space_known) {
    return {AdviceAnswer::unknown,
            "there are enough nodes for the " + replicas + " of " + names +
                ", but not every store's space is known",
            "`faultline doctor` says whether crdb_internal.kv_store_status can be read"};
  }
  const auto load = "the " + replicas + " (" + size_words(moves.bytes) + ") of " + names;
  const auto free = size_words(moves.room) + " free below 95 % of their disks";
  std::vector<NodeId> overfull;
  std::vector<NodeId> tight;
  for (const auto& taker : moves.takers) {
    if (taker.forced > taker.room) overfull.push_back(taker.id);
    if (taker.room > 0 && moves.fill - taker.barred > 1) tight.push_back(taker.id);
  }
  const auto* add = "Add a node or disk space";
  if (moves.bytes - moves.dropped > moves.room) {
    return {AdviceAnswer::no, load + " do not fit: the other nodes have " + free, add};
  }
  if (moves.is_stuck || !overfull.empty()) {
    const auto full = overfull.empty() ? "full nodes" : node_names(overfull) + ", without the room";
    return {AdviceAnswer::no, "some of " + load + " can only go to " + full, add};
  }
  if (!tight.empty()) {
    return {AdviceAnswer::unknown, load + " may fill " + node_names(tight), add};
  }
  return {AdviceAnswer::yes, "the other " + counted(std::ssize(moves.takers), "node") +
                                 " can hold " + load + ", and have " + free};
}

std::vector<std::string> what_cannot_be_known(const ImpactBasis& basis,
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
  std::string constraints = "whether zone constraints let the replicas go to these nodes";
  if (!emptied.empty()) {
    constraints += "; none would be left in " + listed({emptied.begin(), emptied.end()});
  }
  return {constraints, "the size of each range: all replicas of a store count as equally large",
          "how much the data grows meanwhile, and whether the other nodes bear the load"};
}

}  // namespace

Result<Decommission> decommission(const ImpactBasis& basis, const ImpactQuestion& question,
                                  WallTime now) {
  if (auto known = check_nodes(basis, question); !known) return known.error();
  Decommission found;
  found.nodes = question.nodes;
  const auto list = begin_advice(found, basis, question, now);
  if (!list) return found;
  std::set<NodeId> leaving{question.nodes.begin(), question.nodes.end()};
  for (const auto& absence : basis.absences) {
    if (absence.code == ReasonCode::decommissioning) leaving.insert(absence.node);
  }
  std::ranges::set_difference(list->nodes.proven, leaving, std::back_inserter(found.takers));
  const auto moves = MoveCounter{basis, leaving, found.takers}.count();
  const auto names = node_names({leaving.begin(), leaving.end()});
  auto conclusion = moves.replicas == 0 ? Conclusion{AdviceAnswer::yes, "no replica is on " + names}
                                        : by_count(moves, names).value_or(by_space(moves, names));
  found.answer = conclusion.answer;
  found.reason = std::move(conclusion.reason);
  found.wait_for = std::move(conclusion.wait_for);
  if (found.answer == AdviceAnswer::yes) confirm_advice(found, *list);
  if (found.answer == AdviceAnswer::yes && moves.users_reduced > 0) {
    found.note += (found.note.empty() ? "" : "; ") + counted(moves.users_reduced, "range") +
                  " of your tables would go on with fewer replicas: only " +
                  std::to_string(moves.reduced_to) + ", whatever num_replicas says";
  }
  if (found.answer == AdviceAnswer::yes && moves.reduced > 0) {
    found.note += (found.note.empty() ? "" : "; ") + counted(moves.reduced, "system range") +
                  " would go on with fewer replicas";
  }
  found.replicas_to_move = moves.replicas;
  found.ranges_without_place = moves.without_place;
  if (moves.space_known) {
    constexpr double kBytesMax = 1e18;  // A database may report any number.
    found.bytes_to_move = static_cast<std::int64_t>(std::min(moves.bytes, kBytesMax));
    found.bytes_free = static_cast<std::int64_t>(std::min(moves.room, kBytesMax));
  }
  found.cannot_know = what_cannot_be_known(basis, leaving, found.takers);
  return found;
}

}  // namespace faultline::questions
