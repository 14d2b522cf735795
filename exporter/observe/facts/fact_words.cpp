#include "common/cluster/marks.hpp"
#include "common/cluster/problem_kinds.hpp"
#include "common/report/sentences.hpp"
#include "exporter/observe/facts/fact.hpp"

#include <algorithm>
#include <array>

namespace faultline::observe {
// The short names stay in a namespace of their own.
namespace fact_words {
namespace {

using enum FactCode;
using Fix = ProblemCode;

constexpr auto kRiskIt =
    "To go on without that evidence at your own risk, check the DB Console's Network page, and "
    "give --catch-up.limit=10m to the exporter, or to a command with --url";
constexpr auto kWhenCaughtUp =
    "Ask again when {nodes} {has|have} caught up. If that never happens, see --catch-up.limit";

/// In the words, {nodes}, {parts} and {quote} stand for those fields, and {is|are} follows the
/// number of nodes. {#} is `count` and {##} is `total`; {# range|ranges} adds the noun that fits,
/// and {#is|are} gives only the verb. {time} is `count` as a duration. {parts,} has no "and".
// clang-format off
constexpr auto kKinds = std::to_array<FactKind>({
    {nothing_read, "Nothing read yet"},
    {address_silent, "Cluster unreachable: {#its only known address does|its known addresses do} "
                     "not respond{parts}"},
    {all_silent, "Cluster unreachable: 0 of {## node|nodes} respond{parts}"},
    {ranges_lost, "{# range|ranges} without quorum: {parts}"},
    {ranges_lost_at_least, "At least {# range|ranges} without quorum: {parts}"},
    {majority_down, "No quorum: {parts}"},
    {test_writes_hang,
     "Test writes get no response: at least one range is suspected to have no quorum"},
    {none_live,
     "Unavailable: {#} of {## node|nodes} {#responds|respond}, but no node reports itself live"},
    {logins_fail, "Unavailable: {#} of {## node|nodes} {#responds|respond}, but logins fail as "
                  "they do without quorum"},
    {gauges_count_ranges, "{# range|ranges} without quorum, as the nodes report"},
    {signs_of_outage, "Unavailable: {parts}"},
    {all_up, "Available: {parts}"},
    {own_tables_lost, "Available, but Faultline's own tables have no quorum"},
    {may_stall, "Degraded: writes may stall in up to {# range|ranges}"},
    {stuck_with_quorum, "Degraded, although every range has quorum"},
    {one_more_may_stall, "Available, but losing one more node may stall writes"},
    {single_node, "Available, with a single node"},
    {no_redundancy,
     "Available, but no redundancy is left: {# range|ranges} cannot lose another replica"},
    {margin_in_doubt, "Available, but not counting on {nodes}"},
    {margin, "Available, can lose {# more node|more nodes}"},
    {links_in_doubt, "Another node may not be safe to stop"},

    {checking_gauges, "Settling: nodes report {# range|ranges} without quorum"},
    {checking_stability, "Settling: checking whether {nodes} {stays|stay} up"},
    {checking_liveness, "Settling: checking whether {nodes} {is|are} live"},
    {checking_moves, "Settling: checking whether the replicas of {nodes} have moved"},
    {checking_nodes, "Settling: checking whether {nodes} {is|are} up"},
    {checking_faults, "Settling: checking whether {nodes} {works|work} in spite of a fault"},
    {checking_links, "Settling: checking whether {nodes} can reach the other nodes"},
    {checking_none_live,
     "Settling: {#} of {## node|nodes} {#responds|respond}, but none is known to be live"},
    {placement_unknown, "Cluster status unknown: {parts}, and it is not known which ranges need "
                        "{nodes}, because {quote}"},
    {members_unknown, "Cluster status unknown: Faultline has not read the list of nodes"},

    {nodes_up, "{#} of {## node|nodes} {#is|are} up"},
    {nodes_may_be_up, "{parts}, {#} more may be"},
    {none_known_up, "{#} of {## node|nodes} may be up"},
    {accept_only, " ({# accepts|accept} connections but {#does|do} not respond)"},
    {underreplicated, "{# range|ranges} under-replicated"},
    {one_node_counts, "only {nodes} reports {# range|ranges} without quorum"},
    {writes_lost, "{# acknowledged test write was|acknowledged test writes were} lost"},
    {out_of_reach, "cannot connect to {nodes} from here"},
    {mismatched, "chaosd reports {nodes} as stopped, but the cluster does not: check how chaosd "
                 "finds its targets"},
    {quoted, "{quote}"},
    {connections_fail, "some connections of {nodes} keep failing"},
    {nodes_named, "{nodes}"},
    {side_cut, "{nodes} cannot reach {parts}"},
    {pairs_cut, "{parts,} cannot reach each other"},
    {many_pairs_cut, "{parts,} and {# more pair|more pairs} cannot reach each other"},
    {condition, "", {}, "Ask again when that is fixed; if it is harmless, see --catch-up.limit"},

    {readiness_unread,
     "A drain may not be visible yet, because the readiness of {nodes} could not be read"},
    {stores_unread,
     "A missing store would go undetected, because the stores of {nodes} could not be read"},
    {gauges_unread, "the Raft metrics of {nodes} could not be read{parts}", Fix::not_read},
    {gauges_overdue, "{parts}", {},
     "Run `faultline doctor` to find out why. To go on without these metrics at your own risk, "
     "give --catch-up.limit to the exporter, or to a command with --url", true},
    {gauges_absent, " ({quote} {#is|are} absent)"},
    {gauges_old, "the metrics of {nodes} are from before the last time that a node came back",
     Fix::not_read},
    {first_look, "Faultline has just started, and is waiting for newer Raft metrics",
     Fix::not_read},
    {overruled, "This answer relies on --catch-up.limit, which ends the wait after {time}, "
                "although {parts}"},
    {relies_on_limit, "This answer relies on --catch-up.limit, although {parts}"},
    {went_down_before, "This answer assumes that {nodes} will stay up, after being away "
                       "repeatedly in the last 15 minutes"},
    {links_explained, "The links of {nodes} are assumed to work, because the nodes that are down "
                      "explain their failed connections (with server.child_metrics.enabled, the "
                      "nodes name their peers)"},
    {links_presumed, "it is not certain that {nodes} can reach each other, because their failed "
                     "connections may not be those to a node that is not live", {},
     "Ask again when every node is live or dead, or turn on server.child_metrics.enabled, so that "
     "the nodes name the peers that they have lost"},
    {links_not_counted, "it is not certain that {nodes} can reach the other nodes, because v23.1 "
                        "has no gauge of failed connections", {}, kRiskIt, true},
    {links_out_of_reach, "it is not certain that {nodes} can reach the other nodes, because their "
                         "metrics are out of reach, and no status table is read", {}, kRiskIt, true},
    {links_no_count, "no recent count of connections shows that {nodes} can reach the other nodes",
     Fix::not_read},
    {links_unanswered,
     "no recent count of connections shows that {nodes} can reach the other nodes",
     Fix::links_unseen},
    {links_may_be_partial, "it is not certain that {nodes} can reach each other, because the "
                           "failed connections fit both a complete and a partial partition", {},
     "Ask again when the partition has ended, or turn on server.child_metrics.enabled, so that "
     "the nodes name the peers that they have lost"},
    {links_broken, "{nodes} cannot connect to some of the nodes that are up", Fix::cut_off,
     "Ask again when the nodes can reach each other (they may keep trying to connect to a dead "
     "node until it is decommissioned)"},
    {just_returned, "{nodes} {has|have} just returned and may still be catching up: {parts}",
     Fix::catching_up, "Ask again when {nodes} {has|have} caught up"},
    {lapsed, "some nodes were briefly not live, and may have missed writes: {parts}"},
    {behind, "{nodes} {is|are} still catching up: {parts}", Fix::catching_up, kWhenCaughtUp},
    {backlog_unnamed, "some nodes are still catching up: {parts}", Fix::catching_up,
     "Ask again when they have caught up. If that never happens, see --catch-up.backlog and "
     "--catch-up.limit"},
    {gauges_take_time, "the Raft metrics take 10 s to show that"},
    {backlog_hidden,
     "the Raft metrics also count replicas that are down, so Faultline waits for a minute"},
    {snapshots_awaited, "{# replica is|replicas are} waiting for a snapshot"},
    {replicas_stalled, "{# replica is|replicas are} not accepting writes"},
    {entries_outstanding, "{# Raft log entry is|Raft log entries are} outstanding"},
    {writes_held_back, "flow control is delaying writes (kvflowcontrol.send_queue.bytes on {nodes})"},
    {overloaded, "the storage of {nodes} is overloaded (admission.io.overload)"},
    {behind_before_loss, "the Raft metrics showed that before another node went down"},
    {hidden_assumed, "It is not certain that all replicas have caught up, because the Raft metrics "
                     "also count replicas that are down; this answer relies on liveness, and on "
                     "waiting for a minute after a node has returned"},
    {no_flow_gauges, "The catch-up check relies on raftlog_behind and the snapshot queue, because "
                     "this release has no raft_flows metrics"},
    {snapshots_assumed, "This answer treats {# pending snapshot|pending snapshots} as rebalancing"},
    {backlog_assumed, "This answer treats a backlog of {#} Raft log entries as writes in flight"},
    {writes_stuck,
     "{nodes} {reports|report} stuck writes (slow Raft requests or tripped circuit breakers)",
     Fix::writes_stuck,
     "Ask again when no writes are stuck, or the count of tripped breakers has not changed for 2 "
     "minutes, which only an exporter or --wait can observe. If that never happens, see "
     "--catch-up.limit"},
    {breakers_left_over, "This answer treats {# tripped circuit breaker|tripped circuit breakers} "
                         "on {nodes} as stale, because the count has not changed and nothing else "
                         "shows stuck writes"},
    {slow_leases, "requests on {nodes} are waiting for a lease (requests.slow.lease)",
     Fix::writes_stuck},
    {requests_refused,
     "replicas refuse the requests of {nodes} (distsender.rpc.err.replicaunavailableerrtype)",
     Fix::ranges_do_not_serve},
    {refusals_undecided, "only the next reading can show whether replicas still refuse requests",
     Fix::not_read},
    {leaderless, "some ranges have no Raft leader (replicas.leaders)", Fix::ranges_do_not_serve},
    {leaderless_of_all, "only {#} of {## range|ranges} have a Raft leader (replicas.leaders)",
     Fix::ranges_do_not_serve},
    {counts_unavailable, "{nodes} reports ranges without quorum (ranges.unavailable)",
     Fix::writes_stuck},
});
// clang-format on
static_assert(kKinds.size() == kNames<FactCode>.size() &&
                  std::ranges::is_sorted(kKinds, std::ranges::less_equal{}, &FactKind::code),
              "every FactCode needs one row, in the order of the codes");

std::string filled(std::string_view words, const Fact& fact) {
  std::vector<std::string> parts;
  parts.reserve(fact.parts.size());
  for (const auto& part : fact.parts) parts.push_back(words_of(part));
  const auto value_of = [&](std::string_view mark) {
    if (mark == "nodes") return few_node_names(fact.nodes);
    if (mark.starts_with("parts")) return listed(parts, mark == "parts" ? " and " : ", ");
    if (mark == "quote") return fact.quote;
    if (mark == "time") return report::duration(milliseconds{fact.count});
    if (!mark.starts_with('#')) return one_or_many(mark, fact.nodes.size() == 1);
    const auto number = mark.starts_with("##") ? fact.total : fact.count;
    mark.remove_prefix(mark.rfind('#') + 1);
    if (mark.empty()) return report::with_commas(number);
    if (!mark.starts_with(' ')) return one_or_many(mark, number == 1);
    return report::with_commas(number) + " " + one_or_many(mark.substr(1), number == 1);
  };
  // A part may begin with a space, which joins it to the words before it.
  return (words.starts_with(' ') ? " " : "") + fill_marks(words, value_of);
}

}  // namespace
}  // namespace fact_words

const FactKind& kind_of(FactCode code) { return fact_words::kKinds.at(std::to_underlying(code)); }

std::string words_of(const Fact& fact) {
  const auto words = fact.problem ? kind_of(*fact.problem).sentence : kind_of(fact.code).words;
  return fact_words::filled(words, fact);
}

std::string words_of(const std::vector<Fact>& facts) {
  std::string text;
  for (const auto& fact : facts) add_item(text, "; ", words_of(fact));
  return text;
}

std::string advice_of(const Fact& fact) {
  return fact_words::filled(kind_of(fact.code).advice, fact);
}

std::string few_node_names(const std::vector<NodeId>& nodes) {
  constexpr std::size_t kNamedMax = 8;
  return nodes.size() > kNamedMax ? counted(std::ssize(nodes), "node") : node_names(nodes);
}

}  // namespace faultline::observe
