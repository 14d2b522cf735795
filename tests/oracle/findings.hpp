#pragma once

#include <map>
#include <string>
#include <vector>

namespace faultline::oracle {

inline constexpr auto kWrongYeses = "wrong yeses";

/// Collects the results of playing one history.
struct Findings {
  std::vector<std::string> broken;    ///< One sentence for each invariant that was violated.
  std::map<std::string, int> counts;  ///< How often each kind of event and answer occurred.
  std::vector<std::string> answers;   ///< Each answer of can-i, with its time and the truth.
  std::size_t refusals = 0;           ///< So many of `broken` are only needless refusals.
};

}  // namespace faultline::oracle
