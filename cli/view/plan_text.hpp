#pragma once

#include <cstddef>
#include <string>

#include "cli/view/table.hpp"
#include "common/api/experiments.hpp"
#include "common/api/faults.hpp"
#include "common/api/plan.hpp"
#include "common/base/clock.hpp"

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

/// "kill of n3 (crdb-3) is active until 12:30:05, for 60 s more", or how and why it ended. Pure but
/// for the time zone.
[[nodiscard]] std::string fault_sentence(const api::Fault& fault, WallTime now);
/// Returns one of a plan's caveats as a line, without its end.
[[nodiscard]] std::string caveat_text(const std::string& caveat);

}  // namespace faultline::cli
