#pragma once

#include <string>

#include "judge/incidents/coverage.hpp"
#include "judge/incidents/window.hpp"

namespace faultline::judge {

// These functions word why a report is not complete, and decide nothing. They are pure.

[[nodiscard]] std::string obstacle_words(const Obstacle& obstacle, const Sample& sample);
[[nodiscard]] std::string ending_words(Ending why);
/// `from` and `to` count from the start of the incident.
[[nodiscard]] std::string unseen_words(UnseenPart what, UnseenCause why, milliseconds from,
                                       milliseconds to);

}  // namespace faultline::judge
