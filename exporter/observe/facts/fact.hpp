#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/cluster/impact.hpp"
#include "common/cluster/problems.hpp"

namespace faultline::observe {

/// Names something that a rule has found. fact_words.cpp has one row for each.
// clang-format off
enum class FactCode : std::uint16_t {
  no_part, without_nodes, with_nodes_cut, quoted, all_of, advice_on,
  nothing_read, address_silent, all_silent, ranges_lost, ranges_lost_at_least, majority_down,
  test_writes_hang, none_live, logins_fail, gauges_count_ranges, signs_of_outage, all_up,
  own_tables_lost, may_stall, stuck_with_quorum, one_more_may_stall, single_node, no_redundancy,
  margin_in_doubt, margin, links_in_doubt,
  checking_gauges, checking_stability, checking_liveness, checking_moves, checking_nodes,
  checking_faults, checking_links, checking_none_live, placement_unknown, members_unknown,
  placement_off, placement_unread, status_unknown, stores_unknown, placement_old, replicas_removed,
  nodes_departed, rereading_fails,
  nodes_up, nodes_may_be_up, none_known_up, accept_only, underreplicated, one_node_counts,
  writes_lost, out_of_reach, mismatched, connections_fail, nodes_named, things_named,
  one_store_missing, stores_missing, store_of_node, and_so_on, side_cut, pairs_cut, many_pairs_cut,
  condition,
  readiness_unread, stores_unread, gauges_unread, gauges_overdue, gauges_absent, gauges_old,
  first_look, overruled, relies_on_limit, went_down_before, links_explained, links_presumed,
  links_not_counted, links_out_of_reach, links_no_count, links_unanswered, links_may_be_partial,
  links_broken, just_returned, lapsed, behind, backlog_unnamed, gauges_take_time, backlog_hidden,
  snapshots_awaited, replicas_stalled, entries_outstanding, writes_held_back, overloaded,
  behind_before_loss, hidden_assumed, no_flow_gauges, snapshots_assumed, backlog_assumed,
  writes_stuck, breakers_left_over, slow_leases, requests_refused, refusals_undecided, leaderless,
  leaderless_of_all, counts_unavailable,
  nodes_too_few, replicas_impossible, only_so_many, replicas_to_come, replicas_to_move,
  more_differences,
  tables_silent, through_nodes, silent_with_quorum, answers_without_quorum, never_responded,
  checks_refused, tables_not_found, no_table_to_measure, no_table_measured, tables_measured,
  so_many_tables, some_of_tables, some_of_ranges, tables_outdated,
  witness_silent, witness_not_live, witness_unrecorded, witness_expired, gossip_untrusted,
  witness_reports, record_expires, record_expires_now, record_expired_now, record_expired,
  called_not_live, replicas_leave, leases_leave, also_silent, back_without_leases, address_reused,
  connections_unreported,
  gauges_invalid, probe_hindered, leases_unreported, lease_store_unknown,
  node_returns, node_starts, copy_awaited, copy_awaited_in_doubt, copy_under_way, copy_in_doubt,
  copy_unforeseen, more_wanted, no_room, not_taken, no_quorum, in_time, time_left, place_in_doubt,
  healing_unknown,
  certificate_flawed, no_store_yet, init_awaited, join_awaited, clients_refused, logins_unfinished,
  address_taken, store_exchanged, store_may_be_missing, fifth_voter_blocked, upgrade_blocked,
  side_of,
  stop_delayed, container_changed, process_changed, liveness_changed, links_mended,
  gateways_disagree, gateways_agree, leases_lost, node_has_joined, node_has_left, fault_changed,
  fault_overdue, fault_on_node, source_stale, source_fresh, replicas_lost, quorum_ends,
  more_quorums_end, at_least, quorum_back, replicas_back,
  paging_alerts, alerts_chosen, alerts_critical, alerts_not_critical, severity_unstated,
  severity_computed, severity_stated, heartbeats_left_out, rule_blind, rule_partly_blind,
  more_rules_blind, rule_unevaluated, rule_late, rule_failed,
  not_awaited, needs_placement, in_doubt, assumptions, problem_objects, ranges_listed,
  placement_refused, placement_hangs, none_lost, some_lost, may_be_lost, shrinks_unsafely,
  single_voters_stay, moves_harmless, may_move_to, may_gather, quorum_at_stake, writes_at_stake,
  moves_at_stake, none_left, not_heard_yet, nodes_hang, renewal_waived, all_live, lags, may_lag,
  in_trouble, not_relied_on, all_caught_up, none_stuck, all_connected, all_healthy, tables_paused,
  tables_awaited, tables_late, state_known, state_in_doubt, state_is_outage, reservations_unseen,
  none_reserved, reserved_are_needed, faults_listed, faults_awaited, faults_refused, faults_unread,
  ranges_late, liveness_late, ranges_not_reread, all_current, scan_awaited, scan_fails,
  reservations_unread, only_reserved,
  gone_down, gone_draining, gone_leaving, gone_in_fault, gone_next, gone_reserved, gone_pod,
  no_shared_locality, tiers_differ, being_replaced, store_is_full, replicas_missing, not_apart,
  stop_is_safe, outage_lasts, no_spare_left, some_tables_named, tables_unnamed, plan_is_safe,
  plan_lacks_quorum, plan_is_blocked, left_out, lose_quorum, own_tables_at_stake, rebuild_unknown,
  nothing_to_rebuild, cannot_rebuild, would_rebuild, dead_after, dead_by_default, re_replicates,
  tries_to_re_replicate, so_many_of,
  restart_is_useless, restart_must_wait, drains_in_the_way, restart_is_free, restart_after_return,
  once_back, restart_has_a_cost,
  voters_gone, no_taker, too_few_asked, too_many_stop, single_voter, voter_lost, being_copied,
  nodes_awaited, store_awaited, never_together, third_place, too_few_members, more_replicas,
  service_awaited, moves_awaited, quorum_awaited, outage_end_awaited, nodes_to_check, ask_again,
  more_steps,
  placement_seen, survives_level, survives_number, survives_both, fails_level, fails_number,
  place_unnamed, tenants_unnamed, names_unread, tenants_not_meant, all_would_stop,
  tables_would_stop, parts_would_stop,
  zones_awaited, nothing_to_move, cannot_move, would_shrink, too_few_takers, constraint_unmet,
  no_store_allowed, some_are_full, may_grow, takers_unused, partition_unknown, zones_in_doubt,
  zones_unread, zones_not_shown, zones_hidden, as_admin, still_unsplit, replicas_unseen,
  needed_by_others, moved_load, space_unknown, no_space, only_full_takers, may_fill, takers_suffice,
  users_reduced, system_reduced, goal_lost, no_node, only_nodes, room_needed, or_disk_space,
  or_others_back, node_or_space, node_of_their_kind, dry_run, hidden_may_be_broken,
  system_unconstrained, data_may_grow,
  number_of_codes
};
// clang-format on

/// Holds what a rule has found. Rules return facts, and never read their words.
struct Fact {
  FactCode code = FactCode::no_part;
  std::vector<NodeId> nodes = {};
  std::int64_t count = 0;  ///< In the obstacle to an answer, these are the ranges at stake.
  std::int64_t total = 0;
  std::vector<Fact> parts = {};             ///< The facts that this one rests on.
  std::string quote = {};                   ///< Text from elsewhere, such as a server's error.
  std::vector<std::string> names = {};      ///< What it is about, if that is no node.
  std::optional<milliseconds> time = {};    ///< In a condition of a yes, the age of the evidence.
  std::optional<ProblemCode> problem = {};  ///< Takes the place of the problem in the code's row.
  std::vector<Fact> steps = {};             ///< They follow the advice in the code's row.
  bool is_lasting = false;                  ///< As in FactKind, whatever the code's row says.
  bool operator==(const Fact&) const = default;
};

/// Says what follows from a kind of fact for an answer.
struct FactKind {
  YesNo state = YesNo::cannot_tell;
  ReasonCode reason = ReasonCode::not_known;
  bool is_lasting = false;                  ///< Waiting does not end it, so no answer waits.
  std::optional<ProblemCode> problem = {};  ///< The problem whose step fixes it.
};
[[nodiscard]] const FactKind& kind_of(FactCode code);

[[nodiscard]] inline std::optional<ProblemCode> problem_of(const Fact& fact) {
  return fact.problem ? fact.problem : kind_of(fact.code).problem;
}
[[nodiscard]] inline bool is_lasting(const Fact& fact) {
  return fact.is_lasting || kind_of(fact.code).is_lasting;
}
/// Returns whether the fact says when to ask again, or what to do.
[[nodiscard]] bool has_advice(const Fact& fact);

/// These return the words for one fact, for several, and for a fact's advice with its steps.
[[nodiscard]] std::string words_of(const Fact& fact);
[[nodiscard]] std::string words_of(const std::vector<Fact>& facts, std::string_view separator);
[[nodiscard]] std::string advice_of(const Fact& fact);

/// Adds the fact's words to a text for display.
void add_words(std::string& text, std::string_view separator, const Fact& fact);

/// Returns "n1 and n2", or "12 nodes" if they are too many to name.
[[nodiscard]] std::string few_node_names(const std::vector<NodeId>& nodes);

}  // namespace faultline::observe
