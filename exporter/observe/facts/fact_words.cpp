#include "common/base/duration_text.hpp"
#include "common/cluster/marks.hpp"
#include "common/cluster/problem_kinds.hpp"
#include "common/report/sentences.hpp"
#include "common/report/subjects.hpp"
#include "exporter/observe/facts/fact.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <utility>

namespace faultline::observe {
// The short names stay in a namespace of their own.
namespace fact_words {
namespace {

using enum FactCode;
using enum ReasonCode;
using enum YesNo;
using Fix = ProblemCode;
constexpr bool kLasts = true;

struct Row {
  FactCode code;
  std::string_view words;
  FactKind kind = {};
  std::string_view advice = {};  ///< When to ask again, or how to go on without it.
};

/// {nodes}, {names} and {quote} stand for those fields, and {is|are} follows the number of nodes or
/// names. {#} is `count` and {##} is `total`; {# range} adds the noun, and {#is|are} is only the
/// verb. {parts} lists the parts, {parts; } joins them with "; ", and {1} is the first, if any.
/// {quote: } puts ": " before a quote that is not empty. `value_of` has the other marks.
// clang-format off
constexpr auto kRows = std::to_array<Row>({
    // Parts of other facts.
    {no_part, "", {yes}},
    {without_nodes, " without {all nodes}"},
    {with_nodes_cut, " with {all nodes} partitioned"},
    {quoted, "{quote}", {yes}},
    {all_of, "{parts; }"},
    {advice_on, "{advice}"},

    // The state of the cluster.
    {nothing_read, "Nothing read yet"},
    {address_silent, "Cluster unreachable: {#its only known address does|its known addresses do} "
     "not respond{parts}"},
    {all_silent, "Cluster unreachable: 0 of {## node} respond{parts}"},
    {ranges_lost, "{# range} without quorum: {parts}"},
    {ranges_lost_at_least, "At least {# range} without quorum: {parts}"},
    {majority_down, "No quorum: {parts}"},
    {test_writes_hang,
     "Test writes get no response: at least one range is suspected to have no quorum"},
    {none_live,
     "Unavailable: {#} of {## node} {#responds|respond}, but no node reports itself live"},
    {logins_fail, "Unavailable: {#} of {## node} {#responds|respond}, but logins fail as they do "
     "without quorum"},
    {gauges_count_ranges, "{# range} without quorum, as the nodes report"},
    {signs_of_outage, "Unavailable: {parts}"},
    {all_up, "Available: {parts}"},
    {own_tables_lost, "Available, but Faultline's own tables have no quorum"},
    {may_stall, "Degraded: writes may stall in up to {# range}"},
    {stuck_with_quorum, "Degraded, although every range has quorum"},
    {one_more_may_stall, "Available, but losing one more node may stall writes"},
    {single_node, "Available, with a single node"},
    {no_redundancy, "Available, but no redundancy is left: {# range} cannot lose another replica"},
    {margin_in_doubt, "Available, but not counting on {nodes}"},
    {margin, "Available, can lose {# more node}"},
    {links_in_doubt, "Another node may not be safe to stop"},

    // What Faultline is checking.
    {checking_gauges, "Settling: nodes report {# range} without quorum"},
    {checking_stability, "Settling: checking whether {nodes} {stays|stay} up"},
    {checking_liveness, "Settling: checking whether {nodes} {is|are} live"},
    {checking_moves, "Settling: checking whether the replicas of {nodes} have moved"},
    {checking_nodes, "Settling: checking whether {nodes} {is|are} up"},
    {checking_faults, "Settling: checking whether {nodes} {works|work} in spite of a fault"},
    {checking_links, "Settling: checking whether {nodes} can reach the other nodes"},
    {checking_none_live,
     "Settling: {#} of {## node} {#responds|respond}, but none is known to be live"},
    {placement_unknown,
     "Cluster status unknown: {1}, and it is not known which ranges need {nodes}, because {2}"},
    {members_unknown, "Cluster status unknown: Faultline has not read the list of nodes"},

    // Why the range descriptors are of no use.
    {placement_off, "the placement collector is off"},
    {placement_unread, "the range descriptors were never read"},
    {status_unknown, "no node reports itself live, so node status is unknown"},
    {stores_unknown, "some replicas are on stores of unknown nodes"},
    {placement_old, "the range descriptors are older than {seconds}"},
    {replicas_removed, "replicas were removed after the range descriptors were read"},
    {nodes_departed, "{nodes} left after the range descriptors were read"},
    {rereading_fails, "{1}; reading them again fails: {quote}"},

    // Remarks on the state.
    {nodes_up, "{#} of {## node} {#is|are} up"},
    {nodes_may_be_up, "{parts}, {#} more may be"},
    {none_known_up, "{#} of {## node} may be up"},
    {accept_only, " ({# accepts|accept} connections but {#does|do} not respond)"},
    {underreplicated, "{# range} under-replicated"},
    {one_node_counts, "only {nodes} reports {# range} without quorum"},
    {writes_lost, "{# acknowledged test write was|acknowledged test writes were} lost"},
    {out_of_reach, "cannot connect to {nodes} from here"},
    {mismatched, "chaosd reports {nodes} as stopped, but the cluster does not: check how chaosd "
     "finds its targets"},
    {connections_fail, "some connections of {nodes} keep failing"},
    {nodes_named, "{nodes}"},
    {things_named, "{names}"},
    {one_store_missing, "store {1} is missing"},
    {stores_missing, "{#} stores are missing: {parts, }"},
    {store_of_node, "{quote} of {nodes}"},
    {and_so_on, "…"},
    {side_cut, "{nodes} cannot reach {parts}"},
    {pairs_cut, "{parts, } cannot reach each other"},
    {many_pairs_cut, "{parts, } and {# more pair} cannot reach each other"},
    {condition, "", {}, "Ask again when that is fixed; if it is harmless, see --catch-up.limit"},

    // The evidence about one node.
    {readiness_unread,
     "A drain may not be visible yet, because the readiness of {nodes} could not be read"},
    {stores_unread,
     "A missing store would go undetected, because the stores of {nodes} could not be read"},
    {gauges_unread, "the Raft metrics of {nodes} could not be read{parts}",
     {.problem = Fix::not_read}},
    {gauges_overdue, "{parts}", {.is_lasting = true},
     "Run `faultline doctor` to find out why. To go on without these metrics at your own risk, "
     "give --catch-up.limit to the exporter, or to a command with --url"},
    {gauges_absent, " ({quote} {#is|are} absent)"},
    {gauges_old, "the metrics of {nodes} are from before the last time that a node came back",
     {.problem = Fix::not_read}},
    {first_look, "Faultline has just started, and is waiting for newer Raft metrics",
     {.problem = Fix::not_read}},
    {overruled,
     "This answer relies on --catch-up.limit, which ends the wait after {time}, although {parts}"},
    {relies_on_limit, "This answer relies on --catch-up.limit, although {parts}"},
    {went_down_before, "This answer assumes that {nodes} will stay up, after being away repeatedly "
     "in the last 15 minutes"},
    {links_explained, "The links of {nodes} are assumed to work, because the nodes that are down "
     "explain their failed connections (with server.child_metrics.enabled, the nodes name their "
     "peers)"},
    {links_presumed, "it is not certain that {nodes} can reach each other, because their failed "
     "connections may not be those to a node that is not live", {},
     "Ask again when every node is live or dead, or turn on server.child_metrics.enabled, so that "
     "the nodes name the peers that they have lost"},
    {links_not_counted, "it is not certain that {nodes} can reach the other nodes, because v23.1 "
     "has no gauge of failed connections", {.is_lasting = true},
     "To go on without that evidence at your own risk, check the DB Console's Network page, and "
     "give --catch-up.limit=10m to the exporter, or to a command with --url"},
    {links_out_of_reach, "it is not certain that {nodes} can reach the other nodes, because their "
     "metrics are out of reach, and no status table is read", {.is_lasting = true},
     "To go on without that evidence at your own risk, check the DB Console's Network page, and "
     "give --catch-up.limit=10m to the exporter, or to a command with --url"},
    {links_no_count, "no recent count of connections shows that {nodes} can reach the other nodes",
     {.problem = Fix::not_read}},
    {links_unanswered,
     "no recent count of connections shows that {nodes} can reach the other nodes",
     {.problem = Fix::links_unseen}},
    {links_may_be_partial, "it is not certain that {nodes} can reach each other, because the "
     "failed connections fit both a complete and a partial partition", {},
     "Ask again when the partition has ended, or turn on server.child_metrics.enabled, so that the "
     "nodes name the peers that they have lost"},
    {links_broken, "{nodes} cannot connect to some of the nodes that are up",
     {.problem = Fix::cut_off},
     "Ask again when the nodes can reach each other (they may keep trying to connect to a dead "
     "node until it is decommissioned)"},
    {just_returned, "{nodes} {has|have} just returned and may still be catching up: {parts}",
     {.problem = Fix::catching_up}, "Ask again when {nodes} {has|have} caught up"},
    {lapsed, "some nodes were briefly not live, and may have missed writes: {parts}"},
    {behind, "{nodes} {is|are} still catching up: {parts}", {.problem = Fix::catching_up},
     "Ask again when {nodes} {has|have} caught up. If that never happens, see --catch-up.limit"},
    {backlog_unnamed, "some nodes are still catching up: {parts}", {.problem = Fix::catching_up},
     "Ask again when they have caught up. If that never happens, see --catch-up.backlog and "
     "--catch-up.limit"},
    {gauges_take_time, "the Raft metrics take 10 s to show that"},
    {backlog_hidden,
     "the Raft metrics also count replicas that are down, so Faultline waits for a minute"},
    {snapshots_awaited, "{# replica is|replicas are} waiting for a snapshot"},
    {replicas_stalled, "{# replica is|replicas are} not accepting writes"},
    {entries_outstanding, "{# Raft log entry is|Raft log entries are} outstanding"},
    {writes_held_back,
     "flow control is delaying writes (kvflowcontrol.send_queue.bytes on {nodes})"},
    {overloaded, "the storage of {nodes} is overloaded (admission.io.overload)"},
    {behind_before_loss, "the Raft metrics showed that before another node went down"},
    {hidden_assumed, "It is not certain that all replicas have caught up, because the Raft metrics "
     "also count replicas that are down; this answer relies on liveness, and on waiting for a "
     "minute after a node has returned"},
    {no_flow_gauges, "The catch-up check relies on raftlog_behind and the snapshot queue, because "
     "this release has no raft_flows metrics"},
    {snapshots_assumed, "This answer treats {# pending snapshot} as rebalancing"},
    {backlog_assumed, "This answer treats a backlog of {#} Raft log entries as writes in flight"},
    {writes_stuck,
     "{nodes} {reports|report} stuck writes (slow Raft requests or tripped circuit breakers)",
     {.problem = Fix::writes_stuck},
     "Ask again when no writes are stuck, or the count of tripped breakers has not changed for 2 "
     "minutes, which only an exporter or --wait can observe. If that never happens, see "
     "--catch-up.limit"},
    {breakers_left_over, "This answer treats {# tripped circuit breaker} on {nodes} as stale, "
     "because the count has not changed and nothing else shows stuck writes"},
    {slow_leases, "requests on {nodes} are waiting for a lease (requests.slow.lease)",
     {.problem = Fix::writes_stuck}},
    {requests_refused,
     "replicas refuse the requests of {nodes} (distsender.rpc.err.replicaunavailableerrtype)",
     {.problem = Fix::ranges_do_not_serve}},
    {refusals_undecided, "only the next reading can show whether replicas still refuse requests",
     {.problem = Fix::not_read}},
    {leaderless, "some ranges have no Raft leader (replicas.leaders)",
     {.problem = Fix::ranges_do_not_serve}},
    {leaderless_of_all, "only {#} of {## range} have a Raft leader (replicas.leaders)",
     {.problem = Fix::ranges_do_not_serve}},
    {counts_unavailable, "{nodes} reports ranges without quorum (ranges.unavailable)",
     {.problem = Fix::writes_stuck}},

    // How the cluster differs from its zone configurations.
    {nodes_too_few, "{names} {needs|need} {quote}, and {#none} {#is|are} left"},
    {replicas_impossible,
     "{names} {wants|want} {## replica} and {has|have} {#}, because there {1}"},
    {only_so_many, "{#is|are} only {# node}"},
    {replicas_to_come, "{names} {wants|want} {## replica} and {has|have} {#} so far"},
    {replicas_to_move,
     "{names} {has|have} replicas that are not yet where {its|their} constraints want them"},
    {more_differences, "and more"},

    // The checks of the tables.
    {tables_silent, "{tables} {does|do} not respond{1}"},
    {through_nodes, " through {nodes}"},
    {silent_with_quorum,
     "{tables} {does|do} not respond, although replica placement indicates quorum"},
    {answers_without_quorum, "{tables} still {responds|respond}, although replica placement "
     "indicates a loss of quorum; a leaseholder can respond while writes wait"},
    {never_responded, "{tables} {has|have} not responded since the checks began ({quote})"},
    {checks_refused, "the server refuses the checks of {tables} ({quote})"},
    {tables_not_found,
     "--tables.include names {names}, but the exporter's user sees no such table"},
    {no_table_to_measure, "There is no table of yours to measure", {yes}},
    {no_table_measured, "No table is measured", {yes}},
    {tables_measured, "{1} {#is|are} measured, in {2}{3}", {yes}},
    {so_many_tables, "{# table}"},
    {some_of_tables, "{#} of {## table}"},
    {some_of_ranges, "{#} of {## range}"},
    {tables_outdated, ", but {# table has|tables have} not been checked since the outage began"},

    // What the cluster says of a node.
    {witness_silent, "{nodes} does not respond"},
    {witness_not_live, "{nodes} reports itself not live"},
    {witness_unrecorded, "{nodes} has no liveness record for itself yet"},
    {witness_expired, "the liveness record of {nodes} has expired"},
    {gossip_untrusted, "gossip cannot be trusted: {1}"},
    {witness_reports, "{nodes} reports {quote}"},
    {record_expires, "its liveness record expires in {age}"},
    {record_expires_now, "its liveness record is about to expire"},
    {record_expired_now, "its liveness record has just expired"},
    {record_expired, "its liveness record expired {age} ago"},
    {called_not_live, "{nodes} reports it not live; {1}"},
    {replicas_leave, "its replicas are moving to other nodes"},
    {leases_leave, "its leases and clients are moving to other nodes"},
    {also_silent, "{quote}, and its process does not respond"},
    {back_without_leases, "it is back, and gets no leases for {age}"},
    {address_reused, "{nodes} now uses its address"},
    {connections_unreported, "{nodes} does not report its connections"},

    // Why a count is not known.
    {gauges_invalid, "{nodes}: {quote}"},
    {probe_hindered, "the probe cannot write: {quote}"},
    {leases_unreported, "{#} of {##} ranges do not report their leaseholder"},
    {lease_store_unknown, "store {quote} has leases of it, but the node of that store is unknown"},

    // How ranges get their missing replicas, the better ways first.
    {node_returns, "{nodes} {returns|return}{1}, when {its fault ends|their faults end}"},
    {node_starts, "{nodes} {is|are} starting"},
    {copy_awaited, "{nodes} {is|are} declared dead{1}, then {# range is|ranges are} re-replicated"},
    {copy_awaited_in_doubt, "{nodes} {is|are} declared dead{1}; {2}"},
    {copy_under_way, "{# range is|ranges are} being re-replicated{1}"},
    {copy_in_doubt, "{# range needs|ranges need} new replicas; {2}"},
    {copy_unforeseen, "it is not known when {# range gets|ranges get} new replicas"},
    {more_wanted,
     "{# range has|ranges have} fewer live replicas than the zone configuration asks for"},
    {no_room, "{# range waits|ranges wait} for {nodes}: no other node can take the replicas"},
    {not_taken, "{# range waits|ranges wait}: the cluster does not use the free nodes"},
    {no_quorum, "{# range has|ranges have} no quorum until {|one of }{nodes} returns"},
    {in_time, " in {clock}"},
    {time_left, ", about {clock} left"},
    {place_in_doubt, "whether another node may take {# range} depends on zone configurations that "
     "Faultline cannot see"},
    {healing_unknown, "It is not known which ranges are under-replicated{quote: }"},

    // The details of problems.
    {certificate_flawed, "{quote} of {names} {1}"},
    {no_store_yet,
     "No store is loaded yet. That can take minutes, but a missing disk looks the same."},
    {init_awaited, "the {node|nodes} at {names} {is|are} waiting for `cockroach init`"},
    {join_awaited, "{names} {is|are} waiting to join a cluster"},
    {clients_refused, "clients are refused by {names}, as after a drain"},
    {logins_unfinished, "no login at {names} has finished"},
    {address_taken, "{nodes} now has its address, so it needs another."},
    {store_exchanged, "{nodes} now runs at the address of {1}, on another store."},
    {store_may_be_missing, "A store may be missing on {nodes}."},
    {fifth_voter_blocked,
     "system ranges want five voters, and only another node would give them that"},
    {upgrade_blocked, "the upgrade cannot be finalized"},
    {side_of, "the side of {quote}"},

    // The timeline.
    {stop_delayed, "{names}{quote: }"},
    {container_changed, "{nodes} container {names}"},
    {process_changed, "{nodes} process {names}{quote: }"},
    {liveness_changed, "{nodes} is {names}{quote: }"},
    {links_mended, "All nodes can reach each other again"},
    {gateways_disagree, "The gateways disagree on {nodes}: {quote}"},
    {gateways_agree, "The gateways agree on {nodes} again"},
    {leases_lost, "{nodes} lost all of its leases; it had {#}"},
    {node_has_joined, "{nodes} joined{quote at }"},
    {node_has_left, "{nodes} left the cluster"},
    {fault_changed, "Fault {1} is {names}{quote: }"},
    {fault_overdue, "Fault {1} is past its deadline and has not been reverted"},
    {fault_on_node, "{quote} ({nodes})"},
    {source_stale, "Source {names} has no recent data{quote: }"},
    {source_fresh, "Source {names} is up to date"},
    {replicas_lost, "{# range is|ranges are} missing a replica"},
    {quorum_ends, "{# range loses|ranges lose} quorum: {#its|their} writes fail"},
    {more_quorums_end, "{# more range loses|more ranges lose} quorum: {#its|their} writes fail"},
    {at_least, "At least {1}"},
    {quorum_back, "All ranges have quorum again"},
    {replicas_back, "All ranges are fully replicated again"},

    // The rules of Prometheus.
    {paging_alerts, "{1} count as paging alerts: {quote}.{2}"},
    {alerts_chosen, "The alerts that you chose"},
    {alerts_critical, "Alerts {quote}"},
    {alerts_not_critical, "No rule is critical, so alerts {quote}"},
    {severity_unstated, "without a severity"},
    {severity_computed, "with a computed severity"},
    {severity_stated, "with the severity {quote}"},
    {heartbeats_left_out, " Heartbeats, which read no metric, are left out: {quote}."},
    {rule_blind, "{names} has no data, because {quote}"},
    {rule_partly_blind, "a part of {names} has no data, because {quote}"},
    {more_rules_blind, "series are also missing for {quote}"},
    {rule_unevaluated, "{names} has not been evaluated since it was loaded"},
    {rule_late, "{names} was not evaluated every {time}"},
    {rule_failed, "{names} failed: {quote}"},

    // The conditions of a yes.
    {not_awaited, "not checked, because the answer was decided without this evidence"},
    {needs_placement, "not checked, because the replica placement is not known"},
    {in_doubt, "{1}{2}"},
    {assumptions, "{parts. }", {assumed}},
    {problem_objects, "{quote}{parts}", {no, unsettled, kLasts}},
    {ranges_listed, "the range descriptors list {# range}", {yes}},
    {placement_refused, "{1}", {cannot_tell, not_known, kLasts},
     "`faultline doctor` prints the GRANT or the flag that is missing"},
    {placement_hangs, "{nodes} {does|do} not respond, and {1}", {cannot_tell, not_heard, kLasts}},
    {none_lost, "no range would lose quorum{1}", {yes}},
    {some_lost, "{# range} would lose quorum{1}", {no, quorum_lost, kLasts}},
    {may_be_lost, "up to {# range} may lose quorum{1}", {no, quorum_lost, kLasts}},
    {shrinks_unsafely,
     "a decommissioning shrinks {# range}, which would have no live voter to spare without {nodes}",
     {no, unsettled, kLasts}, "Ask again when the decommissioning has ended"},
    {single_voters_stay, "Ranges with only one replica are assumed to stay where they are",
     {assumed}},
    {moves_harmless, "no move of a replica gives these nodes a range's majority", {yes}},
    {may_move_to, "some ranges have no voter to spare, and their replicas can move to {nodes}",
     {cannot_tell, unsettled, kLasts},
     "Raise their num_replicas to 3, or ask again when replicas have stopped moving"},
    {may_gather, "replicas can move, so that a range may lose quorum without {nodes} ({parts})",
     {cannot_tell, unsettled, kLasts}},
    {quorum_at_stake, ", and {# range} may lose quorum{1}"},
    {writes_at_stake, "; writes to up to {# range} may stall{1}"},
    {moves_at_stake, ", and replicas can move, so that a range may lose quorum{1}"},
    {none_left, "no other node is left", {yes}},
    {not_heard_yet, "it is not certain that {nodes} {is|are} live and healthy{parts}",
     {cannot_tell, not_heard}},
    {nodes_hang, "{nodes} {does|do} not respond{parts}", {cannot_tell, not_heard, kLasts}},
    {renewal_waived, "During a fault, a node that responds counts as live", {assumed}},
    {all_live, "these nodes have renewed their liveness records, are ready, and have all their "
     "stores: {nodes}", {yes}},
    {lags, "{1}{2}", {no, catching_up}},
    {may_lag, "{1}{2}", {cannot_tell, catching_up}},
    {in_trouble, "{1}{2}", {no, not_heard}},
    {not_relied_on, "This answer does not rely on {nodes}: {parts; }", {assumed}},
    {all_caught_up, "the Raft metrics show no missing writes on {nodes}", {yes}},
    {none_stuck, "no Raft request is slow and no circuit breaker is tripped on {nodes}", {yes}},
    {all_connected, "no connection that a quorum could need has failed on {nodes}", {yes}},
    {all_healthy, "no overload, full disk, clock offset or repeated failure was found on {nodes}",
     {yes}},
    {tables_paused, "{tables} {has|have} not responded just now", {cannot_tell, unsettled}},
    {tables_awaited, "not all tables could be checked again in time"},
    {tables_late, "not all tables could be checked again in time", {assumed}},
    {state_known, "the cluster is {quote}", {yes}},
    {state_in_doubt, "the cluster's state is not certain ({quote})", {cannot_tell, unsettled}},
    {state_is_outage, "the cluster's state is not certain ({quote})", {no, unsettled}},
    {reservations_unseen, "without an exporter, only your own reservations are known", {assumed}},
    {none_reserved, "no remaining node has a reservation", {yes}},
    {reserved_are_needed, "{1}", {no}},
    {faults_listed, "chaosd has listed its faults and scenarios", {yes}},
    {faults_awaited, "chaosd has not responded yet"},
    {faults_refused, "chaosd's faults and scenarios are not known ({quote})", {},
     "Check the exporter's address and token for chaosd"},
    {faults_unread, "chaosd's faults and scenarios are not known ({quote})", {assumed}},
    {ranges_late, "the range descriptors could not be read in time"},
    {liveness_late, "the liveness records could not be read in time"},
    {ranges_not_reread, "the range descriptors could not be read again, or are too many for that",
     {assumed}},
    {all_current, "the liveness records were read after the question, and the range descriptors "
     "then or shortly before", {yes}},
    {scan_awaited, "the answer depends on where the replicas are, and the range descriptors must "
     "be read again first", {}, "Ask again in a minute, or with --wait"},
    {scan_fails,
     "the answer depends on where the replicas are, and the range descriptors cannot be read again",
     {cannot_tell, not_known, kLasts}},
    {reservations_unread, "{quote}"},
    {only_reserved, "{1}", {yes}},

    // The advice of an absence is the event that ends it.
    {gone_down, "{nodes} {is|are} down", {no, down}, "{nodes} {is|are} up again"},
    {gone_draining, "{nodes} {is|are} draining and {counts|count} as unavailable", {no, draining},
     "{nodes} {has|have} been restarted"},
    {gone_leaving, "{nodes} {is|are} being decommissioned and {counts|count} as unavailable",
     {no, decommissioning}, "{nodes} {has|have} no replicas left"},
    {gone_in_fault,
     "{nodes} {has an active fault and counts|have active faults and count} as unavailable",
     {no, fault_open}, "{nodes} {is|are} up again"},
    {gone_next, "{nodes} {is|are} next in a running scenario and {counts|count} as unavailable",
     {no, next_in_scenario}, "the scenario has ended"},
    {gone_reserved, "{nodes} {is|are} reserved by {1} and {counts|count} as unavailable",
     {no, reserved}, "the reservation of {nodes} has ended"},
    {gone_pod, "{nodes} may still be stopped", {no, pod_may_stop}, "{nodes} {is|are} up again"},

    // Why voters may gather.
    {no_shared_locality, "these nodes share no locality", {no}},
    {tiers_differ, "the nodes' localities have different tiers", {no}},
    {being_replaced, "the replicas of {nodes} are being replaced", {no}},
    {store_is_full, "a store of {nodes} is full", {no}},
    {replicas_missing, "some ranges are under-replicated", {no}},
    {not_apart, "nothing keeps its voters from gathering in {quote}", {no}},

    // The answers about stops and restarts.
    {stop_is_safe, "all {# range} keep quorum{1}", {yes}},
    {outage_lasts, "{# range has|ranges have} no quorum now, and the outage can last longer{1}",
     {no}},
    {no_spare_left, "Do not stop another node until {nodes} {is|are} back", {yes}},
    {some_tables_named, "Only {#} of these {## table} are named"},
    {tables_unnamed, "Tables whose names could not be read may share these ranges", {no}},
    {plan_is_safe, "all {# range} keep quorum in {## batch|batches}", {yes}},
    {plan_lacks_quorum,
     "{# range has|ranges have} no quorum without the nodes that are unavailable", {no}},
    {plan_is_blocked,
     "{nodes} {is|are} in no batch: even stopping one alone would cause a loss of quorum", {no}},
    {left_out, "Left out: {parts; }"},
    {lose_quorum, "lose quorum{1}"},
    {own_tables_at_stake, "Only Faultline's own tables would lose quorum"},
    {rebuild_unknown, "It is not known whether re-replication would be possible: {quote}."},
    {nothing_to_rebuild, "{nodes} {holds|hold} no replicas to re-replicate."},
    {cannot_rebuild, "If {nodes} {stays|stay} down, the cluster cannot re-replicate {its|their} "
     "{## replica}. {quote}"},
    {would_rebuild, "If {nodes} {stays|stay} down for {1}, the cluster declares {it|them} dead and "
     "{2}{3} {its|their} {## replica} to other nodes. {quote}"},
    {dead_after, "{time}"},
    {dead_by_default, "5 minutes by default"},
    {re_replicates, "re-replicates"},
    {tries_to_re_replicate, "tries to re-replicate"},
    {so_many_of, " {#} of"},

    // Why a restart is advised, or is not.
    {restart_is_useless, "a restart would not end the outage"},
    {restart_must_wait, "only one node can be restarted at a time"},
    {drains_in_the_way,
     "somebody may be about to stop {all nodes}. If you know that nobody will, restart {1}"},
    {restart_is_free, "No other range loses quorum meanwhile."},
    {restart_after_return, "While {nodes} {is|are} not back, up to {# more range} would be "
     "unavailable during the restart. Accept that only if {nodes} {is|are} lost: it is then the "
     "only way to bring back a missing replica of {## unavailable range}."},
    {once_back, ", once {nodes} {is|are} back"},
    {restart_has_a_cost, "It has replicas of {## unavailable range}. Only a restart brings a store "
     "back, but up to {# more range} would be unavailable meanwhile."},

    // The remedies. Those up to `nodes_awaited` are for ranges in the way, the worst first.
    {voters_gone,
     "Waiting will not help: most replicas of some ranges are on stores that no node runs on",
     {no, not_known, kLasts}},
    {no_taker,
     "Waiting will not help: these ranges need more replicas, and no node that is up can take one",
     {no, not_known, kLasts}},
    {too_few_asked, "Waiting will not help: these ranges need more replicas on other nodes",
     {no, not_known, kLasts}},
    {too_many_stop, "Stop them one after another, and ask before each one", {no}},
    {single_voter, "Some of these ranges have only one replica. Raise their num_replicas to 3, or "
     "ask again in a minute if it is already 3 or more", {no}},
    {voter_lost, "Ask again when these ranges have been re-replicated to other nodes", {no}},
    {being_copied, "Ask again in a minute: some of these ranges are being re-replicated", {no}},
    {nodes_awaited, "Ask again when {advice}"},
    {store_awaited, "Ask again when the missing replicas are back", {no}},
    {never_together, "{parts}. To stop together, they must share one of three or more zones or "
     "regions, or the ranges need more replicas", {no, not_known, kLasts}},
    {third_place, "That takes three {quote}s, so add nodes up to a third {quote}",
     {no, not_known, kLasts}},
    {too_few_members, "Add {# node}, and give each range {## replica}", {no, not_known, kLasts}},
    {more_replicas, "Set num_replicas = {##}, also for the meta and liveness ranges",
     {no, not_known, kLasts}},
    {service_awaited, "Ask again when all nodes are in service", {no}},
    {moves_awaited, "Wait for the replicas to be added and rebalanced, with --wait. If they do not "
     "move, check the constraints of their zone configurations", {no}},
    {quorum_awaited, "Ask again when all ranges have quorum"},
    {outage_end_awaited, "Ask again when the cluster is available"},
    {nodes_to_check, "Check whether the nodes are running; if they are, run `faultline doctor`"},
    {ask_again, "Ask again in a few seconds; if that does not help, run `faultline doctor`"},
    {more_steps, "`faultline status` has the other steps"},

    // The answers about survival.
    {placement_seen, "the replica placement of all {# range} is known", {yes}},
    {survives_level, "{names} would survive the loss of any one {quote}", {yes}},
    {survives_number, "{names} can lose any {## node}", {yes}},
    {survives_both, "{names} would survive the loss of any one {quote}, or of any {## node}",
     {yes}},
    {fails_level, "{names} would not survive the loss of some {quote}", {no}},
    {fails_number, "{names} cannot lose {## node}", {no}},
    {place_unnamed, "the locality of some nodes names no {quote}, or has other tiers",
     {cannot_tell, not_known, kLasts},
     "Start each node with --locality=region=NAME,zone=NAME, in this order. `faultline doctor` "
     "names the nodes that differ"},
    {tenants_unnamed, "the names of the databases in virtual clusters are not known",
     {cannot_tell, not_known, kLasts},
     "Ask without --database, which lists each virtual cluster as a whole"},
    {names_unread, "the names of some databases or tables could not be read",
     {cannot_tell, not_known, kLasts},
     "Check the name, and grant CONNECT on the database, or VIEWSYSTEMTABLE"},
    {tenants_not_meant, "a database of the same name in a virtual cluster is not meant"},
    {all_would_stop, "Every table would stop."},
    {tables_would_stop, "{# table} would stop."},
    {parts_would_stop, "Parts of the cluster would stop."},

    // The answers about a decommissioning.
    {zones_awaited, "the zone configurations are still being read"},
    {nothing_to_move, "decommissioning cannot be undone, but no replica is on {nodes}", {yes}},
    {cannot_move, "there is no quorum to move {# range} off {nodes}", {no},
     "Ask again when all ranges have quorum"},
    {would_shrink, "{# range} would shrink with no live voter to spare, and would lose quorum if "
     "CockroachDB removed a live voter first", {no}},
    {too_few_takers,
     "{1} would be left to take replicas, too few for {# range} with up to {## replica}{2}", {no}},
    {constraint_unmet,
     "{names} needs {quote}, and {#none} would be left, so {## range} could not move{1}", {no}},
    {no_store_allowed,
     "no node that the zone configuration of {names} allows can take {## range}{1}", {no}},
    {some_are_full, "; {nodes} {is|are} full", {no}},
    {may_grow, "ranges may still be growing to five voters, and would then shrink with no live "
     "voter to spare", {},
     "Ask again when the replicas of the nodes that are down are re-replicated"},
    {takers_unused, "the cluster does not use the nodes that could take {# range}"},
    {partition_unknown, "whether the other nodes may take {# range} depends on what is not known "
     "of {quote}: the index or partition of each range, or the locality of a lost store"},
    {zones_in_doubt, "whether the other nodes may take {# range} depends on zone configurations "
     "such as that of {quote}, which {parts}"},
    {zones_unread, "cannot be read ({quote})"},
    {zones_not_shown, "the cluster does not show"},
    {zones_hidden, "Faultline's SQL user may not see"},
    {as_admin, "Ask once as an admin, with --url and --no-exporter, or `GRANT admin` to "
     "Faultline's SQL user"},
    {still_unsplit, "{quote} still shares a range with a table whose zone configuration differs",
     {}, "Ask again in a minute"},
    {replicas_unseen, "{1} would be left to take replicas, which is enough only if num_replicas is "
     "below 3 everywhere"},
    {needed_by_others, "{nodes} {is|are} down, and no node would be left to take {## replica}",
     {no}, "Ask again when all ranges are fully replicated"},
    {moved_load, "the {## replica} ({quote}) of {nodes}", {no}},
    {space_unknown,
     "there are enough nodes for the {## replica} of {nodes}, but not every store's space is known",
     {}, "`faultline doctor` says whether crdb_internal.kv_store_status can be read"},
    {no_space, "{parts} do not fit: the other nodes have {quote} free below 95 % of their disks",
     {no}},
    {only_full_takers, "some of {parts} can only go to {nodes}, where there is not enough space",
     {no}},
    {may_fill, "{parts} may fill {nodes}"},
    {takers_suffice, "decommissioning cannot be undone, but the other {## node} can take {parts}, "
     "and have {quote} free below 95 % of their disks", {yes}},
    {users_reduced, "{# range} of your tables would continue with fewer replicas: only {##}, "
     "whatever num_replicas says", {yes}},
    {system_reduced, "{# system range} would continue with fewer replicas"},
    {goal_lost, "{names} would no longer survive the loss of a {quote}"},
    {no_node, "no node"},
    {only_nodes, "only {# node}"},
    {room_needed, "{quote}{1}{2}"},
    {or_disk_space, ", or disk space on {nodes}"},
    {or_others_back, ", or bring the other nodes back into service"},
    {node_or_space, "a node or disk space"},
    {node_of_their_kind, "a node with the locality of {nodes}"},
    {dry_run, "`cockroach node decommission {ids} --dry-run` checks the zone constraints"},
    {hidden_may_be_broken, "whether a replica already breaks the hidden constraints of its table"},
    {system_unconstrained,
     "whether the system database has constraints; it is assumed to have none"},
    {data_may_grow, "whether the space still suffices if the data grows or ranges differ in size"},
});
// clang-format on
static_assert(kRows.size() == std::to_underlying(FactCode::number_of_codes) &&
                  std::ranges::is_sorted(kRows, std::ranges::less_equal{}, &Row::code),
              "every FactCode needs one row, in the order of the codes");

const Row& row_of(FactCode code) { return kRows.at(std::to_underlying(code)); }

/// Returns "bank and shop", or "a, b, c and 12 others". Only a database can lack its name.
std::string few_names(std::vector<std::string> names) {
  constexpr std::size_t kNamedMax = 10;
  std::ranges::replace(names, "", "tables of unknown name");
  if (const auto others = std::ssize(names) - 3; names.size() > kNamedMax) {
    names.resize(3);
    names.push_back(counted(others, "other"));
  }
  return listed(names);
}

std::string number_words(std::string_view form, std::int64_t number) {
  if (form.empty()) return report::with_commas(number);
  if (form == "none") return number == 0 ? "none" : report::with_commas(number);
  if (!form.starts_with(' ')) return one_or_many(form, number == 1);
  return report::with_commas(number) + " " + one_or_many(form.substr(1), number == 1) +
         (number == 1 || form.contains('|') ? "" : "s");
}

std::string value_of(std::string_view mark, const Fact& fact) {
  const auto list_of = [&](std::string (*say)(const Fact&)) {
    return listed({std::from_range, fact.parts | std::views::transform(say)});
  };
  if (mark == "nodes") return few_node_names(fact.nodes);
  if (mark == "all nodes") return node_names(fact.nodes);
  if (mark == "ids") {
    std::string ids;
    for (const auto id : fact.nodes) add_item(ids, " ", std::to_string(id.value));
    return ids;
  }
  if (mark == "names") return few_names(fact.names);
  if (mark == "tables") return report::table_words(fact.names, std::ssize(fact.names));
  if (mark == "quote") return fact.quote;
  if (mark.starts_with("quote"))
    return fact.quote.empty() ? "" : std::string{mark.substr(5)} + fact.quote;
  if (mark == "time") return report::duration(*fact.time);
  if (mark == "age") return duration_text(*fact.time, DurationForm::age);
  if (mark == "clock") return duration_text(*fact.time, DurationForm::clock);
  if (mark == "seconds") return duration_text(*fact.time, DurationForm::seconds);
  if (mark == "advice") return list_of(advice_of);
  if (mark == "parts") return list_of(words_of);
  if (mark.starts_with("parts")) return words_of(fact.parts, mark.substr(5));
  if (const auto nth = parse_integer<std::size_t>(mark))
    return *nth <= fact.parts.size() ? words_of(fact.parts[*nth - 1]) : "";
  if (mark.starts_with("##")) return number_words(mark.substr(2), fact.total);
  if (mark.starts_with('#')) return number_words(mark.substr(1), fact.count);
  return one_or_many(mark, fact.nodes.size() + fact.names.size() == 1);
}

std::string filled(std::string_view words, const Fact& fact) {
  // A part may begin with a space, which joins it to the words before it.
  return (words.starts_with(' ') ? " " : "") +
         fill_marks(words, [&](std::string_view mark) { return value_of(mark, fact); });
}

}  // namespace
}  // namespace fact_words

const FactKind& kind_of(FactCode code) { return fact_words::row_of(code).kind; }

bool has_advice(const Fact& fact) {
  return !fact_words::row_of(fact.code).advice.empty() || !fact.steps.empty();
}

std::string words_of(const Fact& fact) {
  return fact_words::filled(
      fact.problem ? kind_of(*fact.problem).sentence : fact_words::row_of(fact.code).words, fact);
}

std::string words_of(const std::vector<Fact>& facts, std::string_view separator) {
  std::string text;
  for (const auto& fact : facts) add_words(text, separator, fact);
  return text;
}

std::string advice_of(const Fact& fact) {
  auto advice = fact_words::filled(fact_words::row_of(fact.code).advice, fact);
  for (const auto& step : fact.steps) add_words(advice, ". ", step);
  return advice;
}

void add_words(std::string& text, std::string_view separator, const Fact& fact) {
  if (const auto words = words_of(fact); !words.empty()) add_item(text, separator, words);
}

std::string few_node_names(const std::vector<NodeId>& nodes) {
  constexpr std::size_t kNamedMax = 8;
  return nodes.size() > kNamedMax ? counted(std::ssize(nodes), "node") : node_names(nodes);
}

}  // namespace faultline::observe
