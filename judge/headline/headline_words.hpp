#pragma once

#include <string>

#include "judge/headline/situation.hpp"

namespace faultline::judge {

/// Holds the words for a situation.
struct Worded {
  Headline now;
  /// The title for the seconds after it has ended. It is empty unless the situation is bad news.
  std::string past_title = {};
};

/// Words the situation of a snapshot. Pure.
[[nodiscard]] Worded words_of(const Situation& situation, const ClusterSnapshot& snapshot,
                              const Sample& sample);

}  // namespace faultline::judge
