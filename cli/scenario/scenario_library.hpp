#pragma once

#include <string>
#include <vector>

#include "cli/program/installation.hpp"
#include "common/base/result.hpp"

namespace faultline::cli {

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
