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

namespace faultline::cli::workload {

// `workload` and `checks` of schema/scenario.schema.json, which explains the fields.

FAULTLINE_ENUM(When, before, during, after);

struct Workload {
  std::vector<std::string> command;
  milliseconds warmup{2'000};
  milliseconds ready{15'000};
  milliseconds grace{10'000};
};

struct Expected {
  std::string text;
  bool is_quoted = false;  ///< Then it is text, even if it looks like a number.
};

struct Check {
  std::string name;
  report::CheckKind kind = report::CheckKind::command;
  std::vector<When> when = {};
  std::string sql = {};
  std::optional<Expected> equals = {};
  std::string url = {};  ///< It may hold a password.
  std::optional<std::int64_t> status = {};
  std::string ca_file = {};
  std::vector<std::string> command = {};
  std::optional<milliseconds> max_gap = {};
  milliseconds every{1'000};
  std::optional<milliseconds> timeout = {};

  [[nodiscard]] bool runs(When now) const { return std::ranges::count(when, now) > 0; }
  /// `gap`: for so long no attempt has succeeded.
  [[nodiscard]] milliseconds timeout_in(When now, milliseconds gap) const;
};

struct WorkloadAndChecks {
  std::string folder;  ///< The scenario's: commands run in it.
  std::optional<Workload> workload = {};
  std::vector<Check> checks = {};

  [[nodiscard]] bool empty() const { return !workload && checks.empty(); }
  /// The JSON pointer of the first command; empty if there is none.
  [[nodiscard]] std::string first_command() const;
};

/// `values` is `written` as JSON, and agrees with the schema. Fails with `invalid` and a JSON
/// pointer. Pure.
[[nodiscard]] Result<WorkloadAndChecks> read_definition(const input::Yaml& written,
                                                        const nlohmann::json& values,
                                                        std::string folder);

/// Whether its programs and certificates are there. Fails with `invalid` and a JSON pointer.
[[nodiscard]] Status check_files(const WorkloadAndChecks& definition);

/// What would run, a line each, without passwords. Pure.
[[nodiscard]] std::string definition_text(const WorkloadAndChecks& definition);

}  // namespace faultline::cli::workload
