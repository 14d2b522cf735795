#pragma once

#include <cstddef>
#include <string>

#include "cli/view/table.hpp"
#include "common/api/experiments.hpp"
#include "common/api/plan.hpp"

namespace faultline::cli {

// All pure.

/// What would be broken, and what that would do. `asks_first`: the user must consent to it.
[[nodiscard]] std::string plan_text(const api::Plan& plan, bool asks_first, Paint paint);
/// "Step 2 (n3): kill for 30 s, then wait 10 s".
[[nodiscard]] std::string step_title(const api::ExpandedStep& step, std::size_t number);
/// For a plan whose answer is not yes, and that needs no consent.
[[nodiscard]] std::string caution_text(const api::Plan& plan);
/// The risks that need acceptance.
[[nodiscard]] std::string dangers_text(const api::Plan& plan);
/// The reasons for which chaosd refuses a plan.
[[nodiscard]] std::string refusal_text(const api::Plan& plan);

}  // namespace faultline::cli
