#pragma once

#include <atomic>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "chaosd/experiments/experiment_book.hpp"
#include "chaosd/experiments/experiment_runner.hpp"
#include "chaosd/lifecycle/guard.hpp"

namespace faultline::chaos {

/// The result of a request for an experiment.
struct ExperimentAdmission {
  ForEachTargets turns;
  std::vector<ExperimentStep> steps;          ///< Expanded.
  std::vector<std::optional<Plan>> plans;     ///< One for each of them; empty if it only waits.
  std::string hash;                           ///< Of all plans.
  std::optional<Experiment> experiment = {};  ///< Empty: nothing was done.
};

/// The use cases of experiments. `create` and `plan` may block for the exporter and for Prometheus,
/// so they run on the PlanDesk; the others may be called from any thread.
class ExperimentService {
 public:
  /// All outlive this.
  ExperimentService(ExperimentBook& book, ChaosService& service, Guard& guard, Ledger& ledger,
                    ConditionSources sources)
      : book_(book), service_(service), guard_(guard), ledger_(ledger), sources_(sources) {}

  /// Plans every step, and records the experiment if all steps are possible now and their risks are
  /// accepted. `spec` was read from `body`; `once` is kept with it.
  Result<ExperimentAdmission> create(const ExperimentSpec& spec, const std::string& body,
                                     const std::optional<OnceKey>& once = {},
                                     const SenderCheck& sender = never_gives_up);
  /// Expands and plans the steps on the cluster as it is now, also those that the guard refuses.
  /// Changes nothing.
  [[nodiscard]] Result<ExperimentAdmission> plan(const ExperimentSpec& spec,
                                                 bool with_forecast = true) const;
  /// The experiment that a call with this key created within the last day, perhaps before a restart
  /// of chaosd; `invalid` if that call had another content.
  [[nodiscard]] Result<std::optional<Experiment>> asked_before(const OnceKey& once) const;
  /// Undoes its faults; no further steps or runs begin. An experiment that has ended is returned as
  /// it is.
  Result<Experiment> stop(const std::string& id, const std::string& reason);
  /// Stops all experiments, but leaves the undoing to heal(). Returns the last error.
  Status stop_all(const std::string& reason);

  Result<Experiment> hear(const std::string& id, const api::Heartbeat& heartbeat) {
    return book_.hear(id, heartbeat);
  }
  [[nodiscard]] Result<Experiment> find(const std::string& id) const;
  [[nodiscard]] std::vector<Experiment> list(bool open_only) const;
  /// For readers of the event feed: the open ones, and those that ended, or whose client was
  /// heard, within the last minute.
  [[nodiscard]] std::vector<Experiment> recent() const;
  [[nodiscard]] ExperimentStats stats() const { return book_.stats(); }

  static constexpr std::chrono::hours kRunMost{24};
  static constexpr std::chrono::hours kKeyKeptFor{24};
  static constexpr std::size_t kRecordsMost = 1'000;  ///< Faults of one run.
  /// No further step is planned after that: the caller and the PlanDesk have their limits.
  static constexpr std::chrono::seconds kPlanMost{20};

 private:
  [[nodiscard]] Status check_conditions(const ExperimentSpec& spec) const;
  [[nodiscard]] Status check_cluster(const ExperimentSpec& spec) const;
  [[nodiscard]] Status check_times(const std::optional<Schedule>& schedule,
                                   const std::vector<ExperimentStep>& steps) const;
  [[nodiscard]] Result<ExperimentAdmission> plan_steps(const ExperimentSpec& spec,
                                                       bool with_forecast) const;
  [[nodiscard]] Result<ForEachTargets> turns_now(const ExperimentSpec& spec) const;
  [[nodiscard]] Result<std::vector<std::optional<Plan>>> plans_of(
      const std::vector<ExperimentStep>& steps, bool with_forecast) const;
  void add_records(Experiment& experiment) const;

  ExperimentBook& book_;
  ChaosService& service_;
  Guard& guard_;
  Ledger& ledger_;
  const ConditionSources sources_;
  std::atomic<std::int64_t> next_ = 1;
};

}  // namespace faultline::chaos
