#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/cluster/advice.hpp"

namespace faultline::questions {

/// Names something that a rule of this folder can find. finding.cpp has one row for each.
// clang-format off
FAULTLINE_ENUM(FindingCode,
    no_part, not_awaited, needs_placement, seen, in_doubt, assumptions, problem_objects,
    ranges_listed, placement_refused, placement_hangs, none_lost, some_lost, may_be_lost,
    shrinks_unsafely, single_voters_stay, moves_harmless, may_move_to, may_gather,
    quorum_at_stake, writes_at_stake, moves_at_stake,
    none_left, not_heard_yet, nodes_hang, renewal_waived, all_live, lags, may_lag, in_trouble,
    not_relied_on, all_caught_up, none_stuck, all_connected, all_healthy,
    tables_paused, tables_awaited, tables_late, state_known, state_in_doubt, state_is_outage,
    reservations_unseen, none_reserved, reserved_are_needed,
    faults_listed, faults_awaited, faults_refused, faults_unread,
    ranges_late, liveness_late, ranges_not_reread, all_current, scan_awaited, scan_fails,
    gone_down, gone_draining, gone_leaving, gone_in_fault, gone_next, gone_reserved, gone_pod,
    no_shared_locality, tiers_differ, being_replaced, store_is_full, replicas_missing, not_apart,
    stop_is_safe, outage_lasts, no_spare_left, some_tables_named, tables_unnamed,
    plan_is_safe, plan_lacks_quorum, plan_is_blocked,
    voters_gone, no_taker, too_few_asked, too_many_stop, single_voter, voter_lost, being_copied,
    nodes_awaited, store_awaited, never_together, third_place, too_few_members, more_replicas,
    service_awaited, moves_awaited, placement_seen, survives_level, survives_number, survives_both,
    fails_level, fails_number, place_unnamed, tenants_unnamed, names_unread,
    zones_awaited, nothing_to_move, cannot_move, would_shrink, too_few_takers, constraint_unmet,
    no_store_allowed, some_are_full, may_grow, takers_unused, partition_unknown, zones_in_doubt,
    zones_unread, zones_not_shown, zones_hidden, as_admin, still_unsplit, replicas_unseen,
    needed_by_others, moved_load, space_unknown, no_space, only_full_takers, may_fill,
    takers_suffice, users_reduced, system_reduced, goal_lost);
// clang-format on

/// Holds the result of one rule. Rules return findings, and never read their words.
struct Finding {
  FindingCode code = FindingCode::no_part;  ///< By default, the question has no such condition.
  std::vector<NodeId> nodes = {};
  std::optional<std::int64_t> ranges = {};
  std::int64_t count = 0;  ///< Any other number, such as that of the replicas.
  SurvivalLevel level = SurvivalLevel::node;
  std::string quote = {};           ///< Text from elsewhere, such as the words of a node's facts.
  std::vector<Finding> parts = {};  ///< What is assumed, or what is at stake.
  std::string step = {};            ///< Follows the advice in the code's row.
  std::optional<milliseconds> age = {};
  bool is_lasting = false;  ///< As in FindingKind, whatever the code's row says.
};

/// Says how a kind of finding is worded. The fields from `reason` on matter if it prevents a yes.
struct FindingKind {
  FindingCode code;
  YesNo state;
  std::string_view words;
  ReasonCode reason = ReasonCode::not_known;
  bool is_lasting = false;       ///< Waiting for evidence, or for a remedy, is useless.
  std::string_view advice = {};  ///< Empty if nothing is known that could be fixed.
};
[[nodiscard]] const FindingKind& kind_of(FindingCode code);

/// Returns the code of nodes that count as gone for this reason.
[[nodiscard]] FindingCode code_of_absence(ReasonCode reason);

[[nodiscard]] std::string words_of(const Finding& found);
[[nodiscard]] std::string advice_of(const Finding& found);

/// Makes the finding the answer, with its reason and its advice.
void conclude(Advice& answer, const Finding& found);

/// Adds a sentence to a text for display, unless the text has that sentence already.
void add_sentence(std::string& text, const std::string& more);

/// Says in an answer what to do or to wait for.
void advise(auto& answer, const Finding& remedy) {
  answer.wait_for = words_of(remedy);
  add_sentence(answer.wait_for, remedy.step);
  answer.waiting_is_useless = remedy.is_lasting || kind_of(remedy.code).is_lasting;
}

}  // namespace faultline::questions
