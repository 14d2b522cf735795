#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "chaosd/experiments/conditions.hpp"
#include "chaosd/experiments/schedule.hpp"
#include "chaosd/experiments/steps.hpp"
#include "common/api/experiments.hpp"
#include "common/cluster/fault.hpp"

namespace faultline::chaos {

/// An experiment as it was requested.
struct ExperimentSpec {
  std::string name;
  std::vector<ExperimentStep> steps;  ///< As they were written.
  std::optional<Schedule> schedule;   ///< Empty: once, now.
  std::vector<AbortCondition> abort;
  std::optional<std::string> accept_plan = {};   ///< Hash of the plans whose risks are accepted.
  std::optional<SteadyState> steady_state = {};  ///< Empty: a run begins in any state.
  Expectations expect = {};                      ///< The reports of its runs judge them.
  std::optional<api::Heartbeat> client = {};     ///< Empty: its run goes on without anybody.
};

using api::ExperimentState;
using api::is_over;

/// One execution of the steps, or an attempt.
struct ExperimentRun {
  std::int64_t number = 1;
  ExperimentState state = ExperimentState::running;
  ExperimentState ending = ExperimentState::done;  ///< Its state once it has stopped.
  std::string reason;
  WallTime started_at;
  std::optional<WallTime> ended_at;
  std::size_t step = 0;            ///< From 0; the current or the last one.
  std::vector<FaultView> records;  ///< One for each target, as last seen in the ledger.
  FAULTLINE_FIELDS(number, state, ending, reason, started_at, ended_at, records);
};

/// The call with an Idempotency-Key that created it.
struct OnceKey {
  std::string name;    ///< The key, among those of callers who may do the same.
  std::string digest;  ///< Of the whole call.
};

/// What chaosd has heard from the client of a run. It is not stored, so a restart loses the client.
struct Client {
  std::optional<SteadyTime> heard_at = {};
  RunChecks checks = {};  ///< Empty until they are reported.

  [[nodiscard]] bool was_heard_within(milliseconds time, SteadyTime now) const {
    return heard_at && now - *heard_at <= time;
  }
};

/// A requested experiment and its state. API calls write `wanted`, `stop_reason` and `client`, the
/// runner writes the rest.
struct Experiment {
  std::string id;
  std::string body;  ///< The request; `spec` is read from it again when chaosd restarts.
  ExperimentSpec spec;
  ForEachTargets turns;  ///< Of the current or last run; before the first one, as it was planned.
  std::vector<ExperimentStep> steps;  ///< Those of `spec`, expanded with `turns`.
  std::vector<std::string> accepted;  ///< For each of them the hash of the accepted plan, or empty.
  WallTime created_at;
  std::optional<OnceKey> once = {};  ///< Empty: it was created without a key.
  bool wanted = true;                ///< Desired: on.
  std::string stop_reason;           ///< Why it was stopped.
  Client client = {};
  ExperimentState state = ExperimentState::scheduled;
  std::string reason;
  std::optional<WallTime> next_run_at;
  std::optional<WallTime> ended_at;
  std::int64_t runs_total = 0;
  std::int64_t missed = 0;         ///< Runs that were due and did not begin.
  std::deque<ExperimentRun> runs;  ///< The last ones, oldest first.
  FAULTLINE_FIELDS(id, wanted, stop_reason, state, reason, next_run_at, ended_at, runs_total,
                   missed);

  /// Null: there was none yet.
  [[nodiscard]] const ExperimentRun* last_run() const {
    return runs.empty() ? nullptr : &runs.back();
  }
  /// The run that is under way; null: there is none.
  [[nodiscard]] const ExperimentRun* current() const {
    return runs.empty() || is_over(runs.back().state) ? nullptr : &runs.back();
  }
  /// It may still inject or has to undo something.
  [[nodiscard]] bool is_open() const { return !is_over(state) || current() != nullptr; }
};

/// The reasons of a plan's verdict as one sentence.
[[nodiscard]] std::string joined(const std::vector<std::string>& reasons);

/// "scenario kill one (e-1) is running", for people.
[[nodiscard]] std::string describe(const Experiment& experiment);

// All pure.

/// Returns the declared checks with their results. Those of a client that has gone cannot tell.
[[nodiscard]] RunChecks checks_of(const Experiment& experiment, SteadyTime now);

/// Expands its steps anew. A step that it had before keeps its accepted plan; a new one has none.
void set_turns(Experiment& experiment, ForEachTargets turns);

/// Decides how an experiment of an earlier run of chaosd continues; calling it twice changes
/// nothing. A run that was under way is aborted, as it was not watched meanwhile. A schedule
/// continues at its next due time; missed runs are not repeated. Without a schedule the experiment
/// is over. `lines_lost`: the file was damaged, and a request to stop may have been lost.
void recover(Experiment& experiment, bool lines_lost, WallTime now);

/// After a run has ended or could not begin: waits for the next one, or ends the experiment.
void settle(Experiment& experiment, WallTime now);
/// Skips the due times before `now` and counts them.
void miss_until(Experiment& experiment, WallTime now);

}  // namespace faultline::chaos
