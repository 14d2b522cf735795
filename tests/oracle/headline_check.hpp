#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tests/oracle/findings.hpp"
#include "tests/oracle/true_numbers.hpp"

namespace faultline::oracle {

/// Holds a number that a headline states, in digits or as a word, and what it counts.
struct Claim {
  std::int64_t value = 0;
  std::optional<Quantity> quantity = {};  ///< Empty if the oracle does not know the phrase.
};

/// Compares every number in the title and text of every headline with the truth, and finds good
/// news of a table that has no quorum.
class HeadlineCheck {
 public:
  /// Checks the headlines that were published since the last call. Call it after each step.
  void look(const Stage& stage, Findings& findings);
  /// Checks the text `said` as if the exporter had just published it.
  void check(const std::string& said, const Stage& stage, Findings& findings);

 private:
  void check_good_news(const std::string& said, const Stage& stage, Findings& findings);

  TrueNumbers truth_;
  std::optional<milliseconds> lost_since_;  ///< Since when a table could be seen to lack quorum.
  bool has_found_good_news_ = false;
  std::size_t checked_ = 0;  ///< How many published snapshots have been checked.
  std::string said_;
  std::vector<Claim> claims_;  ///< The numbers in `said_`, checked until the headline changes.
};

}  // namespace faultline::oracle
