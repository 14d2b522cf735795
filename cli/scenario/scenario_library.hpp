#pragma once

#include <string>
#include <vector>

#include "cli/program/installation.hpp"
#include "common/base/result.hpp"

namespace faultline::cli {

struct ShippedScenario {
  std::string name;  ///< That of its file, without ".yaml".
  std::string path;
};

/// The scenarios that come with Faultline, by name.
[[nodiscard]] Result<std::vector<ShippedScenario>> shipped_scenarios(
    const Installation& installation);

/// The file that `faultline run WORD` means: a file of that name if there is one, else the shipped
/// scenario. Fails with `invalid` for a bare name that is neither; a path is left to its reader.
[[nodiscard]] Result<std::string> scenario_path(const std::string& word,
                                                const Installation& installation);

}  // namespace faultline::cli
