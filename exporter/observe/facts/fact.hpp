#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/cluster/problems.hpp"

namespace faultline::observe {

/// Names something that a rule has found. fact_words.cpp has one row for each.
// clang-format off
FAULTLINE_ENUM(FactCode,
    // The state of the cluster.
    nothing_read, address_silent, all_silent, ranges_lost, ranges_lost_at_least, majority_down,
    test_writes_hang, none_live, logins_fail, gauges_count_ranges, signs_of_outage, all_up,
    own_tables_lost, may_stall, stuck_with_quorum, one_more_may_stall, single_node, no_redundancy,
    margin_in_doubt, margin, links_in_doubt,
    // What Faultline is checking.
    checking_gauges, checking_stability, checking_liveness, checking_moves, checking_nodes,
    checking_faults, checking_links, checking_none_live, placement_unknown, members_unknown,
    // Parts and remarks.
    nodes_up, nodes_may_be_up, none_known_up, accept_only, underreplicated, one_node_counts,
    writes_lost, out_of_reach, mismatched, quoted, connections_fail, nodes_named, side_cut,
    pairs_cut, many_pairs_cut, condition,
    // The evidence about one node.
    readiness_unread, stores_unread, gauges_unread, gauges_overdue, gauges_absent, gauges_old,
    first_look, overruled, relies_on_limit, went_down_before, links_explained, links_presumed,
    links_not_counted, links_out_of_reach, links_no_count, links_unanswered, links_may_be_partial,
    links_broken, just_returned, lapsed, behind, backlog_unnamed, gauges_take_time, backlog_hidden,
    snapshots_awaited, replicas_stalled, entries_outstanding, writes_held_back, overloaded,
    behind_before_loss, hidden_assumed, no_flow_gauges, snapshots_assumed, backlog_assumed,
    writes_stuck, breakers_left_over, slow_leases, requests_refused, refusals_undecided, leaderless,
    leaderless_of_all, counts_unavailable);
// clang-format on

/// Holds a finding with its nodes and numbers. Rules return facts, and never read their words.
struct Fact {
  FactCode code = FactCode::nothing_read;
  std::vector<NodeId> nodes = {};
  std::int64_t count = 0;
  std::int64_t total = 0;
  std::vector<Fact> parts = {};  ///< The facts that this one rests on.
  std::string quote = {};        ///< Text from elsewhere, such as names of metrics or an error.
  std::optional<ProblemCode> problem = {};  ///< Takes the place of the problem in the code's row.
  bool operator==(const Fact&) const = default;
};

/// Says how a kind of fact is worded, and what follows from it when it prevents an approval.
struct FactKind {
  FactCode code;
  std::string_view words;
  std::optional<ProblemCode> problem = {};  ///< The problem whose step fixes it.
  std::string_view advice = {};             ///< When to ask again, or how to go on without it.
  bool is_lasting = false;                  ///< Waiting does not end it, so no answer waits.
};
[[nodiscard]] const FactKind& kind_of(FactCode code);

[[nodiscard]] inline std::optional<ProblemCode> problem_of(const Fact& fact) {
  return fact.problem ? fact.problem : kind_of(fact.code).problem;
}

/// These return the words for one fact, for several with semicolons between them, and its advice.
[[nodiscard]] std::string words_of(const Fact& fact);
[[nodiscard]] std::string words_of(const std::vector<Fact>& facts);
[[nodiscard]] std::string advice_of(const Fact& fact);

/// Returns "n1 and n2", or "12 nodes" if they are too many to name.
[[nodiscard]] std::string few_node_names(const std::vector<NodeId>& nodes);

}  // namespace faultline::observe
