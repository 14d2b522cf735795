#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "cli/client/heartbeat.hpp"
#include "cli/client/watches.hpp"
#include "cli/program/session.hpp"
#include "cli/scenario/scenario_file.hpp"
#include "cli/workload/sql_access.hpp"
#include "common/report/report.hpp"

namespace faultline::cli {

namespace workload {
class WorkloadRunner;
}

/// One run of a scenario, or why there was none.
struct RunEnd {
  ExitCode code = kOk;
  std::string scenario;  ///< Its file.
  std::string trouble;   ///< One sentence; empty when the report says it all.
  std::optional<report::Report> report = {};
  std::vector<UnseenPeriod> unseen = {};    ///< The report's; the whole run if there is none.
  std::vector<report::Check> checks = {};   ///< The report has them too.
  bool is_skipped = false;                  ///< `trouble` says why.
  std::optional<nlohmann::json> plan = {};  ///< Of a dry run, as chaosd sent it.
  std::string title = {};                   ///< The scenario's; empty if its file was not read.
};

/// The exporter makes a report on request, which may take seconds.
inline constexpr milliseconds kReportPatience{30'000};

/// Runs scenarios one after the other: has chaosd carry them out, and the exporter judge them.
class ScenarioRunner {
 public:
  struct Options {
    bool yes = false;                       ///< Accept every plan.
    milliseconds steady_timeout{60'000};    ///< How long to wait for the steady state.
    milliseconds exporter_timeout{60'000};  ///< And for an exporter that is away after a run.
  };

  /// Both outlive this.
  ScenarioRunner(Session& session, Interrupt& interrupt, Options options)
      : session_(session), interrupt_(interrupt), options_(std::move(options)) {}

  /// Prints the steps with their plans, the workload and the checks. Breaks nothing.
  [[nodiscard]] RunEnd dry_run(const Scenario& scenario);
  /// Whether chaosd knows every target and kind of fault. Breaks nothing.
  [[nodiscard]] Status check(const Scenario& scenario);
  /// The same, and whether it could begin as things are now.
  [[nodiscard]] Status check_now(const Scenario& scenario);
  [[nodiscard]] RunEnd run(const Scenario& scenario);

 private:
  void say_at(WallTime at, const std::string& sentence);
  void tell_story(const std::string& run);
  /// Whether the exporter will have what the expectations are about.
  [[nodiscard]] Status check_expectations(const Scenario& scenario);
  /// Waits for a probe that is on and needed to begin, for at most the steady timeout.
  void await_probe(const Scenario& scenario);
  /// Fails with `conflict` while another experiment runs.
  [[nodiscard]] Status check_alone();
  /// Waits until the run before this one is judged, for at most the steady timeout.
  [[nodiscard]] Status await_last_run();
  /// The exporter's state, once the workload and the checks may begin.
  [[nodiscard]] Result<client::Received<ClusterSnapshot>> await_steady(const Scenario& scenario);
  /// Waits until the scenario may begin, and returns where its workload and checks connect to.
  [[nodiscard]] Result<workload::SqlAccess> prepare(const Scenario& scenario);
  [[nodiscard]] RunEnd run_faults(const Scenario& scenario, workload::WorkloadRunner& trial);
  [[nodiscard]] Result<client::Received<api::ExperimentRecord>> begin(
      const Scenario& scenario, const workload::WorkloadRunner& trial);
  [[nodiscard]] Status agree(const Scenario& scenario, const std::vector<api::Plan>& plans) const;
  /// After Ctrl-C.
  [[nodiscard]] RunEnd revert(const RunEnd& result, api::ExperimentRecord& experiment,
                              ChaosWatch& watch);
  [[nodiscard]] RunEnd conclude(RunEnd result, const api::Experiment& experiment, milliseconds took,
                                workload::WorkloadRunner& trial);
  /// After Ctrl-C: adds the open report, if the exporter has one in time.
  [[nodiscard]] RunEnd with_report_so_far(RunEnd result, const std::string& id,
                                          workload::WorkloadRunner& trial);
  /// Waits until the run has reached `stage`.
  [[nodiscard]] Result<report::Report> await_report(const std::string& id, report::Stage stage);

  Session& session_;
  Interrupt& interrupt_;
  const Options options_;
  SteadyTime story_due_;
  std::map<std::string, std::size_t> lines_told_;  ///< For each run.
  WallTime said_at_;
  std::optional<Heartbeats> heartbeats_;  ///< While there is a run.
};

}  // namespace faultline::cli
