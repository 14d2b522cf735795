#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/api/faults.hpp"
#include "common/api/plan.hpp"
#include "common/cluster/steady_state.hpp"

namespace faultline::api {

// chaosd's documents about experiments. schema/chaos-api.yaml documents each field.

/// The state of an experiment or a run. The first three are not final. `scheduled`: the next run is
/// not due yet. `stopping`: its faults are being undone. `stopped`: ended on request. `aborted`:
/// ended early by itself. `refused`: nothing was done. The last two come with a reason.
FAULTLINE_ENUM(ExperimentState, scheduled, running, stopping, done, stopped, aborted, refused);
[[nodiscard]] constexpr bool is_over(ExperimentState state) {
  return state > ExperimentState::stopping;
}

struct ExperimentStep {
  std::optional<std::string> for_each;
  std::vector<wire::AsWritten<FaultRequest>> faults;
  std::chrono::seconds wait{0};
  std::optional<std::string> until;
  std::optional<std::chrono::seconds> timeout;
  std::optional<std::string> revert_when;
  FAULTLINE_FIELDS(for_each, faults, wait, until, timeout, revert_when);
};

/// Says that the client of a run is still there, and what its checks have found. In the request for
/// the run it declares them.
struct Heartbeat {
  RunChecks checks = {};
  FAULTLINE_FIELDS(kOnlyIfSet, checks);
};
/// A run that has a client ends if chaosd has not heard from it for this long.
inline constexpr std::chrono::seconds kClientGoneAfter{10};

/// The request to create an experiment. This struct is only for reading: the request is sent as the
/// user wrote it, so that chaosd can name a mistake.
struct ExperimentOrder {
  std::string name;
  std::string hypothesis;
  std::vector<ExperimentStep> steps;
  std::optional<SteadyState> steady_state;
  Expectations expect;
  std::optional<wire::RawJson> schedule;
  std::optional<wire::RawJson> abort;
  std::optional<std::string> accept_plan;
  FAULTLINE_FIELDS(name, hypothesis, steps, steady_state, expect, schedule, abort, accept_plan);
};

/// A step as it runs. A step with `for_each` expands to one of these for each node or zone.
struct ExpandedStep {
  std::int64_t written_as = 0;  ///< The number of the step as the user wrote it, from 1.
  std::string turn;
  std::vector<wire::AsWritten<FaultRequest>> faults;
  std::chrono::seconds wait{0};
  std::optional<std::string> until;
  std::optional<std::chrono::seconds> timeout;
  std::chrono::seconds longest{0};
  std::optional<std::string> revert_when = {};
  FAULTLINE_FIELDS(written_as, turn, faults, wait, until, timeout, longest, kOnlyIfSet,
                   revert_when);
};

struct PlannedStep : ExpandedStep {
  using Extends = ExpandedStep;
  std::optional<Plan> plan;
  FAULTLINE_FIELDS(plan);
};

struct ExperimentPlan {
  std::string plan_hash;
  std::vector<PlannedStep> steps;
  FAULTLINE_FIELDS(plan_hash, steps);
};

struct ExperimentRun {
  std::int64_t number = 0;
  wire::OpenEnum<ExperimentState> state;
  std::string reason;
  std::optional<WallTime> started_at;
  std::optional<WallTime> ended_at;
  std::int64_t step = 0;  ///< The step that the run has reached, counted from 1.
  FAULTLINE_FIELDS(number, state, reason, started_at, ended_at, step);
};

/// A run together with the faults that it injected.
struct RunRecord : ExperimentRun {
  using Extends = ExperimentRun;
  std::vector<Fault> records;
  FAULTLINE_FIELDS(records);
};

struct Experiment {
  std::string id;
  std::string name;
  std::string desired;
  wire::OpenEnum<ExperimentState> state;
  std::string reason;
  WallTime created_at;
  std::optional<WallTime> ended_at;
  std::optional<WallTime> next_run_at;
  std::int64_t runs_total = 0;
  std::int64_t runs_missed = 0;
  std::int64_t steps_total = 0;
  Expectations expect;
  std::optional<ExperimentRun> last_run;
  wire::RawJson definition = {};
  RunChecks checks = {};
  FAULTLINE_FIELDS(id, name, desired, state, reason, created_at, ended_at, next_run_at, runs_total,
                   runs_missed, steps_total, expect, last_run, definition, kOnlyIfSet, checks);
};

/// An experiment together with its steps and its runs.
struct ExperimentRecord : Experiment {
  using Extends = Experiment;
  std::vector<ExpandedStep> steps = {};
  std::vector<std::optional<std::string>> accepted_plans = {};
  std::vector<RunRecord> runs = {};
  FAULTLINE_FIELDS(steps, accepted_plans, runs);
};

struct ExperimentList {
  std::vector<Experiment> experiments;
  FAULTLINE_FIELDS(experiments);
};

}  // namespace faultline::api
