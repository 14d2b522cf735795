#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "common/base/result.hpp"
#include "common/wire/schema_check.hpp"

namespace faultline::cli {

/// A correct piece of a scenario, to show beside a mistake.
struct ScenarioExample {
  std::string_view part;  ///< The JSON pointer of the object that it is, with 0 for each index.
  std::string_view yaml;
};

/// Returns examples that together have every key of the schema.
[[nodiscard]] std::span<const ScenarioExample> scenario_examples();

/// Returns the example that is closest to a mistake. Pure.
[[nodiscard]] std::string_view example_for(const wire::Mistake& mistake);

/// Returns the key of the schema's `properties` that was probably meant by `key`, or "". Pure.
[[nodiscard]] std::string meant_key(const std::string& key, const nlohmann::json& properties);

/// Asks chaosd to plan an experiment, which changes nothing.
using PlanOrder = std::function<Status(const nlohmann::json& order)>;

/// Adds the mistakes that only chaosd knows, such as a parameter of another kind of fault. chaosd
/// names one mistake of an order, so each fault, step and abort condition is planned alone. It
/// stops asking when chaosd does not answer.
void add_chaosd_mistakes(const nlohmann::json& order, const PlanOrder& plan,
                         std::vector<wire::Mistake>& mistakes);

}  // namespace faultline::cli
