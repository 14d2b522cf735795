#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "cli/program/installation.hpp"
#include "cli/scenario/mistakes.hpp"
#include "cli/workload/definition.hpp"
#include "common/api/experiments.hpp"
#include "common/base/result.hpp"
#include "common/input/yaml.hpp"

namespace faultline::cli {

/// Whether an error about a value begins with "FILE:LINE: ".
enum class ErrorPlace : bool { shown, hidden };

/// A file as in schema/scenario.schema.json.
struct Scenario {
  std::string path;
  nlohmann::json order;             ///< What is sent to chaosd.
  api::ExperimentOrder experiment;  ///< The same for reading, with printable texts.
  std::vector<std::string> accept;  ///< Risks of a plan that it accepts.
  input::Yaml written;              ///< For the line of each value.
  workload::WorkloadAndChecks application = {};
  ErrorPlace error_place = ErrorPlace::shown;

  [[nodiscard]] SteadyState steady_state() const {
    return experiment.steady_state.value_or(SteadyState{});
  }
};

/// The `field` of an error that lists a file's mistakes. Its message is printable, apart from its
/// line ends.
inline constexpr const char* kListOfMistakes = "mistakes";

/// Reads a scenario. Fails with `invalid` and all mistakes, each with its line and an example. If
/// there are any, `plan` is asked for those that only chaosd knows.
[[nodiscard]] Result<Scenario> read_scenario(const std::string& path,
                                             ErrorPlace place = ErrorPlace::shown,
                                             const PlanOrder& plan = {});

/// Turns an error of `in_terms_of_file` into a list of all mistakes that chaosd finds in the
/// scenario. An error that is no mistake in the file is returned as it is.
[[nodiscard]] Error with_other_mistakes(const Scenario& scenario, const Error& first,
                                        const PlanOrder& plan);

/// Makes the scenario break `locality` in place of the one that its faults select. Fails unless
/// they select exactly one. An empty `locality` changes nothing.
[[nodiscard]] Status move_to(Scenario& scenario, const std::vector<std::string>& locality);

/// Makes the alerts with these labels, each as LABEL=VALUE, the scenario's pages. Fails unless it
/// expects something of pages. An empty `labels` changes nothing.
[[nodiscard]] Status choose_pages(Scenario& scenario, const std::vector<std::string>& labels);

/// Whether its programs and certificates are there, and may be run. Fails as `read_scenario` does.
[[nodiscard]] Status check_application(const Scenario& scenario, bool may_run_commands);

/// chaosd's complaint about a field of the order, with the file and the line.
[[nodiscard]] Error in_terms_of_file(const Scenario& scenario, Error error);

/// schema/scenario.schema.json, as it was built in.
[[nodiscard]] std::string_view scenario_schema();

struct ShippedScenario {
  std::string name;  ///< The name of the file, without ".yaml".
  std::string path;
};

/// Returns the scenarios that come with Faultline, sorted by name.
[[nodiscard]] Result<std::vector<ShippedScenario>> shipped_scenarios(
    const Installation& installation);

/// Returns the file for `faultline run WORD`: a file of that name if there is one, else the shipped
/// scenario. Fails with `invalid` for a bare name that is neither. A path is returned unchecked.
[[nodiscard]] Result<std::string> scenario_path(const std::string& word,
                                                const Installation& installation);

}  // namespace faultline::cli
