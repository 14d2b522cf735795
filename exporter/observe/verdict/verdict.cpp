#include "exporter/observe/verdict/verdict.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "common/base/text.hpp"
#include "common/report/sentences.hpp"
#include "exporter/observe/quorum/opinions.hpp"

namespace faultline::observe {

namespace {

struct Finding {
  VerdictState state = VerdictState::unknown;
  std::string sentence;
  bool cannot_serve = false;
  std::string lacks = {};  ///< See `Verdict::lacks`.

  /// Adds a remark; with `state` one that makes it worse.
  void add(const std::string& remark, std::optional<VerdictState> worse = {}) {
    if (remark.empty()) return;
    sentence += "; " + remark;
    if (!worse) return;
    state = *worse;
    lacks.clear();
  }
};

/// "1 of 3 nodes is", "2 of 3 nodes are": the verb follows the first number.
std::string of_nodes(std::int64_t count, std::int64_t all, const char* one, const char* many) {
  return std::to_string(count) + " of " + counted(all, "node") + " " + (count == 1 ? one : many);
}
std::string up_text(std::int64_t count, std::int64_t all) {
  return of_nodes(count, all, "is up", "are up");
}
std::string answer_text(const NodeCounts& nodes) {
  return of_nodes(nodes.answering, nodes.expected, "responds", "respond");
}

/// Tells the nodes that are surely up from those that are in doubt.
std::string doubt_text(const NodeCounts& nodes) {
  const auto in_doubt = nodes.may_be_up - nodes.up;
  if (nodes.up == 0) return of_nodes(in_doubt, nodes.expected, "may be up", "may be up");
  return up_text(nodes.up, nodes.expected) + ", " + std::to_string(in_doubt) + " more may be";
}

std::optional<Finding> from_processes(const NodeCounts& nodes, const Opinions& opinions) {
  if (!nodes.processes_known || nodes.answering > 0 || nodes.expected == 0) return std::nullopt;
  // The only nodes that we could connect to are silent: the others may be up all the same.
  if (opinions.on_hold) return std::nullopt;
  // That address may be a load balancer, with any number of nodes behind it.
  std::string sentence =
      "Cluster unreachable: " +
      (nodes.expected == 1 ? "its only known address does not respond" : answer_text(nodes));
  if (nodes.silent > 0) {
    sentence += " (" + std::to_string(nodes.silent) +
                (nodes.silent == 1 ? " accepts connections but does not respond)"
                                   : " accept connections but do not respond)");
  }
  return Finding{VerdictState::unreachable, sentence};
}

/// Returns whether all that any opinion finds without quorum is Faultline's own. When its nodes
/// return, the gauges and the probe still find that for some seconds.
bool only_own_tables(const Opinions& opinions, const Verdict* previous) {
  // No replica on a missing store is replaced without quorum, so somebody must end that outage.
  if (!opinions.lost_stores.empty()) return false;
  const auto found = worst_valid(opinions);
  const auto& computed = opinions.computed;
  if (computed.valid && computed.ranges_unavailable > 0)
    return opinions.quorum && opinions.quorum->only_own_tables &&
           found == computed.ranges_unavailable;
  if (previous == nullptr || !previous->only_own_tables || found <= 0) return false;
  const auto before =
      std::max({previous->computed.ranges_unavailable, previous->native.ranges_unavailable,
                previous->probe.ranges_unavailable});
  return found <= before && (opinions.on_hold || opinions.claim == GaugeClaim::too_young);
}

/// Ranges that have lost their quorum, as far as a valid opinion or arithmetic shows.
std::optional<Finding> from_quorum(const NodeCounts& nodes, const Opinions& opinions) {
  if (opinions.computed.valid && opinions.computed.ranges_unavailable.value_or(0) > 0) {
    const auto ranges = (opinions.at_least ? "At least " : "") +
                        counted(worst_valid(opinions).value_or(0), "range");
    const auto up = opinions.up > nodes.up ? doubt_text(nodes) : up_text(nodes.up, nodes.expected);
    Finding finding{VerdictState::unavailable, ranges + " without quorum: " + up};
    finding.add(opinions.lost_stores);
    return finding;
  }
  if (opinions.probe.valid && opinions.probe.ranges_unavailable.value_or(0) > 0) {
    return Finding{
        VerdictState::unavailable,
        "Test writes get no response: at least one range is suspected to have no quorum"};
  }
  // Without descriptors the number of ranges is unknown, but half of the nodes cannot hold a
  // majority of every range. A dead node is left out, because it may hold no replica.
  const bool majority_gone =
      nodes.expected > 0 && nodes.up * 2 <= nodes.expected - nodes.dead && !opinions.on_hold;
  if (nodes.processes_known && majority_gone && !opinions.computed.valid) {
    return Finding{VerdictState::unavailable, "No quorum: " + up_text(nodes.up, nodes.expected)};
  }
  return std::nullopt;
}

/// What the nodes report does not fit together, and may pass.
std::optional<Finding> from_doubts(const NodeCounts& nodes, const Opinions& opinions) {
  if (nodes.denied) {
    const auto sentence =
        answer_text(nodes) + (nodes.logins_fail ? ", but logins fail as they do without quorum"
                                                : ", but no node reports itself live");
    // Without descriptors, a node that is down may have cost the liveness range its quorum.
    const bool may_lack_quorum = !opinions.quorum && nodes.answering < nodes.expected;
    if (nodes.on_leader_leases && !may_lack_quorum && !opinions.doubt_is_young) {
      return Finding{VerdictState::degraded,
                     "Degraded: " + sentence + "; ranges with leader leases still serve"};
    }
    if (!opinions.doubt_is_young) {
      return Finding{VerdictState::unavailable, "Unavailable: " + sentence};
    }
    return Finding{VerdictState::settling,
                   "Settling: " + sentence + (nodes.logins_fail ? "" : " yet")};
  }
  if (opinions.on_hold) return Finding{VerdictState::settling, "Settling: " + doubt_text(nodes)};
  if (opinions.perhaps_moved > 0) {
    return Finding{VerdictState::settling, "Settling: checking where " +
                                               counted(opinions.perhaps_moved, "range") +
                                               " moved when " + opinions.departed + " left"};
  }
  if (opinions.lost_early > 0) {
    return Finding{VerdictState::settling, "Settling: checking whether " +
                                               counted(opinions.lost_early, "new range") +
                                               " had replicas on other nodes"};
  }
  const auto claimed = counted(opinions.claimed, "range") + " without quorum";
  if (opinions.claim == GaugeClaim::too_young) {
    return Finding{VerdictState::settling, "Settling: nodes report " + claimed};
  }
  if (opinions.claim == GaugeClaim::confirmed) {
    return Finding{VerdictState::unavailable, claimed + ", as the nodes report"};
  }
  return std::nullopt;
}

/// A node that is behind is as good as lost to some ranges. Needs `quorum`.
std::int64_t nodes_to_spare(const Opinions& opinions) {
  const auto spare = opinions.quorum->can_lose_nodes;
  if (opinions.stalls.sentence.empty()) return spare;
  std::set<NodeId> behind{opinions.catch_up.nodes.begin(), opinions.catch_up.nodes.end()};
  behind.insert(opinions.stalls.stuck_nodes.begin(), opinions.stalls.stuck_nodes.end());
  behind.insert(opinions.stalls.failing_nodes.begin(), opinions.stalls.failing_nodes.end());
  return std::max<std::int64_t>(0, spare - std::max<std::int64_t>(1, std::ssize(behind)));
}

/// Returns what a cluster without redundancy lacks, if no wait can give it all its replicas.
std::string lack_of(const NodeCounts& nodes, const Opinions& opinions) {
  if (nodes.up < nodes.expected || !opinions.underreplicated) return "";
  if (opinions.underreplicated == 0) return "a zone configuration with more replicas";
  // A range wants at least three replicas, on different nodes.
  if (nodes.expected > 2) return "";
  return nodes.expected == 2 ? "a third node" : "two more nodes";
}

/// Enough voters are up everywhere: is anything missing? With `has_cuts`, they may not reach each
/// other, so nothing is called available.
Finding from_health(const NodeCounts& nodes, const Opinions& opinions, bool has_cuts) {
  const auto under = opinions.underreplicated.value_or(0);
  const bool missing = nodes.up < nodes.expected || under > 0;
  const auto state = missing ? VerdictState::degraded : VerdictState::available;
  const auto available = [&](const std::string& joint, const std::string& rest) {
    return has_cuts ? report::capital(rest) : "Available" + joint + rest;
  };
  if (!opinions.quorum) {
    // One lost node takes the quorum of no range with three voters; two may.
    const bool may_be_lost = nodes.expected - nodes.up > 1 && !worst_valid(opinions);
    const auto up = up_text(nodes.up, nodes.expected);
    if (!may_be_lost) return {state, available(": ", up)};
    return {VerdictState::unknown,
            "Cluster status unknown: " + up + ", and it is not yet known which ranges have quorum"};
  }
  if (opinions.quorum->only_own_tables)
    return {VerdictState::degraded, available(", but ", "Faultline's own tables have no quorum")};
  if (const auto ranges = opinions.stalls.ranges.value_or(0); ranges > 0) {
    return {VerdictState::degraded,
            "Degraded: writes may stall in up to " + counted(ranges, "range")};
  }
  if (!opinions.stalls.stuck_nodes.empty())
    return {VerdictState::degraded, "Degraded, although every range has quorum"};
  const auto can_lose = nodes_to_spare(opinions);
  if (can_lose == 0 && opinions.quorum->can_lose_nodes > 0) {
    return {VerdictState::degraded, available(", but ", "losing one more node may stall writes")};
  }
  if (can_lose == 0 && nodes.expected == 1)
    return {state, "Available, with a single node", false, missing ? lack_of(nodes, opinions) : ""};
  if (can_lose == 0) {
    // Also with all nodes up: ranges that are still being copied have too few voters.
    return {VerdictState::degraded,
            available(", but ", "no redundancy is left: ") +
                counted(opinions.quorum->at_risk, "range") + " cannot lose another replica",
            false, lack_of(nodes, opinions)};
  }
  Finding finding{state, has_cuts ? "Another node may not be safe to stop"
                                  : "Available, can lose " + counted(can_lose, "more node")};
  if (under > 0) finding.add(counted(under, "range") + " under-replicated");
  return finding;
}

Finding find(const NodeCounts& nodes, const Opinions& opinions, const std::string& cuts,
             const std::string& remarks, bool only_own, bool has_cuts) {
  if (!nodes.anything_read) return {VerdictState::unknown, "Nothing read yet"};
  if (auto finding = from_processes(nodes, opinions)) return *finding;
  if (auto finding = from_quorum(nodes, opinions); finding && !only_own) return *finding;
  if (auto finding = from_doubts(nodes, opinions)) return *finding;
  if (!nodes.confirmed) {
    return {VerdictState::unknown, "Cluster status unknown: " + answer_text(nodes)};
  }
  if (const auto& signs = opinions.stalls.outage; !signs.empty())
    return {VerdictState::unavailable, "Unavailable: " + signs, true};
  auto finding = from_health(nodes, opinions, has_cuts);
  if (finding.state == VerdictState::unknown) return finding;
  // With a cut every gauge is green, and clients of both nodes get errors.
  finding.add(cuts, VerdictState::degraded);
  if (cuts.empty() && has_cuts)
    finding.add("it is not certain that the nodes can reach each other");
  finding.add(opinions.lost_stores, VerdictState::degraded);
  finding.add(opinions.stalls.sentence, VerdictState::degraded);
  if (opinions.claim == GaugeClaim::unconfirmed) {
    finding.add("only " + opinions.claimed_by + " reports " + counted(opinions.claimed, "range") +
                    " without quorum",
                VerdictState::degraded);
  }
  finding.add(remarks);
  return finding;
}

}  // namespace

Verdict judge(const NodeCounts& nodes, const Opinions& opinions, const std::string& cuts,
              const std::string& remarks, const Verdict* previous, WallTime now) {
  const bool only_own = only_own_tables(opinions, previous);
  const bool has_cuts = !cuts.empty() || opinions.links_in_doubt;
  auto finding = find(nodes, opinions, cuts, remarks, only_own, has_cuts);
  // A measured outage holds whatever was computed. A measured answer changes nothing, because a
  // leaseholder can answer without a quorum.
  if (!opinions.silent_tables.empty() && finding.state != VerdictState::unavailable &&
      finding.state != VerdictState::unreachable) {
    finding = {VerdictState::unavailable, "Unavailable: " + opinions.silent_tables, true};
    finding.add(cuts);
  }
  if (const auto lost = opinions.writes_lost; lost > 0) {
    // The sentence keeps a loss. The state does not: it would hide what happens next, for good.
    finding.add(counted(lost, "acknowledged test write") +
                (lost == 1 ? " was lost" : " were lost"));
    if (opinions.lost_lately && finding.state == VerdictState::available) {
      finding.state = VerdictState::degraded;
    }
  }
  Verdict verdict;
  verdict.state = finding.state;
  verdict.cannot_serve = finding.cannot_serve;
  verdict.at_least = opinions.at_least;
  verdict.only_own_tables = finding.state != VerdictState::unavailable && only_own;
  verdict.has_cuts = has_cuts;
  verdict.lacks = std::move(finding.lacks);
  verdict.sentence = std::move(finding.sentence);
  verdict.since = previous != nullptr && previous->state == verdict.state ? previous->since : now;
  const bool quorum_everywhere =
      verdict.state == VerdictState::available || verdict.state == VerdictState::degraded;
  if (opinions.quorum && quorum_everywhere) {
    verdict.can_lose_nodes = nodes_to_spare(opinions);
    verdict.ranges_may_stall = opinions.stalls.ranges;
  }
  if (quorum_everywhere) verdict.stuck_nodes = opinions.stalls.stuck_nodes;
  if (verdict.state == VerdictState::unavailable) verdict.can_lose_nodes = 0;
  verdict.native = opinions.native;
  verdict.computed = opinions.computed;
  verdict.probe = opinions.probe;
  return verdict;
}

}  // namespace faultline::observe
