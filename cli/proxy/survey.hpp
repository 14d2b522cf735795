#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "cli/proxy/fault_request.hpp"

namespace faultline::cli::proxy {

/// The transactions of one run, in the order in which they have ended.
using Log = std::vector<pg::Transaction>;

/// One way in which one transaction is made to fail.
struct Try {
  std::string name;
  std::string kind;  ///< That of the fault.
  /// The fault's parameters. Where they could, they name the transaction's values too, so that
  /// threads cannot swap two occurrences. `with_any_values` is for a run that has other values.
  FaultWords words;
  FaultWords with_any_values;
};

/// What an application has done about the transaction that was hit.
enum class Reaction : std::uint8_t { retried, gave_up, went_on };

/// What two runs without faults have shown, and what follows from it for a sweep. Pure.
class Survey {
 public:
  /// `words` may have `match` and `reply`.
  Survey(const Log& first, Log second, FaultWords words, std::int64_t occurrences);

  [[nodiscard]] const std::vector<Try>& tries() const { return tries_; }
  /// Returns how many transactions of a run may write, and match.
  [[nodiscard]] std::int64_t commits() const { return commits_; }
  /// Returns whether the first run has changed rows, and the second has changed none.
  [[nodiscard]] bool has_spent_state() const { return has_spent_state_; }
  /// Returns a sentence for each group of transactions that is not tried, for a stated reason.
  [[nodiscard]] const std::vector<std::string>& limits() const { return limits_; }

  /// Returns the labels of a run's commits that no try covers. With `after_hit`, these are the ones
  /// that may be the application's answer to the fault, and otherwise the rest.
  [[nodiscard]] std::set<std::string> strangers(const Log& run, bool after_hit) const;
  [[nodiscard]] Reaction reaction(const Log& run, int exit_code) const;
  /// Returns a sentence for each write that has taken effect more or less often than without
  /// faults.
  [[nodiscard]] std::vector<std::string> changed_effects(const Log& run) const;

 private:
  /// How many transactions a write has taken effect in.
  struct Effect {
    std::string label;
    std::int64_t count = 0;
  };
  using Effects = std::map<std::uint32_t, Effect>;

  [[nodiscard]] static Effects effects_of(const Log& run);
  void add_tries(std::size_t index, bool has_stable_values);
  void compare_runs(const Log& first);

  const Log usual_;
  const FaultWords words_;
  std::vector<Try> tries_;
  std::int64_t commits_ = 0;
  bool has_spent_state_ = false;
  std::vector<std::string> limits_;
  std::set<pg::TransactionId> kinds_;        ///< The commits of the second run, with any values.
  std::set<pg::TransactionId> first_kinds_;  ///< And those of the first.
  Effects effects_;
  std::set<std::uint32_t> unsteady_;  ///< The writes whose counts differ between the two runs.
};

/// Returns up to five labels as a list for a sentence, and counts the rest.
[[nodiscard]] std::string listed_labels(const std::set<std::string>& labels);

}  // namespace faultline::cli::proxy
