#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "common/base/clock.hpp"
#include "common/base/result.hpp"
#include "common/input/yaml.hpp"
#include "common/report/report.hpp"
#include "common/wire/schema_check.hpp"

namespace faultline::cli::workload {

// These types hold a scenario's `workload` and `checks`. See schema/scenario.schema.json.

FAULTLINE_ENUM(When, before, during, after);

struct Workload {
  std::vector<std::string> command;
  milliseconds warmup{2'000};
  milliseconds ready{15'000};
  milliseconds grace{10'000};
};

/// The value that an SQL check must return.
struct Expected {
  std::string text;
  bool is_quoted = false;  ///< A quoted value is text, even if it looks like a number.
};

struct Check {
  std::string name;
  report::CheckKind kind = report::CheckKind::command;
  std::vector<When> when = {};
  std::string sql = {};
  std::optional<Expected> equals = {};
  std::string url = {};  ///< The URL may contain a password.
  std::optional<std::int64_t> status = {};
  std::string ca_file = {};
  std::vector<std::string> command = {};
  std::optional<milliseconds> max_gap = {};
  milliseconds every{1'000};
  std::optional<milliseconds> timeout = {};

  [[nodiscard]] bool runs(When now) const { return std::ranges::count(when, now) > 0; }
  /// Returns the timeout of one attempt. `gap` is how long no attempt has succeeded.
  [[nodiscard]] milliseconds timeout_in(When now, milliseconds gap) const;
};

struct WorkloadAndChecks {
  std::string folder;  ///< The scenario's folder, in which commands run.
  std::optional<Workload> workload = {};
  std::vector<Check> checks = {};

  [[nodiscard]] bool empty() const { return !workload && checks.empty(); }
  /// Returns the JSON pointer of the first command, or "" if there is none.
  [[nodiscard]] std::string first_command() const;
};

/// Reads the workload and the checks of a scenario. `values` is `written` as JSON, and `mistakes`
/// has all that the schema does not allow in it. Those parts are left out, and further mistakes are
/// added.
[[nodiscard]] WorkloadAndChecks read_definition(const input::Yaml& written,
                                                const nlohmann::json& values, std::string folder,
                                                std::vector<wire::Mistake>& mistakes);

/// Checks that the programs and certificates exist. Fails with `invalid` and a JSON pointer.
[[nodiscard]] Status check_files(const WorkloadAndChecks& definition);

/// Returns one line of text for the workload and for each check, without passwords. Pure.
[[nodiscard]] std::string definition_text(const WorkloadAndChecks& definition);

}  // namespace faultline::cli::workload
