#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/cluster/impact.hpp"

namespace faultline::questions {

/// Names something that a check in conditions.cpp can find. finding.cpp has one row for each.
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
    ranges_late, liveness_late, ranges_not_reread, all_current, scan_awaited, scan_fails);
// clang-format on

/// Holds the result of one check. Checks return findings, and never read their words.
struct Finding {
  FindingCode code = FindingCode::no_part;  ///< By default, the question has no such condition.
  std::vector<NodeId> nodes = {};
  std::optional<std::int64_t> ranges = {};
  std::string quote = {};           ///< Text from elsewhere, such as the words of a node's facts.
  std::vector<Finding> parts = {};  ///< What is assumed, or what is at stake.
  std::string step = {};            ///< Takes the place of the advice in the code's row.
  std::optional<milliseconds> age = {};
  bool is_lasting = false;  ///< As in FindingKind, whatever the code's row says.
};

/// Says how a kind of finding is worded. The fields from `reason` on matter if it prevents a yes.
struct FindingKind {
  FindingCode code;
  YesNo state;
  std::string_view words;
  ReasonCode reason = ReasonCode::not_known;
  bool is_lasting = false;       ///< No evidence is on its way that could change it.
  std::string_view advice = {};  ///< Empty if nothing is known that could be fixed.
};
[[nodiscard]] const FindingKind& kind_of(FindingCode code);

[[nodiscard]] std::string words_of(const Finding& found);

/// Adds a sentence to a text for display, unless the text has that sentence already.
void add_sentence(std::string& text, const std::string& more);

}  // namespace faultline::questions
