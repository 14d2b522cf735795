#pragma once

#include <map>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "chaosd/experiments/experiment_book.hpp"
#include "chaosd/experiments/rebuilding.hpp"
#include "chaosd/lifecycle/guard.hpp"
#include "chaosd/lifecycle/ledger.hpp"
#include "chaosd/planning/exporter_client.hpp"
#include "common/base/log.hpp"

namespace faultline::chaos {

/// What abort conditions are evaluated with; null: not configured.
struct ConditionSources {
  Exporter* exporter = nullptr;
  QuerySource* prometheus = nullptr;
};

/// Brings the records of a run up to date with the ledger. Returns those that are open in the run
/// and missing in the ledger, which may have lost its journal.
std::vector<FaultView*> refresh(ExperimentRun& run, const std::string& experiment,
                                const Ledger& ledger);

/// Carries out the experiments in the ExperimentBook: begins runs that are due, has the guard plan
/// each step when it is injected, watches the abort conditions, and undoes the faults when a run
/// must end. It never acts on a target itself, but through the ledger. One thread; may block for
/// the exporter and for Prometheus.
class ExperimentRunner {
 public:
  /// All outlive this.
  ExperimentRunner(ExperimentBook& book, ChaosService& service, Guard& guard, Ledger& ledger,
                   ConditionSources sources, const ChaosClock& clock, Logger log)
      : book_(book),
        service_(service),
        guard_(guard),
        ledger_(ledger),
        sources_(sources),
        clock_(clock),
        log_(std::move(log)) {}

  void step();
  /// Steps once more after the request to stop, so that what ended meanwhile is recorded.
  void run(const std::stop_token& stop);

  static constexpr milliseconds kEvery{250};
  static constexpr milliseconds kLookEvery{500};
  /// A fault begins only if the client of its run, if it has one, was heard within this time.
  static constexpr milliseconds kClientIsThereFor{1'000};
  /// What a step waits for is recorded and published at most so often.
  static constexpr milliseconds kTellEvery{10'000};
  /// Other runs are not watched meanwhile, so later steps are then planned at their turn only.
  static constexpr milliseconds kPlanAheadMost{10'000};
  /// A run that could not begin within this time is missed, not late.
  static constexpr milliseconds kLateMost{30'000};
  /// How long a fault that is missing in the ledger may still be found by its mark: there is a
  /// sweep every 10 s.
  static constexpr milliseconds kLostAfter{15'000};

 private:
  /// What follows the faults of a step.
  struct Rest {
    SteadyTime since;  ///< They have ended.
    std::optional<SteadyTime> looked_at = {};
    std::optional<SteadyTime> told_at = {};
    std::optional<SteadyTime> healed_since = {};
    std::optional<SteadyTime> held_since = {};  ///< The next step waits for evidence.
    std::optional<SteadyTime> alerts_decided_at = {};
  };
  /// Of a run that was begun since chaosd started.
  struct Progress {
    AbortWatch watch;
    std::optional<SteadyTime> looked_at;
    std::optional<Rest> rest;
    std::optional<SteadyTime> lost_since;  ///< An open fault is missing in the ledger.
    RebuildWatch rebuild = {};             ///< Of the current step.
    bool is_step_reverted = false;         ///< Its `revert_when` has ended its faults.
    std::optional<SteadyTime> step_looked_at = {};
    InjectOrder delayed = {};  ///< The faults of the current step that wait for their `after_s`.
    SteadyTime step_began =
        {};  ///< Moves on if faults begin late, so that later ones keep their distance.
  };

  void begin(Experiment experiment);
  void advance(Experiment experiment);
  void inject(Experiment& experiment);
  /// Begins a step. Returns the plan that keeps it from beginning, if there is one.
  [[nodiscard]] Result<std::optional<Plan>> begin_step(Progress& progress, InjectOrder order);
  void inject_delayed(Experiment& experiment);
  void revert_if_served(const Experiment& experiment);
  [[nodiscard]] bool is_rebuilt(const Experiment& experiment);
  [[nodiscard]] AlertProgress alerts_of_step(const Experiment& experiment);
  [[nodiscard]] bool waits_for_alerts(Experiment& experiment, Rest& rest);
  [[nodiscard]] bool waits_for_evidence(Experiment& experiment, Rest rest, const Plan& plan);
  /// Whether the step's pause is over, and the cluster has healed if it waits for that.
  [[nodiscard]] bool has_rested(Experiment& experiment);
  [[nodiscard]] bool has_healed(Experiment& experiment, Rest& rest, SteadyTime deadline);
  void stop(Experiment& experiment, ExperimentState ending, const std::string& why);
  void finish(Experiment& experiment);
  void give_up_lost(Experiment& experiment, const std::vector<FaultView*>& lost);
  void keep(const Experiment& experiment);
  [[nodiscard]] std::vector<Finding> look(const std::vector<AbortCondition>& conditions);
  [[nodiscard]] const Result<ClusterState>& cluster();
  [[nodiscard]] std::vector<Result<QueryAnswer>> ask_prometheus(
      const std::vector<std::string>& queries);
  [[nodiscard]] std::string why_not_begin(Experiment& experiment);
  [[nodiscard]] bool may_inject(const Experiment& experiment) const;
  [[nodiscard]] std::string why_abort(const Experiment& experiment);
  [[nodiscard]] Progress& progress_of(const Experiment& experiment);

  ExperimentBook& book_;
  ChaosService& service_;
  Guard& guard_;
  Ledger& ledger_;
  const ConditionSources sources_;
  const ChaosClock& clock_;
  const Logger log_;
  std::map<std::string, Progress> progress_;  ///< By id.
  // Of the current step, so that no source is waited for twice in it.
  std::optional<Result<ClusterState>> state_;
  std::optional<Error> prometheus_silent_;
};

}  // namespace faultline::chaos
