#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/report/sentences.hpp"
#include "judge/sample.hpp"

namespace faultline::judge {

// The headline, the story and the titles share these words. `all` are the nodes of the cluster.

using report::capital;

/// Returns `text` capitalized as by `capital`, and ending in a full stop.
[[nodiscard]] std::string sentence(std::string text);

/// Holds the name of a set of nodes: "n2 and n3", or "region us" if they are the whole region.
struct NamedNodes {
  std::string name;
  bool is_one = true;
  /// Returns the name followed by the singular or the plural verb, whichever fits.
  [[nodiscard]] std::string with(const char* one, const char* many) const {
    return name + " " + (is_one ? one : many);
  }
};
[[nodiscard]] NamedNodes named_nodes(const std::vector<NodeId>& nodes,
                                     const std::vector<NodeView>& all);

/// Says what state the nodes are in, such as "n2 and n3 are down, n4 is paused".
[[nodiscard]] std::string gone_words(const std::map<NodeId, NodeCode>& gone,
                                     const std::vector<NodeView>& all);

/// Says what state the nodes were in, such as "n2 and n3 were down and n4 was paused".
[[nodiscard]] std::string past_gone_words(const std::map<NodeId, NodeCode>& gone);

/// The faults of one request begin, and end, within this time of each other.
inline constexpr milliseconds kTogether{1'000};
/// Good news is shown only after it has held for this long.
inline constexpr milliseconds kGoodNewsAfter{3'000};

/// A list of faults, usually of one kind, that begin or end together.
using FaultGroup = std::vector<const FaultView*>;
/// Groups the faults by their kind and their planned end.
[[nodiscard]] std::vector<FaultGroup> groups_of(const FaultGroup& faults);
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

/// Names up to two tables ("bank.accounts and bank.cards"), or counts more ("11 tables"). Returns
/// an empty string if there is no table to name.
[[nodiscard]] std::string table_words(const std::vector<std::string>& tables, std::int64_t number);
/// Returns what the client figures count: "the probe's writes" or "statements".
[[nodiscard]] std::string client_words(ClientSource source);
/// Counts the ranges without quorum as a sentence's start: "at least 3 ranges have", "1 range has".
[[nodiscard]] std::string ranges_have(const Sample& sample);
/// Describes a delayed stop, such as "The gate delays cockroachdb-1 (n2)".
[[nodiscard]] std::string delay_words(const DelayedStop& stop);

}  // namespace faultline::judge
