#include "exporter/observe/verdict/verdict.hpp"

#include <algorithm>
#include <ranges>

#include "common/cluster/membership.hpp"
#include "exporter/observe/nodes/connectivity.hpp"

namespace faultline::observe {
namespace {

/// Holds a state, and the facts that say why. The first fact leads the sentence.
struct Finding {
  VerdictState state = VerdictState::unknown;
  std::vector<Fact> facts;
};

/// Counts the members that are up, and those that may be.
Fact count_up(const Nodes& nodes) {
  std::int64_t up = 0;
  std::int64_t unknown = 0;
  for (const auto& node : nodes.views | std::views::filter(is_member)) {
    if (!is_down(nodes.state_of(node.id))) ++(is_up(node) ? up : unknown);
  }
  const auto all = nodes.counts.expected;
  if (up == 0 && unknown > 0)
    return {.code = FactCode::none_known_up, .count = unknown, .total = all};
  const Fact sure{.code = FactCode::nodes_up, .count = up, .total = all};
  return unknown == 0 ? sure
                      : Fact{.code = FactCode::nodes_may_be_up, .count = unknown, .parts = {sure}};
}

/// Adds how many nodes respond, if all of them have been asked.
Fact of_responding(FactCode code, const NodeCounts& counts) {
  const Fact count{FactCode::respond_but, {}, counts.answering, counts.expected};
  return {.code = code, .parts = {counts.processes_known ? count : Fact{FactCode::no_part}}};
}

/// Returns the finding that no node responds. Nodes that we never could connect to may be up all
/// the same, so beside those the silence must last.
std::optional<Finding> find_silence(const Nodes& nodes, bool are_named, bool has_lasted) {
  const auto& counts = nodes.counts;
  if (!counts.processes_known || counts.answering > 0 || counts.expected == 0) return std::nullopt;
  if (!has_lasted && 2 * std::ranges::count_if(nodes.views, may_be_up) > counts.expected)
    return std::nullopt;
  // Addresses are no count of nodes, and a single one may be a load balancer.
  const bool are_nodes = are_named && counts.expected > 1;
  Fact fact{are_nodes ? FactCode::all_silent : FactCode::address_silent, {}, counts.expected};
  if (counts.silent > 0) fact.parts = {{.code = FactCode::accept_only, .count = counts.silent}};
  return Finding{VerdictState::unreachable, {fact}};
}

/// Returns whether no node is live for longer than a lapse of liveness explains: all have not been
/// for `kHold`, or most. A node that has just returned gets that time anew. Until the nodes are
/// named, the addresses that we were given stand for them.
bool outlasts_a_lapse(const Nodes& nodes, ObserverTime watched_since, ObserverTime now) {
  const auto& counts = nodes.counts;
  std::int64_t away = 0;
  if (nodes.views.empty() && counts.processes_known)
    away = counts.expected - counts.answering - counts.silent;
  for (const auto& node : nodes.views | std::views::filter(is_member)) {
    const auto& proof = nodes.kept.proofs.at(node.id);
    const bool responds = node.process.state == ProcessState::reachable;
    if (responds && now - nodes.kept.contacts.at(node.id).woke_at < kHold) return false;
    const bool has_lasted = now - std::max(proof.since, watched_since) >= kHold;
    if (is_down(proof.state) || (!is_live(proof.state) && has_lasted)) ++away;
  }
  return 2 * away > counts.expected || now - nodes.kept.confirmed_at >= kHold;
}

/// Returns the fact of an outage: by the rule, or else by the evidence that can make it worse.
std::optional<Fact> find_outage(const Findings& in, bool none_live_for_long, bool has_cuts) {
  using enum FactCode;
  const auto& result = in.quorum.result;
  const auto& counts = in.nodes.counts;
  if (result.is_unavailable()) {
    if (!in.quorum.ranges) return Fact{.code = majority_down, .parts = {count_up(in.nodes)}};
    return Fact{.code = result.worse > result.better ? ranges_lost_at_least : ranges_lost,
                .count = *in.opinions.worst(),
                .parts = {count_up(in.nodes)}};
  }
  if (in.opinions.probe.ranges_unavailable > 0 && !in.quorum.only_own_tables)
    return Fact{test_writes_hang};
  if (counts.denied && none_live_for_long && !counts.on_leader_leases)
    return of_responding(counts.logins_fail ? logins_fail : none_live, counts);
  if (in.opinions.claim == GaugeClaim::believed)
    return Fact{.code = gauges_count_ranges, .count = in.opinions.claimed};
  // A cut between nodes may explain the nodes' own signs of an outage, and has its own alarm.
  auto signs =
      has_cuts || !counts.confirmed ? std::vector<Fact>{} : in.evidence.kept.service.outage();
  // A measured answer proves nothing, because a leaseholder can answer without a quorum.
  if (signs.empty() && in.silent_tables) signs = {*in.silent_tables};
  if (signs.empty()) return std::nullopt;
  return Fact{.code = signs_of_outage, .parts = std::move(signs)};
}

Finding find_doubt(Checking checking, const Findings& in) {
  using enum FactCode;
  const auto& awaited = in.quorum.result.awaited;
  const auto& counts = in.nodes.counts;
  if (counts.denied) return {VerdictState::settling, {of_responding(checking_none_live, counts)}};
  if (checking == Checking::members) return {VerdictState::unknown, {{members_unknown}}};
  if (checking == Checking::placement && !in.quorum.ranges) {
    return {VerdictState::unknown,
            {{placement_unknown, awaited, 0, 0, {count_up(in.nodes), in.quorum.why_no_ranges}}}};
  }
  constexpr std::array kCodes{nothing_read,      checking_gauges, checking_stability,
                              checking_liveness, checking_moves,  checking_nodes,
                              checking_faults,   checking_links};
  return {VerdictState::settling,
          {{kCodes.at(std::to_underlying(checking)), awaited, in.opinions.claimed}}};
}

/// Holds the trouble that has lasted long enough to be reported, beside a quorum.
struct Trouble {
  std::vector<Fact> cuts;
  std::vector<Fact> others;
  std::vector<NodeId> stuck;
  std::set<NodeId> weak;  ///< Nodes that are proven up, and yet as good as lost to some ranges.
};

Trouble find_trouble(const Findings& in, bool has_cuts) {
  using enum FactCode;
  const auto& records = in.evidence.records;
  const auto ends = ids_where(
      records, [](auto& node) { return is_live(node.state) && node.links.has_failed_for(kHold); });
  const auto unseen = ids_where(
      records, [](auto& node) { return node.runs() && node.links.has(links_unanswered); });
  const auto ailing = ids_where(
      records, [](auto& node) { return node.may_be_up() && node.health.has_failed_for(kHold); });
  Trouble trouble;
  for (const auto& problem : in.closed_ports | std::views::filter(is_about_certificate))
    trouble.cuts.push_back({.code = quoted, .quote = problem.detail});
  if (const auto& lasting = in.nodes.connectivity.lasting; !lasting.empty()) {
    trouble.cuts.push_back(fact_of_cuts(lasting));
  } else if (has_cuts && !ends.empty()) {
    trouble.cuts.push_back({connections_fail, ends});
  } else if (!unseen.empty()) {
    trouble.cuts.push_back(
        {.code = FactCode::condition, .nodes = unseen, .problem = ProblemCode::links_unseen});
  }
  // A cut makes requests wait on nodes that are well.
  trouble.stuck = ids_where(records, [&](const NodeRecord& node) {
    return node.writes.has(writes_stuck) ||
           (!has_cuts && node.writes.has_failed_for(kHold) && !node.writes.has(counts_unavailable));
  });
  const auto& catch_up = in.evidence.kept.catch_up;
  trouble.weak = catch_up.behind();
  if (catch_up.shown().state == CatchUpState::behind)
    trouble.others.push_back({.code = quoted, .quote = catch_up.shown().sentence});
  trouble.others.append_range(facts_of(records, trouble.stuck, &NodeRecord::writes));
  trouble.others.append_range(facts_of(records, ailing, &NodeRecord::health));
  trouble.weak.insert_range(trouble.stuck);
  trouble.weak.insert_range(ailing);
  for (const auto& node : records) {
    if (node.state != NodeState::up) trouble.weak.erase(node.id);
  }
  if (in.opinions.claim == GaugeClaim::of_one_node)
    trouble.others.push_back({one_node_counts, in.opinions.claimed_by, in.opinions.claimed});
  return trouble;
}

/// Says how much is left to spare in a cluster whose data is available.
Fact find_margin(const Findings& in, const Verdict& verdict, const std::vector<NodeId>& unknown) {
  using enum FactCode;
  if (verdict.has_cuts) return {links_in_doubt};
  if (!in.quorum.ranges) return {.code = all_up, .parts = {count_up(in.nodes)}};
  const auto& live = in.quorum.ranges->live;
  if (verdict.only_own_tables) return {own_tables_lost};
  if (verdict.ranges_may_stall > 0) return {.code = may_stall, .count = *verdict.ranges_may_stall};
  if (!verdict.stuck_nodes.empty()) return {stuck_with_quorum};
  if (!unknown.empty() &&
      (live.can_lose_nodes > in.quorum.ranges->worse.can_lose_nodes || live.without_quorum > 0))
    return {margin_in_doubt, unknown};
  if (verdict.can_lose_nodes > 0) return {.code = margin, .count = *verdict.can_lose_nodes};
  if (live.can_lose_nodes > 0) return {one_more_may_stall};
  // Also with all nodes up: ranges that are still being copied have too few voters.
  return in.nodes.counts.expected == 1 ? Fact{single_node}
                                       : Fact{.code = no_redundancy, .count = live.at_risk};
}

/// Returns what a cluster without redundancy lacks, if no wait can give it all its replicas.
FactCode lack_of(std::int64_t nodes, std::optional<std::int64_t> underreplicated) {
  if (underreplicated == 0) return nodes > 1 ? FactCode::lacks_replicas : FactCode::no_part;
  // A range wants at least three replicas, on different nodes.
  if (!underreplicated || nodes > 2) return FactCode::no_part;
  return nodes == 2 ? FactCode::lacks_one_node : FactCode::lacks_two_nodes;
}

/// Data is available. Finds what is missing all the same, and adds the margin to `verdict`.
Finding find_health(const Findings& in, const Trouble& trouble, Verdict& verdict) {
  using enum FactCode;
  const auto& quorum = in.quorum;
  std::vector<NodeId> unknown;
  bool are_all_up = true;
  for (const auto& node : in.evidence.records) {
    are_all_up = are_all_up && (node.state == NodeState::up || !node.is_member());
    if (node.may_be_up() && node.state != NodeState::up) unknown.push_back(node.id);
  }
  verdict.stuck_nodes = trouble.stuck;
  if (quorum.ranges) {
    verdict.can_lose_nodes =
        std::max<std::int64_t>(0, quorum.ranges->worse.can_lose_nodes - std::ssize(trouble.weak));
    verdict.ranges_may_stall = in.evidence.ranges_may_stall;
  }
  Finding finding{VerdictState::degraded, {find_margin(in, verdict, unknown)}};
  const auto lead = finding.facts.front().code;
  const bool has_trouble =
      !trouble.cuts.empty() || !trouble.others.empty() || !quorum.missing_stores.empty();
  if (are_all_up && !has_trouble && (lead == no_redundancy || lead == single_node))
    verdict.lacks = words_of({lack_of(in.nodes.counts.expected, quorum.underreplicated)});
  if (are_all_up && !has_trouble && quorum.underreplicated <= 0 &&
      (lead == margin || lead == all_up || lead == single_node))
    finding.state = VerdictState::available;
  if (lead == margin && quorum.underreplicated > 0)
    finding.facts.push_back({.code = underreplicated, .count = *quorum.underreplicated});
  if (lead == links_in_doubt && trouble.cuts.empty() && !unknown.empty())
    finding.facts.push_back({links_no_count, unknown});
  return finding;
}

}  // namespace

Verdict decide_verdict(const Findings& in, const Verdict* previous, MachineOffset machine,
                       ObserverTime now) {
  const auto& result = in.quorum.result;
  const bool none_live_for_long = now - in.nodes.kept.confirmed_at >= kHold;
  const bool are_named = result.checking != Checking::members;
  const bool is_any_cut = std::ranges::any_of(
      in.nodes.kept.links.doubted, [&](NodeId id) { return is_live(in.nodes.state_of(id)); });
  const auto trouble = find_trouble(in, is_any_cut);
  const bool awaits_gauges = result.is_available() && in.opinions.claim == GaugeClaim::too_young;
  Verdict verdict{.since = machine.time_at(now),
                  .can_lose_nodes = {},
                  .native = in.opinions.native,
                  .computed = in.opinions.computed,
                  .probe = in.opinions.probe,
                  .at_least = result.is_unavailable() && result.worse > result.better,
                  .only_own_tables = in.quorum.only_own_tables,
                  .has_cuts = is_any_cut || !trouble.cuts.empty(),
                  .checking = awaits_gauges ? Checking::gauges : result.checking};
  auto finding = [&] -> Finding {
    if (!in.nodes.counts.anything_read) return {VerdictState::unknown, {{FactCode::nothing_read}}};
    if (auto silence = find_silence(in.nodes, are_named, none_live_for_long)) return *silence;
    if (auto outage =
            find_outage(in, outlasts_a_lapse(in.nodes, in.evidence.kept.watched_since, now),
                        !in.nodes.kept.links.doubted.empty()))
      return {VerdictState::unavailable, {*outage}};
    if (verdict.checking != Checking::nothing) return find_doubt(*verdict.checking, in);
    return find_health(in, trouble, verdict);
  }();
  verdict.state = finding.state;
  auto& facts = finding.facts;
  verdict.cannot_serve = facts.front().code == FactCode::signs_of_outage;
  const bool is_outage = verdict.state == VerdictState::unavailable;
  if (is_outage) verdict.can_lose_nodes = 0;
  if (is_outage) verdict.only_own_tables = false;
  if (!is_outage || verdict.cannot_serve) facts.append_range(trouble.cuts);
  if (!in.quorum.missing_stores.empty()) facts.push_back(fact_of_lost(in.quorum.missing_stores));
  if (verdict.state <= VerdictState::settling) facts.append_range(trouble.others);
  if (verdict.state <= VerdictState::degraded) facts.append_range(in.nodes.remarks);
  if (in.probe != nullptr && in.probe->ledger.lost > 0) {
    // The sentence keeps a loss. The state does not: it would hide what happens next, for good.
    facts.push_back({.code = FactCode::writes_lost, .count = in.probe->ledger.lost});
    if (in.probe->lost_lately) verdict.state = std::max(verdict.state, VerdictState::degraded);
    verdict.lacks.clear();
  }
  verdict.sentence = words_of(facts, "; ");
  verdict.has_remarks = facts.size() > 1;
  if (previous != nullptr && previous->state == verdict.state) verdict.since = previous->since;
  return verdict;
}

}  // namespace faultline::observe
