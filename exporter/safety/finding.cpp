#include "exporter/safety/finding.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "common/cluster/marks.hpp"
#include "exporter/observe/facts/fact.hpp"

namespace faultline::questions {

namespace {

std::string filled(std::string_view words, const Finding& found) {
  std::string parts;
  for (const auto& part : found.parts) add_sentence(parts, words_of(part));
  return fill_marks(words, [&](std::string_view mark) {
    if (mark == "nodes") return node_names(found.nodes);
    if (mark == "few") return observe::few_node_names(found.nodes);
    if (mark == "ranges") return counted(*found.ranges, "range");
    if (mark == "ranges have")
      return counted(*found.ranges, "range") + (found.ranges == 1 ? " has" : " have");
    if (mark == "level") return std::string{to_string(found.level)};
    if (mark == "quote") return found.quote;
    if (mark == "#") return std::to_string(found.count);
    if (mark.starts_with('#')) return counted(found.count, mark.substr(1));
    return mark == "parts" ? parts : one_or_many(mark, found.nodes.size() == 1);
  });
}

}  // namespace

const FindingKind& kind_of(FindingCode code) {
  using enum FindingCode;
  using enum ReasonCode;
  using enum YesNo;
  constexpr bool kLasts = true;
  // In the words, {nodes}, {ranges}, {level}, {quote} and {parts} stand for those fields. {few}
  // counts the nodes if they are too many to name, and {is|are} follows their number. {#} is the
  // count, and {#replica} has a noun after it.
  // clang-format off
  static constexpr auto kKinds = std::to_array<FindingKind>({
      {no_part, yes, ""},
      {not_awaited, cannot_tell,
       "not checked, because the answer was decided without this evidence"},
      {needs_placement, cannot_tell, "not checked, because the replica placement is not known"},
      {seen, yes, "{quote}"},
      {in_doubt, cannot_tell, "{quote}{parts}"},
      {assumptions, assumed, "{parts}"},
      {problem_objects, no, "{quote}{parts}", unsettled, kLasts},

      {ranges_listed, yes, "the range descriptors list {ranges}"},
      {placement_refused, cannot_tell, "{quote}", not_known, kLasts,
       "`faultline doctor` prints the GRANT or the flag that is missing"},
      {placement_hangs, cannot_tell, "{nodes} {does|do} not respond, and {quote}", not_heard,
       kLasts},
      {none_lost, yes, "no range would lose quorum{quote}"},
      {some_lost, no, "{ranges} would lose quorum{quote}", quorum_lost, kLasts},
      {may_be_lost, no, "up to {ranges} may lose quorum{quote}", quorum_lost, kLasts},
      {shrinks_unsafely, no, "a decommissioning shrinks {ranges}, which would have no live voter "
                             "to spare without {nodes}", unsettled, kLasts,
       "Ask again when the decommissioning has ended"},
      {single_voters_stay, assumed,
       "Ranges with only one replica are assumed to stay where they are"},
      {moves_harmless, yes, "no move of a replica gives these nodes a range's majority"},
      {may_move_to, cannot_tell,
       "some ranges have no voter to spare, and their replicas can move to {few}", unsettled,
       kLasts, "Raise their num_replicas to 3, or ask again when replicas have stopped moving"},
      {may_gather, cannot_tell,
       "replicas can move, so that a range may lose quorum without {few} ({parts})", unsettled,
       kLasts},

      {quorum_at_stake, cannot_tell, ", and {ranges} may lose quorum{quote}"},
      {writes_at_stake, cannot_tell, "; writes to up to {ranges} may stall{quote}"},
      {moves_at_stake, cannot_tell,
       ", and replicas can move, so that a range may lose quorum{quote}"},

      {none_left, yes, "no other node is left"},
      {not_heard_yet, cannot_tell,
       "it is not certain that {nodes} {is|are} live and healthy{parts}", not_heard},
      {nodes_hang, cannot_tell, "{nodes} {does|do} not respond{parts}", not_heard, kLasts},
      {renewal_waived, assumed, "During a fault, a node that responds counts as live"},
      {all_live, yes, "these nodes have renewed their liveness records, are ready, and have all "
                      "their stores: {few}"},
      {lags, no, "{quote}{parts}", catching_up},
      {may_lag, cannot_tell, "{quote}{parts}", catching_up},
      {in_trouble, no, "{quote}{parts}", not_heard},
      {not_relied_on, assumed, "This answer does not rely on {few}: {quote}"},
      {all_caught_up, yes, "the Raft metrics show no missing writes on {few}"},
      {none_stuck, yes, "no Raft request is slow and no circuit breaker is tripped on {few}"},
      {all_connected, yes, "no connection that a quorum could need has failed on {few}"},
      {all_healthy, yes,
       "no overload, full disk, clock offset or repeated failure was found on {few}"},

      {tables_paused, cannot_tell, "{quote}", unsettled},
      {tables_awaited, cannot_tell, "not all tables could be checked again in time"},
      {tables_late, assumed, "not all tables could be checked again in time"},
      {state_known, yes, "the cluster is {quote}"},
      {state_in_doubt, cannot_tell, "the cluster's state is not certain ({quote})", unsettled},
      {state_is_outage, no, "the cluster's state is not certain ({quote})", unsettled},
      {reservations_unseen, assumed, "without an exporter, only your own reservations are known"},
      {none_reserved, yes, "no remaining node has a reservation"},
      {reserved_are_needed, no, "{quote}"},
      {faults_listed, yes, "chaosd has listed its faults and scenarios"},
      {faults_awaited, cannot_tell, "chaosd has not responded yet"},
      {faults_refused, cannot_tell, "chaosd's faults and scenarios are not known ({quote})",
       not_known, false, "Check the exporter's address and token for chaosd"},
      {faults_unread, assumed, "chaosd's faults and scenarios are not known ({quote})"},

      {ranges_late, cannot_tell, "the range descriptors could not be read in time"},
      {liveness_late, cannot_tell, "the liveness records could not be read in time"},
      {ranges_not_reread, assumed,
       "the range descriptors could not be read again, or are too many for that"},
      {all_current, yes, "the liveness records were read after the question, and the range "
                         "descriptors then or shortly before"},
      {scan_awaited, cannot_tell, "the answer depends on where the replicas are, and the range "
                                  "descriptors must be read again first", not_known, false,
       "Ask again in a minute, or with --wait"},
      {scan_fails, cannot_tell, "the answer depends on where the replicas are, and the range "
                                "descriptors cannot be read again", not_known, kLasts},

      // The advice of an absence is the event that ends it.
      {gone_down, no, "{nodes} {is|are} down", down, false, "{nodes} {is|are} up again"},
      {gone_draining, no, "{nodes} {is|are} draining and {counts|count} as unavailable", draining,
       false, "{nodes} {has|have} been restarted"},
      {gone_leaving, no, "{nodes} {is|are} being decommissioned and {counts|count} as unavailable",
       decommissioning, false, "{nodes} {has|have} no replicas left"},
      {gone_in_fault, no, "{nodes} {has an active fault and counts|have active faults and count} "
                          "as unavailable", fault_open, false, "{nodes} {is|are} up again"},
      {gone_next, no, "{nodes} {is|are} next in a running scenario and {counts|count} as "
                      "unavailable", next_in_scenario, false, "the scenario has ended"},
      {gone_reserved, no, "{nodes} {is|are} reserved by {quote} and {counts|count} as unavailable",
       reserved, false, "the reservation of {nodes} has ended"},
      {gone_pod, no, "{nodes} may still be stopped", pod_may_stop, false,
       "{nodes} {is|are} up again"},

      {no_shared_locality, no, "these nodes share no locality"},
      {tiers_differ, no, "the nodes' localities have different tiers"},
      {being_replaced, no, "the replicas of {nodes} are being replaced"},
      {store_is_full, no, "a store of {nodes} is full"},
      {replicas_missing, no, "some ranges are under-replicated"},
      {not_apart, no, "nothing keeps its voters from gathering in {quote}"},

      {stop_is_safe, yes, "all {ranges} keep quorum{quote}"},
      {outage_lasts, no, "{ranges have} no quorum now, and the outage can last longer{quote}"},
      {no_spare_left, yes, "Do not stop another node until {nodes} {is|are} back"},
      {some_tables_named, no, "Only {quote} of these {#table} are named"},
      {tables_unnamed, no, "Tables whose names could not be read may share these ranges"},
      {plan_is_safe, yes, "all {ranges} keep quorum in {#} {quote}"},
      {plan_lacks_quorum, no, "{ranges have} no quorum without the nodes that are unavailable"},
      {plan_is_blocked, no,
       "{nodes} {is|are} in no batch: even stopping one alone would cause a loss of quorum"},

      // The remedies. Those up to `nodes_awaited` are for ranges in the way, the worst first.
      {voters_gone, no, "Waiting will not help: most replicas of some ranges are on stores that no "
                        "node runs on", not_known, kLasts},
      {no_taker, no, "Waiting will not help: these ranges need more replicas, and no node that is "
                     "up can take one", not_known, kLasts},
      {too_few_asked, no, "Waiting will not help: these ranges need more replicas on other nodes",
       not_known, kLasts},
      {too_many_stop, no, "Stop them one after another, and ask before each one"},
      {single_voter, no, "Some of these ranges have only one replica. Raise their num_replicas to "
                         "3, or ask again in a minute if it is already 3 or more"},
      {voter_lost, no, "Ask again when these ranges have been re-replicated to other nodes"},
      {being_copied, no, "Ask again in a minute: some of these ranges are being re-replicated"},
      {nodes_awaited, no, "Ask again when {quote}"},
      {store_awaited, no, "Ask again when the missing replicas are back"},
      {never_together, no, "{parts}. To stop together, they must share one of three or more zones "
                           "or regions, or the ranges need more replicas", not_known, kLasts},
      {third_place, no, "That takes three {level}s, so add nodes up to a third {level}", not_known,
       kLasts},
      {too_few_members, no, "Add {quote}, and give each range {#replica}", not_known, kLasts},
      {more_replicas, no, "Set num_replicas = {#}, also for the meta and liveness ranges",
       not_known, kLasts},
      {service_awaited, no, "Ask again when all nodes are in service"},
      {moves_awaited, no, "Wait for the replicas to be added and rebalanced, with --wait. If they "
                          "do not move, check the constraints of their zone configurations"},

      {placement_seen, yes, "the replica placement of all {ranges} is known"},
      {survives_level, yes, "{quote} would survive the loss of any one {level}"},
      {survives_number, yes, "{quote} can lose any {#node}"},
      {survives_both, yes, "{quote} would survive the loss of any one {level}, or of any {#node}"},
      {fails_level, no, "{quote} would not survive the loss of some {level}"},
      {fails_number, no, "{quote} cannot lose {#node}"},
      {place_unnamed, cannot_tell, "the locality of some nodes names no {level}, or has other "
       "tiers", not_known, kLasts, "Start each node with --locality=region=NAME,zone=NAME, in this "
       "order. `faultline doctor` names the nodes that differ"},
      {tenants_unnamed, cannot_tell, "the names of the databases in virtual clusters are not known",
       not_known, kLasts, "Ask without --database, which lists each virtual cluster as a whole"},
      {names_unread, cannot_tell, "the names of some databases or tables could not be read",
       not_known, kLasts, "Check the name, and grant CONNECT on the database, or VIEWSYSTEMTABLE"},

      {zones_awaited, cannot_tell, "the zone configurations are still being read"},
      {nothing_to_move, yes, "decommissioning cannot be undone, but no replica is on {nodes}"},
      {cannot_move, no, "there is no quorum to move {ranges} off {nodes}", not_known, false,
       "Ask again when all ranges have quorum"},
      {would_shrink, no, "{ranges} would shrink with no live voter to spare, and would lose quorum "
                         "if CockroachDB removed a live voter first"},
      {too_few_takers, no, "{quote} would be left to take replicas, too few for {ranges} with up "
                           "to {#replica}{parts}"},
      {constraint_unmet, no, "{quote}, so {ranges} could not move{parts}"},
      {no_store_allowed, no,
       "no node that the zone configuration of {quote} allows can take {ranges}{parts}"},
      {some_are_full, no, "; {nodes} {is|are} full"},
      {may_grow, cannot_tell, "ranges may still be growing to five voters, and would then shrink "
       "with no live voter to spare", not_known, false,
       "Ask again when the replicas of the nodes that are down are re-replicated"},
      {takers_unused, cannot_tell, "the cluster does not use the nodes that could take {ranges}"},
      {partition_unknown, cannot_tell, "whether the other nodes may take {ranges} depends on what "
       "is not known of {quote}: the index or partition of each range, or the locality of a lost "
       "store"},
      {zones_in_doubt, cannot_tell, "whether the other nodes may take {ranges} depends on zone "
                                    "configurations such as that of {quote}, which {parts}"},
      {zones_unread, cannot_tell, "cannot be read ({quote})"},
      {zones_not_shown, cannot_tell, "the cluster does not show"},
      {zones_hidden, cannot_tell, "Faultline's SQL user may not see"},
      {as_admin, cannot_tell, "Ask once as an admin, with --url and --no-exporter, or `GRANT "
                              "admin` to Faultline's SQL user. {quote}"},
      {still_unsplit, cannot_tell, "{quote} still shares a range with a table whose zone "
       "configuration differs", not_known, false, "Ask again in a minute"},
      {replicas_unseen, cannot_tell, "{quote} would be left to take replicas, which is enough only "
                                     "if num_replicas is below 3 everywhere"},
      {needed_by_others, no, "{nodes} {is|are} down, and no node would be left to take {#replica}",
       not_known, false, "Ask again when all ranges are fully replicated"},
      {moved_load, no, "the {#replica} ({quote}) of {nodes}"},
      {space_unknown, cannot_tell, "there are enough nodes for the {#replica} of {nodes}, but not "
       "every store's space is known", not_known, false,
       "`faultline doctor` says whether crdb_internal.kv_store_status can be read"},
      {no_space, no,
       "{parts} do not fit: the other nodes have {quote} free below 95 % of their disks"},
      {only_full_takers, no,
       "some of {parts} can only go to {nodes}, where there is not enough space"},
      {may_fill, cannot_tell, "{parts} may fill {nodes}"},
      {takers_suffice, yes, "decommissioning cannot be undone, but the other {#node} can take "
                            "{parts}, and have {quote} free below 95 % of their disks"},
      {users_reduced, yes, "{ranges} of your tables would continue with fewer replicas: only {#}, "
                           "whatever num_replicas says"},
      {system_reduced, yes, "{#system range} would continue with fewer replicas"},
      {goal_lost, yes, "{quote} would no longer survive the loss of a {level}"},
  });
  // clang-format on
  static_assert(kKinds.size() == kNames<FindingCode>.size() &&
                    std::ranges::is_sorted(kKinds, std::ranges::less_equal{}, &FindingKind::code),
                "every FindingCode needs one row, in the order of the codes");
  return kKinds.at(std::to_underlying(code));
}

FindingCode code_of_absence(ReasonCode reason) {
  auto code = FindingCode::gone_down;
  while (kind_of(code).reason != reason) code = FindingCode(std::to_underlying(code) + 1);
  return code;
}

std::string words_of(const Finding& found) { return filled(kind_of(found.code).words, found); }

std::string advice_of(const Finding& found) {
  auto advice = filled(kind_of(found.code).advice, found);
  add_sentence(advice, found.step);
  return advice;
}

void conclude(Advice& answer, const Finding& found) {
  answer.answer = kind_of(found.code).state;
  answer.reason = words_of(found);
  answer.wait_for = advice_of(found);
  answer.waiting_is_useless = found.is_lasting || kind_of(found.code).is_lasting;
}

void add_sentence(std::string& text, const std::string& more) {
  if (!text.contains(more)) add_item(text, ". ", more);
}

}  // namespace faultline::questions
