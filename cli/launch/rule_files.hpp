#pragma once

#include <string>
#include <vector>

#include "common/base/result.hpp"
#include "common/input/yaml.hpp"

namespace faultline::cli::launch {

/// Holds the rules of one YAML document that the user has given.
struct RuleFile {
  std::string path;
  std::string text;  ///< As Prometheus reads it. Each value is in the line that it has in `path`.
  input::Yaml groups;
};

/// Finds the rules in the decoded `text` of a file: in plain rule files and in objects of the kind
/// PrometheusRule, also among other documents or in a List. Fails if there is no rule. Pure.
[[nodiscard]] Result<std::vector<RuleFile>> rules_in(const std::string& path,
                                                     const std::string& text);

}  // namespace faultline::cli::launch
