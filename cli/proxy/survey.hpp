#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cli/proxy/fault_request.hpp"
#include "cli/proxy/reaction.hpp"
#include "cli/proxy/sweep.hpp"

namespace faultline::cli::proxy {

/// One way in which one transaction is made to fail.
struct Try {
  std::string name;
  std::string kind;  ///< That of the fault.
  /// The fault's parameters. They name the transaction as exactly as they can, so that threads
  /// cannot swap two occurrences. The later ones are for runs that do not reach it so.
  std::vector<FaultWords> words;
  std::string label = {};           ///< That of the transaction.
  bool is_counted = true;           ///< It counts towards --max-tries.
  std::string lasting_name = name;  ///< For JUnit. It does not depend on the order of the commits.
};

/// Returns whether these are the parameters of a try in which the error recurs.
[[nodiscard]] inline bool recurs(const FaultWords& words) { return words.contains("within_s"); }
/// Returns whether --rival runs in a try. Dozens of its runs could use up the application's data.
[[nodiscard]] inline bool meets_rival(const std::string& kind, const FaultWords& words) {
  return kind == "client.retry" && !recurs(words);
}

/// What two runs without faults have shown, and what follows from it for a sweep. Pure.
class Survey {
 public:
  Survey(Log first, Log second, const pg::WriteCounts& writes, SweepOrder order,
         bool is_cockroachdb);

  [[nodiscard]] const std::vector<Try>& tries() const { return tries_; }
  /// Returns how many transactions of a run may write, and match.
  [[nodiscard]] std::int64_t commits() const { return commits_; }
  /// Returns whether the first run has changed rows, and the second has changed none.
  [[nodiscard]] bool has_spent_state() const { return has_spent_state_; }
  /// Returns the labels of the statements that have changed rows and that only the first run made.
  [[nodiscard]] const std::set<std::string>& unrepeated() const { return unrepeated_; }
  /// Returns a sentence for each group of transactions that is not tried, for a stated reason.
  [[nodiscard]] const std::vector<std::string>& limits() const { return limits_; }

  /// Returns the labels of a run's commits that no try covers. With `after_hit`, these are the ones
  /// that may be the application's answer to the fault, and otherwise the rest.
  [[nodiscard]] std::set<std::string> strangers(const Log& run, bool after_hit) const;
  [[nodiscard]] Reaction reaction(const Log& run, int exit_code) const {
    return reaction_in(run, exit_code, first_, usual_);
  }
  /// Returns a sentence for each write that has taken effect more than once, and more often than
  /// without faults.
  [[nodiscard]] std::set<std::string> repeated_writes(const Log& run) const;
  /// Returns a sentence for each write that has taken effect less often than without faults.
  [[nodiscard]] std::set<std::string> lost_writes(const Log& run) const;

 private:
  /// How many transactions a write has taken effect in.
  struct Effect {
    std::string label;
    std::int64_t count = 0;
  };
  using Effects = std::map<std::uint32_t, Effect>;

  [[nodiscard]] static Effects effects_of(const Log& run);
  void plan();
  void add_tries(std::size_t index, std::int64_t occurrence, bool is_counted);
  void add_limit(const std::string& reason, const std::set<std::string>& labels);
  [[nodiscard]] std::vector<FaultWords> words_for_commit(std::size_t index) const;
  [[nodiscard]] std::vector<FaultWords> words_for_place(const pg::Transaction::Place& place,
                                                        std::int64_t occurrence) const;
  void compare_runs();

  /// The places of a run's blocks, by their id with any values and their number of repeats.
  using Places =
      std::map<std::pair<pg::TransactionId, std::int64_t>, std::vector<pg::Transaction::Place>>;
  [[nodiscard]] static Places places_of(const Log& run);

  const Log first_;
  const Log usual_;
  const SweepOrder order_;
  const bool is_cockroachdb_;
  const Places first_places_;
  const Places places_;
  std::vector<Try> tries_;
  std::int64_t commits_ = 0;
  bool has_spent_state_ = false;
  std::set<std::string> unrepeated_;
  std::vector<std::string> limits_;
  std::set<pg::TransactionId> kinds_;       ///< The commits of the second run, with any values.
  std::set<pg::TransactionId> busy_kinds_;  ///< Those of them that were not always idle.
  std::set<pg::TransactionId>
      first_ids_;  ///< The commits of the first run, with and without values.
  Effects effects_;
  std::set<std::uint32_t> unsteady_;  ///< The writes whose counts differ between the two runs.
};

/// Returns the line that counts the writes in each group, or nothing if all are to be tested.
[[nodiscard]] std::string writes_by_group(const pg::WriteCounts& writes);
/// Returns why the writes of the runs without faults forbid a pass, or nothing. A statement that
/// the `second` run has also committed is tested there, and so does not matter.
[[nodiscard]] std::string untested_writes(const pg::WriteCounts& first,
                                          const pg::WriteCounts& second);

/// Returns up to five labels as a list for a sentence, and counts the rest.
[[nodiscard]] std::string listed_labels(const std::set<std::string>& labels);

}  // namespace faultline::cli::proxy
