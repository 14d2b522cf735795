#pragma once

#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/report/sentences.hpp"
#include "common/report/subjects.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

// The headline, the story and the titles share these words. `all` are the nodes of the cluster.

using report::capital;
using report::delay_words;
using report::named_nodes;
using report::NamedNodes;
using report::table_words;

/// Returns `text` ending in a full stop, unless it is empty.
[[nodiscard]] std::string with_full_stop(std::string text);
/// Returns `text` capitalized as by `capital`, and ending in a full stop.
[[nodiscard]] std::string sentence(std::string text);
/// Joins the parts that are not empty.
[[nodiscard]] std::string joined(std::string_view separator,
                                 std::initializer_list<std::string> parts);

/// Says what state the nodes are or were in, such as "n2 and n3 are down, n4 is paused".
[[nodiscard]] std::string gone_words(const std::map<NodeId, NodeCode>& gone,
                                     const std::vector<NodeView>& all, bool is_past = false);

/// Returns a word such as "down" for a node that is gone.
[[nodiscard]] std::string gone_word(NodeCode code);

/// The faults of one request begin, and end, within this time of each other.
inline constexpr milliseconds kTogether{1'000};
/// Good news is shown only after it has held for this long.
inline constexpr milliseconds kGoodNewsAfter{3'000};

/// A list of faults, usually of one kind, that begin or end together.
using FaultGroup = std::vector<const FaultView*>;
/// Groups the faults by their kind and their planned end, and also by `time`.
[[nodiscard]] std::vector<FaultGroup> groups_of(const FaultGroup& faults,
                                                WallTime FaultView::*time = &FaultView::expires_at);
/// Returns the story line for a group of faults: "Kill n2 and n3" for `fault_began`, "n2 and n3
/// start again" for `fault_ended`.
[[nodiscard]] StoryLine line_of(const FaultGroup& group, LineCode code, WallTime at,
                                const std::vector<NodeView>& all);

/// Returns a story line whose sentence has `count` ranges, writes or percent.
[[nodiscard]] inline StoryLine line_with_count(WallTime at, LineCode code, Tone tone,
                                               std::int64_t count, std::string text) {
  return {at, code, tone, std::move(text), {}, {}, count};
}

/// Returns the delay that all of the faults add, such as "100 ms", or an empty string.
[[nodiscard]] std::string delay_of(const FaultGroup& group);

/// Returns what the client figures count: "the probe's writes" or "statements".
[[nodiscard]] std::string client_words(ClientSource source);
/// Returns "at least 3 ranges have no quorum", or "1 range has no quorum".
[[nodiscard]] std::string no_quorum_words(std::int64_t ranges, bool at_least);
/// Returns "3 ranges are missing a replica".
[[nodiscard]] std::string lacking_words(std::int64_t ranges);
/// Says how many reads were stale, such as "0 of 1,204 reads were stale".
[[nodiscard]] std::string stale_words(std::int64_t stale, std::int64_t checked);
/// Says what one side of a partition does. "Instead of returning stale data" is said only if none
/// of its reads was stale. Test writes reach only some ranges, so a side keeps serving only if
/// every range `has_quorum` there.
[[nodiscard]] std::string side_words(const Side& side, bool is_one, bool is_isolated,
                                     bool answers_reads, bool has_quorum);

}  // namespace faultline::judge
