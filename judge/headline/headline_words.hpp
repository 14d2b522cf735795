#pragma once

#include <optional>
#include <string>

#include "judge/headline/situation.hpp"

namespace faultline::judge {

/// Holds the words for a situation.
struct Worded {
  Headline now;
  /// The title for the seconds after it has ended. Only bad news has one.
  std::optional<std::string> past_title = {};
  std::string as_update = {};  ///< The text below the past title of earlier bad news.
};

/// Words the situation of a snapshot. Pure.
[[nodiscard]] Worded words_of(const Situation& situation, const ClusterSnapshot& snapshot,
                              const Sample& sample);
/// Adds the progress of each decommissioning, and the warning about `unsafe` nodes.
void add_remarks(Headline& headline, const std::vector<NodeId>& unsafe,
                 const ClusterSnapshot& snapshot);
/// Words a line of `expected_next`. The end of a fault comes with the words of `line_of`.
[[nodiscard]] std::string expected_words(const StoryLine& line, const ClusterSnapshot& snapshot);

}  // namespace faultline::judge
