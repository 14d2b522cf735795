#pragma once

#include <string>

#include "common/api/plan.hpp"

namespace faultline::cli {

/// Returns the Chaos Mesh objects of a plan as YAML for `kubectl apply -f -`, or an empty string if
/// the plan has none. The function is pure.
[[nodiscard]] std::string manifests_text(const api::Plan& plan);

}  // namespace faultline::cli
