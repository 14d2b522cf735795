#pragma once

#include <optional>
#include <string>

#include <nlohmann/json_fwd.hpp>

namespace faultline::wire {

struct Mistake {
  std::string pointer;   ///< JSON pointer of the value, or of the key that is unknown.
  std::string sentence;  ///< What is wrong, and what would do.
};

/// The first thing in `document` that the JSON Schema does not allow. Knows the keywords that
/// schema/scenario.schema.json uses, except for `pattern`. Pure.
[[nodiscard]] std::optional<Mistake> find_mistake(const nlohmann::json& schema,
                                                  const nlohmann::json& document);

}  // namespace faultline::wire
