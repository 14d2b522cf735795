#pragma once

#include <string>

#include "common/api/plan.hpp"

namespace faultline::cli {

/// The objects of Chaos Mesh that a plan has, as YAML for `kubectl apply -f -`; empty: it has none.
/// Pure.
[[nodiscard]] std::string manifests_text(const api::Plan& plan);

}  // namespace faultline::cli
