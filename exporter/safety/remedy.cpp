#include "exporter/safety/remedy.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "common/base/text.hpp"
#include "common/cluster/identity.hpp"
#include "exporter/observe/healing/places.hpp"
#include "judge/rebuild.hpp"

namespace faultline::questions {

namespace {

using observe::ImpactBasis;
using sources::VoterGroup;

constexpr std::string_view kWaitingIsUseless = "This does not change by waiting: ";
/// A range needs so many voters to lose one, and CockroachDB does not reduce it to fewer by itself.
constexpr std::int64_t kVotersToLoseOne = 3;

/// Says why ranges stand in the way even when all nodes are back. The worst comes first,
/// and waiting mends none of the first three.
enum class Shortage : std::uint8_t {
  quorum_gone,    ///< Most of their voters were on nodes or stores that cannot return.
  no_free_node,   ///< They need another voter, and no node can take it.
  too_few_asked,  ///< Their zone configuration asks for too few replicas.
  too_many_stop,
  single_voter,  ///< They have one voter, and may or may not be about to get more.
  voter_lost,    ///< A voter cannot return, and will be replaced.
  being_copied,
};

/// Holds what keeps a refusal in place.
struct Causes {
  std::optional<Shortage> shortage;
  std::string locality;      ///< Where `Shortage::no_free_node` needs a node; empty: anywhere.
  std::set<NodeId> needed;   ///< The nodes that are gone and have a voter of such a range.
  std::set<NodeId> trapped;  ///< Those of them of which such a voter can go to no other node.
};

/// Returns the nodes that are there or can return. One whose address another node has taken cannot.
std::set<NodeId> lasting_nodes(const QuorumRefusal& refusal, const ImpactBasis& basis) {
  std::vector<AddressClaim> claims;
  claims.reserve(basis.nodes.size());
  for (const auto& node : basis.nodes)
    claims.push_back({node.id, node.address, node.started_at, !node.is_member, {}, node.up});
  auto nodes = refusal.present;
  for (const auto& claim : claims) {
    if (claim.id && !claim.decommissioned && !is_replaced(claim, claims)) nodes.insert(*claim.id);
  }
  return nodes;
}

/// Goes through the ranges that stand in the way, and collects their `Causes`.
class CauseFinder {
 public:
  CauseFinder(const QuorumRefusal& refusal, const ImpactBasis& basis)
      : refusal_(refusal),
        basis_(basis),
        seating_(basis.placement->groups, basis.stores),
        lasting_(lasting_nodes(refusal, basis)),
        lasts_(seating_.attendance(lasting_)),
        places_(basis) {}

  [[nodiscard]] Causes find() && {
    const auto objects_now = refusal_.test_with(refusal_.present);
    const auto objects_with_all = refusal_.test_with(lasting_);
    const auto& groups = basis_.placement->groups;
    for (std::size_t i = 0; i < groups.size(); ++i) {
      const auto group = groups[i];
      if (!objects_now(group)) continue;
      if (objects_with_all(group)) {
        add_shortage(group);
      } else {
        add_needed_nodes(group);
      }
    }
    return std::move(causes_);
  }

 private:
  [[nodiscard]] Shortage shortage_of(const VoterGroup& group) const {
    const auto voters = observe::voters_up(group, lasts_);
    const auto free = places_.of_range(group).free_for_voters;
    if (!observe::has_quorum(group, lasts_)) return Shortage::quorum_gone;
    if (voters + free < kVotersToLoseOne) return Shortage::no_free_node;
    if (voters < std::ssize(group.voters) && free > 0) return Shortage::voter_lost;
    // CockroachDB keeps one voter or an odd number of them, except while it copies a range.
    if (voters < kVotersToLoseOne && (voters > 1 || group.moving)) return Shortage::being_copied;
    if (voters == 1 && basis_.underreplicated > 0) return Shortage::single_voter;
    return voters > 1 && refusal_.stopping.size() > 1 ? Shortage::too_many_stop
                                                      : Shortage::too_few_asked;
  }

  void add_shortage(const VoterGroup& group) {
    const auto shortage = shortage_of(group);
    if (causes_.shortage && *causes_.shortage <= shortage) return;
    causes_.shortage = shortage;
    causes_.locality = judge::locality_words(places_.confinement(group));
  }

  void add_needed_nodes(const VoterGroup& group) {
    const bool has_no_place = places_.of_range(group).voters_without_place > 0;
    for (const auto slot : group.voters) {
      const auto& node = seating_.node(slot);
      if (!node || lasts_[slot] == 0 || refusal_.present.contains(*node)) continue;
      causes_.needed.insert(*node);
      if (has_no_place) causes_.trapped.insert(*node);
    }
  }

  const QuorumRefusal& refusal_;
  const ImpactBasis& basis_;
  observe::Seating seating_;
  std::set<NodeId> lasting_;
  observe::Attendance lasts_;
  observe::ReplicaPlaces places_;
  Causes causes_;
};

std::string advice_on(Shortage shortage, const std::string& locality) {
  const std::string useless{kWaitingIsUseless};
  switch (shortage) {
    case Shortage::quorum_gone:
      return useless + "some ranges have lost most of their replicas for good. Restore a backup, " +
             "or see `cockroach debug recover`";
    case Shortage::no_free_node:
      return useless + "these ranges need more replicas, and no node that is up can take one. " +
             "Add a node" + (locality.empty() ? "" : " in " + locality);
    case Shortage::too_few_asked:
      return useless + "these ranges need more replicas on other nodes. Raise their num_replicas";
    case Shortage::too_many_stop: return "Stop them one after another, and ask before each one";
    case Shortage::single_voter:
      return "Some of these ranges have only one replica. Raise their num_replicas to 3, or ask "
             "again in a minute if it is that high already";
    case Shortage::voter_lost:
      return "Ask again when the replicas that these ranges have lost are rebuilt on other nodes";
    case Shortage::being_copied: break;
  }
  return "Ask again in a minute: some of these ranges are being copied";
}

std::vector<NodeId> those_in(std::vector<NodeId> nodes, const std::set<NodeId>& wanted) {
  std::erase_if(nodes, [&](NodeId id) { return !wanted.contains(id); });
  return nodes;
}

std::string recommission_command(const std::vector<NodeId>& nodes) {
  std::string command = "`cockroach node recommission";
  for (const auto id : nodes) command += " " + std::to_string(id.value);
  return command + "`";
}

/// Zone constraints can stall a decommissioning, and we do not read them.
std::string way_out_of_decommissioning(const std::vector<NodeId>& nodes) {
  return ". If the decommissioning has stalled, " + recommission_command(nodes) + " ends it";
}

std::string ends_of_faults(NodeId node, const ImpactBasis& basis, WallTime now) {
  std::string text;
  for (const auto& fault : basis.absences) {
    if (fault.code != ReasonCode::fault_open || fault.node != node) continue;
    const auto left = std::chrono::ceil<std::chrono::seconds>(fault.until - now).count();
    text += " (the " + std::string{to_string(fault.kind)} +
            (left > 0 ? " ends in " + std::to_string(left) + " s)" : " is overdue)");
  }
  return text;
}

/// Returns the event after which these nodes no longer count as gone.
std::string end_of_absence(ReasonCode code, const std::vector<NodeId>& nodes,
                           const ImpactBasis& basis, WallTime now) {
  const auto have = nodes_with_verb(nodes, "has", "have");
  if (code == ReasonCode::next_in_scenario) return "the scenario has ended";
  if (code == ReasonCode::reserved) return "the reservation of " + node_names(nodes) + " has ended";
  if (code == ReasonCode::decommissioning) return have + " no replicas left";
  if (code == ReasonCode::draining) return have + " been restarted (only that ends a drain)";
  const bool has_one_fault = code == ReasonCode::fault_open && nodes.size() == 1;
  return nodes_with_verb(nodes, "is", "are") + " up again" +
         (has_one_fault ? ends_of_faults(nodes.front(), basis, now) : "");
}

std::string advice_on_gone_nodes(const QuorumRefusal& refusal, const Causes& causes,
                                 const ImpactBasis& basis, WallTime now) {
  std::vector<std::string> events;
  std::string ways_out;
  for (const auto& [code, gone] : refusal.gone) {
    const auto nodes = those_in(gone, causes.needed);
    if (nodes.empty()) continue;
    const auto trapped = those_in(nodes, causes.trapped);
    events.push_back(end_of_absence(code, nodes, basis, now));
    if (code == ReasonCode::decommissioning && !trapped.empty()) {
      return "The decommissioning of " + node_names(trapped) +
             " cannot finish, because no node that is up can take the replicas. Add a node, or "
             "run " +
             recommission_command(trapped);
    }
    if (code == ReasonCode::decommissioning) ways_out += way_out_of_decommissioning(nodes);
    if (code != ReasonCode::down) continue;
    ways_out += ". If " + nodes_with_verb(nodes, "is", "are") + " lost for good, " +
                (trapped.empty() ? "wait until the replicas are rebuilt on other nodes"
                                 : "add a node, because no other can take the replicas");
  }
  if (events.empty()) return "Bring back the nodes that are down";
  const bool is_outage = basis.verdict.state == VerdictState::unavailable;
  // A range without quorum cannot change its replicas.
  return "Ask again when " + listed(events) + (is_outage ? "" : ways_out);
}

}  // namespace

Remedy remedy_for(const QuorumRefusal& refusal, const ImpactBasis& basis, WallTime now) {
  const auto causes = CauseFinder{refusal, basis}.find();
  if (!causes.shortage) return {advice_on_gone_nodes(refusal, causes, basis, now)};
  return {advice_on(*causes.shortage, causes.locality),
          *causes.shortage <= Shortage::too_few_asked};
}

std::string advice_while_leaving(const std::vector<NodeId>& leaving) {
  return "Ask again when " + nodes_with_verb(leaving, "has", "have") + " no replicas left" +
         way_out_of_decommissioning(leaving);
}

}  // namespace faultline::questions
