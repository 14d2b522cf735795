#include "exporter/safety/finding.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "common/cluster/marks.hpp"
#include "exporter/observe/facts/fact.hpp"

namespace faultline::questions {

const FindingKind& kind_of(FindingCode code) {
  using enum FindingCode;
  using enum ReasonCode;
  using enum YesNo;
  constexpr bool kLasts = true;
  // In the words, {nodes}, {ranges}, {quote} and {parts} stand for those fields. {few} counts the
  // nodes if they are too many to name, and {is|are} follows their number.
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
       "replicas can move, so that a range may lose quorum without {few} ({quote})", unsettled,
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
  });
  // clang-format on
  static_assert(kKinds.size() == kNames<FindingCode>.size() &&
                    std::ranges::is_sorted(kKinds, std::ranges::less_equal{}, &FindingKind::code),
                "every FindingCode needs one row, in the order of the codes");
  return kKinds.at(std::to_underlying(code));
}

std::string words_of(const Finding& found) {
  std::string parts;
  for (const auto& part : found.parts) add_sentence(parts, words_of(part));
  return fill_marks(kind_of(found.code).words, [&](std::string_view mark) {
    if (mark == "nodes") return node_names(found.nodes);
    if (mark == "few") return observe::few_node_names(found.nodes);
    if (mark == "ranges") return counted(*found.ranges, "range");
    if (mark == "quote") return found.quote;
    return mark == "parts" ? parts : one_or_many(mark, found.nodes.size() == 1);
  });
}

void add_sentence(std::string& text, const std::string& more) {
  if (!text.contains(more)) add_item(text, ". ", more);
}

}  // namespace faultline::questions
