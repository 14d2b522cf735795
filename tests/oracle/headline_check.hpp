#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tests/oracle/findings.hpp"
#include "tests/oracle/true_numbers.hpp"

namespace faultline::oracle {

/// A number in a headline, in digits or as a word.
struct Claim {
  std::int64_t value = 0;
  std::optional<Quantity> quantity = {};  ///< Empty: the oracle does not know the phrase.
};

/// Compares every number in the title and text of every headline with the truth.
class HeadlineCheck {
 public:
  /// After each step.
  void look(const Stage& stage, Findings& findings);
  /// As if the exporter said that now.
  void check(const std::string& said, const Stage& stage, Findings& findings);

 private:
  TrueNumbers truth_;
  std::size_t checked_ = 0;  ///< Of the published snapshots.
  std::string said_;
  std::vector<Claim> claims_;  ///< Of `said_`. They are checked for as long as it stands.
};

}  // namespace faultline::oracle
