#pragma once

#include <optional>
#include <set>

#include "exporter/safety/impact.hpp"
#include "tests/oracle/findings.hpp"
#include "tests/oracle/stage.hpp"

namespace faultline::oracle {

/// Asks the exporter one `can-i stop` question, and checks the answer against the truth.
///
/// No answer can know what happens after its evidence, so a yes is false only if stopping would
/// have cost a quorum at every step in between. In a calm cluster the answer must be the truth.
class Asking {
 public:
  /// All arguments must outlive this object.
  Asking(const History& history, const Question& question, const Stage& stage)
      : history_(history), question_(question), stage_(stage) {}

  /// Sends the question when it is due. Call it before the exporter's step.
  void ask();
  /// Checks the answer once there is one. Call it after the exporter's step.
  void listen(Findings& findings);
  [[nodiscard]] bool is_over() const { return over_; }

 private:
  void check(const Result<Impact>& impact, Findings& findings) const;
  void check_tables(const Impact& impact, Findings& findings) const;
  void check_healed(Findings& findings) const;
  /// Checks that no batch of a restart plan, made from the same evidence, would cost a quorum.
  void check_plan(Findings& findings) const;
  /// Returns whether a stop of these nodes is safe only while a flapping node stays connected.
  [[nodiscard]] bool relies_on_flapping(std::set<model::NodeNumber> nodes) const;
  [[nodiscard]] bool is_calm() const;
  /// Returns whether the exporter may still wait, because its first reading was not enough.
  [[nodiscard]] bool awaits_first_gauges(const Impact& impact) const;
  [[nodiscard]] bool has(Mishap what) const;
  /// Returns how young a cut must be to show in no metric that the exporter can have.
  [[nodiscard]] milliseconds cut_shows_within() const;

  const History& history_;
  const Question& question_;
  const Stage& stage_;
  std::optional<questions::ImpactQuestion> sent_;
  int boot_ = 0;
  bool ever_safe_ = false;
  bool over_ = false;
};

}  // namespace faultline::oracle
